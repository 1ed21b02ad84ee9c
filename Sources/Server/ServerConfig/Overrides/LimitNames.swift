import YAMLInput

/// The keys that a tenant's overrides may have.
enum LimitNames {
    static let supported =
        SettingsTable.all.filter { $0.section == "limits" }.map(\.yamlName)
        + ["retention_period", "retention_stream", "otlp_config", "blocked_queries", IngestRuleReader.key]

    /// The limits of Loki 2.9 to 3.7 that have no counterpart, apart from the families below.
    private static let lokiOnly: Set<Substring> = Set(
        """
        allow_deletes block_ingestion_policy_until cardinality_limit discover_generic_fields enable_multi_variant_queries
        enforce_metric_name engine_results_cache_time_bucket_interval increment_duplicate_timestamp ingestion_partitions_tenant_shard_size
        ingestion_rate_strategy log_level_from_json_max_depth max_cache_freshness_per_query max_chunks_per_query
        max_line_size_truncate_identifier max_metadata_cache_freshness max_querier_bytes_read max_queriers_per_tenant max_query_capacity
        max_scan_task_parallelism max_stats_cache_freshness metric_aggregation_enabled min_sharding_lookback policy_enforced_labels
        policy_override_limits policy_stream_mapping query_ready_index_num_days recent_metadata_query_window ruler_alertmanager_config
        ruler_enable_wal_replay ruler_evaluation_delay_duration ruler_tenant_shard_size shard_aggregations shard_streams
        simulated_push_latency sort_schema unordered_writes use_owned_stream_count
        """.split(whereSeparator: \.isWhitespace))

    /// They tune components that Sigyn does not have.
    private static let lokiFamilies = [
        "bloom_", "dataobj_", "debug_engine_", "index_gateway_", "pattern_", "ruler_remote_", "s3_sse_", "split_", "tsdb_",
    ]

    static func isLokiOnly(_ key: String) -> Bool { lokiOnly.contains(key[...]) || lokiFamilies.contains { key.hasPrefix($0) } }

    /// Returns the limit with the most similar spelling, or else with the largest share of common words.
    static func nearest(to key: String) -> String {
        if let near = SettingText.nearest(to: key, in: supported + lokiOnly.map { String($0) }) { return near }
        let words = stems(key)
        let shared = supported.map(stems).map { Double(words.intersection($0).count) / Double(words.union($0).count) }
        let most = shared.max()
        let candidates = zip(supported, shared).filter { $0.1 == most }.map(\.0)
        return SettingText.nearest(to: key, in: candidates, within: .max) ?? candidates.min { $0.count < $1.count } ?? ""
    }

    private static func stems(_ key: String) -> Set<Substring> {
        let stemLength = 4
        return Set(key.lowercased().split { $0 == "_" || $0 == "-" }.map { $0.prefix(stemLength) })
    }
}
