# The Makefile's benchmarks.

##@ Is it fast? On a separate Kafka, from its jars

BENCH ?= ## flags for the benchmark:  make bench BENCH="-work zipf -runs 1"
OLD ?= ## the commit to compare with:  make bench-compare OLD=HEAD~1
WHAT ?= throughput ## what bench-compare measures: throughput, live, pairs, latency, restore, takeover, gateway, videos or function
ROUNDS ?= 4 ## how many times bench-compare measures each of the two versions
PEERS ?= ## set to 1 to also measure the other systems in test/bench/peers, with bench or bench-pairs:  make bench PEERS=1

.PHONY: bench
bench: build ## likes/s, CPU and memory; four workloads, compared with the least that they can cost; with PEERS=1 with Kafka Streams and Jet
	@$(GO) build -o dist/bench ./test/bench/throughput
	@PEERS=$(call arg,PEERS) scripts/bench/bench.sh bench $(BENCH)

.PHONY: bench-latency
bench-latency: build ## the time from a like to its acknowledgement, and to its running count, at 5,000 likes/s
	@$(GO) build -o dist/bench-latency ./test/bench/latency
	@scripts/bench/bench.sh bench-latency $(BENCH)

.PHONY: bench-live
bench-live: build ## the delay of running counts at up to 400,000 likes/s and 96 partitions, compared with Kafka Streams
	@$(GO) build -o dist/bench-live ./test/bench/live
	@scripts/bench/bench.sh bench-live $(BENCH)

.PHONY: bench-restore
bench-restore: build ## 1,000,000 videos: how long a processor takes to restart, with and without its store on disk
	@$(GO) build -o dist/bench-restore ./test/bench/restore
	@scripts/bench/bench.sh bench-restore $(BENCH)

.PHONY: bench-catalog
bench-catalog: build ## 1,000,000 and 10,000,000 cold videos: the CPU time and the bytes read for a like; BENCH=-streams compares with Kafka Streams
	@$(GO) build -o dist/bench-catalog ./test/bench/catalog
	@scripts/bench/bench.sh bench-catalog $(BENCH)

.PHONY: bench-videos
bench-videos: build ## 10,000,000 videos: a gateway's start, memory and answers
	@$(GO) build -o dist/bench-videos ./test/bench/videos
	@scripts/bench/bench.sh bench-videos $(BENCH)

.PHONY: bench-standalone
bench-standalone: build ## 1,000,000 videos: the CPU and memory of standalone, compared with its parts on Apache Kafka
	@$(GO) build -o dist/bench-standalone ./test/bench/embedded
	@scripts/bench/bench.sh bench-standalone $(BENCH)

.PHONY: bench-transfer
bench-transfer: build ## 1,000,000 and 10,000,000 totals: the time and memory of counter import and counter export
	@$(GO) build -o dist/bench-transfer ./test/bench/transfer
	@scripts/bench/bench.sh bench-transfer $(BENCH)

.PHONY: bench-verbs
bench-verbs: build ## 1,000,000 videos: how long each command of counter takes, and how late a visitor's like shows meanwhile
	@$(GO) build -o dist/bench-verbs ./test/bench/verbs
	@scripts/bench/bench.sh bench-verbs $(BENCH)

.PHONY: bench-pairs
bench-pairs: build ## one like per viewer: a backlog of 10,000,000 likes, HTTP and latency; with PEERS=1 also PostgreSQL and Redis
	@$(GO) build -o dist/bench-pairs ./test/bench/pairs
	@PEERS=$(call arg,PEERS) scripts/bench/bench.sh bench-pairs $(BENCH)

.PHONY: bench-site
bench-site: build ## an ordinary day: CPU and disk writes while idle, for page views and for a viral video, compared with Redis and PostgreSQL; BENCH="-days 0,730" also after two years
	@$(GO) build -o dist/bench-site ./test/bench/site
	@$(GO) build -o dist/bench-site-peer ./test/bench/peers/handler
	@scripts/bench/bench.sh bench-site $(BENCH)

.PHONY: bench-takeover
bench-takeover: build ## how long running counts stand still when a processor is killed, stopped or frozen, or all are restarted
	@$(GO) build -o dist/bench-takeover ./test/bench/takeover
	@scripts/bench/bench.sh bench-takeover $(BENCH)

.PHONY: bench-pane
bench-pane: build ## how long it takes to publish a pane with 1,000,000 videos, and how much that delays running counts
	@$(GO) build -o dist/bench-latency ./test/bench/latency
	@scripts/bench/bench.sh bench-latency -pane 1000000 -warm 60s $(BENCH)

.PHONY: bench-growth
bench-growth: build ## 10,000 to 10,000,000 videos, 3 to 48 partitions: the cost of a like
	@$(GO) build -o dist/bench ./test/bench/throughput
	@scripts/bench/bench.sh bench -growth $(BENCH)

.PHONY: bench-gateway
bench-gateway: build ## a viral video with up to 18,000 followers: delays, CPU and memory; BENCH="-who ours,reference" compares with the reference server
	@$(GO) build -o dist/bench-gateway ./test/bench/crowd
	@scripts/bench/bench-gateway.sh $(BENCH)

.PHONY: bench-function
bench-function: ## the Lambda's start time, memory and time per like, compared with a plain Kafka producer; also run in SAM's emulator
	@scripts/build/deps.sh go
	@scripts/build/lambda.sh own
	@$(GO) build -o dist/bench-function ./test/bench/function
	@emulator=$$(scripts/run/sam.sh emulator) && scripts/bench/bench.sh bench-function -emulator "$$emulator" $(BENCH)

.PHONY: bench-lambdas
bench-lambdas: build ## 100 Lambdas with one like at a time each: the broker's CPU per like, and the delay until the count
	@scripts/build/lambda.sh own
	@$(GO) build -o dist/bench-function ./test/bench/function
	@scripts/bench/bench.sh bench-function -instances 100 $(BENCH)

.PHONY: bench-compare
bench-compare: deps ## measure this checkout and the commit OLD in turn, and compare them with benchstat
	@scripts/build/go.sh scripts/bench/bench-compare.sh $(call arg,OLD) $(call arg,WHAT) $(call arg,ROUNDS) $(BENCH)
