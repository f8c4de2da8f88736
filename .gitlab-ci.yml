# Checks every change, and makes a release of each tag such as v1.2.3. This file does the same as
# .github/workflows/ci.yml.
default:
  image: golang:1.26-bookworm

# Run one pipeline per push. Without these rules, the push's merge request would start a second pipeline.
workflow:
  rules: [{if: $CI_COMMIT_BRANCH}, {if: $CI_COMMIT_TAG}]

stages: [check, build, release]

check:
  stage: check
  timeout: 2h
  rules: [{if: $CI_PIPELINE_SOURCE != "schedule"}]
  variables: {GIT_DEPTH: 0} # scripts/test/try-fresh.sh needs the full history
  script: [.ci/run]

# Also runs on a schedule, to find vulnerabilities that have become known since the last push.
vulnerabilities:
  stage: check
  timeout: 20m
  script: [make check-security]

upgrade:
  stage: check
  timeout: 30m
  rules: [{if: $CI_COMMIT_TAG =~ /^v\d/}, {if: $CI_PIPELINE_SOURCE == "schedule"}]
  variables: {GIT_DEPTH: 0} # the test builds the last release from the history
  script:
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends default-jre-headless maven
    - make test-upgrade

build:
  stage: build
  timeout: 1h
  rules: [{if: $CI_COMMIT_TAG =~ /^v\d/}]
  script:
    - make release test-release STORE=rocksdb "VERSION=$CI_COMMIT_TAG"
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends skopeo
    - echo "$CI_REGISTRY_PASSWORD" | skopeo login "$CI_REGISTRY" --username "$CI_REGISTRY_USER" --password-stdin
    - scripts/release/push-images.sh "$CI_COMMIT_TAG" "$CI_REGISTRY_IMAGE"
    - scripts/release/upload-gitlab.sh "dist/release/$CI_COMMIT_TAG"/* >dist/release/links.json
  artifacts: {paths: [dist/release/links.json, dist/release/*/notes.md]}

release:
  stage: release
  image: registry.gitlab.com/gitlab-org/cli:v1.78.3
  rules: [{if: $CI_COMMIT_TAG =~ /^v\d/}]
  script:
    - glab auth login --hostname "$CI_SERVER_HOST" --job-token "$CI_JOB_TOKEN"
    - glab release create "$CI_COMMIT_TAG" --notes-file "dist/release/$CI_COMMIT_TAG/notes.md" --assets-links "$(cat dist/release/links.json)"
