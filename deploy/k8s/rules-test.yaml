# Run with: promtool test rules deploy/k8s/rules-test.yaml
rule_files: [halcyon/files/rules.yaml]
tests:
  - name: nothing fires within the thresholds
    interval: 1m
    input_series:
      - {series: 'halcyon_disk_free_bytes', values: 26x30}
      - {series: 'halcyon_replica_stuck', values: 0x29 1}
      - {series: 'halcyon_capacity_replicas', values: 25x30}
      - {series: 'halcyon_capacity_replicas_limit', values: 0x20 32x9}
      - {series: 'halcyon_capacity_shards_ratio', values: 0.8x30}
      - {series: 'halcyon_disk_capacity_bytes', values: 100x30}
      - {series: 'halcyon_router_sql_statement_seconds_count', values: 0+1000x30}
      - {series: 'halcyon_router_sql_errors_total{class="23"}', values: 0+500x30}
      - {series: 'halcyon_router_sql_errors_total{class="40"}', values: 0+40x30}
      - {series: 'halcyon_router_sql_errors_total{class="XX"}', values: 3x30}
      - {series: 'halcyon_router_sql_connections{protocol="postgres"}', values: 80x30}
      - {series: 'halcyon_router_sql_connections_limit{protocol="postgres"}', values: 100x30}
      - {series: 'halcyon_router_sql_connections_refused_total', values: 2x30}
      - {series: 'halcyon_certificate_expiry_seconds', values: 1300000x30}
      - {series: 'halcyon_router_state_version', values: 7x30}
      - {series: 'halcyon_router_backup_overdue_seconds', values: 0x20 60+60x9}
      - {series: 'halcyon_router_backup_missing', values: 1x30}
      - {series: 'halcyon_router_backup_jobs_failing', values: 0x29 1}
      - {series: 'halcyon_router_feed_jobs_failing', values: NaN 0x29}
      - {series: 'halcyon_router_feed_jobs_lag_seconds', values: 300x30}
      - {series: 'halcyon_router_schedules_failing', values: 1x20 0x9}
      - {series: 'halcyon_router_schedules_overdue_seconds', values: 300x30}
      - {series: 'halcyon_router_backup_continuous_lag_seconds', values: 60x30}
      - {series: 'halcyon_router_history_protected_ratio', values: 0.4x30}
      - {series: 'halcyon_router_subscriptions_stopped', values: 0x30}
      - {series: 'halcyon_router_subscriptions_retrying', values: 0x27 1x2}
      - {series: 'halcyon_router_subscriptions_lag_seconds', values: 30x30}
      - {series: 'halcyon_router_slots_lag_seconds', values: 3000x30}
      - {series: 'halcyon_router_slots_lost', values: 0x30}
      - {series: 'halcyon_router_erasure_pending_seconds', values: 600x30}
      - {series: 'halcyon_router_placement_rules_unmet', values: 0x25 1x4}
      - {series: 'halcyon_router_tenant_stored_limit_ratio', values: NaN 0.9x29}
      - {series: 'halcyon_router_audit_failing', values: 0x30}
      - {series: 'halcyon_router_audit_lost_total', values: 0x10 3x19}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
  - name: each alert fires beyond its threshold
    interval: 1m
    input_series:
      - {series: 'halcyon_disk_free_bytes', values: 4x30}
      - {series: 'halcyon_replica_stuck', values: 1x30}
      - {series: 'halcyon_capacity_replicas', values: 26x30}
      - {series: 'halcyon_capacity_replicas_limit', values: 32x30}
      - {series: 'halcyon_capacity_shards_ratio', values: 0.81x30}
      - {series: 'halcyon_disk_capacity_bytes', values: 100x30}
      - {series: 'halcyon_router_sql_statement_seconds_count', values: 0+1000x30}
      - {series: 'halcyon_router_sql_errors_total{class="23"}', values: 0x30}
      - {series: 'halcyon_router_sql_errors_total{class="40"}', values: 0+60x30}
      - {series: 'halcyon_router_sql_errors_total{class="XX"}', values: 0x20 1x9}
      - {series: 'halcyon_router_sql_connections{protocol="postgres"}', values: 81x30}
      - {series: 'halcyon_router_sql_connections_limit{protocol="postgres"}', values: 100x30}
      - {series: 'halcyon_router_sql_connections_refused_total', values: 0x28 1 1}
      - {series: 'halcyon_certificate_expiry_seconds', values: -5x30}
      - {series: 'halcyon_router_state_version', values: 7x30}
      - {series: 'halcyon_router_backup_overdue_seconds', values: 60+60x30}
      - {series: 'halcyon_router_backup_jobs_failing', values: 1x30}
      - {series: 'halcyon_router_feed_jobs_failing', values: 1x30}
      - {series: 'halcyon_router_feed_jobs_lag_seconds', values: 30+60x30}
      - {series: 'halcyon_router_schedules_failing', values: 2x30}
      - {series: 'halcyon_router_schedules_overdue_seconds', values: 30+60x30}
      - {series: 'halcyon_router_backup_continuous_lag_seconds', values: 30+60x30}
      - {series: 'halcyon_router_history_protected_ratio', values: 0.8x30}
      - {series: 'halcyon_router_subscriptions_stopped', values: 1x30}
      - {series: 'halcyon_router_subscriptions_retrying', values: 1x30}
      - {series: 'halcyon_router_subscriptions_lag_seconds', values: 30+60x30}
      - {series: 'halcyon_router_slots_lag_seconds', values: 4000x30}
      - {series: 'halcyon_router_slots_lost', values: 1x30}
      - {series: 'halcyon_router_erasure_pending_seconds', values: 22000x30}
      - {series: 'halcyon_router_placement_rules_unmet', values: 1x30}
      - {series: 'halcyon_router_tenant_stored_limit_ratio', values: 0.95x30}
      - {series: 'halcyon_router_audit_failing{pod="a"}', values: 0x29 1}
      - {series: 'halcyon_router_audit_lost_total{pod="b"}', values: 0x25 3x4}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="HalcyonReplicaStuck"}', value: 1}
          - {labels: '{alertname="HalcyonDiskFilling"}', value: 1}
          - {labels: '{alertname="HalcyonReplicasNearLimit"}', value: 1}
          - {labels: '{alertname="HalcyonShardsNearLimit"}', value: 1}
          - {labels: '{alertname="HalcyonDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="HalcyonSqlErrors"}', value: 1}
          - {labels: '{alertname="HalcyonSqlInternalErrors"}', value: 1}
          - {labels: '{alertname="HalcyonConnectionsNearLimit"}', value: 1}
          - {labels: '{alertname="HalcyonConnectionsRefused"}', value: 1}
          - {labels: '{alertname="HalcyonCertificateExpiring"}', value: 1}
          - {labels: '{alertname="HalcyonCertificateAlmostExpired"}', value: 1}
          - {labels: '{alertname="HalcyonBackupTooOld"}', value: 1}
          - {labels: '{alertname="HalcyonBackupFailing"}', value: 1}
          - {labels: '{alertname="HalcyonFeedFailing"}', value: 1}
          - {labels: '{alertname="HalcyonFeedLag"}', value: 1}
          - {labels: '{alertname="HalcyonScheduleFailing"}', value: 1}
          - {labels: '{alertname="HalcyonScheduleOverdue"}', value: 1}
          - {labels: '{alertname="HalcyonContinuousBackupLag"}', value: 1}
          - {labels: '{alertname="HalcyonProtectedHistoryNearBound"}', value: 1}
          - {labels: '{alertname="HalcyonSubscriptionStopped"}', value: 1}
          - {labels: '{alertname="HalcyonSubscriptionRetrying"}', value: 1}
          - {labels: '{alertname="HalcyonSubscriptionLag"}', value: 1}
          - {labels: '{alertname="HalcyonReplicationSlotLag"}', value: 1}
          - {labels: '{alertname="HalcyonReplicationSlotLost"}', value: 1}
          - {labels: '{alertname="HalcyonErasureStalled"}', value: 1}
          - {labels: '{alertname="HalcyonPlacementRuleUnmet"}', value: 1}
          - {labels: '{alertname="HalcyonTenantNearStorageLimit"}', value: 1}
          - {labels: '{alertname="HalcyonAuditFailing"}', value: 2}
  - name: alerts about backups and feeds outlast a router, and ignore one that knows nothing
    interval: 1m
    input_series:
      - {series: 'halcyon_router_state_version{pod="dies"}', values: 7x600 stale}
      - {series: 'halcyon_router_backup_missing{pod="dies"}', values: 1x600 stale}
      - {series: 'halcyon_router_feed_jobs_lag_seconds{pod="dies"}', values: 400x600 stale}
      - {series: 'halcyon_router_state_version{pod="lives"}', values: 7x1600}
      - {series: 'halcyon_router_backup_missing{pod="lives"}', values: 1x1600}
      - {series: 'halcyon_router_backup_overdue_seconds{pod="lives"}', values: 400x1600}
      - {series: 'halcyon_router_feed_jobs_lag_seconds{pod="lives"}', values: 400x1600}
      - {series: 'halcyon_router_state_version{pod="cut off"}', values: 0x1600}
      - {series: 'halcyon_router_backup_overdue_seconds{pod="cut off"}', values: 0x1600}
      - {series: 'halcyon_router_feed_jobs_lag_seconds{pod="cut off"}', values: NaN}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*(Backup|Feed).*"})
        eval_time: 10h2m
        exp_samples:
          - {labels: '{alertname="HalcyonBackupTooOld"}', value: 1}
          - {labels: '{alertname="HalcyonFeedLag"}', value: 1}
      - expr: count(ALERTS{alertstate="firing", alertname="HalcyonBackupMissing"})
        eval_time: 26h1m
        exp_samples:
          - {labels: '{}', value: 1}
  - name: a broken link is named by its router and its node
    interval: 1m
    input_series:
      - {series: 'halcyon_router_link_relayed{pod="router-a", node_id="2"}', values: 1x5}
      - {series: 'halcyon_router_link_relayed{pod="router-b", node_id="2"}', values: _x5 1}
    alert_rule_test:
      - alertname: HalcyonLinkBroken
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, pod: router-a, node_id: "2"}
            exp_annotations:
              summary: Router router-a cannot reach node 2, and sends through another node.
              runbook: docs/operate/runbooks.md#halcyonlinkbroken
