import LogModel
import LokiAPI
import ServerSupport

/// Every setting there is, in the order in which it is printed.
public enum SettingsTable {
    public static let all: [Setting<Config>] =
        server + tls + auth + oidc + storage + s3 + catalog + cluster + wal + retention + deletes + query + memory + ruler
        + backup + series + audit + usage + limits + entryLimits

    static let byKey = Dictionary(uniqueKeysWithValues: all.map { ($0.key, $0) })

    private static let anyCount = 0...Int.max
    private static let anySize = 0...Int.max
    private static let anyDuration: ClosedRange<Int64> = 0...Int64.max

    private static let server: [Setting<Config>] = [
        Setting(
            key: "auth_enabled", kind: .flag(\.authEnabled),
            meaning:
                "Enables multi-tenancy, which Loki enables by default: requests must have the header X-Scope-OrgID. If disabled, all data belongs to the tenant `fake`. For authentication see docs/reference/security.md."
        ),
        Setting(key: "server.listen", kind: .address(\.server.listen), meaning: "HTTP listen address; port 0 selects a free port."),
        Setting(
            key: "server.otlp_grpc", kind: .flag(\.server.otlpGRPC),
            meaning: "Enables OTLP over gRPC, with the same certificate, credentials and limits as HTTP."),
        Setting(
            key: "server.otlp_grpc_port", kind: .count(\.server.otlpGRPCPort, in: 0...65_535),
            meaning: "Port for OTLP over gRPC, on the host of `server.listen`; 0 selects a free port."),
        Setting(
            key: "server.log_level",
            kind: .choice(\.server.logLevel, of: ["trace", "debug", "info", "notice", "warning", "error", "critical"]),
            meaning: "Minimum level of the server's log on stderr."),
        Setting(
            key: "server.push_body_max", kind: .size(\.server.pushBodyMax, in: 1...Int.max),
            meaning: "Maximum size of a push body before decompression; larger ones get 413."),
        Setting(
            key: "server.push_decoded_max", kind: .size(\.server.pushDecodedMax, in: 1...Int.max),
            meaning:
                "Maximum size of a push after decompression; larger ones get 413. Loki's 5000 MiB would let one small gzip body exhaust memory."
        ),
        Setting(
            key: "server.push_in_flight_max", kind: .size(\.server.pushInFlightMax, in: 1...Int.max),
            meaning: "Maximum total size of the push bodies in flight; beyond it pushes get 429 with Retry-After."),
        Setting(
            key: "server.form_body_max", kind: .size(\.server.formBodyMax, in: 1...Int.max),
            meaning: "Maximum size of a query's POST body; larger ones get 413."),
        Setting(
            key: "server.decompression_ratio_max", kind: .count(\.server.decompressionRatioMax, in: 0...Int.max),
            meaning:
                "Maximum compression ratio of a push above 16 MiB; beyond it 413. Real logs reach 50, and Snappy at most 32. 0 disables the limit."
        ),
        Setting(
            key: "server.header_bytes_max", kind: .size(\.server.headerBytesMax, in: 1024...(16 << 20)),
            meaning: "Maximum size of a request's URL and headers; larger ones get 431. The longest query needs 384KiB."),
        Setting(
            key: "server.header_timeout", kind: .duration(\.server.headerTimeout, in: 0...Int64.max),
            meaning: "Timeout for reading request headers, including the TLS handshake; then 408. 0 disables it."
        ),
        Setting(
            key: "server.body_rate_min", kind: .size(\.server.bodyRateMin, in: 0...Int.max),
            meaning:
                "Minimum upload rate per second, measured over `server.body_rate_window`; slower requests get 408. 0 disables the limit."),
        Setting(
            key: "server.body_rate_window", kind: .duration(\.server.bodyRateWindow, in: 100_000_000...Int64.max),
            meaning: "Window over which `server.body_rate_min` is measured."),
        Setting(
            key: "server.write_timeout", kind: .duration(\.server.writeTimeout, in: 0...Int64.max),
            meaning: "Timeout for a client that stops reading its response; 0 disables it. Loki's 30s limits the whole response, "
                + "and so cuts off long queries and exports."),
        Setting(
            key: "server.connections_max", kind: .count(\.server.connectionsMax, in: 0...Int.max),
            meaning:
                "Maximum number of connections, lowered to fit the limit of open files; further ones get 429 and are closed. 0 leaves only that limit."
        ),
        Setting(
            key: "server.connections_per_address_max", kind: .count(\.server.connectionsPerAddressMax, in: 0...Int.max),
            meaning: "Maximum connections per client IP address. 0 disables the limit, because agents behind a proxy share an address."),
        Setting(
            key: "server.origins_allowed", kind: .list(\.server.originsAllowed, of: .origins),
            meaning:
                "Origins from which browsers may push, delete and tail; others get 403 (CSRF protection). Other clients are not affected."
        ),
        Setting(
            key: "server.hosts_allowed", kind: .list(\.server.hostsAllowed, of: .hosts),
            meaning:
                "Host names under which browsers may reach an open server, besides localhost, IP addresses and the machine's name; others get 403 (DNS rebinding protection). `*` allows all, as does an empty list beyond loopback."
        ),
        Setting(
            key: "server.page", kind: .flag(\.server.page),
            meaning: "Enables the web UI at `/`."),
        Setting(
            key: "server.push_url", kind: .optionalText(\.server.pushURL, type: "URL"),
            meaning: "Base URL in the snippets of Send logs, if the web UI is opened on localhost. The default is `ruler.external_url`."),
        Setting(
            key: "server.read_buffer", kind: .size(\.server.readBuffer, in: 4096...(16 << 20)),
            meaning: "Maximum size of one socket read. A larger buffer saves system calls for large pushes."),
        Setting(
            key: "server.idle_timeout", kind: .duration(\.server.idleTimeout, in: 0...Int64.max),
            meaning: "Timeout for idle keep-alive connections; 0 disables it. It is longer than Loki's 2m so that a load balancer, "
                + "whose idle timeout must exceed the longest query, closes them first."),
        Setting(
            key: "server.stop_timeout", kind: .duration(\.server.stopTimeout, in: 0...8_000_000_000),
            meaning: "Timeout for requests in flight after SIGTERM, at most 8s. The final flush follows it. Loki's 30s would not fit "
                + "into the 10s after which Docker kills a container."),
        Setting(
            key: "server.reload_interval", kind: .duration(\.server.reloadInterval, in: 10_000_000...Int64.max),
            meaning: "Interval for checking the certificate and credentials files for changes."),
    ]

    private static let tls: [Setting<Config>] = [
        Setting(
            key: "tls.certificate_file", kind: .optionalText(\.tls.certificateFile),
            meaning: "PEM file with the server certificate and its intermediates. It enables TLS, and disables plain HTTP."
        ),
        Setting(
            key: "tls.key_file", kind: .optionalText(\.tls.keyFile),
            meaning: "PEM file with the unencrypted private key. The certificate and key are reloaded when they change."),
        Setting(
            key: "tls.client_ca_file", kind: .optionalText(\.tls.clientCAFile),
            meaning: "PEM file with the CAs for client certificates; it enables mTLS."),
        Setting(
            key: "tls.client_certificate", kind: .choice(\.tls.clientCertificate, of: ["required", "optional"]),
            meaning: "Whether mTLS requires a client certificate. An invalid certificate is always rejected."),
        Setting(
            key: "tls.local_clients", kind: .choice(\.tls.localClients, of: ["required", "optional"]),
            meaning: "Whether HTTP clients on the server's own machine must use TLS. With `optional`, they can also bypass mTLS."),
        Setting(
            key: "tls.version_min", kind: .choice(\.tls.versionMin, of: ["1.2", "1.3"]),
            meaning: "Minimum TLS version."),
    ]

    private static let auth: [Setting<Config>] = [
        Setting(
            key: "auth.credentials_file", kind: .optionalText(\.auth.credentialsFile),
            meaning:
                "Credentials and permissions, see docs/reference/security.md; reloaded when it changes. Setting it enables authentication."
        ),
        Setting(
            key: "auth.required", kind: .flagOrAuto(\.auth.required),
            meaning:
                "Requires credentials even before the first user exists. `auto` does so beyond loopback, and with /etc/sigyn/sigyn.yaml. `false` opens a server without users, for a trusted network."
        ),
        Setting(
            key: "auth.ready_open", kind: .flag(\.auth.readyOpen),
            meaning: "Allows `/ready` without authentication, for probes."),
        Setting(
            key: "auth.metrics_open", kind: .flag(\.auth.metricsOpen),
            meaning: "Allows `/metrics` without authentication. Otherwise it needs the `metrics` permission."),
    ]

    private static let storage: [Setting<Config>] = [
        Setting(
            key: "storage.directory", kind: .text(\.storage.directory),
            meaning: "Data directory, for the catalog, segments and WAL unless they are in object storage. Only one "
                + "server can use it at a time."),
        Setting(
            key: "storage.store", kind: .optionalText(\.storage.store, type: "s3://bucket/prefix"),
            meaning: "Object storage for segments; empty uses the data directory."),
        Setting(
            key: "storage.head_max", kind: .size(\.storage.headMax, in: (64 << 10)...(4 << 30)),
            meaning: "Maximum size of the head (unflushed entries and labels in memory) before it is flushed."),
        Setting(
            key: "storage.head_age_max", kind: .duration(\.storage.headAgeMax, in: 1...Int64.max),
            meaning: "Maximum time that an entry stays in the head before it is flushed."),
        Setting(
            key: "storage.heads_waiting_max", kind: .count(\.storage.headsWaitingMax, in: 1...64),
            meaning:
                "Maximum number of full heads waiting to be flushed; beyond it pushes get 503 (backpressure)."),
        Setting(
            key: "storage.push_queue_max", kind: .size(\.storage.pushQueueMax, in: (1 << 20)...Int.max),
            meaning: "Maximum size of the pushes queued for the WAL; beyond it they get 429 with Retry-After."),
        Setting(
            key: "storage.block_size", kind: .size(\.storage.blockSize, in: (4 << 10)...(64 << 20)),
            meaning: "Uncompressed size of a block, the unit of compression and reading."),
        Setting(
            key: "storage.compression_level", kind: .count(\.storage.compressionLevel, in: 1...19),
            meaning: "zstd compression level of segments."),
        Setting(
            key: "storage.merge_segments_min", kind: .count(\.storage.mergeSegmentsMin, in: 2...1000),
            meaning: "Number of adjacent segments of one level that compaction merges into one."),
        Setting(
            key: "storage.merge_max", kind: .size(\.storage.mergeMax, in: (1 << 20)...Int.max),
            meaning: "Maximum uncompressed size of a merged segment."),
        Setting(
            key: "storage.day_settle_time", kind: .duration(\.storage.daySettleTime, in: 1_000_000...Int64.max),
            meaning:
                "Time without a new segment after which a past UTC day is compacted and its labels are summarized."),
        Setting(
            key: "storage.maintenance_interval", kind: .duration(\.storage.maintenanceInterval, in: 1_000_000...Int64.max),
            meaning: "Interval for checking compaction, retention and the head's age."),
        Setting(
            key: "storage.directory_cache", kind: .size(\.storage.directoryCache, in: 0...Int.max),
            meaning: "Size of the memory cache for segment indexes. The default scales with `memory.max`."),
        Setting(
            key: "storage.block_cache", kind: .size(\.storage.blockCache, in: 0...Int.max),
            meaning:
                "Size of the memory cache for decompressed blocks and their indexes; 0 disables it. The default scales with `memory.max`."),
        Setting(
            key: "storage.disk_reserve", kind: .size(\.storage.diskReserve, in: anySize),
            meaning: "Minimum free disk space; below it pushes get 503 with Retry-After."),
    ]

    private static let wal: [Setting<Config>] = [
        Setting(
            key: "wal.ack", kind: .choice(\.wal.ack, of: ["auto", "disk", "object"]),
            meaning:
                "Where a push is stored before it is acknowledged. `disk` is the data directory. `object` is the bucket, which survives "
                + "the loss of a node. `auto` is `object` if `catalog.store` is set."),
        Setting(
            key: "wal.sync", kind: .choice(\.wal.sync, of: ["always", "interval", "off"]),
            meaning:
                "WAL durability. `always` syncs before each acknowledgement (group commit). With `interval`, a power loss can lose the last"
                + " `wal.sync_interval`. `off` only survives a process crash."),
        Setting(
            key: "wal.sync_interval", kind: .duration(\.wal.syncInterval, in: 1_000_000...Int64.max),
            meaning: "Maximum time between syncs with `wal.sync: interval`."),
        Setting(
            key: "wal.object_interval", kind: .duration(\.wal.objectInterval, in: 0...(60 * .nanosecondsPerSecond)),
            meaning:
                "Minimum average interval between WAL objects; up to 240 unused intervals are saved for bursts. "
                + "A shorter one lowers the push latency of a busy node, and costs more S3 requests."),
        Setting(
            key: "wal.object_full", kind: .size(\.wal.objectFull, in: (1 << 10)...Int.max),
            meaning: "Batch size at which a WAL object is written without waiting for the interval. Smaller values cost more requests."),
        Setting(
            key: "wal.object_max", kind: .size(\.wal.objectMax, in: (64 << 10)...(256 << 20)),
            meaning: "Maximum size of a WAL object with several pushes."),
    ]

    private static let retention: [Setting<Config>] = [
        Setting(
            key: "retention.period", kind: .duration(\.retention.period, in: anyDuration),
            meaning: "Retention period: older entries are hidden immediately, and deleted in the background. 0 keeps logs forever."),
        Setting(
            key: "retention.size_max", kind: .size(\.retention.sizeMax, in: anySize),
            meaning: "Maximum total size of segments; beyond it the oldest lines not kept forever are deleted. 0 disables the limit."),
        Setting(
            key: "retention.grace_period", kind: .duration(\.retention.gracePeriod, in: anyDuration),
            meaning: "Delay before a shorter retention or a clock jump deletes anything; 0 disables it. See docs/how-to/recovery.md."),
    ]

    private static let deletes: [Setting<Config>] = [
        Setting(
            key: "deletes.enabled", kind: .flag(\.deletes.enabled),
            meaning: "Enables delete requests at `/loki/api/v1/delete`. If disabled, the route returns 400 `Retention is not enabled`."),
        Setting(
            key: "deletes.cancel_period", kind: .duration(\.deletes.cancelPeriod, in: anyDuration),
            meaning: "Time during which a delete request can be cancelled. Its entries are hidden immediately, and erased afterwards."),
    ]

    private static let query: [Setting<Config>] = [
        Setting(
            key: "query.threads", kind: .count(\.query.threads, in: 0...1024),
            meaning:
                "Number of query threads; 0 uses one per available core, and at most one per 64 MiB of `memory.max`."),
        Setting(
            key: "query.concurrent_max", kind: .count(\.query.concurrentMax, in: 1...100_000),
            meaning:
                "Maximum concurrent queries; further ones are queued. Half of the slots are reserved for light queries. "
                + "Loki's 4 counts subqueries per querier; here whole queries share `query.threads`."
        ),
        Setting(
            key: "query.bytes_in_flight_max", kind: .size(\.query.bytesInFlightMax, in: (1 << 20)...Int.max),
            meaning:
                "Maximum estimated bytes to read for all running heavy queries. A query is heavy above 1/64 of this, and counts as at most a quarter."
        ),
        Setting(
            key: "query.queue_max", kind: .count(\.query.queueMax, in: 0...1_000_000),
            meaning:
                "Maximum queued queries per tenant, for light and heavy ones each; further ones get 429 `too many outstanding requests`. "
                + "Loki's 32000 counts subqueries, of which one query can have hundreds; here a query counts once."),
        Setting(
            key: "query.memory_max", kind: .size(\.query.memoryMax, in: 0...Int.max),
            meaning:
                "Maximum memory for all queries and their responses; beyond it 429, or 400 if one query alone exceeds it. 0 disables the limit."
        ),
        Setting(
            key: "query.parts_cache", kind: .size(\.query.partsCache, in: 0...Int.max),
            meaning:
                "Size of the result cache, with which a repeated query reads only the time that has changed; 0 disables it. The default scales with `memory.max`."
        ),
        Setting(
            key: "query.multi_tenant_queries_enabled", kind: .flag(\.query.multiTenantQueriesEnabled),
            meaning: "Allows queries across tenants, with `X-Scope-OrgID: a|b`."),
        Setting(
            key: "query.tail_max_duration", kind: .duration(\.query.tailMaxDuration, in: anyDuration),
            meaning: "Maximum duration of a live tail, which is then closed with code 1011. 0 disables the limit."),
        Setting(
            key: "query.tail_buffer", kind: .size(\.query.tailBuffer, in: (64 << 10)...Int.max),
            meaning: "Maximum size of the lines buffered for a live tail; further ones are reported in `dropped_entries`."),
    ]

    private static let memory: [Setting<Config>] = [
        Setting(
            key: "memory.max", kind: .memoryMax,
            meaning:
                "Maximum memory of the server; `auto` is 85% of the cgroup's limit or of the machine's memory. Defaults are scaled down to fit, and limits that are set must add up to less (operating.md). Close to it, pushes and queries get 429. 0 disables it."
        )
    ]

    private static let limits = ingestionLimits + queryLimits + ruleLimits

    private static let ingestionLimits: [Setting<Config>] = [
        Setting(
            key: "limits.ingestion_rate_mb", kind: .mebibytes(\.limits.ingestionRateMB),
            meaning:
                "Maximum ingestion rate per tenant and second, divided among the nodes; beyond it 429. 0 disables the limit; Loki's 4 would throttle a first import."
        ),
        Setting(
            key: "limits.ingestion_burst_size_mb", kind: .mebibytes(\.limits.ingestionBurstSizeMB),
            meaning: "Maximum burst size per tenant. Loki's 6 would throttle a first import."),
        Setting(
            key: "limits.per_stream_rate_limit", kind: .size(\.limits.perStreamRateLimit, in: anySize),
            meaning:
                "Maximum ingestion rate per stream and node, per second; beyond it 429. 0 disables the limit; Loki's 3MB protects per-stream chunks, which Sigyn does not have."
        ),
        Setting(
            key: "limits.per_stream_rate_limit_burst", kind: .size(\.limits.perStreamRateLimitBurst, in: anySize),
            meaning: "Maximum burst size per stream. Loki's 15MB protects per-stream chunks, which Sigyn does not have."),
        Setting(
            key: "limits.max_global_streams_per_user", kind: .count(\.limits.maxGlobalStreamsPerUser, in: anyCount),
            meaning:
                "Maximum active streams (cardinality) per tenant and node; beyond it 429. 0 disables the limit; Loki's 5000 protects per-stream chunks, which Sigyn does not have."
        ),
        Setting(
            key: "limits.max_streams_per_user", kind: .count(\.limits.maxStreamsPerUser, in: anyCount),
            meaning: "A second maximum of active streams per tenant and node; the lower one applies. 0 disables it."),
        Setting(
            key: "limits.daily_ingestion_quota", kind: .size(\.limits.dailyIngestionQuota, in: anySize),
            meaning: "Maximum raw bytes that a tenant may push per UTC day, on all nodes together; beyond it 429. 0 disables the limit. "
                + "Loki has no such setting."),
        Setting(
            key: "limits.max_stored_bytes", kind: .size(\.limits.maxStoredBytes, in: anySize),
            meaning: "Maximum size of a tenant's segments; beyond it its oldest lines not kept forever are deleted. 0 disables the limit. "
                + "Loki has no such setting."),
        Setting(
            key: "limits.enforced_labels", kind: .list(\.limits.enforcedLabels),
            meaning: "Labels that every pushed stream must have; other streams get 400."),
        Setting(
            key: "limits.deletion_mode", kind: .choice(\.limits.deletionMode, of: ["filter-and-delete", "filter-only", "disabled"]),
            meaning: "Effect of a tenant's delete requests: `filter-only` hides lines without erasing them, and `disabled` returns 403."),
        Setting(
            key: "limits.repair_entries", kind: .flag(\.limits.push.repairEntries),
            meaning: "Repairs entries that Loki would reject, except for limits that are set. With false, every limit counts as set."),
        Setting(
            key: "limits.max_line_size", kind: .size(\.limits.push.maxLineSize, in: anySize),
            meaning: "Maximum line size. Longer lines are cut, or get 400 if this is set. 0 disables the limit."),
        Setting(
            key: "limits.max_line_size_truncate", kind: .flag(\.limits.push.maxLineSizeTruncate),
            meaning: "If set, decides whether lines above `limits.max_line_size` are cut or get 400."),
        Setting(
            key: "limits.max_label_name_length", kind: .size(\.limits.push.maxLabelNameLength, in: anySize),
            meaning: "Maximum length of a label name. Longer labels move to metadata, or get 400 if this is set."),
        Setting(
            key: "limits.max_label_value_length", kind: .size(\.limits.push.maxLabelValueLength, in: anySize),
            meaning: "Maximum length of a label value. Longer labels move to metadata, or get 400 if this is set."),
        Setting(
            key: "limits.max_label_names_per_series", kind: .count(\.limits.push.maxLabelNamesPerSeries, in: anyCount),
            meaning: "Maximum labels per stream, excluding service_name. Others move to metadata, or get 400 if this is set."),
        Setting(
            key: "limits.reject_old_samples", kind: .flag(\.limits.push.rejectOldSamples),
            meaning: "If set, true rejects entries older than `limits.reject_old_samples_max_age`, and false accepts any age."),
        Setting(
            key: "limits.reject_old_samples_max_age", kind: .duration(\.limits.push.rejectOldSamplesMaxAge, in: anyDuration),
            meaning:
                "Maximum age of a pushed entry. Unless this or `limits.reject_old_samples` is set, the retention period applies instead."),
        Setting(
            key: "limits.creation_grace_period", kind: .duration(\.limits.push.creationGracePeriod, in: anyDuration),
            meaning: "Maximum time that a timestamp may be in the future. Later entries are dated by arrival, or get 400 if this is set."),
        Setting(
            key: "limits.allow_structured_metadata", kind: .flag(\.limits.push.allowStructuredMetadata),
            meaning: "Allows structured metadata in pushes."),
        Setting(
            key: "limits.max_structured_metadata_size", kind: .size(\.limits.push.maxStructuredMetadataSize, in: anySize),
            meaning: "Maximum size of an entry's structured metadata. More is truncated, or gets 400 if this is set. 0 disables the limit."),
        Setting(
            key: "limits.max_structured_metadata_entries_count",
            kind: .count(\.limits.push.maxStructuredMetadataEntriesCount, in: anyCount),
            meaning: "Maximum metadata pairs per entry. Others are folded into one, or get 400 if this is set. 0 disables the limit."),
        Setting(
            key: "limits.discover_service_name", kind: .list(\.limits.push.discoverServiceName),
            meaning: "Labels from which service_name is derived; the first one present is used. An empty list disables discovery."),
        Setting(
            key: "limits.discover_log_levels", kind: .flag(\.limits.push.discoverLogLevels),
            meaning: "Adds the structured metadata detected_level to entries."),
        Setting(
            key: "limits.block_ingestion_until", kind: .moment(\.limits.blockIngestionUntil),
            meaning: "Rejects pushes until this time; empty disables blocking."),
        Setting(
            key: "limits.block_ingestion_status_code", kind: .count(\.limits.blockIngestionStatusCode, in: 200...599),
            meaning: "HTTP status for blocked pushes; 200 discards them silently."),
        Setting(
            key: "limits.per_tenant_override_config", kind: .optionalText(\.limits.perTenantOverrideConfig),
            meaning: "Per-tenant limits, retention and OTLP rules, see docs/reference/multi-tenancy.md; reloaded when it changes."),
        Setting(
            key: "limits.per_tenant_override_period", kind: .duration(\.limits.perTenantOverridePeriod, in: 10_000_000...Int64.max),
            meaning: "Interval for checking the overrides file for changes."),
    ]

    private static let ruleLimits: [Setting<Config>] = [
        Setting(
            key: "limits.ruler_max_rules_per_rule_group", kind: .count(\.limits.rulerMaxRulesPerRuleGroup, in: anyCount),
            meaning: "Maximum rules per rule group; 0 disables the limit."),
        Setting(
            key: "limits.ruler_max_rule_groups_per_tenant", kind: .count(\.limits.rulerMaxRuleGroupsPerTenant, in: anyCount),
            meaning: "Maximum rule groups per tenant; existing groups keep running and can be edited. 0 disables the limit."
                + " Loki's 0 would let one tenant's rules use unbounded memory."),
    ]

    private static let queryLimits: [Setting<Config>] = [
        Setting(
            key: "limits.max_entries_limit_per_query", kind: .count(\.limits.maxEntriesLimitPerQuery, in: anyCount),
            meaning: "Maximum `limit` of a log query; 0 disables the limit."),
        Setting(
            key: "limits.max_query_length", kind: .duration(\.limits.maxQueryLength, in: anyDuration),
            meaning: "Maximum time range of a query; 0 disables the limit. Loki's 30d1h would keep retained logs from being searched."),
        Setting(
            key: "limits.max_query_range", kind: .duration(\.limits.maxQueryRange, in: anyDuration),
            meaning: "Maximum range of a range aggregation, such as `[1h]`; 0 disables the limit."),
        Setting(
            key: "limits.max_query_lookback", kind: .duration(\.limits.maxQueryLookback, in: anyDuration),
            meaning: "Maximum age of the data that queries return; 0 disables the limit."),
        Setting(
            key: "limits.max_query_series", kind: .count(\.limits.maxQuerySeries, in: anyCount),
            meaning: "Maximum series in the result of a metric query; 0 disables the limit."),
        Setting(
            key: "limits.max_query_bytes_read", kind: .size(\.limits.maxQueryBytesRead, in: anySize),
            meaning: "Maximum bytes that a query may read; 0 disables the limit."),
        Setting(
            key: "limits.max_query_memory", kind: .size(\.limits.maxQueryMemory, in: anySize),
            meaning: "Maximum memory per query; beyond it 400. 0 disables the limit. Loki has no such setting."),
        Setting(
            key: "limits.max_streams_matchers_per_query", kind: .count(\.limits.maxStreamsMatchersPerQuery, in: anyCount),
            meaning: "Maximum label matchers per query; 0 disables the limit."),
        Setting(
            key: "limits.required_labels", kind: .list(\.limits.requiredLabels),
            meaning: "Labels that every stream selector of a query must have a matcher for; other queries get 400."),
        Setting(
            key: "limits.minimum_labels_number", kind: .count(\.limits.minimumLabelsNumber, in: anyCount),
            meaning: "Minimum matchers in every stream selector of a query; other queries get 400."),
        Setting(
            key: "limits.max_concurrent_tail_requests", kind: .count(\.limits.maxConcurrentTailRequests, in: anyCount),
            meaning: "Maximum concurrent live tails per tenant; beyond it 429. 0 disables the limit."),
        Setting(
            key: "limits.volume_enabled", kind: .flag(\.limits.volumeEnabled),
            meaning: "Enables index/volume and index/volume_range. If disabled, they return 404."),
        Setting(
            key: "limits.volume_max_series", kind: .count(\.limits.volumeMaxSeries, in: anyCount),
            meaning: "Maximum series in a volume response. The largest are returned, whereas Loki fails. 0 disables the limit."),
        Setting(
            key: "limits.query_timeout", kind: .duration(\.limits.queryTimeout, in: anyDuration),
            meaning: "Query timeout; then 504. 0 disables it."),
    ]
}
