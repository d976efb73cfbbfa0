# A Prometheus that watches two Connect workers with the JMX exporter: prometheus --config.file=prometheus.yml
global:
  scrape_interval: 10s
  evaluation_interval: 5s
rule_files: [alerts.yml, standby-alerts.yml]
scrape_configs:
  - job_name: kafka-connect
    static_configs:
      - targets: ["worker-a:9404", "worker-b:9404"]

  # For `picsou mirror --listen 0.0.0.0:7180` on two machines:
  # - job_name: picsou-mirror
  #   static_configs:
  #     - targets: ["mirror-0:7180", "mirror-1:7180"]
