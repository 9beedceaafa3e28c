groups:
  - name: halcyon
    rules:
      - alert: HalcyonTargetDown
        expr: up == 0 and on (job, instance) (last_over_time(halcyon_liveness_lease_valid[1d]) or last_over_time(halcyon_router_ring_epoch[1d]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }} of {{ $labels.job }}, so it raises no other alerts.
          runbook: docs/operate/runbooks.md#halcyontargetdown
      - alert: HalcyonNodeWithoutLease
        expr: halcyon_liveness_lease_valid == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.pod }} holds no liveness lease and is not ready.
          runbook: docs/operate/runbooks.md#halcyonnodewithoutlease
      - alert: HalcyonShardWithoutLeader
        expr: count by (namespace, shard) (halcyon_replica_leader) > 0 and sum by (namespace, shard) (halcyon_replica_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Shard {{ $labels.shard }} has no leader; its keys cannot be read or written.
          runbook: docs/operate/runbooks.md#halcyonshardwithoutleader
      # Told by routers: a node that is gone tells nothing.
      - alert: HalcyonReplicasMissing
        expr: max by (namespace) (halcyon_router_shards_underreplicated) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have fewer replicas on working nodes than they should: a node is down."
          runbook: docs/operate/runbooks.md#halcyonreplicasmissing
      - alert: HalcyonReplicaFailed
        expr: halcyon_replica_failed == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The replica of shard {{ $labels.shard }} on {{ $labels.pod }} has stopped itself.
          runbook: docs/operate/runbooks.md#halcyonreplicafailed
      - alert: HalcyonReplicaStuck
        expr: halcyon_replica_stuck == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The replica of shard {{ $labels.shard }} on {{ $labels.pod }} does not advance.
          runbook: docs/operate/runbooks.md#halcyonreplicastuck
      - alert: HalcyonCorruption
        expr: increase(halcyon_replica_corruptions_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Stored data of shard {{ $labels.shard }} on {{ $labels.pod }} was damaged; it is replaced from the others.
          runbook: docs/operate/runbooks.md#halcyoncorruption
      - alert: HalcyonReplicasDiverged
        expr: max by (namespace, shard) (halcyon_replica_diverged) == 1
        labels: {severity: critical}
        annotations:
          summary: The replicas of shard {{ $labels.shard }} hold different data at the same log index.
          runbook: docs/operate/runbooks.md#halcyonreplicasdiverged
      - alert: HalcyonSlowDisk
        expr: histogram_quantile(0.99, sum by (le, namespace, pod) (rate(halcyon_replica_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Syncing the Raft log takes over 100 ms on {{ $labels.pod }}.
          runbook: docs/operate/runbooks.md#halcyonslowdisk
      - alert: HalcyonClockRefused
        expr: increase(halcyon_clock_refused_total[5m]) > 0 or abs(halcyon_clock_step_seconds) > 1.5 or abs(halcyon_router_clock_step_seconds) > 1.5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} refuses timestamps or its own wall clock: a clock is wrong."
          runbook: docs/operate/runbooks.md#halcyonclockrefused
      - alert: HalcyonSheddingWrites
        expr: rate(halcyon_replica_writes_shed_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Shard {{ $labels.shard }} on {{ $labels.pod }} refuses writes, as its queue is full.
          runbook: docs/operate/runbooks.md#halcyonsheddingwrites
      - alert: HalcyonApplyLag
        expr: halcyon_replica_apply_lag_entries > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The replica of shard {{ $labels.shard }} on {{ $labels.pod }} is behind its log.
          runbook: docs/operate/runbooks.md#halcyonapplylag
      - alert: HalcyonDiskFilling
        expr: halcyon_disk_free_bytes / halcyon_disk_capacity_bytes < 0.25
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The volume of {{ or $labels.pod $labels.instance }} is more than 75 % full; enlarge it or add nodes.
          runbook: docs/operate/runbooks.md#halcyondiskfilling
      - alert: HalcyonReplicasNearLimit
        expr: halcyon_capacity_replicas / (halcyon_capacity_replicas_limit > 0) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has over 80 % of the replicas that its memory holds; add memory or nodes."
          runbook: docs/operate/runbooks.md#halcyonreplicasnearlimit
      - alert: HalcyonShardsNearLimit
        expr: max by (namespace) (halcyon_capacity_shards_ratio) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The cluster has over 80 % of the shards at which splits stop; add memory or nodes.
          runbook: docs/operate/runbooks.md#halcyonshardsnearlimit
      - alert: HalcyonOpenFiles
        expr: process_files_open_files / process_files_max_files > 0.8 and on (namespace, pod) (halcyon_storage_cache_used_bytes or halcyon_router_ring_epoch)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.pod }} has over 80 % of the files open that it may."
          runbook: docs/operate/runbooks.md#halcyonopenfiles
      - alert: HalcyonRouterWithoutRing
        expr: halcyon_router_ring_epoch == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Router {{ $labels.pod }} has not received the cluster state yet: no node responds."
          runbook: docs/operate/runbooks.md#halcyonrouterwithoutring
      - alert: HalcyonLinkBroken
        expr: halcyon_router_link_relayed == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Router {{ or $labels.pod $labels.instance }} cannot reach node {{ $labels.node_id }}, and sends through another node.
          runbook: docs/operate/runbooks.md#halcyonlinkbroken
      - alert: HalcyonDiskAlmostFull
        expr: halcyon_disk_free_bytes / halcyon_disk_capacity_bytes < 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The volume of {{ or $labels.pod $labels.instance }} is more than 95 % full.
          runbook: docs/operate/runbooks.md#halcyondiskalmostfull
      - alert: HalcyonSqlErrors
        expr: >-
          (sum by (namespace) (rate(halcyon_router_sql_errors_total{class=~"40|53|57"}[5m])) > 0.1)
          / sum by (namespace) (rate(halcyon_router_sql_statement_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Over 5 % of SQL statements fail from conflicts, overload, timeouts or unavailability.
          runbook: docs/operate/runbooks.md#halcyonsqlerrors
      - alert: HalcyonSqlInternalErrors
        expr: increase(halcyon_router_sql_errors_total{class=~"58|XX"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Router {{ or $labels.pod $labels.instance }} has returned internal or I/O errors.
          runbook: docs/operate/runbooks.md#halcyonsqlinternalerrors
      - alert: HalcyonConnectionsNearLimit
        expr: halcyon_router_sql_connections / halcyon_router_sql_connections_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Router {{ or $labels.pod $labels.instance }} uses over 80 % of its {{ $labels.protocol }} connections.
          runbook: docs/operate/runbooks.md#halcyonconnectionsnearlimit
      - alert: HalcyonConnectionsRefused
        expr: increase(halcyon_router_sql_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Router {{ or $labels.pod $labels.instance }} has refused SQL connections at its own or a role's limit.
          runbook: docs/operate/runbooks.md#halcyonconnectionsrefused
      - alert: HalcyonCertificateExpiring
        expr: halcyon_certificate_expiry_seconds < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ or $labels.pod $labels.instance }}, or its CA, expires within 14 days.
          runbook: docs/operate/runbooks.md#halcyoncertificateexpiring
      - alert: HalcyonCertificateAlmostExpired
        expr: halcyon_certificate_expiry_seconds < 2 * 86400
        labels: {severity: critical}
        annotations:
          summary: The certificate of {{ or $labels.pod $labels.instance }}, or its CA, has expired or will within 2 days.
          runbook: docs/operate/runbooks.md#halcyoncertificatealmostexpired
      # Every router reports the whole cluster's backups, feeds and schedules, so these outlast the loss of a router.
      - alert: HalcyonBackupFailing
        expr: max by (namespace) (halcyon_router_backup_jobs_failing > 0)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} backup jobs have failed or are retrying after an error."
          runbook: docs/operate/runbooks.md#halcyonbackupfailing
      - alert: HalcyonBackupTooOld
        expr: min by (namespace) (halcyon_router_backup_overdue_seconds and halcyon_router_state_version > 0) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A backup has been overdue for {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#halcyonbackuptooold
      - alert: HalcyonBackupMissing
        expr: min by (namespace) (halcyon_router_backup_missing and halcyon_router_state_version > 0) == 1
        for: 26h
        labels: {severity: warning}
        annotations:
          summary: The cluster has no backup.
          runbook: docs/operate/runbooks.md#halcyonbackupmissing
      - alert: HalcyonContinuousBackupLag
        expr: min by (namespace) (halcyon_router_backup_continuous_lag_seconds > 0) > 120
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A continuous backup is {{ $value | humanizeDuration }} behind.
          runbook: docs/operate/runbooks.md#halcyoncontinuousbackuplag
      - alert: HalcyonFeedFailing
        expr: max by (namespace) (halcyon_router_feed_jobs_failing > 0)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} feed jobs have failed or are retrying after an error."
          runbook: docs/operate/runbooks.md#halcyonfeedfailing
      - alert: HalcyonFeedLag
        expr: max by (namespace) (halcyon_router_feed_jobs_lag_seconds > 300)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A feed job is {{ $value | humanizeDuration }} behind.
          runbook: docs/operate/runbooks.md#halcyonfeedlag
      - alert: HalcyonScheduleFailing
        expr: max by (namespace) (halcyon_router_schedules_failing > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last run of {{ $value }} SQL schedules has not succeeded."
          runbook: docs/operate/runbooks.md#halcyonschedulefailing
      - alert: HalcyonScheduleOverdue
        expr: max by (namespace) (halcyon_router_schedules_overdue_seconds > 300)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A run of a SQL schedule has been due for {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#halcyonscheduleoverdue
      - alert: HalcyonProtectedHistoryNearBound
        expr: max by (namespace) (halcyon_router_history_protected_ratio) > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A backup, change feed or replication slot has used {{ $value | humanizePercentage }} of the time for which its history is protected.
          runbook: docs/operate/runbooks.md#halcyonprotectedhistorynearbound
      - alert: HalcyonSubscriptionStopped
        expr: max by (namespace) (halcyon_router_subscriptions_stopped > 0)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "An error has stopped {{ $value }} subscriptions."
          runbook: docs/operate/runbooks.md#halcyonsubscriptionstopped
      - alert: HalcyonSubscriptionRetrying
        expr: max by (namespace) (halcyon_router_subscriptions_retrying > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} subscriptions cannot read from their source."
          runbook: docs/operate/runbooks.md#halcyonsubscriptionretrying
      - alert: HalcyonSubscriptionLag
        expr: max by (namespace) (halcyon_router_subscriptions_lag_seconds > 60)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A subscription is {{ $value | humanizeDuration }} behind its source.
          runbook: docs/operate/runbooks.md#halcyonsubscriptionlag
      - alert: HalcyonReplicationSlotLag
        expr: max by (namespace) (halcyon_router_slots_lag_seconds > 3600)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A replication slot holds {{ $value | humanizeDuration }} of history.
          runbook: docs/operate/runbooks.md#halcyonreplicationslotlag
      - alert: HalcyonReplicationSlotLost
        expr: max by (namespace) (halcyon_router_slots_lost > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replication slots are lost."
          runbook: docs/operate/runbooks.md#halcyonreplicationslotlost
      - alert: HalcyonErasureStalled
        expr: max by (namespace) (halcyon_router_erasure_pending_seconds) > 6 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An erasure is unfinished after {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#halcyonerasurestalled
      - alert: HalcyonPlacementRuleUnmet
        expr: max by (namespace) (halcyon_router_placement_rules_unmet) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} placement rules are not met."
          runbook: docs/operate/runbooks.md#halcyonplacementruleunmet
      - alert: HalcyonTenantNearStorageLimit
        expr: max by (namespace) (halcyon_router_tenant_stored_limit_ratio > 0.9)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A database or role stores {{ $value | humanizePercentage }} of its limit.
          runbook: docs/operate/runbooks.md#halcyontenantnearstoragelimit
      - alert: HalcyonAuditFailing
        expr: halcyon_router_audit_failing == 1 or increase(halcyon_router_audit_lost_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Router {{ or $labels.pod $labels.instance }} cannot write its audit log, or has lost audit records.
          runbook: docs/operate/runbooks.md#halcyonauditfailing
