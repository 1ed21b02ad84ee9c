import Rules
import ServerConfig
import ServerSupport

// The table from which both config/prometheus/sigyn.rules.yaml and the self-alerts come.
extension HealthAlert {
    static let groups: [(name: String, alerts: [HealthAlert])] = [
        ("sigyn-availability", availability),
        ("sigyn-storage", storage),
        ("sigyn-load", load),
        ("sigyn-configuration", configuration),
        ("sigyn-ruler", ruler),
        ("sigyn-cluster", cluster),
    ]

    private static let availability: [HealthAlert] = [
        HealthAlert(
            "SigynDown", .page, .heartbeat, pending: "5m",
            #"up{job="sigyn"} == 0 or (up == 0 and on (job, instance) last_over_time(sigyn_build_info[1d]))"#,
            "Prometheus cannot scrape this node."),
        HealthAlert(
            "SigynAbsent", .page, .heartbeat, pending: "10m",
            "absent(sigyn_build_info)",
            "Prometheus scrapes no Sigyn node."),
        HealthAlert(
            "SigynNotReady", .page, .storage(\.notReady), pending: "10m",
            "sigyn_ready == 0",
            "The node is not ready; /ready has the reason."),
        // A series appears with its first event, which increase() does not count.
        HealthAlert(
            "SigynServerErrors", .warning, .noLoss,
            """
            sum by (job, instance) (
              increase(sigyn_requests_total{status=~"5..", route!="/ready"}[10m]) > 0
              or ((sigyn_requests_total{status=~"5..", route!="/ready"} > 0
                  unless sigyn_requests_total{status=~"5..", route!="/ready"} offset 10m)
                and on (job, instance) up offset 10m == 1))
            """,
            "Requests have failed with 5xx."),
        HealthAlert(
            "SigynEntriesRejected", .warning, .losses,
            """
            increase(sigyn_push_refused_entries_total[10m]) > 0
              or ((sigyn_push_refused_entries_total > 0
                  unless sigyn_push_refused_entries_total offset 10m)
                and on (job, instance) up offset 10m == 1)
            """,
            "Pushed entries are rejected; the label reason says why."),
        HealthAlert(
            "SigynIngestionStopped", .page, .ofTenants(\.stoppedTenants),
            """
            sum by (job) (increase(sigyn_push_refused_entries_total{reason=~"quota|.+_limited"}[5m])) > 0
              and sum by (job) (increase(sigyn_push_entries_total[5m])) == 0
            """,
            "A limit rejects every push."),
        HealthAlert(
            SelfAlertCondition.sourceFailing, .warning, .ofAgents(\.failingSources),
            "max by (job) (sigyn_sources_failing) > 0",
            "logship cannot read a source; see the Admin page."),
        HealthAlert(
            SelfAlertCondition.agentDown, .warning, .ofAgents(\.agentsDown),
            "max by (job) (sigyn_agents_down) > 0",
            "logship cannot start, or has stopped reporting; see the Admin page."),
    ]

    private static let storage: [HealthAlert] = [
        HealthAlert(
            "SigynDiskLow", .warning, .covered(by: "SigynDiskFilling"), pending: "10m",
            "sigyn_disk_free_bytes - sigyn_disk_reserve_bytes < 0.1 * sigyn_disk_size_bytes",
            "Less than 10% of the data directory's disk is left."),
        HealthAlert(
            "SigynDiskFilling", .warning, .check(\.diskFilling), pending: "1h",
            "predict_linear(sigyn_disk_free_bytes[6h], 86400) < sigyn_disk_reserve_bytes",
            "The data directory's disk will be full within a day."),
        HealthAlert(
            "SigynDiskFull", .page, .storage(\.diskFull), pending: "2m",
            "sigyn_disk_free_bytes <= sigyn_disk_reserve_bytes",
            "The data directory's disk is full; free space or enlarge it."),
        HealthAlert(
            "SigynWALFailing", .page, .storage(\.wal),
            "increase(sigyn_wal_failures_total[10m]) > 0",
            "WAL writes fail: the disk or bucket is full or failing."),
        HealthAlert(
            "SigynFlushFailing", .warning, .storage(\.flush),
            "increase(sigyn_flush_failures_total[10m]) > 0",
            "Flushes fail: the disk, bucket or catalog is full or failing."),
        HealthAlert(
            "SigynMergeFailing", .warning, .storage(\.merge),
            "increase(sigyn_merge_failures_total[10m]) > 0",
            "Merges fail; the server log has the reason."),
        HealthAlert(
            "SigynGarbageCollectionFailing", .warning, .storage(\.collection), pending: "2m",
            #"sigyn_maintenance_failing{task="collection"} == 1"#,
            "Obsolete objects cannot be deleted; the server log has the reason."),
        HealthAlert(
            "SigynStoreUnreachable", .warning, .storage(\.storeAccess), pending: "2m",
            #"sigyn_maintenance_failing{task="catalog"} == 1"#,
            "The bucket or the catalog cannot be used; the server log has the reason."),
        HealthAlert(
            "SigynPushesRefused", .page, .storage(\.refusedPushes),
            "increase(sigyn_refused_appends_total[10m]) > 0",
            "Storage rejects pushes: it is full, failing or too slow."),
        HealthAlert(
            "SigynDataDamaged", .page, .check(\.damage),
            "sigyn_wal_damaged_ranges_total > 0 or sigyn_damaged_objects > 0",
            "Stored data is corrupt or missing; see docs/how-to/recovery.md."),
        HealthAlert(
            SelfAlertCondition.retentionWillDelete, .warning, .check(\.heldByGracePeriod),
            "max by (job) (sigyn_retention_held_bytes > 0 or sigyn_retention_pending_changes > 0)",
            "A shorter retention or an age rule will delete lines when its grace period ends."),
        HealthAlert(
            "SigynDestructionPending", .warning, .destruction,
            "max by (job) (sigyn_destruction_pending) > 0",
            "A request, or a rule that has lost its age, will destroy lines; see the Admin page."),
        HealthAlert(
            "SigynSizeLimitExceeded", .page, .check(\.sizeLimit),
            "max by (job) (sigyn_retention_size_limit_exceeded) == 1",
            "Lines that are kept forever exceed retention.size_max, so pushes are rejected."),
        HealthAlert(
            "SigynEarlyEviction", .warning, .check(\.earlyEviction),
            "increase(sigyn_retention_early_evicted_segments_total[10m]) > 0",
            "A size limit deletes lines before their retention period ends."),
        HealthAlert(
            "SigynDeleteRequestOverdue", .warning, .check(\.overdueDeletes), pending: "5m",
            "sigyn_delete_requests_overdue > 0",
            "A delete request is stuck; sigyn doctor has the reason."),
        HealthAlert(
            "SigynSegmentsNotDeleted", .warning, .covered(by: "SigynGarbageCollectionFailing"),
            pending: "2h",
            "sigyn_retired_segments > sigyn_retired_segments offset 3h and resets(sigyn_retired_segments[3h]) == 0",
            "Obsolete segments are not being deleted."),
        HealthAlert(
            "SigynCheckpointFailing", .warning, .noLoss,
            "increase(sigyn_checkpoint_failures_total[10m]) > 0",
            "Checkpoints fail, so the catalog's journal grows."),
    ]

    private static let load: [HealthAlert] = [
        HealthAlert(
            "SigynBackpressure", .warning, .covered(by: "SigynPushesRefused"), pending: "5m",
            "sigyn_heads_waiting >= sigyn_heads_waiting_max",
            "Flushes cannot keep up with pushes."),
        HealthAlert(
            "SigynLimitReached", .warning, .covered(by: "SigynPushesRefused"),
            "increase(sigyn_bound_refusals_total[10m]) > 0",
            "A server limit rejects requests; the label setting names it."),
        HealthAlert(
            "SigynQueriesQueued", .warning, .noLoss, pending: "10m",
            "sigyn_queries_waiting > 0",
            "Queries keep waiting for a slot."),
        HealthAlert(
            "SigynMemoryShort", .page, .covered(by: "SigynPushesRefused"), pending: "5m",
            "sigyn_memory_short == 1",
            "Pushes and queries are rejected because memory is low."),
        HealthAlert(
            "SigynMemoryPoolFull", .warning, .noLoss, pending: "15m",
            "sigyn_memory_reserved_bytes / (sigyn_memory_pool_limit_bytes > 0) > 0.9",
            "A memory pool stays above 90%; raise memory.max."),
        HealthAlert(
            "SigynBucketReadsQueued", .warning, .noLoss, pending: "10m",
            "sigyn_bucket_reads_waiting > 0",
            "Reads keep waiting for the bucket."),
        HealthAlert(
            "SigynLogMessagesDropped", .warning, .noLoss,
            "increase(sigyn_log_messages_dropped_total[10m]) > 0",
            "The server drops its own log messages, because stderr is not read."),
    ]

    private static let configuration: [HealthAlert] = [
        HealthAlert(
            "SigynBackupFailing", .warning, .check(\.backup),
            "sigyn_backup_failing == 1",
            "Scheduled backups fail; the server log has the reason."),
        HealthAlert(
            "SigynBackupShortOfSpace", .warning, .check(\.backupSpace),
            "sigyn_backup_short_of_space == 1",
            "Older backups were deleted to make room for a new one."),
        HealthAlert(
            "SigynCertificateExpiring", .warning, .check(\.certificateExpiry),
            "sigyn_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400",
            "The server certificate expires within two weeks."),
        HealthAlert(
            "SigynCertificateInvalid", .warning,
            .file(\.certificateFile, interval: \.server.reloadInterval), pending: "5m",
            "sigyn_tls_files_current == 0",
            "The certificate files cannot be reloaded."),
        HealthAlert(
            "SigynCredentialsInvalid", .page,
            .file(\.credentialsFile, interval: \.server.reloadInterval), pending: "2m",
            "sigyn_auth_file_current == 0",
            "The credentials file cannot be reloaded, so revoked credentials stay valid."),
        HealthAlert(
            "SigynRolesInvalid", .page,
            .file(\.rolesFile, interval: \.server.reloadInterval), pending: "2m",
            "sigyn_oidc_roles_file_current == 0",
            "The roles file cannot be reloaded, so removed roles stay valid."),
        HealthAlert(
            "SigynSigningKeysUnavailable", .warning, .noLoss,
            "increase(sigyn_oidc_key_failures_total[10m]) > 0",
            "Signing keys cannot be fetched, so a withdrawn key stays valid."),
        HealthAlert(
            "SigynUserInfoUnavailable", .warning, .noLoss,
            "increase(sigyn_oidc_userinfo_failures_total[10m]) > 0",
            "The UserInfo endpoint fails, so users lose roles or get 503."),
        HealthAlert(
            "SigynPasswordGuessing", .warning, .check(\.passwordGuessing),
            #"increase(sigyn_auth_refused_total{reason=~"wrong|throttled"}[10m]) > 10"#,
            "Many requests have a wrong password or token."),
        HealthAlert(
            "SigynTokenRejected", .warning, .ofCredentials(\.rejectedCredentials),
            "max by (job) (sigyn_auth_credentials_rejected) > 0",
            "Pushes with an expired or revoked credential are rejected; Admin names it."),
        HealthAlert(
            "SigynCredentialExpiring", .warning, .ofCredentials(\.expiringCredentials),
            "max by (job) (sigyn_auth_credentials_expiring) > 0",
            "A user, a token or an old secret that is still in use expires soon."),
        HealthAlert(
            "SigynPermissionDenied", .warning, .noLoss,
            #"increase(sigyn_auth_refused_total{reason=~"right|tenant"}[10m]) > 0"#,
            "A client lacks a permission or a tenant."),
        HealthAlert(
            "SigynAuditLogFailing", .warning, .covered(by: "SigynWALFailing"),
            "increase(sigyn_audit_failures_total[10m]) > 0",
            "The audit log cannot be written."),
        HealthAlert(
            "SigynAuditRecordsLost", .page, .covered(by: "SigynWALFailing"),
            "increase(sigyn_audit_dropped_total[10m]) > 0",
            "Audit records were dropped."),
        HealthAlert(
            "SigynTenantNearQuota", .warning, .ofTenants(\.tenantsNearQuota),
            "max by (job, tenant) (sigyn_tenant_quota_used_bytes / sigyn_tenant_quota_bytes) >= 0.8",
            "A tenant has used 80% of its daily quota."),
        HealthAlert(
            "SigynTenantNearSizeLimit", .warning, .ofTenants(\.tenantsNearSizeLimit),
            "max by (job, tenant) (sigyn_tenant_stored_bytes / sigyn_tenant_stored_limit_bytes) >= 0.8",
            "A tenant has used 80% of its size limit, beyond which its oldest lines are deleted."),
        HealthAlert(
            "SigynOverridesInvalid", .warning,
            .file(\.overridesFile, interval: \.limits.perTenantOverridePeriod), pending: "5m",
            "sigyn_overrides_current == 0",
            "The overrides file is invalid; the server would not start with it."),
    ]

    private static let ruler: [HealthAlert] = [
        HealthAlert(
            "SigynReceiversInvalid", .warning,
            .file(\.receiversFile, interval: \.server.reloadInterval), pending: "5m",
            "sigyn_receivers_file_current == 0",
            "The receivers file is invalid; the server would not start with it."),
        HealthAlert(
            "SigynAlertsUnrouted", .warning, .alertsPage, pending: "5m",
            "max by (job) (sigyn_alerts_unrouted) > 0",
            "Alerts fire that no receiver takes. Run `logq receivers unrouted`."),
        HealthAlert(
            SelfAlertCondition.ruleFailing, .warning, .ruler, pending: "5m",
            "max by (job) (sigyn_rules_failing) > 0",
            "Rules cannot be evaluated, so their alerts cannot fire."),
        HealthAlert(
            SelfAlertCondition.ruleBlind, .warning, .ruler, pending: "5m",
            "max by (job) (sigyn_rules_blind) > 0",
            "Rules need a label or field that has vanished, so their alerts cannot fire."),
        HealthAlert(
            "SigynRuleEvaluationsMissed", .warning, .check(\.stalledRules, stopsHeartbeat: true),
            "increase(sigyn_rule_missed_total[10m]) > 0",
            "Rule groups take longer than their interval."),
        HealthAlert(
            "SigynAlertStateNotSaved", .warning, .covered(by: "SigynStoreUnreachable"),
            "increase(sigyn_rule_state_failures_total[10m]) > 0",
            "Alert state cannot be saved, so a restart can repeat or lose notifications."),
        HealthAlert(
            SelfAlertCondition.ruleFileInvalid, .warning, .ruler, pending: "5m",
            "sigyn_rule_files_wrong > 0",
            "A file of ruler.directory is invalid."),
        HealthAlert(
            SelfAlertCondition.receiverFailing, .page, .ruler, pending: "5m",
            "sigyn_receiver_up == 0",
            "Notifications or recorded series cannot be delivered."),
        HealthAlert(
            "SigynNotificationsLost", .warning, .covered(by: SelfAlertCondition.receiverFailing),
            "increase(sigyn_receiver_dropped_total[10m]) > 0",
            "Notifications or recorded series were dropped."),
    ]

    private static let cluster: [HealthAlert] = [
        HealthAlert(
            "SigynClockSkew", .warning, .check(\.clockSkew), pending: "2m",
            "sigyn_peer_clocks_differing > 0",
            "The clocks of the nodes differ; the server log names them."),
        HealthAlert(
            "SigynFailover", .warning, .check(\.failover),
            "increase(sigyn_logs_taken_over_total[10m]) > 0",
            "A node has died, and this one has recovered its WAL."),
        HealthAlert(
            "SigynPeersUnreachable", .warning, .noLoss, pending: "10m",
            #"increase(sigyn_head_requests_total{result="from_bucket"}[5m]) > 0"#,
            "Peers do not respond, so their WAL is read from the bucket."),
        HealthAlert(
            "SigynQueriesNotDistributed", .warning, .noLoss, pending: "15m",
            """
            increase(sigyn_query_shares_total{result="taken_back"}[10m])
              > ignoring (result) increase(sigyn_query_shares_total{result="on_peer"}[10m])
            """,
            "Most shares of distributed queries run on the receiving node."),
    ]
}
