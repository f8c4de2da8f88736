# This file configures the Prometheus of docker-compose.yml:  docker compose --profile monitoring up --detach
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [rules.yml]
scrape_configs:
  - job_name: processor
    dns_sd_configs: [{names: [processor], type: A, port: 9100, refresh_interval: 15s}] # all replicas
  - job_name: api
    static_configs: [{targets: ["api:9100"]}]
  - job_name: gateway
    static_configs: [{targets: ["gateway-1:9100", "gateway-2:9100"]}]
  - job_name: eraser
    static_configs: [{targets: ["eraser:9100"]}]
  - job_name: counter-sql
    dns_sd_configs: [{names: [counter-sql], type: A, port: 9100, refresh_interval: 15s}] # only if it runs
