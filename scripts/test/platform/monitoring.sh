# shellcheck shell=bash
# This file has the checks of the compose profile "monitoring". scripts/test/test-platform.sh sources it.

# query EXPRESSION prints the value of a Prometheus expression. The expression must have a single result.
query() {
  curl -sf --max-time 15 --data-urlencode "query=$1" "http://localhost:$PROMETHEUS_PORT/api/v1/query" |
    sed -n 's/.*"value":\[[0-9.]*,"\([^"]*\)"\].*/\1/p'
}

# The function "is" reports whether the Prometheus expression $1 has the value $2.
is() { [ "$(query "$1")" = "$2" ]; }

# check_prometheus checks that Prometheus scrapes all programs and has all alerts. It also checks that Go's memory
# limit in each program is below the container's limit, but above half of it.
check_prometheus() {
  local job service limit heap
  await "Prometheus does not scrape two processors, the API and two gateways" is 'sum(up)' 5
  is 'sum(up{job="processor"})' 2 || die "Prometheus does not find both processors"
  [ "$(curl -sf "http://localhost:$PROMETHEUS_PORT/api/v1/rules" | grep -o '"type":"alerting"' | wc -l)" -eq \
    "$(grep -c '^ *- alert:' deploy/prometheus/rules.yml)" ] || die "Prometheus does not have the alerts of rules.yml"
  say "Prometheus scrapes all programs, and has all alerts"

  for job in processor api gateway; do
    service=$(fleet_containers "$FLEET" $job | sed -n 1p)
    limit=$(docker inspect --format '{{.HostConfig.Memory}}' "$service")
    heap="go_gc_gomemlimit_bytes{job=\"$job\"}"
    is "min($heap) > bool $limit / 2" 1 && is "max($heap) < bool $limit" 1 ||
      die "$job: the container may use $limit bytes, but Go's limit is $(query "max($heap)")"
  done
  say "in each program, Go's memory limit is between half and all of the container's limit"
}
