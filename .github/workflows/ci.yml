# Checks every change, runs the longer checks every night, and makes a release of each tag such as v1.2.3.
name: CI
on:
  push: {branches: [main], tags: ["v*"]}
  pull_request:
  schedule: [{cron: "23 1 * * *"}]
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
    container:
      image: golang:1.27-bookworm
      options: --privileged=${{ matrix.TARGET == 'test-network-quick' }} # that target creates namespaces
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix: {TARGET: [check-go, check-scripts, check-web, test-lambda, test-all, test-web, test-kafka-quick, test-network-quick]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0}
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            /go/pkg/mod
            ~/.cache
            ~/.m2
            ~/.npm
          key: check/${{ matrix.TARGET }}/${{ hashFiles('go.sum', '**/package-lock.json', 'scripts/test/*.sh') }}
          restore-keys: check/${{ matrix.TARGET }}/
      - run: .ci/languages
      - run: .ci/run ${{ matrix.TARGET }}

  # Runs the targets for users with Apple's own bash, make and other programs. The runner has Java and Maven for Kafka.
  macos:
    if: github.event_name != 'schedule'
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: stable}
      # setup-go forbids other toolchains. Go's own default lets make fetch an older Go if the stable one is too new.
      - run: echo GOTOOLCHAIN=auto >>"$GITHUB_ENV"
      - run: printf '%s\n' /usr/bin /bin >>"$GITHUB_PATH" # ahead of Homebrew's programs
      - run: make help install build-lambda PREFIX="$RUNNER_TEMP/installed"
      - run: make start-processor start-api start-gateway like status logs RUNNER=host FOLLOW=0
      - run: make stop-gateway stop-api stop-processor stop-kafka clean-data
      - run: env -u CI make test # skips the tests whose tools are missing, as on a new Mac

  # Also runs at night, to find vulnerabilities that have become known since the last push.
  vulnerabilities:
    runs-on: ubuntu-24.04
    container: golang:1.27-bookworm
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: .ci/languages
      - run: make check-security

  nightly:
    if: github.event_name == 'schedule' || startsWith(github.ref, 'refs/tags/v')
    runs-on: ubuntu-24.04
    container:
      image: golang:1.27-bookworm
      options: --privileged=${{ matrix.STEP == 'one-server' || matrix.STEP == 'network' }} # these steps create namespaces
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix: {STEP: [tests, nocgo, clients, browsers, platform, fresh, kafka, network, upgrade, release, one-server]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # the steps browsers, fresh and upgrade need the history
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            /go/pkg/mod
            ~/.cache
            ~/.m2
            ~/.npm
          key: nightly/${{ matrix.STEP }}/${{ hashFiles('go.sum', '**/package-lock.json', 'scripts/test/*.sh') }}
          restore-keys: nightly/${{ matrix.STEP }}/
      - run: .ci/languages
      - run: .ci/run test-nightly STEPS=${{ matrix.STEP }}

  # These steps need Docker, so they run on the machine itself, which also has kind, kubectl, Go and conda.
  docker:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix: {STEP: [containers, kubernetes]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: {node-version: 26}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      - if: matrix.STEP == 'containers'
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba
          echo "$RUNNER_TEMP/mamba/bin" >>"$GITHUB_PATH"
      - run: scripts/test/nightly.sh ${{ matrix.STEP }}

  # These steps search for rare faults for a long time, so a release does not wait for them.
  search:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    container: golang:1.27-bookworm
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix: {STEP: [newest-go, simulate, outages, claims, fuzz, soak]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0}
      - run: .ci/languages
      - run: .ci/run test-nightly STEPS=${{ matrix.STEP }}

  # Like search, with a job for each version of Kafka, because GitHub ends a job after six hours.
  search-on-kafka:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    container: golang:1.27-bookworm
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix: {STEP: [kafka-long], KAFKAS: [3.9.2, 4.1.1, default, 4.4.0]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # the tests of upgrades need the history
      - run: .ci/languages
      - run: .ci/run test-nightly STEPS=${{ matrix.STEP }}
        env: {KAFKAS: "${{ matrix.KAFKAS }}"}

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [check, vulnerabilities, nightly]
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
          --env GIT_CONFIG_COUNT --env GIT_CONFIG_KEY_0 --env GIT_CONFIG_VALUE_0 --env VERSION
          golang:1.27-bookworm sh -c '.ci/languages && make release test-release STORE=rocksdb "VERSION=$VERSION"'
      - run: skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: scripts/release/push-images.sh "$VERSION" "ghcr.io/${GITHUB_REPOSITORY,,}"
      - run: gh release create "$VERSION" --verify-tag --prerelease="$PRERELEASE" --title "$VERSION" --notes-file "dist/release/$VERSION/notes.md" "dist/release/$VERSION"/*
