import JSONCoding
import LogModel

/// The record that marks lines as imported or restored (docs/format/rules.md).
public struct ImportRecord: Codable {
    public static let version = 1

    public let first: Timestamp
    public let last: Timestamp
    public let until: Timestamp
    /// Pairs of a start and an end.
    @OmitEmpty public var restored: [[Timestamp]] = []

    /// - Parameter selector: empty for all streams.
    public static func key(tenant: String, author: String, selector: String) -> CatalogRecord.Key {
        CatalogRecord.Key(.importedRange, tenant: tenant, id: author + "/" + selector)
    }

    public static func body(first: Timestamp, last: Timestamp, until: Timestamp) -> String {
        ImportRecord(first: first, last: last, until: until).body
    }

    private var body: String { VersionedJSON.encode(self, version: Self.version).text }

    /// Returns the record of the lines that a restore or an undo has brought back.
    ///
    /// - Parameter times: ascending, and not empty.
    public static func restoring(_ times: [TimeRange], tenant: String, author: String, at now: Timestamp) -> CatalogRecord {
        let (first, last) = (times[0].start, times[times.count - 1].end.saturatingSubtract(1))
        let record = ImportRecord(first: first, last: last, until: now, restored: times.map { [$0.start, $0.end] })
        return CatalogRecord(key: key(tenant: tenant, author: author, selector: ""), body: record.body)
    }
}

extension RuleState {
    /// The state for a restored store, whose rules must not notify again what the original may have notified after the backup.
    public func restored(at now: Timestamp) -> RuleState {
        var state = self
        for tenant in Set(memories.keys.map(\.tenant)) {
            let record = ImportRecord.restoring(
                [TimeRange(start: 0, end: now.saturatingAdd(1))], tenant: tenant, author: "restore", at: now)
            state.records[record.key] = record
        }
        return state
    }
}
