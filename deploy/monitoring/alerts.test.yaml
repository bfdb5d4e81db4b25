# Each alert must fire for the instances named "bad", and not for "good". Series have one value a minute.
rule_files:
  - alerts.yaml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'shardconsole_cluster_status{status="down",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_status{status="down",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="server-down",impact="outage",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload",impact="none",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleClusterDown", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_cluster_status{status="degraded",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_status{status="degraded",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="server-down",impact="degraded",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload",impact="none",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleClusterDegraded", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'up{job="shardconsole-node",instance="bad"}', values: '0x60'}
      - {series: 'up{job="shardconsole-node",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleTargetDown", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="promise-missed",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="job-failed",severity="info",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleAlertShown", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_control_plane_healthy{instance="bad"}', values: '0x60'}
      - {series: 'shardconsole_control_plane_healthy{instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleControlPlaneUnhealthy", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_certificate_expiry_seconds{file="tls-certificate",instance="bad"}', values: '864000x60'}
      - {series: 'shardconsole_certificate_expiry_seconds{file="tls-certificate",instance="good"}', values: '2592000x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleCertificateExpiring", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_raft_leaderless_groups{instance="bad"}', values: '4x60'}
      - {series: 'shardconsole_raft_leaderless_groups{instance="good"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleNoQuorum", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_node_healthy{instance="bad"}', values: '0x60'}
      - {series: 'shardconsole_node_healthy{instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleNodeUnhealthy", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_store_disk_full{instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_store_disk_full{instance="good"}', values: '0x60'}
      - {series: 'shardconsole_store_disk_filled_total{instance="bad-earlier"}', values: '0x25 1x35'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleDiskFull", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}
          - {labels: '{instance="bad-earlier"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_disk_free_bytes{instance="bad"}', values: '5x60'}
      - {series: 'shardconsole_disk_free_bytes{instance="good"}', values: '50x60'}
      - {series: 'shardconsole_disk_size_bytes{instance="bad"}', values: '100x60'}
      - {series: 'shardconsole_disk_size_bytes{instance="good"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleDiskAlmostFull", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="0.2",instance="bad"}', values: '0+90x60'}
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="0.2",instance="good"}', values: '0+100x60'}
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="0.5",instance="bad"}', values: '0+100x60'}
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="0.5",instance="good"}', values: '0+100x60'}
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="+Inf",instance="bad"}', values: '0+100x60'}
      - {series: 'shardconsole_store_commit_duration_seconds_bucket{le="+Inf",instance="good"}', values: '0+100x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleSlowDisk", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_raft_elections_total{instance="bad"}', values: '0+10x60'}
      - {series: 'shardconsole_raft_elections_total{instance="good"}', values: '0x20 26x40'}
      - {series: 'shardconsole_shards{instance="bad"}', values: '12x60'}
      - {series: 'shardconsole_shards{instance="good"}', values: '12x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleFrequentElections", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_replica_lag_entries{group="s-01",replica="n2",instance="bad"}', values: '20000x60'}
      - {series: 'shardconsole_replica_lag_entries{group="s-01",replica="n2",instance="good"}', values: '50x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleReplicaLagging", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_clock_offset_seconds{instance="bad"}', values: '-5x60'}
      - {series: 'shardconsole_clock_offset_seconds{instance="good"}', values: '0.02x60'}
      - {series: 'shardconsole_clock_majority{instance="bad-majority"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleClockOffset", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}
          - {labels: '{instance="bad-majority"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="memory-runs-out",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleMemoryRunsOut", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_shard_threshold_cores{shard="s-01",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_shard_threshold_cores{shard="s-01",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload-predicted",detail="s-01",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload-predicted",detail="n1",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleShardNearThreshold", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="forecast-stale",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleForecastStale", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="skill-lost",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleForecastSkillLost", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="job-failed",detail="trim",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleJobFailing", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="plan-failed",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsolePlanFailed", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="migration-stalled",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsoleMigrationStalled", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="promise-missed",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShardConsolePromiseMissed", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{instance="bad"}', value: 1}
