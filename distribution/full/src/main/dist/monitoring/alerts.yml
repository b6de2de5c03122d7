# Prometheus rules for Natrium; see docs/operations/alerts.md.
# They expect one job for each cluster or supercluster, with "nats" or "natrium" in its name.
# A rule that ends in "unless" yields to the alert for its cause. All are in one group, because their order matters.
groups:
  - name: natrium
    rules:
      # Remembers the name of a server while it is down.
      - record: instance:natrium_server:info
        expr: |
          max by (job, instance, server_name) (label_replace(gnatsd_varz_server_name, "server_name", "$1", "value", "(.*)"))
          or on (job, instance) (instance:natrium_server:info and on (job, instance) up == 0)

      # One alert for each set of lost servers. Its value is the number of groups, as far as the servers list them.
      - alert: NatriumElectionBlocked
        expr: |
          count by (job, servers) (max by (job, servers, account, stream_name) (natrium_waiting_for_stores))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'JetStream of {{ $labels.job }} waits for the stores of {{ $labels.servers }}, which may have acknowledged data'
          runbook_url: docs/operations/troubleshooting.md#natriumelectionblocked

      - alert: NatriumQuorumLost
        expr: |
          max by (job) (natrium_meta_has_leader) == 0
          unless on (job) ALERTS{alertname="NatriumElectionBlocked", alertstate="firing"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'JetStream of {{ $labels.job }} has no meta leader'
          runbook_url: docs/operations/troubleshooting.md#natriumquorumlost

      # A known server, a target that has never answered, or a member or a whole job that service discovery has dropped.
      - alert: NatriumServerDown
        expr: |
          (
            (instance:natrium_server:info and on (job, instance) up == 0)
            or on (job, instance) max by (job, instance) (up{job=~".*(nats|natrium).*"}) == 0
            or (
              max by (job, server_name) (label_replace(natrium_meta_replica_offline, "server_name", "$1", "replica", "(.*)")) == 1
              unless on (job, server_name) instance:natrium_server:info
              unless on (job) (up == 0 unless on (job, instance) instance:natrium_server:info)
            )
            or (max by (job) (last_over_time(instance:natrium_server:info[1d])) unless on (job) up)
          )
          unless on (job) ALERTS{alertname="NatriumQuorumLost", alertstate="firing"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ with or $labels.server_name $labels.instance }}Server {{ . }}{{ else }}Every server of {{ $labels.job }}{{ end }} is down'
          runbook_url: docs/operations/troubleshooting.md#natriumserverdown

      - alert: NatriumClusterSplit
        expr: |
          max by (job, cluster) (label_replace(
            min by (job, value) (gnatsd_varz_cluster_name * on (job, instance) group_left gnatsd_varz_remotes)
              < count by (job, value) (gnatsd_varz_cluster_name) - 1,
            "cluster", "$1", "value", "(.*)"
          ))
          unless on (job) ALERTS{alertname="NatriumQuorumLost", alertstate="firing"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Running servers of cluster {{ $labels.cluster }} have no route to each other'
          runbook_url: docs/operations/troubleshooting.md#natriumclustersplit

      - alert: NatriumGatewayDown
        expr: |
          min by (job, remote_gateway_name) (natrium_gateway_connected) == 0
          unless on (job) ALERTS{alertname="NatriumQuorumLost", alertstate="firing"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'A gateway to {{ $labels.remote_gateway_name }} is not connected'
          runbook_url: docs/operations/troubleshooting.md#natriumgatewaydown

      - alert: NatriumLeafNodeDisconnected
        expr: |
          max by (job, instance) (natrium_health_problem{part="leafnodes"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Leaf node {{ $labels.instance }} is not connected to a remote'
          runbook_url: docs/operations/troubleshooting.md#natriumleafnodedisconnected

      - alert: NatriumDiskFilling
        expr: |
          min by (job, instance) (
            gnatsd_varz_jetstream_disk_free / gnatsd_varz_jetstream_disk_total < 0.1
            or (gnatsd_varz_jetstream_disk_free / gnatsd_varz_jetstream_disk_total and on (job, instance) natrium_health_problem{part="disk"})
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left'
          runbook_url: docs/operations/troubleshooting.md#natriumdiskfilling

      # The orphan keeps it firing after the replacement. The meta group leaves none.
      - alert: NatriumReplicaDiverged
        expr: |
          count by (job, instance) (
            gnatsd_varz_replication_diverged + gnatsd_varz_replication_diverged_orphans + gnatsd_varz_replication_disputed > 0
            or gnatsd_varz_replication_last_meta_divergence > 0 > time() - 3600
          )
        labels: {severity: critical}
        annotations:
          summary: 'Replicas on {{ $labels.instance }} have diverged, so acknowledged data may be missing'
          runbook_url: docs/operations/troubleshooting.md#natriumreplicadiverged

      - alert: NatriumUncleanElection
        expr: |
          max by (job) (gnatsd_varz_replication_last_unclean_election > 0) > time() - 3600
        labels: {severity: critical}
        annotations:
          summary: 'An unclean election in {{ $labels.job }} may have lost acknowledged messages'
          runbook_url: docs/operations/troubleshooting.md#natriumuncleanelection

      - alert: NatriumMessagesLost
        expr: |
          max by (job, account, stream_name) (jetstream_stream_lost_messages) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Damage has taken messages of {{ $labels.account }} > {{ $labels.stream_name }}; its state.lost lists the sequences'
          runbook_url: docs/operations/troubleshooting.md#natriummessageslost

      - alert: NatriumMessagesDropped
        expr: |
          max by (job, account, stream_name) (natrium_stream_last_drop_timestamp_seconds) > time() - 900
        labels: {severity: warning}
        annotations:
          summary: 'Stream {{ $labels.account }} > {{ $labels.stream_name }} has dropped messages without telling their publishers'
          runbook_url: docs/operations/troubleshooting.md#natriummessagesdropped

      - alert: NatriumServerUnhealthy
        expr: |
          count by (job, instance) (
            natrium_health_problem{part!~"archive|leafnodes|jetstream cluster|plugins"}
            or (natrium_health_problem{part="plugins"} unless on (job, instance) natrium_authenticator_broken > 0)
            or (
              natrium_health_problem{part="jetstream cluster"}
              unless on (job) ALERTS{alertname=~"Natrium(QuorumLost|ServerDown|ClusterSplit|GatewayDown|ElectionBlocked)"}
              unless on (job, instance) (gnatsd_varz_replication_diverged > 0 and gnatsd_varz_replication_failed == 0)
            )
          )
          unless on (job, instance) natrium_health_problem{part="disk"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Server {{ $labels.instance }} fails its health check'
          runbook_url: docs/operations/troubleshooting.md#natriumserverunhealthy

      # One stream gets at most 7/8 of the budget, so the threshold must be below that.
      - alert: NatriumHeapFilling
        expr: |
          max by (job, instance) (gnatsd_varz_jetstream_heap_used / (gnatsd_varz_jetstream_heap_limit > 0)) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Streams on {{ $labels.instance }} use {{ $value | humanizePercentage }} of their heap budget'
          runbook_url: docs/operations/troubleshooting.md#natriumheapfilling

      - alert: NatriumStorageFilling
        expr: |
          max by (job, instance) (
            (
              gnatsd_varz_jetstream_stats_storage / (gnatsd_varz_jetstream_config_max_storage > 0) > 0.9
              unless on (job, instance) ALERTS{alertname="NatriumDiskFilling"}
            ) or (
              gnatsd_varz_jetstream_stats_memory / (gnatsd_varz_jetstream_config_max_memory > 0) > 0.9
              unless on (job, instance) ALERTS{alertname="NatriumHeapFilling"}
            )
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Server {{ $labels.instance }} uses {{ $value | humanizePercentage }} of max_file_store or max_memory_store'
          runbook_url: docs/operations/troubleshooting.md#natriumstoragefilling

      - alert: NatriumAccountFilling
        expr: |
          max by (job, account) (
            jetstream_account_storage_used / (jetstream_account_max_storage > 0) > 0.9
            or jetstream_account_memory_used / (jetstream_account_max_memory > 0) > 0.9
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Account {{ $labels.account }} uses {{ $value | humanizePercentage }} of its file or memory limit'
          runbook_url: docs/operations/troubleshooting.md#natriumaccountfilling

      - alert: NatriumStreamFilling
        expr: |
          max by (job, account, stream_name) (natrium_stream_usage_ratio) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Stream {{ $labels.account }} > {{ $labels.stream_name }} is {{ $value | humanizePercentage }} full, and rejects publishes at its limit'
          runbook_url: docs/operations/troubleshooting.md#natriumstreamfilling

      - alert: NatriumConnectionsNearLimit
        expr: |
          max by (job, instance) (
            gnatsd_varz_connections / (gnatsd_varz_max_connections > 0) > 0.9
            or gnatsd_varz_memory_budget_shares_connections_used / (gnatsd_varz_memory_budget_shares_connections_limit > 0) > 0.9
            or gnatsd_varz_resources_descriptors_open / (gnatsd_varz_resources_descriptors_max > 0) > 0.9
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Server {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections or file descriptors'
          runbook_url: docs/operations/troubleshooting.md#natriumconnectionsnearlimit

      # For the whole job, because a client that is closed goes on to the next server.
      - alert: NatriumSlowConsumers
        expr: |
          sum by (job) (increase(gnatsd_varz_slow_consumer_stats_clients[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Clients of {{ $labels.job }} read too slowly for their subscriptions'
          runbook_url: docs/operations/troubleshooting.md#natriumslowconsumers

      # For the whole job, because servers and listeners often share a certificate.
      - alert: NatriumCertificateExpiring
        expr: |
          min by (job) (natrium_certificate_expiry_timestamp_seconds) < time() + 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A certificate of {{ $labels.job }} expires at {{ $value | humanizeTimestamp }}'
          runbook_url: docs/operations/troubleshooting.md#natriumcertificateexpiring

      - alert: NatriumArchiveFailing
        expr: |
          count by (job) (natrium_health_problem{part="archive"} or gnatsd_varz_archive_stalled > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'An archive of {{ $labels.job }} cannot be written or read'
          runbook_url: docs/operations/troubleshooting.md#natriumarchivefailing

      # The time is negative until the first contact.
      - alert: NatriumMirrorStalled
        expr: |
          count by (job, account, stream_name) (
            jetstream_stream_mirror_active_duration_ns{is_stream_leader="true"} > 10e9
            or jetstream_stream_mirror_active_duration_ns{is_stream_leader="true"} < 0
            or jetstream_stream_source_active_duration_ns{is_stream_leader="true"} > 10e9
            or jetstream_stream_source_active_duration_ns{is_stream_leader="true"} < 0
          )
          unless on (job) ALERTS{alertname=~"Natrium(QuorumLost|ServerDown|ClusterSplit|GatewayDown|LeafNodeDisconnected)"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Stream {{ $labels.account }} > {{ $labels.stream_name }} does not hear from a stream that it mirrors or sources'
          runbook_url: docs/operations/troubleshooting.md#natriummirrorstalled

      # The standby's own servers report the age, so it grows when the command or the origin has died.
      - alert: NatriumStandbyStale
        expr: |
          max by (job, account) (natrium_standby_age_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The standby of account {{ $labels.account }} is {{ $value | humanizeDuration }} old'
          runbook_url: docs/operations/troubleshooting.md#natriumstandbystale

      # The counts by stream stand in where a scrape omits the consumers. An offline MQTT session is no fault.
      - alert: NatriumConsumerMissedMessages
        expr: |
          max by (job, account, stream_name, consumer_name) (
            increase(jetstream_consumer_missed_messages{stream_name!~"[$]MQTT_.*"}[10m])
            or (jetstream_stream_consumers_losing{stream_name!~"[$]MQTT_.*"} unless on (job, account, stream_name) jetstream_consumer_late)
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ or $labels.consumer_name "A consumer" }} of {{ $labels.account }} > {{ $labels.stream_name }} has lost undelivered messages to the limits of the stream'
          runbook_url: docs/operations/troubleshooting.md#natriumconsumermissedmessages

      - alert: NatriumConsumerAtRisk
        expr: |
          max by (job, account, stream_name, consumer_name) (
            jetstream_consumer_at_risk{stream_name!~"[$]MQTT_.*"}
            or (jetstream_stream_consumers_at_risk{stream_name!~"[$]MQTT_.*"} unless on (job, account, stream_name) jetstream_consumer_late)
          ) > 0
          unless on (job, account, stream_name, consumer_name) ALERTS{alertname="NatriumConsumerMissedMessages"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ or $labels.consumer_name "A consumer" }} of {{ $labels.account }} > {{ $labels.stream_name }} is about to lose undelivered messages to the limits of the stream'
          runbook_url: docs/operations/troubleshooting.md#natriumconsumeratrisk

      - alert: NatriumConsumerLate
        expr: |
          max by (job, account, stream_name, consumer_name) (
            jetstream_consumer_late{stream_name!~"[$]MQTT_.*"}
            or (jetstream_stream_consumers_late{stream_name!~"[$]MQTT_.*"} unless on (job, account, stream_name) jetstream_consumer_late)
          ) > 0
          unless on (job, account, stream_name, consumer_name) ALERTS{alertname=~"NatriumConsumer(MissedMessages|AtRisk)", alertstate="firing"}
          unless on (job) ALERTS{alertname="NatriumQuorumLost", alertstate="firing"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ or $labels.consumer_name "A consumer" }} of {{ $labels.account }} > {{ $labels.stream_name }} is later than natrium.max_delay allows'
          runbook_url: docs/operations/troubleshooting.md#natriumconsumerlate

      - alert: NatriumAuthenticatorBroken
        expr: |
          max by (job, plugin) (natrium_authenticator_broken) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'Plugin {{ $labels.plugin }} of {{ $labels.job }} lacks code that it needs to check logins'
          runbook_url: docs/operations/troubleshooting.md#natriumauthenticatorbroken

      - alert: NatriumPluginRefused
        expr: |
          max by (job, plugin) (natrium_plugin_refused) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A file of plugin {{ $labels.plugin }} is refused, and can stop the next start of a server of {{ $labels.job }}'
          runbook_url: docs/operations/troubleshooting.md#natriumpluginrefused

      - alert: NatriumAuditIncomplete
        expr: |
          count by (job, instance) (
            natrium_audit_last_loss_timestamp_seconds > time() - 3600
            or natrium_audit_pending_age_seconds > 300
          )
        labels: {severity: warning}
        annotations:
          summary: 'The audit trail of {{ $labels.instance }} has lost events, or is not being stored'
          runbook_url: docs/operations/troubleshooting.md#natriumauditincomplete

      - alert: NatriumMetricsIncomplete
        expr: |
          sum by (job) (natrium_metrics_incomplete) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Servers of {{ $labels.job }} omit metrics, so other alerts may not fire'
          runbook_url: docs/operations/troubleshooting.md#natriummetricsincomplete
