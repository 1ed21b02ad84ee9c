import LogModel
import LogStorage

extension StorageMetrics {
    func write(to page: inout MetricsPage) {
        page.counter("sigyn_wal_records_total", "Pushes written to the WAL.", appendedRecords)
        page.counter("sigyn_wal_entries_total", "Entries written to the WAL.", appendedEntries)
        page.counter("sigyn_wal_raw_bytes_total", "Uncompressed bytes of lines and metadata written to the WAL.", appendedBytes)
        page.counter("sigyn_wal_written_bytes_total", "Stored bytes written to the WAL.", walBytesWritten)
        page.counter("sigyn_wal_syncs_total", "WAL syncs.", walSyncs)
        page.counter("sigyn_wal_failures_total", "Failed WAL writes.", walFailures)
        page.counter("sigyn_wal_damaged_ranges_total", "Corrupt WAL ranges that were quarantined.", walDamagedRanges)
        page.counter(
            "sigyn_refused_appends_total", "Pushes rejected because storage is full or failing, or by backpressure.", refusedAppends)
        page.counter("sigyn_flushes_total", "Heads flushed to segments.", flushes)
        page.counter("sigyn_flush_failures_total", "Failed flushes, which are retried.", flushFailures)
        page.counter("sigyn_flushed_raw_bytes_total", "Uncompressed bytes flushed to segments.", flushedRawBytes)
        page.counter("sigyn_flushed_stored_bytes_total", "Stored bytes of flushed segments.", flushedStoredBytes)
        page.counter("sigyn_merges_total", "Merges (compactions) completed.", merges)
        page.counter("sigyn_merge_failures_total", "Failed merges, which are retried.", mergeFailures)
        page.counter("sigyn_merged_segments_total", "Source segments of merges.", mergedSegments)
        page.counter("sigyn_expired_segments_total", "Segments deleted by retention, by age or size.", expiredSegments)
        page.counter(
            "sigyn_retention_size_evicted_segments_total", "Segments deleted or rewritten because of retention.size_max.", evictedSegments)
        page.counter("sigyn_retention_size_evicted_bytes_total", "Stored bytes evicted because of retention.size_max.", evictedBytes)
        page.counter(
            "sigyn_retention_early_evicted_segments_total", "Segments evicted by a size limit before the end of their retention period.",
            earlyEvictedSegments)
        page.counter("sigyn_rewritten_segments_total", "Segments rewritten to remove deleted or expired entries.", rewrittenSegments)
        page.counter("sigyn_orphans_deleted_total", "Obsolete segment objects deleted.", orphansDeleted)
        page.family("sigyn_maintenance_passes_total", .counter, "Ended passes of compaction, catalog checks and garbage collection.")
        for task in MaintenanceTask.allCases {
            page.sample("sigyn_maintenance_passes_total", Double(maintenancePasses[task, default: 0]), ["task": task.rawValue])
        }
        page.family("sigyn_maintenance_failing", .gauge, "1 if the last pass of compaction, catalog checks or garbage collection failed.")
        for task in MaintenanceTask.allCases {
            page.sample("sigyn_maintenance_failing", failingTasks.contains(task) ? 1 : 0, ["task": task.rawValue])
        }
        page.gauge(
            "sigyn_error_index_pending_segments",
            "Segments whose errors or outcomes this node has yet to index.",
            Double(errorIndexBacklog))
        page.family(
            "sigyn_outcome_summary_cpu_seconds_total", .counter,
            "CPU time of flushes and merges for outcome summaries.")
        page.sample("sigyn_outcome_summary_cpu_seconds_total", outcomeSummarySeconds)
        page.family(
            "sigyn_index_fallbacks_total", .counter,
            "Error indexes and summaries whose lines a query read instead, because they were omitted or it lacked the memory.")
        for (reason, count) in indexFallbacks.sorted(by: <) {
            page.sample("sigyn_index_fallbacks_total", Double(count), ["reason": reason])
        }
        page.gauge("sigyn_head_bytes", "Bytes of unflushed lines, metadata and labels.", Double(headBytes))
        page.gauge("sigyn_head_entries", "Unflushed entries.", Double(headEntries))
        page.gauge("sigyn_head_streams", "Streams with unflushed entries.", Double(headStreams))
        page.gauge("sigyn_heads_waiting", "Full heads waiting to be flushed.", Double(sealedHeads))
        page.gauge("sigyn_wal_queue_bytes", "Bytes of pushes queued for the WAL.", Double(queuedBytes))
        page.gauge("sigyn_segments", "Segments in the catalog.", Double(segments))
        page.gauge("sigyn_segment_bytes", "Stored bytes of all segments.", Double(segmentBytes))
        page.gauge("sigyn_segment_raw_bytes", "Uncompressed bytes of all segments.", Double(segmentRawBytes))
        page.gauge("sigyn_segment_entries", "Entries in all segments.", Double(segmentRows))
        page.gauge("sigyn_retired_segments", "Obsolete segments whose objects are not deleted yet.", Double(retiredSegments))
        page.gauge("sigyn_bucket_reads_running", "Segment reads from the bucket in flight.", Double(readsRunning))
        page.gauge("sigyn_bucket_reads_waiting", "Queued segment reads from the bucket.", Double(readsWaiting))
        page.gauge("sigyn_peer_cache_bytes", "Cached unflushed entries of other nodes.", Double(peerCacheBytes))
        page.gauge(
            "sigyn_damaged_objects",
            "Corrupt or missing segments and WAL objects that a query, compaction or the hourly listing of the store has found.",
            Double(damagedObjects))
        page.gauge("sigyn_retention_held_bytes", "Stored bytes that only retention.grace_period keeps.", Double(retentionHeldBytes))
        page.gauge(
            "sigyn_retention_size_limit_exceeded", "1 while pushes are rejected because lines kept forever exceed retention.size_max.",
            isSizeLimitExceeded ? 1 : 0)
    }
}
