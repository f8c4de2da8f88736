# `make` shows the usual commands, and `make help` all targets. A line that begins with ##@ is a heading in that list.

STORE  ?= auto ## the state store, rocksdb or memory; auto: RocksDB if it is available:  make run STORE=memory
VIDEO  ?= 93f98662-8907-4f43-bb4c-280501481046 ## the video that is liked:  make like VIDEO=cat
JSON   ?= ## set to 1 to print the records as they are in Kafka:  make watch JSON=1
PKG    ?= ./... ## the packages to test:  make test PKG=./likes
PREFIX ?= ~/.local ## where the programs are installed, below DESTDIR if that is set:  make install PREFIX=/usr/local
N      ?= 1 ## start processors 1 to N:  make start-processor N=3
KAFKA_VERSION ?= ## the version of Apache Kafka; by default 4.2.2, or 4.4.0 if the existing data needs it:  make start-kafka KAFKA_VERSION=4.1.1
BROKERS ?= ## 1 or 3 Kafka brokers:  make start-kafka BROKERS=3
RUNNER ?= auto ## where programs run, docker or host:  make start-kafka RUNNER=host
PUBLISH_ON ?= ## the address at which the containers of the API and the gateway listen; by default all:  make start-api PUBLISH_ON=127.0.0.1
ARCH   ?= own ## the Lambda's architecture: arm64, x86_64, or "own" for that of this machine:  make build-lambda ARCH=arm64
PORT   ?= ## the port that serves the Lambda:  make start-serverless PORT=3005
KILLS  ?= 200 ## the number of processors to kill:  make test-kafka-kills KILLS=2000
SEED   ?= 0 ## the seed of the faults on Kafka; 0 takes a new one:  make test-kafka SEED=7
CUTS   ?= . ## a pattern for the faults of the network, by default all:  make test-network CUTS=loss
SEEDS  ?= 1000 ## the number of random runs:  make simulate SEEDS=20
FIRST  ?= 1 ## the seed of the first random run:  make simulate FIRST=5000
FUZZTIME ?= 1m ## how long each fuzz target runs:  make fuzz PKG=./likes FUZZTIME=10s
STEPS  ?= ## the nightly steps to run, by default all; scripts/test/nightly.sh lists them:  make test-nightly STEPS="nocgo fuzz"
DURATION ?= 1h ## how long the soak runs:  make soak DURATION=10m
BENCH  ?= ## flags for the benchmark:  make bench BENCH="-work zipf -runs 1"
OLD    ?= ## the commit to compare with:  make bench-compare OLD=HEAD~1
WHAT   ?= throughput ## what bench-compare measures: throughput, pairs, latency, restore, takeover, gateway, videos or function
ROUNDS ?= 5 ## how many times bench-compare measures each of the two versions
PEERS  ?= ## set to 1 to also measure the other systems in bench/peers, with bench or bench-pairs:  make bench PEERS=1

# The programs' settings (docs/reference/settings.md) come from the environment and from config/.env. To create
# that file, run `cp config/.env.dev config/.env`. Only the targets that run programs use these settings.
# Tests choose their own settings.
ENV := scripts/run/env.sh

# TYPED has the names of the variables on the command line.
export TYPED := $(strip $(foreach name,$(.VARIABLES),$(if $(filter command,$(origin $(name))),$(name))))

# $(call text,NAME) is the variable NAME as one word for the shell, as the user typed it. $(call arg,NAME) is the
# same, but expands references such as $(HOME). Both remove the space between a default and its comment.
REFERENCES := $$( $${
quote = '$(subst ','\'',$1)'
text  = $(call quote,$(if $(filter file,$(origin $1)),$(strip $($1)),$(value $1)))
arg   = $(if $(strip $(foreach r,$(REFERENCES),$(findstring $r,$(value $1)))),$(call quote,$($1)),$(call text,$1))
unexport VIDEO # make would expand it for the environment of each command

# Warn of a setting that loses a $, as the password a$b would, and of one that none of the targets uses.
bare_dollar = $(findstring $$,$(subst $(firstword $(REFERENCES)),,$(subst $(lastword $(REFERENCES)),,$(subst $$$$,,$(value $1)))))
ifeq ($(MAKELEVEL),0)
$(foreach name,$(filter COUNTER_% OTEL_%,$(TYPED)),$(if $(call bare_dollar,$(name)),$(warning make expands the $$ in $(name): write $$$$ to keep it)))
$(if $(and $(TYPED),$(MAKECMDGOALS)),$(shell scripts/run/unread.sh $(call quote,$(MAKECMDGOALS)) $(call quote,$(TYPED))))
endif

# Programs are compiled for the RocksDB of this machine, or without RocksDB: scripts/build/deps.sh decides,
# and scripts/build/go.sh runs go accordingly. This applies to processor and standalone.
# The API, the gateway and counter are always built without cgo. TAGS has further flags for go build. It is empty,
# because with the tag netgo a processor could not reach a broker whose name only the C library resolves.
override STORE := $(strip $(STORE))
export STORE
GO          := scripts/build/go.sh go
TAGS        :=
VERSION    := $(shell git describe --tags --always --dirty 2>/dev/null || echo devel)
COMMIT     := $(shell git rev-parse --short HEAD 2>/dev/null || echo unknown)
LDFLAGS     = -ldflags "-X distributed-counter/process.version=$(VERSION) -X distributed-counter/process.commit=$(COMMIT) $(1)"
BUILD       = scripts/build/progress.sh "building the processor" $(GO) build -v -buildvcs=false $(TAGS) $(call LDFLAGS,$$(scripts/build/static-rocksdb.sh)) -o dist/
BUILD_PLAIN = scripts/build/deps.sh plain && CGO_ENABLED=0 scripts/build/progress.sh "building: a few minutes the first time" go build -v -buildvcs=false $(TAGS) $(LDFLAGS) -o dist/

# If the installed Go is an old patch release, deps.sh fetches a newer one, and links to it here.
export PATH := $(CURDIR)/dist/.go:$(PATH)

.DEFAULT_GOAL := usage
.DEFAULT:
	@scripts/build/hint.sh $@
Makefile: ;

##@ Start here: everything in one process, including Kafka

.PHONY: run
run: build ## count likes, and show them; open http://localhost:8000
	@$(ENV) scripts/run/run.sh

.PHONY: demo
demo: build ## like "make run", but with generated videos, likes and history; windows last 2, 10 and 20 seconds; starts anew each time
	@$(ENV) scripts/run/run.sh demo

.PHONY: like
like: ## send a like for VIDEO, as curl would, and print the answer
	@$(ENV) scripts/run/like.sh $(call text,VIDEO)

.PHONY: test
test: deps ## the quick tests, end to end on the embedded broker included: two minutes, after a first run of about ten
	@scripts/build/go.sh scripts/test/test.sh quick $(PKG)

.PHONY: install
install: build ## copy the programs, except watch, to PREFIX/bin; they need nothing from this folder
	@scripts/build/install.sh $(call arg,DESTDIR) $(call arg,PREFIX)

##@ On a real Kafka, in containers or as processes; programs run until they are stopped

START   = RUNNER=$(call arg,RUNNER) BROKERS=$(call arg,BROKERS) $(ENV)
ON_HOST = runner=$$($(START) scripts/run/start.sh runner $(@:start-%=%)) || exit; [ "$$runner" = docker ] ||

.PHONY: start-kafka
start-kafka: ## Apache Kafka at localhost:9094; with BROKERS=3 also :9095 and :9096
	@$(START) deploy/kafka/start.sh

.PHONY: stop-kafka
stop-kafka: ## stop Kafka; its data stays
	@$(ENV) deploy/kafka/stop.sh

.PHONY: start-processor
start-processor: ## processors 1 to N, and the bundled Kafka if they need it; they create the topics, so start them first; a processor that is already running is left alone
	@$(ON_HOST) $(MAKE) --no-print-directory build
	@WAITED=1 $(START) scripts/run/start.sh processor $(call arg,N)
	@scripts/run/sam.sh prepare || echo "warning: the processors are running, but the Lambda is not built: see above" >&2

.PHONY: stop-processor
stop-processor: ## stop all processors
	@scripts/run/stop.sh processor

.PHONY: start-api start-producer
start-api: ## the API on :3000, which writes likes to Kafka (the old name, start-producer, works too)
	@$(ON_HOST) { $(BUILD_PLAIN) ./functions; }
	@$(START) scripts/run/start.sh api
start-producer: start-api

.PHONY: stop-api stop-producer
stop-api: ## stop the API (the old name, stop-producer, works too)
	@scripts/run/stop.sh api
stop-producer: stop-api

.PHONY: start-gateway
start-gateway: ## the gateway and the page on :8000; ready once it has read all counts
	@$(ON_HOST) { $(BUILD_PLAIN) ./gateway; }
	@$(START) scripts/run/start.sh gateway

.PHONY: stop-gateway
stop-gateway: ## stop the gateway
	@scripts/run/stop.sh gateway

##@ What is going on?

.PHONY: watch
watch: ## print running and final counts as they arrive, from KAFKA_BROKERS
	@$(BUILD_PLAIN) ./counter
	@$(ENV) dist/counter watch $(if $(filter 1,$(JSON)),--output json)

.PHONY: status
status: ## what is wrong with the fleet at KAFKA_BROKERS, and what to do
	@$(BUILD_PLAIN) ./counter
	@$(ENV) dist/counter status

.PHONY: logs
logs: ## follow the logs of all running programs, until Ctrl-C
	@scripts/run/logs.sh

##@ The API as a Lambda, in the foreground

.PHONY: start-serverless
start-serverless: ## run the Lambda with "serverless offline", at http://localhost:3000/dev; needs Node.js
	@scripts/build/deps.sh go
	@PORT=$(call arg,PORT) scripts/run/serverless.sh check
	@PORT=$(call arg,PORT) $(ENV) scripts/run/serverless.sh

.PHONY: start-sam
start-sam: ## run the Lambda with AWS SAM, at http://localhost:3001; needs Docker and sam
	@scripts/build/deps.sh go
	@PORT=$(call arg,PORT) $(ENV) scripts/run/sam.sh check
	@scripts/build/lambda.sh $$(uname -m) dist/sam-local/videos
	@PORT=$(call arg,PORT) $(ENV) scripts/run/sam.sh

##@ Is it right?

.PHONY: check-changed
check-changed: deps ## format, lint and test what differs from main, and the packages that import it: about five minutes
	@scripts/build/go.sh scripts/test/check.sh changed

.PHONY: test-race
test-race: deps ## the tests that are fast enough for the race detector, with the detector
	@scripts/build/go.sh scripts/test/test.sh race $(PKG)

.PHONY: test-all
test-all: deps ## all tests, with the slow ones and the race detector
	@scripts/build/go.sh scripts/test/test.sh all $(PKG)

.PHONY: test-nightly
test-nightly: deps ## the checks that take too long for each change, with new seeds: many hours, unless STEPS selects some
	@scripts/test/nightly.sh $(STEPS)

.PHONY: test-kafka-quick
test-kafka-quick: deps ## the part of test-kafka that each change must pass, with the same faults in every run
	$(GO) test ./chaos -run '^TestKafka$$/^(chaos|viewers|wide)$$' -count 1 -timeout 20m -v -args -kafka -seed 1798351360709931931

.PHONY: test-kafka
test-kafka: deps ## exactly-once counting on a real Kafka, under kill -9: about thirty minutes
	$(GO) test ./chaos -count 1 -timeout 60m -v -args -kafka -kills 10 -seed $(SEED)
	$(GO) test ./functions -run TestHerd -count 1 -timeout 20m -v -args -kafka

.PHONY: test-network test-network-quick
test-network: build ## cut the links between ten hosts, and measure how long counts stand still: about 22 minutes; needs root
	@scripts/build/go.sh scripts/test/network.sh -seed $(SEED) -cuts $(call text,CUTS)
test-network-quick: build ## the part of test-network that each change must pass: one cut link
	@scripts/build/go.sh scripts/test/network.sh -seed 1 -cuts '^link to a coordinator$$'

.PHONY: test-kafka-kills
test-kafka-kills: deps ## kill a random processor or its machine KILLS times, and measure how long counts stand still
	$(GO) test ./chaos -run TestKills -count 1 -timeout 0 -v -args -kafka -kills $(KILLS)

.PHONY: test-kafka-long
test-kafka-long: deps ## test-kafka in full, on Kafka 3.9, on 4.1, on the default and on the newest; run it overnight
	$(GO) test ./processor -count 1 -v -args -long
	KAFKA_VERSION=3.9.2 $(GO) test ./chaos -count 1 -timeout 0 -v -args -kafka -long
	KAFKA_VERSION=4.1.1 $(GO) test ./chaos -count 1 -timeout 0 -v -args -kafka -long
	KAFKA_VERSION= $(GO) test ./chaos -count 1 -timeout 0 -v -args -kafka -long
	KAFKA_VERSION=4.4.0 $(GO) test ./chaos -count 1 -timeout 0 -v -args -kafka -long

.PHONY: test-upgrade
test-upgrade: deps ## under load, upgrade from the last release to this checkout and back, and from the oldest Kafka to KAFKA_VERSION
	$(GO) test ./chaos -run 'Upgrade$$' -count 1 -timeout 40m -v -args -kafka -long

.PHONY: test-one-server
test-one-server: ## run docs/one-server.md on fresh containers of Debian 13, with systemd; RUNNER=docker runs it with Compose, DEBIAN=bookworm on Debian 12; needs root
	@scripts/build/deps.sh go
	@scripts/test/one-server.sh $(if $(filter docker,$(RUNNER)),compose,systemd)

.PHONY: soak
soak: deps ## count 1,000 likes/s, half of them viewers', on a real Kafka for DURATION: do memory, goroutines or disk use grow?
	$(GO) test ./chaos -run TestSoak -count 1 -timeout 0 -v -args -soak $(DURATION) -keep $(call quote,$(CURDIR)/data/soak)

.PHONY: test-clients
test-clients: deps ## third-party Socket.IO and Kafka clients, and generated HTTP clients, against the real programs
	@scripts/build/deps.sh clients
	@gateway/clients/run
	$(GO) test ./gateway/server -run 'TestClients(Of|ComparedWith)The' -count 1 -timeout 10m -args -clients
	@scripts/test/topic-clients.sh
	@scripts/test/generated-clients.sh
	@scripts/test/provider.sh

.PHONY: test-web
test-web: build ## the page: unit tests, then browsers against the real programs: about eight minutes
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
test-kubernetes: ## the manifests on the cluster of KUBECONFIG: lost pods and volumes, scaling, a bad rollout, a backup and a restore
	@scripts/test/kubernetes.sh

.PHONY: check
check: deps ## format, vet, tidy, the linters of each language, the tests of scripts, import rules and links
	@scripts/build/go.sh scripts/test/check.sh

.PHONY: check-security
check-security: ## known vulnerabilities in what is shipped, by govulncheck and npm audit; needs the internet
	@scripts/build/deps.sh go
	@scripts/test/vulnerabilities.sh

.PHONY: simulate
simulate: deps ## simulate SEEDS random runs with crashes, and check each run against a plain recount
	$(GO) test -tags synctests,pebblegozstd ./simulation -count 1 -timeout 0 -args -seeds $(SEEDS) -first $(FIRST)

.PHONY: fuzz
fuzz: deps ## run each fuzz target of PKG for FUZZTIME
	@scripts/build/go.sh scripts/test/fuzz.sh $(FUZZTIME) $(PKG)

##@ Is it fast? On a separate Kafka, from its jars

.PHONY: bench
bench: build ## likes/s, CPU and memory; four workloads, compared with the least that they can cost; with PEERS=1 with Kafka Streams and Jet
	@$(GO) build -o dist/bench ./bench/throughput
	@PEERS=$(call arg,PEERS) scripts/bench/bench.sh bench $(BENCH)

.PHONY: bench-latency
bench-latency: build ## the time from a like to its acknowledgement, and to its running count, at 5,000 likes/s
	@$(GO) build -o dist/bench-latency ./bench/latency
	@scripts/bench/bench.sh bench-latency $(BENCH)

.PHONY: bench-live
bench-live: build ## the delay of running counts at up to 400,000 likes/s and 96 partitions, compared with Kafka Streams
	@$(GO) build -o dist/bench-live ./bench/live
	@scripts/bench/bench.sh bench-live $(BENCH)

.PHONY: bench-restore
bench-restore: build ## 1,000,000 videos: how long a processor takes to restart, with and without its store on disk
	@$(GO) build -o dist/bench-restore ./bench/restore
	@scripts/bench/bench.sh bench-restore $(BENCH)

.PHONY: bench-videos
bench-videos: build ## 10,000,000 videos: a gateway's start, memory and answers
	@$(GO) build -o dist/bench-videos ./bench/videos
	@scripts/bench/bench.sh bench-videos $(BENCH)

.PHONY: bench-standalone
bench-standalone: build ## 1,000,000 videos: the CPU and memory of standalone, compared with its parts on Apache Kafka
	@$(GO) build -o dist/bench-standalone ./bench/embedded
	@scripts/bench/bench.sh bench-standalone $(BENCH)

.PHONY: bench-transfer
bench-transfer: build ## 1,000,000 and 10,000,000 totals: the time and memory of counter import and counter export
	@$(GO) build -o dist/bench-transfer ./bench/transfer
	@scripts/bench/bench.sh bench-transfer $(BENCH)

.PHONY: bench-pairs
bench-pairs: build ## one like per viewer: a backlog of 10,000,000 likes, HTTP and latency; with PEERS=1 also PostgreSQL and Redis
	@$(GO) build -o dist/bench-pairs ./bench/pairs
	@PEERS=$(call arg,PEERS) scripts/bench/bench.sh bench-pairs $(BENCH)

.PHONY: bench-site
bench-site: build ## an ordinary day: CPU and disk writes while idle, for page views and for a viral video, compared with Redis and PostgreSQL
	@$(GO) build -o dist/bench-site ./bench/site
	@$(GO) build -o dist/bench-site-peer ./bench/peers/handler
	@scripts/bench/bench.sh bench-site $(BENCH)

.PHONY: bench-takeover
bench-takeover: build ## how long running counts stand still when a processor is killed, stopped or frozen, or all are restarted
	@$(GO) build -o dist/bench-takeover ./bench/takeover
	@PEERS=$(call arg,PEERS) scripts/bench/bench.sh bench-takeover $(BENCH)

.PHONY: bench-pane
bench-pane: build ## how long it takes to publish a pane with 1,000,000 videos, and how much that delays running counts
	@$(GO) build -o dist/bench-latency ./bench/latency
	@scripts/bench/bench.sh bench-latency -pane 1000000 -warm 60s $(BENCH)

.PHONY: bench-growth
bench-growth: build ## 10,000 to 10,000,000 videos, 3 to 48 partitions: the cost of a like
	@$(GO) build -o dist/bench ./bench/throughput
	@scripts/bench/bench.sh bench -growth $(BENCH)

.PHONY: bench-gateway
bench-gateway: build ## a viral video with up to 18,000 followers: delays, CPU and memory; BENCH="-who ours,reference" compares with the reference server
	@$(GO) build -o dist/bench-gateway ./bench/crowd
	@scripts/bench/bench-gateway.sh $(BENCH)

.PHONY: bench-function
bench-function: ## the Lambda's start time, memory and time per like, compared with a plain Kafka producer; also run in SAM's emulator
	@scripts/build/deps.sh go
	@scripts/build/lambda.sh own
	@$(GO) build -o dist/bench-function ./bench/function
	@emulator=$$(scripts/run/sam.sh emulator) && scripts/bench/bench.sh bench-function -emulator "$$emulator" $(BENCH)

.PHONY: bench-lambdas
bench-lambdas: build ## 100 Lambdas with one like at a time each: the broker's CPU per like, and the delay until the count
	@scripts/build/lambda.sh own
	@$(GO) build -o dist/bench-function ./bench/function
	@scripts/bench/bench.sh bench-function -instances 100 $(BENCH)

.PHONY: bench-compare
bench-compare: deps ## measure this checkout and the commit OLD in turn, and compare them with benchstat
	@scripts/build/go.sh scripts/bench/bench-compare.sh $(call arg,OLD) $(call arg,WHAT) $(call arg,ROUNDS) $(BENCH)

##@ Building and tidying up

.PHONY: deps
deps: ## find or install RocksDB's library, or report why it is unavailable
	@scripts/build/deps.sh $(if $(filter deps,$(MAKECMDGOALS)),anew)

.PHONY: build
build: deps ## dist/: standalone, functions (the API), processor, gateway, counter (for operators), counter-sql, watch
	@$(BUILD_PLAIN) ./functions ./gateway ./counter ./deploy/sql/counter-sql ./standalone/watch ./standalone/internal/demo
	@$(BUILD) ./processor ./standalone

.PHONY: start-web
start-web: ## the page's development server, for a running gateway
	@scripts/build/web.sh start

.PHONY: build-web
build-web: ## rebuild web/dist, which is committed
	@scripts/build/web.sh build

.PHONY: build-lambda
build-lambda: ## dist/videos/bootstrap, videos.zip, videos.yaml and lambda/: what Lambda runs and sam deploys
	@scripts/build/deps.sh go
	@scripts/build/lambda.sh $(if $(filter own,$(ARCH)),$$(uname -m),$(ARCH))

.PHONY: release
release: ## build the release VERSION from the last commit, for Linux, macOS, Windows, containers, Lambda and npm:  make release VERSION=v1.2.3
	@scripts/build/deps.sh go
	@scripts/release/release.sh $(call arg,VERSION)

.PHONY: test-release
test-release: ## try the Linux programs and the client that "make release" built; the other architecture runs in an emulator
	@scripts/release/test-release.sh $(call arg,VERSION)

.PHONY: clean
clean: ## remove everything built or fetched: dist/
	rm -rf dist

.PHONY: clean-data
clean-data: ## remove all state: data/, and the containers and volumes of the fleet, which all clones on this machine share
	@$(ENV) scripts/run/clean-data.sh

define USAGE
Everything in one process, including Kafka:
  make run                       count likes; the page is http://localhost:8000
  make like VIDEO=cat            send a like, from another terminal
  make demo                      like make run, with generated likes
  make test                      the quick tests; the first run takes longest

The Lambda with the fleet, on Apache Kafka:
  make start-processor           start Kafka and a processor
  sam local start-api            serve the Lambda at http://localhost:3001
  npx serverless offline start   or at http://localhost:3000/dev, after npm ci
  make start-gateway             add the page
  make watch                     print the counts as they arrive
  make status                    say what is wrong, and what to do
  make stop-gateway stop-processor stop-kafka

make help lists all targets and variables.
endef

.PHONY: usage
usage: ## the usual commands, which make alone prints too
	@:$(info $(USAGE))

.PHONY: help
help: ## this list
	@awk -F '[:?].*## ' '/^##@ / { printf "\n%s\n", substr($$0, 5) } \
		/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nVariables; defaults are in parentheses\n'
	@awk -F ' *[?]= *| *## *' '/^[A-Z_]+ *[?]=.*## / { printf "  %-13s %s%s\n", $$1, $$3, $$2 == "" ? "" : " (" $$2 ")" }' $(MAKEFILE_LIST)
