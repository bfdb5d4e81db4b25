# A Prometheus configuration for the systemd example. Enter your addresses. The alert rules and the dashboard rely on the job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# For a Valkey or Redis Cluster, load valkey-alerts.yaml instead.
rule_files:
  - alerts.yaml

scrape_configs:
  - job_name: shardconsole-control-plane
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/shardconsole-ca.crt
    # With --protect-metrics:
    # authorization:
    #   credentials_file: /etc/prometheus/shardconsole.key
    static_configs:
      - targets: ["10.0.0.9:5080"]

  # Remove this job for a Valkey or Redis Cluster.
  - job_name: shardconsole-node
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/shardconsole-ca.crt
    static_configs:
      - targets: ["10.0.0.1:7301", "10.0.0.2:7301", "10.0.0.3:7301"]
