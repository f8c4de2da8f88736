# `make` shows the usual commands, and `make help` all targets. A line that begins with ##@ is a heading in that list.

STORE  ?= auto ## the state store, rocksdb or memory; auto: RocksDB if it is available:  make run STORE=memory
VIDEO  ?= 93f98662-8907-4f43-bb4c-280501481046 ## the video that is liked:  make like VIDEO=cat
PKG    ?= ./... ## the packages to test:  make test PKG=./likes
PREFIX ?= ~/.local ## where the programs are installed, below DESTDIR if that is set:  make install PREFIX=/usr/local

# The programs' settings (docs/reference/settings.md) come from the environment and from config/.env. To create
# that file, run `cp config/.env.dev config/.env`. Only the targets that run programs use these settings.
# Tests choose their own settings.
ENV := scripts/run/env.sh

# Only "make -f" from another folder needs a path, which must have no space.
MAKEFILE_DIR := $(if $(wildcard scripts/build/common.mk),,$(dir $(lastword $(MAKEFILE_LIST))))
include $(MAKEFILE_DIR)scripts/build/common.mk # how targets quote arguments and compile
include $(MAKEFILE_DIR)scripts/test/tests.mk # all checks except "make test"
include $(MAKEFILE_DIR)scripts/bench/benchmarks.mk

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
test: deps ## the quick tests, end to end on the embedded broker included; CONTRIBUTING.md says how long they take
	@scripts/build/go.sh scripts/test/test.sh quick $(PKG)

.PHONY: install
install: build ## copy the programs to PREFIX/bin; they need nothing from this folder
	@scripts/build/install.sh $(call arg,DESTDIR) $(call arg,PREFIX)

##@ On a real Kafka, in containers or as processes; programs run until they are stopped

N ?= 1 ## start processors 1 to N:  make start-processor N=3
KAFKA_VERSION ?= ## the version of Apache Kafka; by default 4.2.2, or 4.4.0 if the existing data needs it:  make start-kafka KAFKA_VERSION=4.1.1
BROKERS ?= ## 1 or 3 Kafka brokers:  make start-kafka BROKERS=3
RUNNER ?= auto ## where programs run, docker or host:  make start-kafka RUNNER=host
PUBLISH_ON ?= ## the address at which the containers of the API and the gateway listen; by default 127.0.0.1:  make start-api PUBLISH_ON=0.0.0.0

START   = RUNNER=$(call arg,RUNNER) BROKERS=$(call arg,BROKERS) $(ENV)
ON_HOST = runner=$$($(START) scripts/run/start.sh runner $(@:start-%=%)) || exit; [ "$$runner" = docker ] ||
# Make expands a whole recipe before it runs the first line, so an edit during the build counts as a later one.
CODE    = CODE_CKSUM=$(shell scripts/run/sources.sh $(@:start-%=%) cksum)

.PHONY: start-kafka
start-kafka: ## Apache Kafka at localhost:9094; with BROKERS=3 also :9095 and :9096
	@$(START) deploy/kafka/start.sh

.PHONY: stop-kafka
stop-kafka: ## stop Kafka; its data stays
	@$(ENV) deploy/kafka/stop.sh

.PHONY: start-processor
start-processor: ## processors 1 to N, the eraser, and the bundled Kafka if they need it; they create the topics, so start them first; one that is already running stays, with a warning if it has other code or settings
	@$(ON_HOST) $(MAKE) --no-print-directory build
	@WAITED=1 $(CODE) $(START) scripts/run/start.sh processor $(call arg,N)
	@[ "$(FOREGROUND)" = 1 ] || $(MAKE) --no-print-directory start-eraser || echo "warning: the processors are running, but the eraser is not: see above" >&2
	@scripts/run/sam.sh prepare || echo "warning: the processors are running, but the Lambda is not built: see above" >&2

.PHONY: stop-processor
stop-processor: ## stop all processors, and the eraser
	@scripts/run/stop.sh processor
	@scripts/run/stop.sh eraser

.PHONY: start-eraser
start-eraser: ## the eraser, which carries out POST /erasures; it runs where the processors do
	@$(ON_HOST) { $(BUILD_PLAIN) ./counter; }
	@$(CODE) $(START) scripts/run/start.sh eraser

.PHONY: stop-eraser
stop-eraser: ## stop the eraser; its requests wait in Kafka
	@scripts/run/stop.sh eraser

.PHONY: start-api
start-api: ## the API on :3000, which writes likes to Kafka
	@$(ON_HOST) { $(BUILD_PLAIN) ./functions; }
	@$(CODE) $(START) scripts/run/start.sh api

.PHONY: stop-api
stop-api: ## stop the API
	@scripts/run/stop.sh api

.PHONY: start-gateway
start-gateway: ## the gateway and the page on :8000; ready once it has read all counts
	@$(ON_HOST) { $(BUILD_PLAIN) ./gateway; }
	@$(CODE) $(START) scripts/run/start.sh gateway

.PHONY: stop-gateway
stop-gateway: ## stop the gateway
	@scripts/run/stop.sh gateway

##@ What is going on?

JSON ?= ## set to 1 to print the records as they are in Kafka:  make watch JSON=1

.PHONY: watch
watch: ## print running and final counts as they arrive, from KAFKA_BROKERS
	@$(BUILD_PLAIN) ./counter
	@$(ENV) scripts/run/counter.sh watch $(if $(filter 1,$(JSON)),--output json)

.PHONY: status
status: ## what is wrong with the fleet at KAFKA_BROKERS, and what to do
	@$(BUILD_PLAIN) ./counter
	@$(ENV) scripts/run/counter.sh status

.PHONY: logs
logs: ## follow the logs of all running programs, until Ctrl-C
	@scripts/run/logs.sh

##@ The API as a Lambda, in the foreground

PORT ?= ## the port that serves the Lambda:  make start-serverless PORT=3005

.PHONY: start-serverless
start-serverless: ## run the Lambda with "serverless offline", at http://localhost:3000/dev; needs Node.js 26
	@scripts/build/deps.sh go
	@PORT=$(call arg,PORT) scripts/run/serverless.sh check
	@PORT=$(call arg,PORT) $(ENV) scripts/run/serverless.sh

.PHONY: start-sam
start-sam: ## run the Lambda with AWS SAM, at http://localhost:3001; needs Docker and sam
	@scripts/build/deps.sh go
	@PORT=$(call arg,PORT) $(ENV) scripts/run/sam.sh check
	@scripts/build/lambda.sh $$(uname -m) dist/sam-local/videos
	@PORT=$(call arg,PORT) $(ENV) scripts/run/sam.sh

##@ Building and tidying up

ARCH ?= own ## the Lambda's architecture: arm64, x86_64, or "own" for that of this machine:  make build-lambda ARCH=arm64

.PHONY: deps
deps: ## find or install RocksDB's library, or report why it is unavailable; says what plain go commands and editors need
	@scripts/build/deps.sh $(if $(filter deps,$(MAKECMDGOALS)),anew)

.PHONY: build
build: deps ## dist/: standalone, functions (the API), processor, gateway, counter (for operators), counter-sql
	@$(BUILD_PLAIN) ./functions ./gateway ./counter ./deploy/sql/counter-sql ./standalone/internal/demo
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
release: ## build the release VERSION from the last commit, for Linux, macOS, Windows, containers, Lambda and npm; needs Linux:  make release VERSION=v1.2.3
	@scripts/build/deps.sh go
	@scripts/release/release.sh $(call arg,VERSION)

.PHONY: test-release
test-release: ## try the Linux programs and the client that "make release" built; the other architecture runs in an emulator; needs Linux
	@scripts/release/test-release.sh $(call arg,VERSION)

.PHONY: clean
clean: ## remove everything built or fetched: dist/, and the links of go.work into it
	rm -rf dist
	@for link in go.work go.work.sum; do case $$(readlink $$link) in dist/*) rm $$link ;; esac; done

YES ?= ## set to 1 to remove volumes without a question:  make clean-data YES=1

.PHONY: clean-data
clean-data: ## remove all state: data/, and the containers and volumes of the fleet; asks first if there are volumes, which all clones on this machine share
	@YES=$(call arg,YES) $(ENV) scripts/run/clean-data.sh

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

.DEFAULT_GOAL := usage
.PHONY: usage
usage: ## the usual commands, which make alone prints too
	@:$(info $(USAGE))

.PHONY: help
help: ## this list
	@awk -F '[:?].*## ' '/^##@ / { printf "\n%s\n", substr($$0, 5) } \
		/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nVariables; defaults are in parentheses\n'
	@awk -F ' *[?]= *| *## *' '/^[A-Z_]+ *[?]=.*## / { printf "  %-13s %s%s\n", $$1, $$3, $$2 == "" ? "" : " (" $$2 ")" }' $(MAKEFILE_LIST)

# An unknown target gets a hint. The makefiles have an empty rule, because make tries to update them too.
.DEFAULT:
	@scripts/build/hint.sh $@
Makefile $(filter %.mk,$(MAKEFILE_LIST)): ;
