import LogModel
import Logging
import TestSupport
import Testing

@testable import LogStorage
@testable import ServerConfig
@testable import SigynServer

/// Runs maintenance at the moments when only a part of the retention policy is known.
@Suite struct RetentionLoadingTests {
    private static let now = 20_000 * UTCDay.nanoseconds
    private static let auditOverride = "overrides: {audit: {retention_period: 365d}}"
    private let folder = TemporaryFolder()

    /// A store with two segments for each tenant: `audit`'s are 20 days old, `shop`'s 10.
    private func open(_ retention: String, overrides: String) async throws -> (LogStore, TenantTable) {
        let yaml = """
            retention: \(retention)
            storage: {disk_reserve: 0, merge_segments_min: 2}
            limits: {per_tenant_override_config: '\(folder.write("o.yaml", overrides))', per_tenant_override_period: 1h}
            """
        let config = try LoadedConfig(file: (yaml, "a.yaml")).config
        var options = config.storageOptions
        // The grace period would hide a policy that takes effect too early.
        (options.background, options.retentionGrace) = (false, 0)
        let store = try LogStore.open(directory: folder.path + "/data", options: options, clock: WallClock { Self.now }) { _ in }
        for line in ["one", "two"] {
            for (tenant, days) in [("audit", 20), ("shop", 10)] {
                var entries = EntryColumns()
                entries.append(time: Self.now - Int64(days) * UTCDay.nanoseconds, line: line)
                try await store.append([StreamBatch(labels: Labels([Label("app", tenant)]), entries: entries)], tenant: tenant)
            }
            await withCheckedContinuation { done in store.committer.seal { done.resume() } }
            _ = try store.flusher.flushOldest()
        }
        let table = TenantTable(config, log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        try table.load()
        return (store, table)
    }

    private func tenantsAfterMaintenance(_ store: LogStore) throws -> [String] {
        store.retention.dropExpired()
        while try store.merger.rewriteOne() || store.merger.mergeSome() || store.merger.moveSome() {}
        return store.tenants()
    }

    @Test(arguments: [
        ("{period: 7d}", auditOverride, ["audit"]),
        ("{period: 7d}", "overrides: {audit: {retention_period: 0s}}", ["audit"]),
        ("{period: 7d}", #"overrides: {audit: {retention_stream: [{selector: '{app="audit"}', period: 30d}]}}"#, ["audit"]),
        ("{period: 7d}", "defaults: {retention_period: 15d}", ["shop"]),
        ("{size_max: 10B}", "overrides: {}", []),
        ("{size_max: 10B}", "overrides: {audit: {max_query_series: 1, retention_period: null}}", []),
        ("{size_max: 10B}", "overrides: {audit: {retention_period: 0s}}", ["audit"]),
        ("{size_max: 10B}", "{defaults: {retention_period: 0s}, overrides: {shop: {retention_period: 90d}}}", ["audit"]),
        ("{size_max: 10B}", #"defaults: {retention_stream: [{selector: '{app="audit"}', period: 0s}]}"#, ["audit"]),
    ])
    func `nothing expires before the whole policy is set`(retention: String, overrides: String, kept: [String]) async throws {
        let (store, table) = try await open(retention, overrides: overrides)
        #expect(try tenantsAfterMaintenance(store) == ["audit", "shop"])
        #expect(store.metrics.segmentRows == 4)
        table.follow { store.retention.setPolicy($0.retention) }
        #expect(try tenantsAfterMaintenance(store) == kept)
        #expect(store.metrics.segmentRows == 2 * kept.count)
        try store.close()
    }

    @Test(arguments: ["", "\n", "# generated\n", "---\n", "overrides:\n"])
    func `an emptied overrides file does not shorten retention`(text: String) async throws {
        let (store, table) = try await open("{period: 7d}", overrides: Self.auditOverride)
        table.follow { store.retention.setPolicy($0.retention) }
        folder.write("o.yaml", text)
        table.poll()
        #expect(try tenantsAfterMaintenance(store) == ["audit"])
        folder.write("o.yaml", "overrides: {}")
        table.poll()
        #expect(try tenantsAfterMaintenance(store) == [])
        try store.close()
    }

    @Test(arguments: ["", "overrides: ["])
    func `an emptied or invalid overrides file does not expose kept lines to the size limit`(text: String) async throws {
        let (store, table) = try await open("{size_max: 10B}", overrides: "overrides: {audit: {retention_period: 0s}}")
        table.follow { store.retention.setPolicy($0.retention) }
        folder.write("o.yaml", text)
        table.poll()
        #expect(try tenantsAfterMaintenance(store) == ["audit"])
        try store.close()
    }

    @Test func `an emptied overrides file keeps other limits too`() async throws {
        let (store, table) = try await open("{period: 7d}", overrides: "overrides: {audit: {max_query_series: 1}}")
        folder.write("o.yaml", "")
        table.poll()
        #expect(table.limits(of: "audit").limits.maxQuerySeries == 1)
        try store.close()
    }
}
