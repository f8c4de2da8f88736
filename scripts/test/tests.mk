# The Makefile's tests and checks.

##@ Is it right?

KILLS ?= 200 ## the number of processors to kill:  make test-kafka-kills KILLS=2000
KAFKAS ?= 3.9.2 4.1.1 default 4.4.0 ## the versions of Kafka for the long tests:  make test-kafka-long KAFKAS=4.4.0
SEED ?= 0 ## the seed of the faults on Kafka; 0 takes a new one:  make test-kafka SEED=7
CUTS ?= . ## a pattern for the faults of the network, by default all:  make test-network CUTS=loss
SEEDS ?= 1000 ## the number of random runs:  make simulate SEEDS=20
FIRST ?= 1 ## the seed of the first random run:  make simulate FIRST=5000
FUZZTIME ?= 1m ## how long each fuzz target runs:  make fuzz PKG=./likes FUZZTIME=10s
STEPS ?= ## the nightly steps to run, by default all; scripts/test/nightly.sh lists them:  make test-nightly STEPS="nocgo fuzz"
PIECES ?= ## a pattern for the pieces of check-release, by default all:  make check-release PIECES=Upgrade
DURATION ?= 1h ## how long the soak runs:  make soak DURATION=10m

.PHONY: check-changed
check-changed: deps ## format, lint and test what differs from main, slow tests included, and run the quick tests of its importers
	@scripts/build/go.sh scripts/test/check.sh changed

.PHONY: test-race
test-race: deps ## the tests that are fast enough for the race detector, with the detector
	@scripts/build/go.sh scripts/test/test.sh race $(PKG)

.PHONY: test-all
test-all: deps ## all tests, with the slow ones and the race detector
	@scripts/build/go.sh scripts/test/test.sh all $(PKG)

.PHONY: check-release
check-release: deps ## 200 simulated seeds, the upgrades, and faults on three brokers: two to three hours, in pieces; a run goes on where the last one stopped
	@scripts/test/check-release.sh $(call text,PIECES)

.PHONY: test-nightly
test-nightly: deps ## the checks that take too long for each change, with new seeds: many hours, unless STEPS selects some
	@scripts/test/nightly.sh $(STEPS)

.PHONY: test-kafka-quick
test-kafka-quick: deps ## the part of test-kafka that each change must pass, with the same faults in every run
	$(GO) test -vet=off ./test/chaos -run '^TestKafka$$/^(chaos|viewers|wide)$$' -count 1 -timeout 20m -v -args -kafka -seed 1798351360709931931

.PHONY: test-kafka
test-kafka: deps ## exactly-once counting on a real Kafka, under kill -9: about 35 minutes
	$(GO) test -vet=off ./test/chaos -count 1 -timeout 60m -v -args -kafka -kills 10 -seed $(SEED)
	$(GO) test ./functions -run TestHerd -count 1 -timeout 20m -v -args -kafka

.PHONY: test-network test-network-quick
test-network: build ## cut the links between ten hosts, and measure how long counts stand still: about 22 minutes; needs root
	@scripts/build/go.sh scripts/test/network.sh -seed $(SEED) -cuts $(call text,CUTS)
test-network-quick: build ## the part of test-network that each change must pass: one cut link
	@scripts/build/go.sh scripts/test/network.sh -seed 1 -cuts '^link to a coordinator$$'

.PHONY: test-kafka-kills
test-kafka-kills: deps ## kill a random processor or its machine KILLS times, and measure how long counts stand still
	$(GO) test -vet=off ./test/chaos -run TestKills -count 1 -timeout 0 -v -args -kafka -kills $(KILLS)

.PHONY: test-kafka-long
test-kafka-long: deps ## test-kafka in full, on each version of Kafka in KAFKAS; run it overnight
	$(GO) test ./processor -count 1 -v -args -long
	for kafka in $(KAFKAS); do \
		KAFKA_VERSION=$${kafka#default} $(GO) test -vet=off ./test/chaos -count 1 -timeout 0 -v -args -kafka -long || exit; \
	done

.PHONY: test-upgrade
test-upgrade: deps ## under load, upgrade from the last release to this checkout and back, and from the oldest Kafka to KAFKA_VERSION
	$(GO) test -vet=off ./test/chaos -run 'Upgrade$$' -count 1 -timeout 40m -v -args -kafka -long

.PHONY: test-one-server
test-one-server: ## run docs/one-server.md on fresh containers of Debian 13, with systemd; RUNNER=docker runs it with Compose, DEBIAN=bookworm on Debian 12; needs root
	@scripts/build/deps.sh go
	@scripts/test/one-server.sh $(if $(filter docker,$(RUNNER)),compose,systemd)

.PHONY: soak
soak: deps ## count 1,000 likes/s, half of them viewers', on a real Kafka for DURATION: do memory, goroutines or disk use grow?
	$(GO) test -vet=off ./test/chaos -run TestSoak -count 1 -timeout 0 -v -args -soak $(DURATION) -keep $(call quote,$(CURDIR)/data/soak)

.PHONY: test-clients
test-clients: deps ## third-party Socket.IO and Kafka clients, and generated HTTP clients, against the real programs
	@gateway/clients/run
	$(GO) test ./gateway/server -run 'TestClients(Of|ComparedWith)The' -count 1 -timeout 10m -args -clients
	@scripts/test/topic-clients.sh
	@scripts/test/generated-clients.sh
	@scripts/test/provider.sh

.PHONY: test-web
test-web: build ## the page: unit tests, then browsers against the real programs
	@scripts/build/web.sh test

.PHONY: check-web
check-web: ## fail if the committed page, web/dist, differs from a fresh build
	@scripts/build/web.sh check

.PHONY: test-lambda
test-lambda: ## the part of check-platform that each change must pass: SAM and the Serverless Framework, against mocks of AWS
	@scripts/build/deps.sh go
	@scripts/run/serverless.sh check
	@echo sam serverless | xargs -n 1 -P 2 scripts/test/check-platform.sh

.PHONY: check-platform
check-platform: ## check what would be deployed: template.yaml, serverless.yml, the compose files, deploy/kubernetes
	@scripts/build/deps.sh go
	@scripts/test/check-platform.sh

.PHONY: test-platform
test-platform: ## the manifests on a Kubernetes API server, check-platform, then the fleet in containers; needs micromamba, Docker and Node.js
	@scripts/build/deps.sh go
	@scripts/test/test-platform.sh

.PHONY: test-kubernetes
test-kubernetes: ## the manifests on the cluster of KUBECONFIG: lost pods and volumes, scaling, a bad rollout, the history, a backup and a restore; needs Linux
	@scripts/test/kubernetes.sh

.PHONY: check
check: deps ## format, vet, tidy, the linters of each language, the tests of scripts, import rules and links
	@scripts/build/go.sh scripts/test/check.sh

.PHONY: check-go check-scripts
check-go: deps ## the part of check that formats, vets and lints Go
	@scripts/build/go.sh scripts/test/check.sh go
check-scripts: deps ## the part of check that lints the other languages, and tests the scripts
	@scripts/build/go.sh scripts/test/check.sh scripts

.PHONY: check-security
check-security: ## known vulnerabilities in what is shipped, by govulncheck and npm audit; needs the internet
	@scripts/build/deps.sh go
	@scripts/test/vulnerabilities.sh

.PHONY: simulate
simulate: deps ## simulate SEEDS random runs with crashes, and check each run against a plain recount
	$(GO) test -tags synctests,pebblegozstd,checkloans ./test/simulation -count 1 -timeout 0 -args -seeds $(SEEDS) -first $(FIRST)

.PHONY: fuzz
fuzz: deps ## run each fuzz target of PKG for FUZZTIME
	@scripts/build/go.sh scripts/test/fuzz.sh $(FUZZTIME) $(PKG)
