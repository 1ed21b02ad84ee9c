import Glibc
import LogModel
import Logging
import Synchronization
import TestSupport
import Testing

@testable import ServerConfig
@testable import ServerSupport
@testable import SigynServer

@Suite struct TenantTableTests {
    private let folder = TemporaryFolder()
    private let kept = RecordingLog.Lines()

    private func table(_ yaml: String) throws -> TenantTable {
        var config = Config()
        config.limits.perTenantOverrideConfig = folder.write("o.yaml", yaml)
        config.limits.perTenantOverridePeriod = 3600 * .nanosecondsPerSecond
        let kept = kept
        return TenantTable(config, log: Logger(label: "test") { _ in RecordingLog(kept: kept) })
    }

    /// Writes as an editor does: a new file takes the old one's place.
    private func replace(_ yaml: String) {
        let new = folder.write("o.yaml.new", yaml)
        rename(new, folder.path + "/o.yaml")
    }

    private func page(_ table: TenantTable) -> String {
        var page = MetricsPage()
        table.write(to: &page)
        return page.text
    }

    @Test func `a change is taken, a broken file keeps the old one and says what is wrong, a mended one is taken`() throws {
        let table = try table("overrides: {a: {max_query_series: 1}}")
        try table.load()
        #expect(table.limits(of: "a").limits.maxQuerySeries == 1)
        let heard = Mutex<[Int?]>([])
        withExtendedLifetime(table) {
            table.follow { overrides in
                heard.withLock { $0.append(overrides.isOutdated ? nil : overrides.limits(of: "a").limits.maxQuerySeries) }
            }
            table.poll()
            replace("overrides: {a: {max_query_series: 2}}")
            table.poll()
            #expect(table.limits(of: "a").limits.maxQuerySeries == 2)
            replace("overrides:\n  a: {max_query_seris: 3}")
            table.poll()
            table.poll()
            #expect(table.limits(of: "a").limits.maxQuerySeries == 2)
            #expect(page(table).contains("sigyn_overrides_current 0\n") && page(table).contains("sigyn_overrides_failures_total 1\n"))
            let all = kept.lines.withLock { $0 }
            let lines = all.filter { !$0.hasPrefix("warning without auth_enabled") }
            #expect(all.count == lines.count + 2, "each valid file warns that the tenant `a` gets no requests")
            #expect(lines.count == 2 && lines[1].contains("error cannot reload overrides") && lines[1].contains("o.yaml:2:"), "\(lines)")
            remove(folder.path + "/o.yaml")
            table.poll()
            #expect(table.limits(of: "a").limits.maxQuerySeries == 2)
            replace("overrides: {a: {max_query_series: 4}}")
            table.poll()
            #expect(table.limits(of: "a").limits.maxQuerySeries == 4)
            #expect(page(table).contains("sigyn_overrides_current 1\n"))
            #expect(heard.withLock { $0 } == [1, 2, nil, nil, 4])
        }
    }

    @Test func `a server does not start with a file that is wrong or missing`() throws {
        #expect(throws: ConfigError.self) { try table("overrides: 5").load() }
        let missing = try table("")
        remove(folder.path + "/o.yaml")
        let error = #expect(throws: ConfigError.self) { try missing.load() }
        #expect(error?.description.contains("o.yaml: cannot be read: No such file") == true)
    }

    @Test func `the file is watched by the server itself`() throws {
        var config = Config()
        config.limits.perTenantOverrideConfig = folder.write("o.yaml", "overrides: {a: {max_query_series: 1}}")
        config.limits.perTenantOverridePeriod = 10_000_000
        let table = TenantTable(config, log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        try table.load()
        replace("overrides: {a: {max_query_series: 2}}")
        try eventually { table.limits(of: "a").limits.maxQuerySeries != 1 }
        #expect(table.limits(of: "a").limits.maxQuerySeries == 2)
    }
}
