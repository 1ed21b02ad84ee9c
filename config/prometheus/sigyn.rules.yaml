# Prometheus alert rules for the conditions in docs/reference/monitoring.md; docs/how-to/monitor-sigyn.md installs them.
# They are PromQL: config/rules has the LogQL rules that Sigyn itself evaluates.
groups:
  - name: sigyn-availability
    rules:
      - alert: SigynDown
        expr: up{job="sigyn"} == 0 or (up == 0 and on (job, instance) last_over_time(sigyn_build_info[1d]))
        for: 5m
        labels: {severity: page}
        annotations: {summary: "Prometheus cannot scrape this node."}
      - alert: SigynAbsent
        expr: absent(sigyn_build_info)
        for: 10m
        labels: {severity: page}
        annotations: {summary: "Prometheus scrapes no Sigyn node."}
      - alert: SigynNotReady
        expr: sigyn_ready == 0
        for: 10m
        labels: {severity: page}
        annotations: {summary: "The node is not ready; /ready has the reason."}
      # A series appears with its first event, which increase() does not count.
      - alert: SigynServerErrors
        expr: |-
          sum by (job, instance) (
            increase(sigyn_requests_total{status=~"5..", route!="/ready"}[10m]) > 0
            or ((sigyn_requests_total{status=~"5..", route!="/ready"} > 0 unless sigyn_requests_total{status=~"5..", route!="/ready"} offset 10m)
              and on (job, instance) up offset 10m == 1))
        labels: {severity: warning}
        annotations: {summary: "Requests have failed with 5xx."}
      - alert: SigynEntriesRejected
        expr: |-
          increase(sigyn_push_refused_entries_total{reason!="invalid"}[10m]) > 0
            or ((sigyn_push_refused_entries_total{reason!="invalid"} > 0 unless sigyn_push_refused_entries_total{reason!="invalid"} offset 10m)
              and on (job, instance) up offset 10m == 1)
        labels: {severity: warning}
        annotations: {summary: "Pushed entries are rejected; the label reason says why."}

  - name: sigyn-storage
    rules:
      - alert: SigynDiskLow
        expr: sigyn_disk_free_bytes - sigyn_disk_reserve_bytes < 0.1 * sigyn_disk_size_bytes
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Less than 10% of the data directory's disk is left."}
      - alert: SigynDiskFull
        expr: sigyn_disk_free_bytes <= sigyn_disk_reserve_bytes
        for: 2m
        labels: {severity: page}
        annotations: {summary: "The data directory's disk is full; free space or enlarge it."}
      - alert: SigynWALFailing
        expr: increase(sigyn_wal_failures_total[10m]) > 0
        labels: {severity: page}
        annotations: {summary: "WAL writes fail: the disk or bucket is full or failing."}
      - alert: SigynFlushFailing
        expr: increase(sigyn_flush_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Flushes fail: the disk, bucket or catalog is full or failing."}
      - alert: SigynMergeFailing
        expr: increase(sigyn_merge_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Merges fail; the server log has the reason."}
      - alert: SigynPushesRefused
        expr: increase(sigyn_refused_appends_total[10m]) > 0
        labels: {severity: page}
        annotations: {summary: "Storage rejects pushes: it is full, failing or too slow."}
      - alert: SigynDataDamaged
        expr: sigyn_wal_damaged_ranges_total > 0 or sigyn_damaged_objects > 0
        labels: {severity: page}
        annotations: {summary: "Stored data is corrupt or missing; see docs/how-to/recovery.md."}
      - alert: SigynRetentionWillDelete
        expr: max by (job) (sigyn_retention_held_bytes) > 0
        labels: {severity: warning}
        annotations: {summary: "A shorter retention will delete lines when its grace period ends."}
      - alert: SigynRetentionSizeLimitExceeded
        expr: max by (job) (sigyn_retention_size_limit_exceeded) == 1
        labels: {severity: page}
        annotations: {summary: "Lines that are kept forever exceed retention.size_max, so pushes are rejected."}
      - alert: SigynEarlyEviction
        expr: increase(sigyn_retention_early_evicted_segments_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A size limit deletes lines before their retention period ends."}
      - alert: SigynDeleteRequestOverdue
        expr: sigyn_delete_requests_overdue > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A delete request is stuck; sigyn doctor has the reason."}
      - alert: SigynSegmentsNotDeleted
        expr: sigyn_retired_segments > sigyn_retired_segments offset 3h and resets(sigyn_retired_segments[3h]) == 0
        for: 2h
        labels: {severity: warning}
        annotations: {summary: "Obsolete segments are not being deleted."}
      - alert: SigynCheckpointFailing
        expr: increase(sigyn_checkpoint_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Checkpoints fail, so the catalog's journal grows."}

  - name: sigyn-load
    rules:
      - alert: SigynBackpressure
        expr: sigyn_heads_waiting >= sigyn_heads_waiting_max
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Flushes cannot keep up with pushes."}
      - alert: SigynLimitReached
        expr: increase(sigyn_bound_refusals_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A server limit rejects requests; the label setting names it."}
      - alert: SigynQueriesQueued
        expr: sigyn_queries_waiting > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Queries keep waiting for a slot."}
      - alert: SigynMemoryShort
        expr: sigyn_memory_short == 1
        for: 5m
        labels: {severity: page}
        annotations: {summary: "Pushes and queries are rejected because memory is low."}
      - alert: SigynMemoryPoolFull
        expr: sigyn_memory_reserved_bytes / (sigyn_memory_pool_limit_bytes > 0) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "A memory pool stays above 90%; raise memory.max."}
      - alert: SigynBucketReadsQueued
        expr: sigyn_bucket_reads_waiting > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Reads keep waiting for the bucket."}
      - alert: SigynLogMessagesDropped
        expr: increase(sigyn_log_messages_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "The server drops its own log messages, because stderr is not read."}

  - name: sigyn-configuration
    rules:
      - alert: SigynCertificateExpiring
        expr: sigyn_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations: {summary: "The server certificate expires within two weeks."}
      - alert: SigynCertificateInvalid
        expr: sigyn_tls_files_current == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The certificate files cannot be reloaded."}
      - alert: SigynCredentialsInvalid
        expr: sigyn_auth_file_current == 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "The credentials file cannot be reloaded, so revoked credentials stay valid."}
      - alert: SigynRolesInvalid
        expr: sigyn_oidc_roles_file_current == 0
        for: 2m
        labels: {severity: page}
        annotations: {summary: "The roles file cannot be reloaded, so removed roles stay valid."}
      - alert: SigynSigningKeysUnavailable
        expr: increase(sigyn_oidc_key_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Signing keys cannot be fetched, so a withdrawn key stays valid."}
      - alert: SigynUserInfoUnavailable
        expr: increase(sigyn_oidc_userinfo_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "The UserInfo endpoint fails, so users lose roles or get 503."}
      - alert: SigynPasswordGuessing
        expr: increase(sigyn_auth_refused_total{reason="wrong"}[10m]) > 10
        labels: {severity: warning}
        annotations: {summary: "Many requests have a wrong password or token."}
      - alert: SigynPermissionDenied
        expr: increase(sigyn_auth_refused_total{reason=~"right|tenant"}[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A client lacks a permission or a tenant."}
      - alert: SigynAuditLogFailing
        expr: increase(sigyn_audit_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "The audit log cannot be written."}
      - alert: SigynAuditRecordsLost
        expr: increase(sigyn_audit_dropped_total[10m]) > 0
        labels: {severity: page}
        annotations: {summary: "Audit records were dropped."}
      - alert: SigynTenantQuotaLow
        expr: max by (job, tenant) (sigyn_tenant_quota_used_bytes / sigyn_tenant_quota_bytes) >= 0.8
        labels: {severity: warning}
        annotations: {summary: "A tenant has used 80% of its daily quota."}
      - alert: SigynTenantStorageLow
        expr: max by (job, tenant) (sigyn_tenant_stored_bytes / sigyn_tenant_stored_limit_bytes) >= 0.8
        labels: {severity: warning}
        annotations: {summary: "A tenant has used 80% of its size limit, beyond which its oldest lines are deleted."}
      - alert: SigynOverridesInvalid
        expr: sigyn_overrides_current == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The overrides file is invalid; the server would not start with it."}

  - name: sigyn-ruler
    rules:
      - alert: SigynReceiversInvalid
        expr: sigyn_receivers_file_current == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The receivers file is invalid; the server would not start with it."}
      - alert: SigynAlertsUnrouted
        expr: max by (job) (sigyn_alerts_unrouted) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Alerts fire that no receiver takes. Run `logq receivers unrouted`."}
      - alert: SigynRulesFailing
        expr: max by (job) (sigyn_rules_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Rules cannot be evaluated, so their alerts cannot fire."}
      - alert: SigynRuleEvaluationsMissed
        expr: increase(sigyn_rule_missed_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Rule groups take longer than their interval."}
      - alert: SigynAlertStateNotSaved
        expr: increase(sigyn_rule_state_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Alert state cannot be saved, so a restart can repeat or lose notifications."}
      - alert: SigynRuleFilesInvalid
        expr: sigyn_rule_files_wrong > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A file of ruler.directory is invalid."}
      - alert: SigynReceiverDown
        expr: sigyn_receiver_up == 0
        for: 5m
        labels: {severity: page}
        annotations: {summary: "Notifications or recorded series cannot be delivered."}
      - alert: SigynNotificationsLost
        expr: increase(sigyn_receiver_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Notifications or recorded series were dropped."}

  - name: sigyn-cluster
    rules:
      - alert: SigynClockSkew
        expr: sigyn_peer_clocks_differing > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The clocks of the nodes differ; the server log names them."}
      - alert: SigynFailover
        expr: increase(sigyn_logs_taken_over_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A node has died, and this one has recovered its WAL."}
      - alert: SigynPeersUnreachable
        expr: increase(sigyn_head_requests_total{result="from_bucket"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Peers do not respond, so their WAL is read from the bucket."}
      - alert: SigynQueriesNotDistributed
        expr: |-
          increase(sigyn_query_shares_total{result="taken_back"}[10m])
            > ignoring (result) increase(sigyn_query_shares_total{result="on_peer"}[10m])
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Most shares of distributed queries run on the receiving node."}
