# Lets Prometheus read every node of a world, also the nodes that are added later.
#
#   prometheus --config.file=prometheus.yaml
#
# Any node lists all nodes at /v1/targets. Name three on different machines, because one may be down or drained.
# Prometheus reads each node once, however many lists have it.
global:
  scrape_interval: 10s
  evaluation_interval: 10s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: bluemarble
    http_sd_configs:
      - { url: 'http://127.0.0.1:7406/v1/targets', refresh_interval: 10s }
      - { url: 'http://127.0.0.1:7407/v1/targets', refresh_interval: 10s }
      - { url: 'http://127.0.0.1:7408/v1/targets', refresh_interval: 10s }
