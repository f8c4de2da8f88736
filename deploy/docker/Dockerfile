# Images of the programs: docker compose build, or docker build -f deploy/docker/Dockerfile --target processor .
# (The build needs BuildKit, to cache what was compiled, and to compile for another --platform without emulation.)
# Targets: processor, functions (the API), gateway (with the page), counter (for operators), standalone (everything in
# one process). VERSION and COMMIT become labels; --version and likes_build_info report them, too.
# For releases, the program scripts/release/image makes these images without Docker. It follows the instructions in
# this file from the stage "base" on.
#
# An image has three things: one statically linked program, the certificates of public authorities, and /sbom.cdx.json,
# which lists the program's components. There is no shell.

FROM --platform=$BUILDPLATFORM golang:1.26-bookworm AS source
WORKDIR /source
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN mkdir -p /empty/data /sbom/functions /sbom/gateway /sbom/counter /sbom/processor /sbom/standalone && \
    install -d -m 1777 /temporary/tmp
RUN --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=0 go build -trimpath -o /usr/local/bin/ ./scripts/release/sbom

FROM source AS plain
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,target=/root/.cache/go-build \
    scripts/build/compile.sh linux/$TARGETARCH /out ./functions ./gateway ./counter
RUN sbom -version "$VERSION" /out/functions >/sbom/functions/sbom.cdx.json && \
    sbom -version "$VERSION" -page web /out/gateway >/sbom/gateway/sbom.cdx.json && \
    sbom -version "$VERSION" /out/counter >/sbom/counter/sbom.cdx.json

FROM source AS counting
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,target=/root/.cache/go-build \
    STORE=rocksdb scripts/build/compile.sh linux/$TARGETARCH /out ./processor
RUN sbom -version "$VERSION" /out/processor dist/static/$TARGETARCH/*.deb >/sbom/processor/sbom.cdx.json

FROM counting AS everything
ARG TARGETARCH VERSION=development COMMIT=unknown
RUN --mount=type=cache,target=/root/.cache/go-build \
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
COPY --from=counting /out/processor /usr/local/bin/
COPY --from=counting /sbom/processor/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["processor", "healthcheck"]
ENTRYPOINT ["processor"]

FROM base AS functions
# COUNTER_DRAIN gives load balancers time to stop sending requests before the listener closes.
ENV COUNTER_DRAIN=5s
COPY --from=plain /out/functions /usr/local/bin/
COPY --from=plain /sbom/functions/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["functions", "healthcheck"]
EXPOSE 3000
ENTRYPOINT ["functions"]

FROM base AS gateway
# Unless a volume is mounted at /data, the files there are lost with the container. If /data is read-only, the gateway
# keeps its counts in memory.
COPY --from=source --chown=10001:10001 /empty /
ENV COUNTER_DRAIN=5s COUNTER_GATEWAY_DIR=/data
COPY --from=plain /out/gateway /usr/local/bin/
COPY --from=plain /sbom/gateway/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["gateway", "healthcheck"]
EXPOSE 8000
ENTRYPOINT ["gateway"]

FROM base AS counter
# counter sorts in /tmp. A new volume that is mounted there gets the same mode, so any --user can write to it.
COPY --from=source /temporary /
COPY --from=plain /out/counter /usr/local/bin/
COPY --from=plain /sbom/counter/sbom.cdx.json /
ENTRYPOINT ["counter"]

FROM base AS standalone
COPY --from=source --chown=10001:10001 /empty /
ENV COUNTER_DATA_DIR=/data
COPY --from=everything /out/standalone /usr/local/bin/
COPY --from=everything /sbom/standalone/sbom.cdx.json /
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["standalone", "healthcheck"]
EXPOSE 3000 8000
ENTRYPOINT ["standalone"]
