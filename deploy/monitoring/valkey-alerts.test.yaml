# Each alert must fire for the instance "bad" with its cluster's name, and not for "good". Series have one value a minute.
rule_files:
  - valkey-alerts.yaml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'shardconsole_cluster_status{status="down",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_status{status="down",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="server-down",impact="outage",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload",impact="none",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyClusterDown", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_cluster_status{status="degraded",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_status{status="degraded",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="server-down",impact="degraded",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="overload",impact="none",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyClusterDegraded", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="server-down",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="bad"}', values: '0x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="good"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyServerDown", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="saturated",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyPrimarySaturated", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="overload-predicted",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyOverloadPredicted", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="memory-runs-out",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyMemoryRunsOut", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_server_errors_per_second{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_errors_per_second{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="error-rate",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="error-rate",server="n2",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyErrorsHigh", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="connection-limit",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_server_up{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyConnectionsRejected", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_server_replication_lag_bytes{cluster="shop",server="n1",role="primary",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_server_replication_lag_bytes{cluster="shop",server="n1",role="primary",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="replica-lag",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="replica-lag",server="n2",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyReplicaLagging", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="capacity-runs-out",detail="cpu",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyCapacityRunsOut", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="promise-missed",server="n1",instance="good"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="job-failed",severity="info",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyAlertShown", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="plan-failed",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyPlanFailed", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="forecast-stale",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyForecastStale", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_control_plane_healthy{instance="bad"}', values: '1x10'}
      - {series: 'shardconsole_control_plane_healthy{instance="good"}', values: '1x300'}
      - {series: 'up{instance="bad"}', values: '1x10 0x290'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="bad"}', values: '1x10'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="good"}', values: '1x300'}
      - {series: 'shardconsole_cluster_info{cluster="shop",instance="former-address"}', values: '1x270'}
      - {series: 'shardconsole_cluster_info{cluster="cart",instance="vanished"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyUnwatched", alertstate="firing"})
        eval_time: 5h
        exp_samples:
          - {labels: '{cluster="cart",instance="vanished"}', value: 1}
          - {labels: '{cluster="shop",instance="bad"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'shardconsole_condition{cluster="shop",kind="promise-missed",server="n1",instance="bad"}', values: '1x60'}
      - {series: 'shardconsole_condition{cluster="shop",kind="data-lost",server="n1",instance="good"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster, instance) (ALERTS{alertname="ValkeyPromiseMissed", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{cluster="shop",instance="bad"}', value: 1}
