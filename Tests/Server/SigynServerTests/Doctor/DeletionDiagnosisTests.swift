import LogCatalog
import LogModel
import Testing

@testable import ServerConfig
@testable import SigynServer

@Suite struct DeletionDiagnosisTests {
    private static let hour = 3600 * Timestamp.nanosecondsPerSecond
    private var catalog = CatalogState()
    private var config = Config()

    init() {
        config.storage.store = "s3://bucket/logs"
        catalog.deletes = [DeleteRecord(id: "abc", tenant: "t", query: "{a=\"b\"}", start: 0, end: 9, created: 0)]
    }

    private func findings(atHour hours: Double) -> String {
        DeletionDiagnosis.progress(catalog, config, now: Timestamp(hours * Double(Self.hour))).map(\.text).joined(separator: "\n")
    }

    @Test mutating func `a request is reported once its cancel period has passed without progress`() {
        #expect(findings(atHour: 24) == "")
        #expect(findings(atHour: 24.1).contains("delete request abc of tenant t has made no progress"))
        catalog.deletes[0].state = .processed
        #expect(findings(atHour: 24.1) == "")
    }

    @Test mutating func `a rewritten segment is progress, until its object is overdue`() {
        var retirement = Retirement(object: 1, .erased, at: 30 * Self.hour)
        retirement.extent = Extent(tenant: "t", first: 5, last: 20)
        catalog.lifecycle.retired[1] = retirement
        #expect(findings(atHour: 31) == "")
        #expect(findings(atHour: 31.1).hasPrefix("1 obsolete objects remain"))
        #expect(findings(atHour: 32.1).contains("no progress"))
    }
}
