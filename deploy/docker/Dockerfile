# Images of the programs: docker compose build, or docker build -f deploy/docker/Dockerfile --target processor .
# (The build needs BuildKit, to cache what was compiled, and to compile for another --platform without emulation.)
# Targets: processor, functions (the API), gateway (with the page), counter (for operators), counter-sql, standalone
# (everything in one process). VERSION and COMMIT become labels; --version and likes_build_info report them, too.
# For releases, the program scripts/release/image makes these images without Docker. It follows the instructions in
# this file from the stage "base" on.
#
# An image has three things: one statically linked program, the certificates of public authorities, and /sbom.cdx.json,
# which lists the program's components. There is no shell.
# "PROGRAM healthcheck" prints whether the program in a container is ready, or why not.
#
# Docker 23 or later reaches BuildKit through the plugin buildx, and an older one needs DOCKER_BUILDKIT=1. Name the
# services in "docker compose build", or it builds the gateways' image twice at once, which can fail before Docker 29.3.
# For the updates of Go and Debian, pull the base image before a build. If "docker load" refuses the OCI archive of a
# release, convert it with "skopeo copy oci-archive:FILE docker-archive:standalone.tar:standalone".

FROM --platform=$BUILDPLATFORM golang:1.27-bookworm AS toolchain
ENV GOCACHE=/cache/build
WORKDIR /source
# The modules are in a layer, because Docker drops idle cache mounts first, and a build would then need the network.
COPY go.mod go.sum ./
RUN go mod download

# Each program has a stage of its own, so that an image compiles only its program. The stages share one cache, and take
# turns at it: stages that ran at the same time would each compile the packages that they have in common.
FROM toolchain AS source
COPY . .
RUN mkdir -p /empty/data /sbom/functions /sbom/gateway /sbom/counter /sbom/counter-sql /sbom/processor \
    /sbom/standalone && install -d -m 1777 /temporary/tmp
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    scripts/build/compile.sh "linux/$(go env GOHOSTARCH)" /usr/local/bin ./scripts/release/sbom

FROM source AS functions-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    scripts/build/compile.sh linux/$TARGETARCH /out ./functions
RUN sbom -version "$VERSION" /out/functions >/sbom/functions/sbom.cdx.json

FROM source AS gateway-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    scripts/build/compile.sh linux/$TARGETARCH /out ./gateway
RUN sbom -version "$VERSION" -page web /out/gateway >/sbom/gateway/sbom.cdx.json

FROM source AS counter-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    scripts/build/compile.sh linux/$TARGETARCH /out ./counter
RUN sbom -version "$VERSION" /out/counter >/sbom/counter/sbom.cdx.json

FROM source AS counter-sql-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    scripts/build/compile.sh linux/$TARGETARCH /out ./deploy/sql/counter-sql
RUN sbom -version "$VERSION" /out/counter-sql >/sbom/counter-sql/sbom.cdx.json

# RocksDB's libraries come before the sources and the version, so that a build after an edit needs no network. Each
# update of the modules also brings Debian's updates.
FROM toolchain AS rocksdb
COPY scripts/build/compile.sh scripts/build/
COPY scripts/lib/apt.sh scripts/lib/process.sh scripts/lib/rocksdb.sh scripts/lib/
ARG TARGETARCH
RUN STORE=rocksdb scripts/build/compile.sh linux/$TARGETARCH
COPY --from=source /sbom /sbom
COPY --from=source /usr/local/bin/sbom /usr/local/bin/
COPY . .

FROM rocksdb AS processor-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    STORE=rocksdb scripts/build/compile.sh linux/$TARGETARCH /out ./processor
RUN sbom -version "$VERSION" /out/processor dist/static/$TARGETARCH/*.deb >/sbom/processor/sbom.cdx.json

FROM rocksdb AS standalone-build
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,id=distributed-counter,target=/cache,sharing=locked \
    STORE=rocksdb scripts/build/compile.sh linux/$TARGETARCH /out ./standalone
RUN sbom -version "$VERSION" -page web /out/standalone dist/static/$TARGETARCH/*.deb >/sbom/standalone/sbom.cdx.json

FROM scratch AS base
# For TLS to brokers whose certificates are signed by a public authority.
COPY --from=source /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
USER 10001:10001
ENV PATH=/usr/local/bin COUNTER_ADMIN_ADDR=:9100 COUNTER_LOG_FORMAT=json
EXPOSE 9100
STOPSIGNAL SIGTERM
ARG VERSION=development COMMIT=unknown
LABEL org.opencontainers.image.title="distributed-counter" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$COMMIT"

FROM base AS processor
# This creates /data with the program's user as its owner. A new volume that is mounted there gets the same owner.
COPY --from=source --chown=10001:10001 /empty /
ENV COUNTER_DATA_DIR=/data
COPY --from=processor-build /out/processor /usr/local/bin/
COPY --from=processor-build /sbom/processor/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["processor", "healthcheck"]
ENTRYPOINT ["processor"]

FROM base AS functions
# COUNTER_DRAIN gives load balancers time to stop sending requests before the listener closes.
# COUNTER_TRIAL_PEERS is for MODE=dev: Docker hides that a request comes from the host's loopback.
ENV COUNTER_DRAIN=5s COUNTER_API_ADDR=:3000 COUNTER_TRIAL_PEERS=any
COPY --from=functions-build /out/functions /usr/local/bin/
COPY --from=functions-build /sbom/functions/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["functions", "healthcheck"]
EXPOSE 3000
ENTRYPOINT ["functions"]

FROM base AS gateway
# Unless a volume is mounted at /data, the files there are lost with the container. If /data is read-only, the gateway
# keeps its counts in memory.
COPY --from=source --chown=10001:10001 /empty /
ENV COUNTER_DRAIN=5s COUNTER_GATEWAY_ADDR=:8000 COUNTER_GATEWAY_DIR=/data COUNTER_TRIAL_PEERS=any
COPY --from=gateway-build /out/gateway /usr/local/bin/
COPY --from=gateway-build /sbom/gateway/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["gateway", "healthcheck"]
EXPOSE 8000
ENTRYPOINT ["gateway"]

FROM base AS counter
# counter sorts in /tmp. A new volume that is mounted there gets the same mode, so any --user can write to it.
COPY --from=source /temporary /
COPY --from=counter-build /out/counter /usr/local/bin/
COPY --from=counter-build /sbom/counter/sbom.cdx.json /
ENTRYPOINT ["counter"]

FROM base AS counter-sql
# The image has no database's client, so it writes only to PostgreSQL. It looks for .pgpass and .postgresql in HOME.
ENV HOME=/
COPY --from=counter-sql-build /out/counter-sql /usr/local/bin/
COPY --from=counter-sql-build /sbom/counter-sql/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["counter-sql", "healthcheck"]
ENTRYPOINT ["counter-sql"]

FROM base AS standalone
COPY --from=source --chown=10001:10001 /empty /
# By default, it would listen only inside the container. Publish the ports of a trial on loopback: -p 127.0.0.1:8000:8000.
ENV COUNTER_DATA_DIR=/data COUNTER_API_ADDR=:3000 COUNTER_GATEWAY_ADDR=:8000 COUNTER_TRIAL_PEERS=any
COPY --from=standalone-build /out/standalone /usr/local/bin/
COPY --from=standalone-build /sbom/standalone/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["standalone", "healthcheck"]
EXPOSE 3000 8000
ENTRYPOINT ["standalone"]
