# promtool test rules config/prometheus/sigyn.rules.test.yaml
# Instance a develops the problem, and instance b stays just short of it. A value lasts one minute.
rule_files: [sigyn.rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'up{job="sigyn", instance="b"}', values: 1x22 0 1x17}
      - {series: 'up{job="other", instance="c"}', values: 0x40}
    alert_rule_test:
      - {alertname: SigynDown, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "Prometheus cannot scrape this node."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_sources_failing{job="sigyn", instance="a"}', values: 0x4 1x5}
    alert_rule_test:
      - {alertname: SigynSourceFailing, eval_time: 4m, exp_alerts: []}
      - alertname: SigynSourceFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "logship cannot read a source; see the Admin page."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_agents_down{job="sigyn", instance="a"}', values: 0x4 1x5}
    alert_rule_test:
      - {alertname: SigynAgentDown, eval_time: 4m, exp_alerts: []}
      - alertname: SigynAgentDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "logship cannot start, or has stopped reporting; see the Admin page."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_build_info{job="sigyn", instance="a"}', values: 1x4 stale}
    alert_rule_test:
      - {alertname: SigynAbsent, eval_time: 4m, exp_alerts: []}
      - alertname: SigynAbsent
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations: {summary: "Prometheus scrapes no Sigyn node."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_ready{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_ready{job="sigyn", instance="b"}', values: 1x19 0x5 1x14}
    alert_rule_test:
      - {alertname: SigynNotReady, eval_time: 4m, exp_alerts: []}
      - alertname: SigynNotReady
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "The node is not ready; /ready has the reason."}

  - interval: 1m
    input_series:
      - {series: 'up{job="sigyn", instance="a"}', values: 1x40}
      - {series: 'up{job="sigyn", instance="b"}', values: 1x40}
      - {series: 'sigyn_requests_total{job="sigyn", instance="a", route="/loki/api/v1/query", status="500"}', values: _x20 1x20}
      - {series: 'sigyn_requests_total{job="sigyn", instance="b", route="/ready", status="503"}', values: 0+9x40}
      - {series: 'sigyn_requests_total{job="sigyn", instance="b", route="/loki/api/v1/push", status="503"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynServerErrors, eval_time: 19m, exp_alerts: []}
      - alertname: SigynServerErrors
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Requests have failed with 5xx."}

  - interval: 1m
    input_series:
      - {series: 'up{job="sigyn", instance="a"}', values: 1x40}
      - {series: 'up{job="sigyn", instance="b"}', values: 1x40}
      - {series: 'sigyn_push_refused_entries_total{job="sigyn", instance="a", reason="rate_limited"}', values: _x20 7x20}
      - {series: 'sigyn_push_refused_entries_total{job="sigyn", instance="b", reason="invalid"}', values: 9x40}
    alert_rule_test:
      - {alertname: SigynEntriesRejected, eval_time: 19m, exp_alerts: []}
      - alertname: SigynEntriesRejected
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, reason: rate_limited}
            exp_annotations: {summary: "Pushed entries are rejected; the label reason says why."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="a"}', values: 500x4 140x35}
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="b"}', values: 160x40}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="a"}', values: 50x40}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="b"}', values: 50x40}
      - {series: 'sigyn_disk_size_bytes{job="sigyn", instance="a"}', values: 1000x40}
      - {series: 'sigyn_disk_size_bytes{job="sigyn", instance="b"}', values: 1000x40}
    alert_rule_test:
      - {alertname: SigynDiskLow, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDiskLow
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Less than 10% of the data directory's disk is left."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="a"}', values: 500x4 40x35}
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="b"}', values: 60x40}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="a"}', values: 50x40}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="b"}', values: 50x40}
    alert_rule_test:
      - {alertname: SigynDiskFull, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDiskFull
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "The data directory's disk is full; free space or enlarge it."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_wal_failures_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_wal_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynWALFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynWALFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "WAL writes fail: the disk or bucket is full or failing."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_flush_failures_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_flush_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynFlushFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynFlushFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Flushes fail: the disk, bucket or catalog is full or failing."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_backup_failing{job="sigyn", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {alertname: SigynBackupFailing, eval_time: 9m, exp_alerts: []}
      - alertname: SigynBackupFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Scheduled backups fail; the server log has the reason."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_backup_short_of_space{job="sigyn", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {alertname: SigynBackupShortOfSpace, eval_time: 9m, exp_alerts: []}
      - alertname: SigynBackupShortOfSpace
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Older backups were deleted to make room for a new one."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_merge_failures_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_merge_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynMergeFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynMergeFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Merges fail; the server log has the reason."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_refused_appends_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_refused_appends_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynPushesRefused, eval_time: 19m, exp_alerts: []}
      - alertname: SigynPushesRefused
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "Storage rejects pushes: it is full, failing or too slow."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_wal_damaged_ranges_total{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_wal_damaged_ranges_total{job="sigyn", instance="b"}', values: 0x40}
      - {series: 'sigyn_damaged_objects{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_damaged_objects{job="sigyn", instance="b"}', values: 0x40}
    alert_rule_test:
      - {alertname: SigynDataDamaged, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDataDamaged
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "Stored data is corrupt or missing; see docs/how-to/recovery.md."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_retention_held_bytes{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_retention_held_bytes{job="sigyn", instance="b"}', values: 0x4 1x35}
    alert_rule_test:
      - {alertname: SigynRetentionWillDelete, eval_time: 4m, exp_alerts: []}
      - alertname: SigynRetentionWillDelete
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "A shorter retention or an age rule will delete lines when its grace period ends."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_retention_held_bytes{job="sigyn", instance="a"}', values: 0x40}
      - {series: 'sigyn_retention_pending_changes{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_destruction_pending{job="sigyn", instance="a"}', values: 0x4 1x35}
    alert_rule_test:
      - {alertname: SigynDestructionPending, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDestructionPending
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "A request, or a rule that has lost its age, will destroy lines; see the Admin page."}
      - alertname: SigynRetentionWillDelete
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "A shorter retention or an age rule will delete lines when its grace period ends."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_retention_size_limit_exceeded{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_retention_size_limit_exceeded{job="sigyn", instance="b"}', values: 0x40}
    alert_rule_test:
      - {alertname: SigynSizeLimitExceeded, eval_time: 4m, exp_alerts: []}
      - alertname: SigynSizeLimitExceeded
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn}
            exp_annotations: {summary: "Lines that are kept forever exceed retention.size_max, so pushes are rejected."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_retired_segments{job="sigyn", instance="a"}', values: 0+1x320}
      - {series: 'sigyn_retired_segments{job="sigyn", instance="b"}', values: 0x249 5x59 0x10}
    alert_rule_test:
      - {alertname: SigynSegmentsNotDeleted, eval_time: 170m, exp_alerts: []}
      - alertname: SigynSegmentsNotDeleted
        eval_time: 305m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Obsolete segments are not being deleted."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_checkpoint_failures_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_checkpoint_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynCheckpointFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynCheckpointFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Checkpoints fail, so the catalog's journal grows."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_heads_waiting{job="sigyn", instance="a"}', values: 0x4 2x35}
      - {series: 'sigyn_heads_waiting{job="sigyn", instance="b"}', values: 1x40}
      - {series: 'sigyn_heads_waiting_max{job="sigyn", instance="a"}', values: 2x40}
      - {series: 'sigyn_heads_waiting_max{job="sigyn", instance="b"}', values: 2x40}
    alert_rule_test:
      - {alertname: SigynBackpressure, eval_time: 4m, exp_alerts: []}
      - alertname: SigynBackpressure
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Flushes cannot keep up with pushes."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_bound_refusals_total{job="sigyn", instance="a", setting="server.connections_max"}', values: 3x19 4x20}
      - {series: 'sigyn_bound_refusals_total{job="sigyn", instance="b", setting="server.connections_max"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynLimitReached, eval_time: 19m, exp_alerts: []}
      - alertname: SigynLimitReached
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, setting: server.connections_max}
            exp_annotations: {summary: "A server limit rejects requests; the label setting names it."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_queries_waiting{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_queries_waiting{job="sigyn", instance="b"}', values: 0x22 1 0x17}
    alert_rule_test:
      - {alertname: SigynQueriesQueued, eval_time: 4m, exp_alerts: []}
      - alertname: SigynQueriesQueued
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Queries keep waiting for a slot."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_memory_short{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_memory_short{job="sigyn", instance="b"}', values: 0x22 1 0x17}
    alert_rule_test:
      - {alertname: SigynMemoryShort, eval_time: 4m, exp_alerts: []}
      - alertname: SigynMemoryShort
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "Pushes and queries are rejected because memory is low."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_memory_reserved_bytes{job="sigyn", instance="a", pool="reads"}', values: 0x4 95x35}
      - {series: 'sigyn_memory_reserved_bytes{job="sigyn", instance="b", pool="reads"}', values: 95x40}
      - {series: 'sigyn_memory_pool_limit_bytes{job="sigyn", instance="a", pool="reads"}', values: 100x40}
      - {series: 'sigyn_memory_pool_limit_bytes{job="sigyn", instance="b", pool="reads"}', values: 0x40}
    alert_rule_test:
      - {alertname: SigynMemoryPoolFull, eval_time: 4m, exp_alerts: []}
      - alertname: SigynMemoryPoolFull
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, pool: reads}
            exp_annotations: {summary: "A memory pool stays above 90%; raise memory.max."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_bucket_reads_waiting{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_bucket_reads_waiting{job="sigyn", instance="b"}', values: 0x22 1 0x17}
    alert_rule_test:
      - {alertname: SigynBucketReadsQueued, eval_time: 4m, exp_alerts: []}
      - alertname: SigynBucketReadsQueued
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Reads keep waiting for the bucket."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_log_messages_dropped_total{job="sigyn", instance="a"}', values: 3x19 4x20}
      - {series: 'sigyn_log_messages_dropped_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynLogMessagesDropped, eval_time: 19m, exp_alerts: []}
      - alertname: SigynLogMessagesDropped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The server drops its own log messages, because stderr is not read."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_tls_certificate_expiry_timestamp_seconds{job="sigyn", instance="a"}', values: 1210200x40}
      - {series: 'sigyn_tls_certificate_expiry_timestamp_seconds{job="sigyn", instance="b"}', values: 9000000x40}
    alert_rule_test:
      - {alertname: SigynCertificateExpiring, eval_time: 4m, exp_alerts: []}
      - alertname: SigynCertificateExpiring
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The server certificate expires within two weeks."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_auth_refused_total{job="sigyn", instance="a", reason="wrong"}', values: 0x19 0+9x20}
      - {series: 'sigyn_auth_refused_total{job="sigyn", instance="b", reason="wrong"}', values: 3x19 4x20}
    alert_rule_test:
      - {alertname: SigynPasswordGuessing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynPasswordGuessing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, reason: wrong}
            exp_annotations: {summary: "Many requests have a wrong password or token."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_auth_refused_total{job="sigyn", instance="a", reason="right"}', values: 3x19 4x20}
      - {series: 'sigyn_auth_refused_total{job="sigyn", instance="b", reason="missing"}', values: 3x19 4x20}
    alert_rule_test:
      - {alertname: SigynPermissionDenied, eval_time: 19m, exp_alerts: []}
      - alertname: SigynPermissionDenied
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, reason: right}
            exp_annotations: {summary: "A client lacks a permission or a tenant."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_auth_credentials_rejected{job="sigyn", instance="a"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: SigynTokenRejected, eval_time: 19m, exp_alerts: []}
      - alertname: SigynTokenRejected
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "Pushes with an expired or revoked credential are rejected; Admin names it."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_auth_credentials_expiring{job="sigyn", instance="a"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: SigynCredentialExpiring, eval_time: 19m, exp_alerts: []}
      - alertname: SigynCredentialExpiring
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "A user, a token or an old secret that is still in use expires soon."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_audit_failures_total{job="sigyn", instance="a"}', values: 3x19 4x20}
    alert_rule_test:
      - {alertname: SigynAuditLogFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynAuditLogFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The audit log cannot be written."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_tenant_quota_used_bytes{job="sigyn", instance="a", tenant="t"}', values: 79x19 80x20}
      - {series: 'sigyn_tenant_quota_bytes{job="sigyn", instance="a", tenant="t"}', values: 100x40}
    alert_rule_test:
      - {alertname: SigynTenantNearQuota, eval_time: 19m, exp_alerts: []}
      - alertname: SigynTenantNearQuota
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, tenant: t}
            exp_annotations: {summary: "A tenant has used 80% of its daily quota."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_tenant_stored_bytes{job="sigyn", instance="a", tenant="t"}', values: 79x19 80x20}
      - {series: 'sigyn_tenant_stored_limit_bytes{job="sigyn", instance="a", tenant="t"}', values: 100x40}
    alert_rule_test:
      - {alertname: SigynTenantNearSizeLimit, eval_time: 19m, exp_alerts: []}
      - alertname: SigynTenantNearSizeLimit
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, tenant: t}
            exp_annotations: {summary: "A tenant has used 80% of its size limit, beyond which its oldest lines are deleted."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_overrides_current{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_overrides_current{job="sigyn", instance="b"}', values: 1x40}
    alert_rule_test:
      - {alertname: SigynOverridesInvalid, eval_time: 4m, exp_alerts: []}
      - alertname: SigynOverridesInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The overrides file is invalid; the server would not start with it."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_receivers_file_current{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_receivers_file_current{job="sigyn", instance="b"}', values: 1x40}
      - {series: 'sigyn_alerts_unrouted{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_alerts_unrouted{job="sigyn", instance="b"}', values: 0x4 1x35}
    alert_rule_test:
      - {alertname: SigynReceiversInvalid, eval_time: 4m, exp_alerts: []}
      - {alertname: SigynAlertsUnrouted, eval_time: 4m, exp_alerts: []}
      - alertname: SigynReceiversInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The receivers file is invalid; the server would not start with it."}
      - alertname: SigynAlertsUnrouted
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "Alerts fire that no receiver takes. Run `logq receivers unrouted`."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_rules_failing{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_rules_failing{job="sigyn", instance="b"}', values: 0x4 1x35}
    alert_rule_test:
      - {alertname: SigynRuleFailing, eval_time: 4m, exp_alerts: []}
      - alertname: SigynRuleFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "Rules cannot be evaluated, so their alerts cannot fire."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_rule_files_wrong{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_rule_files_wrong{job="sigyn", instance="b"}', values: 0x22 1 0x17}
    alert_rule_test:
      - {alertname: SigynRuleFileInvalid, eval_time: 4m, exp_alerts: []}
      - alertname: SigynRuleFileInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "A file of ruler.directory is invalid."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_receiver_up{job="sigyn", instance="a", receiver="chat"}', values: 1x4 0x35}
      - {series: 'sigyn_receiver_up{job="sigyn", instance="b", receiver="chat"}', values: 1x22 0 1x17}
    alert_rule_test:
      - {alertname: SigynReceiverFailing, eval_time: 4m, exp_alerts: []}
      - alertname: SigynReceiverFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a, receiver: chat}
            exp_annotations: {summary: "Notifications or recorded series cannot be delivered."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_receiver_dropped_total{job="sigyn", instance="a", receiver="chat", reason="queue_full"}', values: 3x19 4x20}
      - {series: 'sigyn_receiver_dropped_total{job="sigyn", instance="b", receiver="chat", reason="queue_full"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynNotificationsLost, eval_time: 19m, exp_alerts: []}
      - alertname: SigynNotificationsLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, receiver: chat, reason: queue_full}
            exp_annotations: {summary: "Notifications or recorded series were dropped."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_head_requests_total{job="sigyn", instance="a", result="from_bucket"}', values: 0x4 0+1x35}
      - {series: 'sigyn_head_requests_total{job="sigyn", instance="b", result="from_bucket"}', values: 3x22 4x17}
    alert_rule_test:
      - {alertname: SigynPeersUnreachable, eval_time: 4m, exp_alerts: []}
      - alertname: SigynPeersUnreachable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, result: from_bucket}
            exp_annotations: {summary: "Peers do not respond, so their WAL is read from the bucket."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_query_shares_total{job="sigyn", instance="a", result="taken_back"}', values: 0x4 0+5x35}
      - {series: 'sigyn_query_shares_total{job="sigyn", instance="b", result="taken_back"}', values: 0+1x40}
      - {series: 'sigyn_query_shares_total{job="sigyn", instance="a", result="on_peer"}', values: 0x4 0+1x35}
      - {series: 'sigyn_query_shares_total{job="sigyn", instance="b", result="on_peer"}', values: 0+5x40}
    alert_rule_test:
      - {alertname: SigynQueriesNotDistributed, eval_time: 4m, exp_alerts: []}
      - alertname: SigynQueriesNotDistributed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Most shares of distributed queries run on the receiving node."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_retention_early_evicted_segments_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_retention_early_evicted_segments_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynEarlyEviction, eval_time: 4m, exp_alerts: []}
      - alertname: SigynEarlyEviction
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "A size limit deletes lines before their retention period ends."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_delete_requests_overdue{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_delete_requests_overdue{job="sigyn", instance="b"}', values: 0x22 1 0x16}
    alert_rule_test:
      - {alertname: SigynDeleteRequestOverdue, eval_time: 4m, exp_alerts: []}
      - alertname: SigynDeleteRequestOverdue
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "A delete request is stuck; sigyn doctor has the reason."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_tls_files_current{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_tls_files_current{job="sigyn", instance="b"}', values: 1x22 0 1x16}
    alert_rule_test:
      - {alertname: SigynCertificateInvalid, eval_time: 4m, exp_alerts: []}
      - alertname: SigynCertificateInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The certificate files cannot be reloaded."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_auth_file_current{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_auth_file_current{job="sigyn", instance="b"}', values: 1x22 0 1x16}
    alert_rule_test:
      - {alertname: SigynCredentialsInvalid, eval_time: 4m, exp_alerts: []}
      - alertname: SigynCredentialsInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "The credentials file cannot be reloaded, so revoked credentials stay valid."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_oidc_roles_file_current{job="sigyn", instance="a"}', values: 1x4 0x35}
      - {series: 'sigyn_oidc_roles_file_current{job="sigyn", instance="b"}', values: 1x22 0 1x16}
    alert_rule_test:
      - {alertname: SigynRolesInvalid, eval_time: 4m, exp_alerts: []}
      - alertname: SigynRolesInvalid
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "The roles file cannot be reloaded, so removed roles stay valid."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_oidc_key_failures_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_oidc_key_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynSigningKeysUnavailable, eval_time: 4m, exp_alerts: []}
      - alertname: SigynSigningKeysUnavailable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Signing keys cannot be fetched, so a withdrawn key stays valid."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_audit_dropped_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_audit_dropped_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynAuditRecordsLost, eval_time: 4m, exp_alerts: []}
      - alertname: SigynAuditRecordsLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn, instance: a}
            exp_annotations: {summary: "Audit records were dropped."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_rule_missed_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_rule_missed_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynRuleEvaluationsMissed, eval_time: 4m, exp_alerts: []}
      - alertname: SigynRuleEvaluationsMissed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Rule groups take longer than their interval."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_rule_state_failures_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_rule_state_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynAlertStateNotSaved, eval_time: 4m, exp_alerts: []}
      - alertname: SigynAlertStateNotSaved
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "Alert state cannot be saved, so a restart can repeat or lose notifications."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_peer_clocks_differing{job="sigyn", instance="a"}', values: 0x4 1x35}
      - {series: 'sigyn_peer_clocks_differing{job="sigyn", instance="b"}', values: 0x22 1 0x16}
    alert_rule_test:
      - {alertname: SigynClockSkew, eval_time: 4m, exp_alerts: []}
      - alertname: SigynClockSkew
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The clocks of the nodes differ; the server log names them."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_logs_taken_over_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_logs_taken_over_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynFailover, eval_time: 4m, exp_alerts: []}
      - alertname: SigynFailover
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "A node has died, and this one has recovered its WAL."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_oidc_userinfo_failures_total{job="sigyn", instance="a"}', values: 0x19 1x20}
      - {series: 'sigyn_oidc_userinfo_failures_total{job="sigyn", instance="b"}', values: 3x40}
    alert_rule_test:
      - {alertname: SigynUserInfoUnavailable, eval_time: 4m, exp_alerts: []}
      - alertname: SigynUserInfoUnavailable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The UserInfo endpoint fails, so users lose roles or get 503."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_push_refused_entries_total{job="sigyn", instance="a", reason="quota"}', values: 0+5x40}
      - {series: 'sigyn_push_entries_total{job="sigyn", instance="a"}', values: 0+9x15 135x25}
    alert_rule_test:
      - {alertname: SigynIngestionStopped, eval_time: 15m, exp_alerts: []}
      - alertname: SigynIngestionStopped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: page, job: sigyn}
            exp_annotations: {summary: "A limit rejects every push."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="a"}', values: 1000-1x200}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="a"}', values: 10x200}
      - {series: 'sigyn_disk_free_bytes{job="sigyn", instance="b"}', values: 2000-1x200}
      - {series: 'sigyn_disk_reserve_bytes{job="sigyn", instance="b"}', values: 10x200}
    alert_rule_test:
      - {alertname: SigynDiskFilling, eval_time: 30m, exp_alerts: []}
      - alertname: SigynDiskFilling
        eval_time: 120m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a}
            exp_annotations: {summary: "The data directory's disk will be full within a day."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_maintenance_failing{job="sigyn", instance="a", task="collection"}', values: 0x19 1x20}
      - {series: 'sigyn_maintenance_failing{job="sigyn", instance="b", task="collection"}', values: 0x23 1 0x16}
    alert_rule_test:
      - {alertname: SigynGarbageCollectionFailing, eval_time: 19m, exp_alerts: []}
      - alertname: SigynGarbageCollectionFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, task: collection}
            exp_annotations: {summary: "Obsolete objects cannot be deleted; the server log has the reason."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_maintenance_failing{job="sigyn", instance="a", task="catalog"}', values: 0x19 1x20}
      - {series: 'sigyn_maintenance_failing{job="sigyn", instance="b", task="catalog"}', values: 0x23 1 0x16}
    alert_rule_test:
      - {alertname: SigynStoreUnreachable, eval_time: 19m, exp_alerts: []}
      - alertname: SigynStoreUnreachable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn, instance: a, task: catalog}
            exp_annotations: {summary: "The bucket or the catalog cannot be used; the server log has the reason."}

  - interval: 1m
    input_series:
      - {series: 'sigyn_rules_blind{job="sigyn", instance="a"}', values: 0x17 1x22}
    alert_rule_test:
      - {alertname: SigynRuleBlind, eval_time: 19m, exp_alerts: []}
      - alertname: SigynRuleBlind
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: sigyn}
            exp_annotations: {summary: "Rules need a label or field that has vanished, so their alerts cannot fire."}
