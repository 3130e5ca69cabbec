# Lets Prometheus read every node of a world, also the nodes that are added later.
#
#   prometheus --config.file=prometheus.yaml
#
# Any node lists all nodes at /v1/targets. Prometheus keeps the last list while that node is down.
global:
  scrape_interval: 10s
  evaluation_interval: 10s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: bluemarble
    http_sd_configs:
      - url: http://127.0.0.1:7401/v1/targets
        refresh_interval: 10s
