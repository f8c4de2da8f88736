# Checks every change, and makes a release of each tag such as v1.2.3.
name: CI
on:
  push: {branches: [main], tags: ["v*"]}
  pull_request:
  schedule: [{cron: "23 4 * * 1"}] # finds newly published vulnerabilities
permissions: {contents: read}

env:
  # The container's user does not own the checkout, so git would refuse to work in it without safe.directory.
  GIT_CONFIG_COUNT: 1
  GIT_CONFIG_KEY_0: safe.directory
  GIT_CONFIG_VALUE_0: "*"

jobs:
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    container: golang:1.26-bookworm
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # scripts/test/try-fresh.sh needs the full history
      - run: .ci/run

  vulnerabilities:
    runs-on: ubuntu-24.04
    container: golang:1.26-bookworm
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: make check-security

  upgrade:
    if: startsWith(github.ref, 'refs/tags/v') || github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    container: golang:1.26-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # the test builds the last release from the history
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends default-jre-headless maven
      - run: make test-upgrade

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [check, vulnerabilities, upgrade]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions: {contents: write, packages: write}
    env:
      VERSION: ${{ github.ref_name }}
      PRERELEASE: ${{ contains(github.ref_name, '-') }} # v1.2.3-rc.1 must not become the latest release
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: >-
          docker run --rm --volume "$PWD:/source" --workdir /source
          --env GIT_CONFIG_COUNT --env GIT_CONFIG_KEY_0 --env GIT_CONFIG_VALUE_0
          golang:1.26-bookworm make release test-release STORE=rocksdb "VERSION=$VERSION"
      - run: skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: scripts/release/push-images.sh "$VERSION" "ghcr.io/${GITHUB_REPOSITORY,,}"
      - run: gh release create "$VERSION" --verify-tag --prerelease="$PRERELEASE" --title "$VERSION" --notes-file "dist/release/$VERSION/notes.md" "dist/release/$VERSION"/*
