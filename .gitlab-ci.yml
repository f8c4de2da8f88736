# Checks every change, runs the longer checks every night, and makes a release of each tag such as v1.2.3. This file
# does the same as .github/workflows/ci.yml. GitLab keeps schedules in the project's settings, so add one for each night
# under Build > Pipeline schedules.
default:
  image: golang:1.27-bookworm
  before_script: [.ci/languages]

# Run one pipeline per push. Without these rules, the push's merge request would start a second pipeline.
workflow:
  rules: [{if: $CI_COMMIT_BRANCH}, {if: $CI_COMMIT_TAG}]

stages: [check, build, release]

variables: {GIT_DEPTH: 0} # the steps fresh, upgrade and kafka-long need the history

# GitLab caches only what is in the project's folder. Go skips folders that begin with a dot.
.cached:
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/dist/.cache
    GOMODCACHE: $CI_PROJECT_DIR/dist/.cache/modules
    npm_config_cache: $CI_PROJECT_DIR/dist/.cache/npm
    MAVEN_OPTS: -Dmaven.repo.local=$CI_PROJECT_DIR/dist/.cache/maven
  cache: {key: $CI_JOB_NAME_SLUG, paths: [dist/.cache], when: always}

check:
  extends: .cached
  stage: check
  timeout: 1h
  rules: [{if: $CI_PIPELINE_SOURCE != "schedule"}]
  parallel:
    matrix: [{TARGET: [check-go, check-scripts, check-web, test-lambda, test-all, test-web, test-kafka-quick, test-network-quick]}] # the last needs a privileged runner
  script: [.ci/run "$TARGET"]

# Also runs on a schedule, to find vulnerabilities that have become known since the last push.
vulnerabilities:
  stage: check
  timeout: 20m
  script: [make check-security]

nightly:
  extends: .cached
  stage: check
  timeout: 90m
  rules: [{if: $CI_PIPELINE_SOURCE == "schedule"}, {if: $CI_COMMIT_TAG =~ /^v\d/}]
  parallel:
    matrix: [{STEP: [tests, nocgo, clients, browsers, platform, fresh, kafka, network, upgrade, release, one-server]}] # network and one-server need a privileged runner
  script: [.ci/run test-nightly "STEPS=$STEP"]

# These steps need a runner with the shell executor, Docker, kind, kubectl, Go, Node.js 26, Python 3.14 and micromamba.
# They run only if the project's variable DOCKER_RUNNER has the tag of such a runner.
docker:
  stage: check
  timeout: 90m
  tags: [$DOCKER_RUNNER]
  rules: [{if: $CI_PIPELINE_SOURCE == "schedule" && $DOCKER_RUNNER}]
  parallel:
    matrix: [{STEP: [containers, kubernetes]}]
  before_script: []
  script: [scripts/test/nightly.sh "$STEP"]

# These steps search for rare faults for a long time, so a release does not wait for them. GitLab.com ends a job after
# three hours, so the simulation has fewer seeds than usual, and each version of Kafka has a job of its own.
search:
  extends: nightly
  timeout: 3h
  variables: {SEEDS: 400}
  rules: [{if: $CI_PIPELINE_SOURCE == "schedule"}]
  parallel:
    matrix:
      - {STEP: [newest-go, simulate, outages, claims, fuzz, soak]}
      - {STEP: [kafka-long], KAFKAS: [3.9.2, 4.1.1, default, 4.4.0]}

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
  before_script: []
  script:
    - glab auth login --hostname "$CI_SERVER_HOST" --job-token "$CI_JOB_TOKEN"
    - glab release create "$CI_COMMIT_TAG" --notes-file "dist/release/$CI_COMMIT_TAG/notes.md" --assets-links "$(cat dist/release/links.json)"
