# Tests for "promtool test rules"; alerts_rules.py runs them. Samples are a minute apart.
# Each expectation counts all firing alerts, so a second alert for the same cause fails it.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a lost server keeps its name, and explains what the others report
    interval: 1m
    input_series:
      - {series: 'up{job="nats", instance="c"}', values: 1 0+0x19 1}
      - {series: 'gnatsd_varz_server_name{job="nats", instance="c", value="C"}', values: 1 stale _x19 1}
      - {series: 'natrium_meta_replica_offline{job="nats", instance="a", replica="C"}', values: 0 1+0x19 0}
      - {series: 'natrium_meta_replica_offline{job="nats", instance="b", replica="C"}', values: 0 1+0x19 0}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: _ 1+0x19 stale}
      - {series: 'jetstream_stream_mirror_active_duration_ns{job="nats", instance="a", is_stream_leader="true"}', values: 0 2e10+0x19 0}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="NatriumServerDown"}', value: 1}]}
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="NatriumServerDown"}', value: 1}]}
      - {expr: *firing, eval_time: 21m, exp_samples: []}
    alert_rule_test:
      - alertname: NatriumServerDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: nats, instance: c, server_name: C, severity: critical}
            exp_annotations: {summary: Server C is down, runbook_url: "docs/operations/troubleshooting.md#natriumserverdown"}

  - name: a server that was down before Prometheus started
    interval: 1m
    input_series:
      - {series: 'up{job="nats", instance="c"}', values: 0+0x5}
      - {series: 'natrium_meta_replica_offline{job="nats", instance="a", replica="C"}', values: 1+0x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumServerDown"}', value: 1}]}

  - name: the only pod loses its address, and with it its target
    interval: 1m
    input_series:
      - {series: 'up{job="shop/bus-natrium", instance="bus-0"}', values: 1 stale _x29 1}
      - {series: 'gnatsd_varz_server_name{job="shop/bus-natrium", instance="bus-0", value="bus-0"}', values: 1 stale _x29 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="NatriumServerDown"}', value: 1}]}
      - {expr: *firing, eval_time: 31m, exp_samples: []}
    alert_rule_test:
      - alertname: NatriumServerDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: shop/bus-natrium, severity: critical}
            exp_annotations: {summary: Every server of shop/bus-natrium is down, runbook_url: "docs/operations/troubleshooting.md#natriumserverdown"}

  - name: a member that is not scraped
    interval: 1m
    input_series:
      - {series: 'natrium_meta_replica_offline{job="nats", instance="a", replica="C"}', values: 1+0x5 0}
      - {series: 'natrium_meta_replica_offline{job="nats", instance="b", replica="C"}', values: 1+0x5 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumServerDown"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a quick restart and the target of another product
    interval: 1m
    input_series:
      - {series: 'up{job="nats", instance="a"}', values: 1 0 1}
      - {series: 'up{job="postgres", instance="db"}', values: 0+0x2}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: []}

  - name: a lost majority hides the servers of its own job only
    interval: 1m
    input_series:
      - {series: 'up{job="nats", instance="b"}', values: 0+0x9 1}
      - {series: 'up{job="nats", instance="c"}', values: 0+0x9 1}
      - {series: 'natrium_meta_has_leader{job="nats", instance="a"}', values: 0+0x9 1}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: 1+0x9 stale}
      - {series: 'up{job="nats-west", instance="x"}', values: 1+0x7 0 0 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NatriumQuorumLost"}', value: 1}]}
      - {expr: *firing, eval_time: 9m, exp_samples: [{labels: '{alertname="NatriumQuorumLost"}', value: 1}, {labels: '{alertname="NatriumServerDown"}', value: 1}]}
      - {expr: *firing, eval_time: 10m, exp_samples: []}

  - name: a split
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_cluster_name{job="nats", instance="a", value="east"}', values: 1+0x9}
      - {series: 'gnatsd_varz_cluster_name{job="nats", instance="b", value="east"}', values: 1+0x9}
      - {series: 'gnatsd_varz_remotes{job="nats", instance="a"}', values: 0+0x7 1}
      - {series: 'gnatsd_varz_remotes{job="nats", instance="b"}', values: 0+0x7 1}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: 1+0x7 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NatriumClusterSplit"}', value: 1}]}
      - {expr: *firing, eval_time: 8m, exp_samples: []}

  - name: a gateway that two servers miss
    interval: 1m
    input_series:
      - {series: 'natrium_gateway_connected{job="nats", instance="a", remote_gateway_name="west"}', values: 0 0 1}
      - {series: 'natrium_gateway_connected{job="nats", instance="b", remote_gateway_name="west"}', values: 0 0 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="NatriumGatewayDown"}', value: 1}]}
      - {expr: *firing, eval_time: 2m, exp_samples: []}

  - name: a lost hub explains a silent source
    interval: 1m
    input_series:
      - {series: 'natrium_health_problem{job="nats", instance="a", part="leafnodes"}', values: 1+0x7 stale}
      - {series: 'jetstream_stream_source_active_duration_ns{job="nats", instance="a", is_stream_leader="true"}', values: 2e10+0x7 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NatriumLeafNodeDisconnected"}', value: 1}]}
      - {expr: *firing, eval_time: 8m, exp_samples: []}

  - name: a full disk explains failed health checks
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_jetstream_disk_total{job="nats", instance="a"}', values: 100+0x12}
      - {series: 'gnatsd_varz_jetstream_disk_free{job="nats", instance="a"}', values: 11 11 9 9 0+0x6 50}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="disk"}', values: _x4 1+0x6 stale}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: _x4 1+0x6 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="NatriumDiskFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="NatriumDiskFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 11m, exp_samples: []}

  - name: two failing parts
    interval: 1m
    input_series:
      - {series: 'natrium_health_problem{job="nats", instance="a", part="plugins"}', values: 1+0x5 stale}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="authenticators"}', values: 1+0x5 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumServerUnhealthy"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a stream without a leader while all servers run
    interval: 1m
    input_series:
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: 1+0x5 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumServerUnhealthy"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: memory streams that fill the heap
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_jetstream_heap_used{job="nats", instance="a"}', values: 81+0x5 79}
      - {series: 'gnatsd_varz_jetstream_heap_limit{job="nats", instance="a"}', values: 100+0x6}
      - {series: 'gnatsd_varz_jetstream_stats_memory{job="nats", instance="a"}', values: 95+0x6}
      - {series: 'gnatsd_varz_jetstream_config_max_memory{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumHeapFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: max_file_store
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_jetstream_stats_storage{job="nats", instance="a"}', values: 91+0x5 89}
      - {series: 'gnatsd_varz_jetstream_config_max_storage{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumStorageFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: max_memory_store
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_jetstream_stats_memory{job="nats", instance="a"}', values: 91+0x5 89}
      - {series: 'gnatsd_varz_jetstream_config_max_memory{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumStorageFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: the file limit of an account
    interval: 1m
    input_series:
      - {series: 'jetstream_account_storage_used{job="nats", instance="a"}', values: 91+0x5 89}
      - {series: 'jetstream_account_max_storage{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumAccountFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: the heap for connections
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_memory_budget_shares_connections_used{job="nats", instance="a"}', values: 91+0x5 89}
      - {series: 'gnatsd_varz_memory_budget_shares_connections_limit{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumConnectionsNearLimit"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: file descriptors
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_resources_descriptors_open{job="nats", instance="a"}', values: 91+0x5 89}
      - {series: 'gnatsd_varz_resources_descriptors_max{job="nats", instance="a"}', values: 100+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumConnectionsNearLimit"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: an account with tiers reports no limit
    interval: 1m
    input_series:
      - {series: 'jetstream_account_storage_used{job="nats", instance="a"}', values: 5+0x6}
      - {series: 'jetstream_account_max_storage{job="nats", instance="a"}', values: 0+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a replica that its peers repair, and a stream without peers
    interval: 1m
    input_series:
      - {series: 'jetstream_stream_lost_messages{job="nats", instance="a", stream_name="R3"}', values: 4 stale}
      - {series: 'jetstream_stream_lost_messages{job="nats", instance="a", stream_name="R1"}', values: 4+0x3 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="NatriumMessagesLost"}', value: 1}]}
      - {expr: *firing, eval_time: 4m, exp_samples: []}

  - name: a stream drops messages once
    interval: 1m
    input_series:
      - {series: 'natrium_stream_last_drop_timestamp_seconds{job="nats", instance="a", stream_name="ORDERS"}', values: _ 50+0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="NatriumMessagesDropped"}', value: 1}]}
      - {expr: *firing, eval_time: 16m, exp_samples: []}

  - name: two replicas of a full stream
    interval: 1m
    input_series:
      - {series: 'natrium_stream_usage_ratio{job="nats", instance="a", stream_name="S"}', values: 1+0x5 0.8}
      - {series: 'natrium_stream_usage_ratio{job="nats", instance="b", stream_name="S"}', values: 1+0x5 0.8}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumStreamFilling"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a standby whose follow dies, and whose leader changes meanwhile
    interval: 1m
    input_series:
      - {series: 'natrium_standby_age_seconds{job="nats", instance="a", account="APP"}', values: 2 62 122 stale}
      - {series: 'natrium_standby_age_seconds{job="nats", instance="b", account="APP"}', values: _ _ _ 182 2}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="NatriumStandbyStale"}', value: 1}]}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="NatriumStandbyStale"}', value: 1}]}
      - {expr: *firing, eval_time: 4m, exp_samples: []}

  - name: a slow client that moves on
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_slow_consumer_stats_clients{job="nats", instance="a"}', values: 3 3 4+0x12}
      - {series: 'gnatsd_varz_slow_consumer_stats_clients{job="nats", instance="b"}', values: 0 0 0 1+0x11}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="NatriumSlowConsumers"}', value: 1}]}
      - {expr: *firing, eval_time: 14m, exp_samples: []}

  - name: a shared certificate
    interval: 1m
    input_series:
      - {series: 'natrium_certificate_expiry_timestamp_seconds{job="nats", instance="a"}', values: 1e6+0x5 2e6}
      - {series: 'natrium_certificate_expiry_timestamp_seconds{job="nats", instance="b"}', values: 1e6+0x5 2e6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumCertificateExpiring"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a bucket that two servers miss
    interval: 1m
    input_series:
      - {series: 'natrium_health_problem{job="nats", instance="a", part="archive"}', values: 1+0x5 stale}
      - {series: 'gnatsd_varz_archive_stalled{job="nats", instance="b"}', values: 2+0x5 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumArchiveFailing"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: only the leader of a mirror hears from the origin
    interval: 1m
    input_series:
      - {series: 'jetstream_stream_mirror_active_duration_ns{job="nats", instance="a", is_stream_leader="true"}', values: 2e10+0x5 1e9}
      - {series: 'jetstream_stream_mirror_active_duration_ns{job="nats", instance="b", is_stream_leader="false"}', values: -1+0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumMirrorStalled"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a consumer has only its worst alert
    interval: 1m
    input_series:
      - {series: 'jetstream_consumer_late{job="nats", instance="a", stream_name="S", consumer_name="C"}', values: 1+0x7 0+0x10}
      - {series: 'jetstream_stream_consumers_late{job="nats", instance="a", stream_name="S"}', values: 1+0x7 0+0x10}
      - {series: 'jetstream_consumer_at_risk{job="nats", instance="a", stream_name="S", consumer_name="C"}', values: 0+0x2 1+0x4 0+0x10}
      - {series: 'jetstream_consumer_missed_messages{job="nats", instance="a", stream_name="S", consumer_name="C"}', values: 0+0x5 9+0x12}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="NatriumConsumerLate"}', value: 1}]}
      - {expr: *firing, eval_time: 4m, exp_samples: [{labels: '{alertname="NatriumConsumerAtRisk"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="NatriumConsumerMissedMessages"}', value: 1}]}
      - {expr: *firing, eval_time: 17m, exp_samples: []}

  - name: a late consumer stays one alert under a new leader
    interval: 1m
    input_series:
      - {series: 'jetstream_consumer_late{job="nats", instance="a", stream_name="S", consumer_name="C"}', values: 1 1 stale}
      - {series: 'jetstream_consumer_late{job="nats", instance="b", stream_name="S", consumer_name="C"}', values: _ _ 1 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="NatriumConsumerLate"}', value: 1}]}
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{alertname="NatriumConsumerLate"}', value: 1}]}
      - {expr: *firing, eval_time: 3m, exp_samples: []}

  - name: consumers that the scrape omits
    interval: 1m
    input_series:
      - {series: 'jetstream_stream_consumers_late{job="nats", instance="a", stream_name="S"}', values: 900+0x4 0}
      - {series: 'jetstream_stream_consumers_at_risk{job="nats", instance="a", stream_name="S"}', values: 0 0 5+0x2 0}
      - {series: 'jetstream_stream_consumers_losing{job="nats", instance="a", stream_name="S"}', values: 0+0x3 1 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="NatriumConsumerLate"}', value: 1}]}
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="NatriumConsumerAtRisk"}', value: 1}]}
      - {expr: *firing, eval_time: 4m, exp_samples: [{labels: '{alertname="NatriumConsumerMissedMessages"}', value: 1}]}
      - {expr: *firing, eval_time: 5m, exp_samples: []}

  - name: offline MQTT sessions
    interval: 1m
    input_series:
      - {series: 'jetstream_consumer_late{job="nats", instance="a", stream_name="$MQTT_msgs", consumer_name="C"}', values: 1+0x5}
      - {series: 'jetstream_stream_consumers_late{job="nats", instance="a", stream_name="$MQTT_out"}', values: 1+0x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}

  - name: incomplete metrics on two replicas
    interval: 1m
    input_series:
      - {series: 'natrium_metrics_incomplete{job="nats", instance="a"}', values: 1+0x5 0}
      - {series: 'natrium_metrics_incomplete{job="nats", instance="b"}', values: 1+0x5 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 5m, exp_samples: [{labels: '{alertname="NatriumMetricsIncomplete"}', value: 1}]}
      - {expr: *firing, eval_time: 6m, exp_samples: []}

  - name: a diverged replica waits for room and leaves an orphan, and later a dispute
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_replication_diverged{job="nats", instance="a"}', values: 0 1+0x7 0+0x4}
      - {series: 'gnatsd_varz_replication_diverged_orphans{job="nats", instance="a"}', values: 0+0x8 1 1 0 0 0}
      - {series: 'gnatsd_varz_replication_disputed{job="nats", instance="a"}', values: 0+0x11 1 0}
      - {series: 'gnatsd_varz_replication_failed{job="nats", instance="a"}', values: 0+0x13}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: _ 1+0x7 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 1m, exp_samples: [{labels: '{alertname="NatriumReplicaDiverged"}', value: 1}]}
      - {expr: *firing, eval_time: 8m, exp_samples: [{labels: '{alertname="NatriumReplicaDiverged"}', value: 1}]}
      - {expr: *firing, eval_time: 10m, exp_samples: [{labels: '{alertname="NatriumReplicaDiverged"}', value: 1}]}
      - {expr: *firing, eval_time: 11m, exp_samples: []}
      - {expr: *firing, eval_time: 12m, exp_samples: [{labels: '{alertname="NatriumReplicaDiverged"}', value: 1}]}
      - {expr: *firing, eval_time: 13m, exp_samples: []}

  - name: a diverged member of the meta group
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_replication_last_meta_divergence{job="nats", instance="a"}', values: 0 30+0x61}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 60m, exp_samples: [{labels: '{alertname="NatriumReplicaDiverged"}', value: 1}]}
      - {expr: *firing, eval_time: 61m, exp_samples: []}

  - name: a blocked election that the operator then allows
    interval: 1m
    input_series:
      - {series: 'natrium_waiting_for_stores{job="nats", instance="a", servers="b, c"}', values: 1+0x6 stale}
      - {series: 'natrium_waiting_for_stores{job="nats", instance="a", servers="b, c", account="APP", stream_name="S"}', values: 1+0x6 stale}
      - {series: 'gnatsd_varz_replication_last_unclean_election{job="nats", instance="a"}', values: 0+0x6 400+0x61}
      - {series: 'natrium_meta_has_leader{job="nats", instance="a"}', values: 0+0x6 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m, exp_samples: []}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="NatriumElectionBlocked"}', value: 1}]}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NatriumUncleanElection"}', value: 1}]}
      - {expr: *firing, eval_time: 67m, exp_samples: []}

  - name: a failed replica
    interval: 1m
    input_series:
      - {series: 'gnatsd_varz_replication_failed{job="nats", instance="a"}', values: 1+0x6 0}
      - {series: 'gnatsd_varz_replication_diverged{job="nats", instance="a"}', values: 0+0x7}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="jetstream cluster"}', values: 1+0x6 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="NatriumServerUnhealthy"}', value: 1}]}
      - {expr: *firing, eval_time: 7m, exp_samples: []}

  - name: audit records wait for too long, and later some are lost
    interval: 1m
    input_series:
      - {series: 'natrium_audit_pending_age_seconds{job="nats", instance="a"}', values: 0+60x7 0+0x70}
      - {series: 'natrium_audit_last_loss_timestamp_seconds{job="nats", instance="a"}', values: _x10 600+0x68}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NatriumAuditIncomplete"}', value: 1}]}
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 60m, exp_samples: [{labels: '{alertname="NatriumAuditIncomplete"}', value: 1}]}
      - {expr: *firing, eval_time: 72m, exp_samples: []}

  - name: a broken authenticator explains the failed health check, and then a file is refused
    interval: 1m
    input_series:
      - {series: 'natrium_authenticator_broken{job="nats", instance="a", plugin="door"}', values: 1+0x6 0+0x4}
      - {series: 'natrium_health_problem{job="nats", instance="a", part="plugins"}', values: 1+0x6 stale}
      - {series: 'natrium_plugin_refused{job="nats", instance="a", plugin="door"}', values: _x7 1+0x2 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="NatriumAuthenticatorBroken"}', value: 1}]}
      - {expr: *firing, eval_time: 9m, exp_samples: [{labels: '{alertname="NatriumPluginRefused"}', value: 1}]}
      - {expr: *firing, eval_time: 10m, exp_samples: []}
