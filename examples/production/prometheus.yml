# Prometheus for the workers of docs/install.md. The paths of the rules are relative to this file.
global:
  scrape_interval: 10s
  evaluation_interval: 10s
rule_files: [../prometheus/alerts.yml, ../prometheus/standby-alerts.yml]
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["alertmanager.example.com:9093"]
scrape_configs:
  # The alert PicsouInstanceDown selects this job by its name.
  - job_name: kafka-connect
    static_configs:
      - targets: ["worker-a0.example.com:9404", "worker-a1.example.com:9404", "worker-a2.example.com:9404"]
      - targets: ["worker-b0.example.com:9404", "worker-b1.example.com:9404", "worker-b2.example.com:9404"]
