# Prometheus alert rules. Test them with: promtool test rules alerts.test.yaml
# "runbook" is a path in ShardConsole's repository.
# Rules on shardconsole_condition have no "for": the control plane has applied the hold times of its table, and its silences.
# The other rules watch a process from its own metrics, because they must also fire while the control plane is down.
groups:
  - name: shardconsole-cluster
    rules:
      - alert: ShardConsoleClusterDown
        expr: >-
          shardconsole_cluster_status{status="down"} == 1
          and on (job, instance) shardconsole_condition{impact="outage"}
        labels:
          severity: critical
        annotations:
          summary: "Some or all keys of the cluster are not served."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-down

      - alert: ShardConsoleClusterDegraded
        expr: >-
          shardconsole_cluster_status{status="degraded"} == 1
          and on (job, instance) shardconsole_condition{impact="degraded"}
        labels:
          severity: warning
        annotations:
          summary: "A node or a replica is missing. Another failure may cause an outage."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-degraded

      - alert: ShardConsoleTargetDown
        expr: up{job=~"shardconsole-.+"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook: docs/operations/troubleshooting.md#a-process-cannot-be-scraped

      - alert: ShardConsoleAlertShown
        expr: >-
          count without (server, detail, impact) (shardconsole_condition{
          severity!="info", kind!~"memory-runs-out|promise-missed|migration-stalled"})
        annotations:
          summary: "The cluster has an open incident: {{ $labels.kind }}."
          runbook: docs/operations/troubleshooting.md#the-console-shows-an-alert

      - alert: ShardConsoleControlPlaneUnhealthy
        expr: shardconsole_control_plane_healthy == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The control plane {{ $labels.instance }} cannot write its database."
          runbook: docs/operations/troubleshooting.md#the-control-plane-is-unhealthy

      - alert: ShardConsoleCertificateExpiring
        expr: shardconsole_certificate_expiry_seconds < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "--{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operations/troubleshooting.md#a-certificate-expires

  - name: shardconsole-nodes
    rules:
      - alert: ShardConsoleNoQuorum
        expr: shardconsole_raft_leaderless_groups > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} Raft groups of {{ $labels.instance }} have no leader."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-down

      - alert: ShardConsoleNodeUnhealthy
        expr: shardconsole_node_healthy == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "/health of {{ $labels.instance }} returns 503."
          runbook: docs/operations/troubleshooting.md#a-node-is-unhealthy

      - alert: ShardConsoleDiskFull
        expr: shardconsole_store_disk_full == 1 or increase(shardconsole_store_disk_filled_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is full, or was within the last 10 minutes."
          runbook: docs/operations/troubleshooting.md#a-disk-is-full

      - alert: ShardConsoleDiskAlmostFull
        expr: shardconsole_disk_free_bytes / shardconsole_disk_size_bytes < 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free."
          runbook: docs/operations/troubleshooting.md#a-disk-is-full

      - alert: ShardConsoleSlowDisk
        expr: histogram_quantile(0.99, rate(shardconsole_store_commit_duration_seconds_bucket[5m])) > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 of commits on {{ $labels.instance }} exceeds 200 ms."
          runbook: docs/operations/troubleshooting.md#a-disk-is-slow

      - alert: ShardConsoleFrequentElections
        expr: increase(shardconsole_raft_elections_total[15m]) > 5 * (shardconsole_shards + 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The Raft groups of {{ $labels.instance }} keep electing leaders."
          runbook: docs/operations/troubleshooting.md#elections-are-frequent

      - alert: ShardConsoleReplicaLagging
        expr: max without (group) (shardconsole_replica_lag_entries) > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The replicas on {{ $labels.replica }} lag behind their leader {{ $labels.instance }}."
          runbook: docs/operations/troubleshooting.md#a-replica-lags

      - alert: ShardConsoleClockOffset
        expr: abs(shardconsole_clock_offset_seconds) > 1 or shardconsole_clock_majority == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by more than a second, or no majority of clocks agrees."
          runbook: docs/operations/troubleshooting.md#a-clock-is-wrong

  - name: shardconsole-planning
    rules:
      - alert: ShardConsoleShardNearThreshold
        expr: >-
          shardconsole_shard_threshold_cores and on (job, instance, shard)
          label_replace(shardconsole_condition{kind=~"shard-overload|overload-predicted"}, "shard", "$1", "detail", "(.*)")
        labels:
          severity: warning
        annotations:
          summary: "Shard {{ $labels.shard }} exceeds its sharding threshold or is predicted to, and no plan relieves it."
          runbook: docs/operations/troubleshooting.md#a-shard-nears-its-threshold

      - alert: ShardConsoleMemoryRunsOut
        expr: label_replace(shardconsole_condition{kind="memory-runs-out"}, "node", "$1", "server", "(.*)")
        labels:
          severity: warning
        annotations:
          summary: "The memory of {{ $labels.node }} is predicted to be full."
          runbook: docs/operations/troubleshooting.md#memory-runs-out

      - alert: ShardConsoleForecastStale
        expr: shardconsole_condition{kind="forecast-stale"}
        labels:
          severity: warning
        annotations:
          summary: "The newest forecast is older than three intervals."
          runbook: docs/operations/troubleshooting.md#the-forecast-is-stale

      - alert: ShardConsoleForecastSkillLost
        expr: shardconsole_condition{kind="skill-lost"}
        labels:
          severity: info
        annotations:
          summary: "The forecast is worse than the previous-day baseline."
          runbook: docs/operations/troubleshooting.md#the-forecast-lost-its-skill

      - alert: ShardConsoleJobFailing
        expr: label_replace(shardconsole_condition{kind="job-failed"}, "name", "$1", "detail", "(.*)")
        labels:
          severity: warning
        annotations:
          summary: "The job {{ $labels.name }} has failed within the last 30 minutes."
          runbook: docs/operations/troubleshooting.md#a-job-fails

      - alert: ShardConsolePlanFailed
        expr: shardconsole_condition{kind="plan-failed"}
        labels:
          severity: warning
        annotations:
          summary: "A plan has failed within the last 30 minutes."
          runbook: docs/operations/troubleshooting.md#a-plan-failed

      - alert: ShardConsolePromiseMissed
        expr: count without (detail) (shardconsole_condition{kind="promise-missed"})
        labels:
          severity: warning
        annotations:
          summary: "A plan missed its promise, and policies approve no plan for its nodes."
          runbook: docs/operations/troubleshooting.md#a-plan-missed-its-promise

      - alert: ShardConsoleMigrationStalled
        expr: shardconsole_condition{kind="migration-stalled"}
        labels:
          severity: warning
        annotations:
          summary: "Migrations are under way, but nothing has been copied for 15 minutes."
          runbook: docs/operations/troubleshooting.md#a-migration-is-stalled
