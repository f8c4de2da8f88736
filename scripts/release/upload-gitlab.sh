#!/usr/bin/env bash
# Uploads files to the package registry of a GitLab project, in a CI job of a tag. It prints their addresses as the
# JSON that "glab release create --assets-links" takes. A job's artifacts cannot carry a release to the next job,
# since a self-managed GitLab limits them to 100 MB by default.
#   scripts/release/upload-gitlab.sh dist/release/v1.2.3/*
set -euo pipefail

package=$CI_API_V4_URL/projects/$CI_PROJECT_ID/packages/generic/release-assets/$CI_COMMIT_TAG
links=""
for file in "$@"; do
  name=${file##*/} # release.sh makes no name that needs escaping, in a URL or in JSON
  echo "uploading $name" >&2
  curl --fail --silent --show-error --retry 3 --header @- --upload-file "$file" "$package/$name" \
    <<<"JOB-TOKEN: $CI_JOB_TOKEN" >/dev/null
  links+=${links:+,}$(printf '{"name":"%s","url":"%s","direct_asset_path":"/%s"}' "$name" "$package/$name" "$name")
done
printf '[%s]\n' "$links"
