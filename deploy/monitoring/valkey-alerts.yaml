# Prometheus alert rules for a Valkey or Redis Cluster, in place of alerts.yaml. Every alert has the cluster's name as a label.
# Test them with: promtool test rules valkey-alerts.test.yaml. "runbook" is a path in ShardConsole's repository.
# Rules on shardconsole_condition have no "for": the control plane has applied the hold times of its table, and its silences.
groups:
  - name: shardconsole-valkey
    rules:
      - alert: ValkeyClusterDown
        expr: >-
          (shardconsole_cluster_status{status="down"} == 1)
          * on (job, instance) group_left (cluster) shardconsole_cluster_info
          and on (job, instance) shardconsole_condition{impact="outage"}
        labels:
          severity: critical
        annotations:
          summary: "Some or all keys of {{ $labels.cluster }} are not served."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-down

      - alert: ValkeyClusterDegraded
        expr: >-
          (shardconsole_cluster_status{status="degraded"} == 1)
          * on (job, instance) group_left (cluster) shardconsole_cluster_info
          and on (job, instance) shardconsole_condition{impact="degraded"}
        labels:
          severity: warning
        annotations:
          summary: "One more failure may cause an outage of {{ $labels.cluster }}."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-degraded

      - alert: ValkeyServerDown
        expr: shardconsole_server_up and on (job, instance, server) shardconsole_condition{kind="server-down"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.cluster }} does not respond."
          runbook: docs/operations/troubleshooting.md#the-cluster-is-degraded

      - alert: ValkeyPrimarySaturated
        expr: shardconsole_server_up and on (job, instance, server) shardconsole_condition{kind="saturated"}
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.cluster }} is saturated, and no plan is relieving it."
          runbook: docs/operations/troubleshooting.md#a-shard-nears-its-threshold

      - alert: ValkeyOverloadPredicted
        expr: shardconsole_server_up and on (job, instance, server) shardconsole_condition{kind="overload-predicted"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.cluster }} is predicted to be overloaded, and no plan relieves it."
          runbook: docs/operations/troubleshooting.md#a-shard-nears-its-threshold

      - alert: ValkeyMemoryRunsOut
        expr: shardconsole_server_up and on (job, instance, server) shardconsole_condition{kind="memory-runs-out"}
        labels:
          severity: warning
        annotations:
          summary: "The memory of {{ $labels.server }} of {{ $labels.cluster }} is predicted to be full."
          runbook: docs/operations/troubleshooting.md#memory-runs-out

      - alert: ValkeyErrorsHigh
        expr: shardconsole_server_errors_per_second and on (job, instance, server) shardconsole_condition{kind="error-rate"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.cluster }} answers more than 1 % of its commands with an error."
          runbook: docs/operations/troubleshooting.md#clients-get-errors

      - alert: ValkeyConnectionsRejected
        expr: shardconsole_server_up and on (job, instance, server) shardconsole_condition{kind="connection-limit"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.server }} of {{ $labels.cluster }} rejects connections."
          runbook: docs/operations/troubleshooting.md#clients-get-errors

      - alert: ValkeyReplicaLagging
        expr: shardconsole_server_replication_lag_bytes and on (job, instance, server) shardconsole_condition{kind="replica-lag"}
        labels:
          severity: warning
        annotations:
          summary: "A replica of {{ $labels.server }} of {{ $labels.cluster }} is {{ $value | humanize }}B behind."
          runbook: docs/operations/troubleshooting.md#a-replica-lags

      - alert: ValkeyCapacityRunsOut
        expr: label_replace(shardconsole_condition{kind="capacity-runs-out"}, "resource", "$1", "detail", "(.*)")
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }} runs out of {{ $labels.resource }} within four weeks."
          runbook: docs/operations/troubleshooting.md#capacity-runs-out

      - alert: ValkeyAlertShown
        expr: >-
          count without (server, detail, impact) (shardconsole_condition{severity!="info",
          kind!~"server-down|saturated|overload-predicted|memory-runs-out|connection-limit|promise-missed|capacity-runs-out"})
        annotations:
          summary: "{{ $labels.cluster }} has an open incident: {{ $labels.kind }}."
          runbook: docs/operations/troubleshooting.md#the-console-shows-an-alert

      - alert: ValkeyPlanFailed
        expr: shardconsole_condition{kind="plan-failed"}
        labels:
          severity: warning
        annotations:
          summary: "A plan for {{ $labels.cluster }} has failed within the last 30 minutes."
          runbook: docs/operations/troubleshooting.md#a-plan-failed

      - alert: ValkeyPromiseMissed
        expr: count without (detail) (shardconsole_condition{kind="promise-missed"})
        labels:
          severity: warning
        annotations:
          summary: "A plan for {{ $labels.cluster }} missed its promise, and policies approve no plan for its primaries."
          runbook: docs/operations/troubleshooting.md#a-plan-missed-its-promise

      - alert: ValkeyForecastStale
        expr: shardconsole_condition{kind="forecast-stale"}
        labels:
          severity: warning
        annotations:
          summary: "The newest forecast of {{ $labels.cluster }} is older than three intervals."
          runbook: docs/operations/troubleshooting.md#the-forecast-is-stale

      - alert: ValkeyUnwatched
        expr: >-
          (last_over_time(shardconsole_cluster_info[1w])
          unless on (job, cluster) (shardconsole_cluster_info and on (job, instance) shardconsole_control_plane_healthy == 1))
          or (last_over_time(shardconsole_cluster_info[1w]) and on (job, instance) up
          unless on (job, instance) shardconsole_control_plane_healthy == 1)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The control plane of {{ $labels.cluster }} is unhealthy, or cannot be scraped."
          runbook: docs/operations/troubleshooting.md#a-process-cannot-be-scraped
