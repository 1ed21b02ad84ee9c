import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import Rules
import WorkScheduling

extension ImportRange: Document {
    /// - Parameter id: `NODE/SELECTOR`.
    public init(id: String, stored text: String) throws {
        let record = try VersionedJSON.decode(
            ImportRecord.self, version: ImportRecord.version, from: Array(text.utf8))
        guard record.restored.allSatisfy({ $0.count >= 2 }) else {
            throw FormatError(.invalid("expected pairs of times in restored"), at: 0)
        }
        self.init(
            selector: String(id.drop { $0 != "/" }.dropFirst()), first: record.first,
            last: record.last, until: record.until)
        restored = record.restored.map { TimeRange(start: $0[0], end: $0[1]) }
    }

    public var stored: String { ImportRecord.body(first: first, last: last, until: until) }
}

/// Which lines were imported, so that late evaluation on any node does not notify them (docs/format/rules.md).
struct ImportTable: Sendable {
    /// The time that a push may take from its record to its commit. A record is renewed when half of it is left.
    private static let pushTime: Int64 = 20 * .nanosecondsPerSecond
    /// Imports that are closer together share a record, since a rule may not have seen the first yet.
    private static let mergeTime: Int64 = 3600 * .nanosecondsPerSecond

    private let table: DocumentTable<ImportRange>

    init(store: DocumentStore, log: Logger) {
        table = DocumentTable(kind: .importedRange, store: store, log: log)
    }

    func all(of tenant: String) -> [ImportRange] { table.values(of: tenant) }

    /// Blocks until the record is durable.
    func record(
        _ times: ClosedRange<Timestamp>, selector: String, tenant: String, node: UInt64,
        now: Timestamp
    ) throws(CatalogError) {
        let key = DocumentKey(tenant, "\(node)/\(selector)")
        var range = ImportRange(
            selector: selector, first: times.lowerBound, last: times.upperBound,
            until: now + Self.pushTime)
        if let old = table.rows(of: tenant)[key.id] ?? nil, old.until > now - Self.mergeTime {
            range.first = min(range.first, old.first)
            range.last = max(range.last, old.last)
            if range.first == old.first && range.last == old.last
                && old.until > now + Self.pushTime / 2
            {
                return
            }
        }
        let expired = table.all.filter { $0.value?.until ?? now < now - 2 * RuleGroup.latenessMax }
        try table.commit([key: range], removing: Array(expired.keys))
    }
}

extension Ruler {
    /// Call it before an import's entries are stored. It writes to the catalog only if they can change an alerting rule.
    public func noteImport(_ entries: PushedEntries, tenant: String, node: UInt64, now: Timestamp)
        async throws(APIError)
    {
        var found: [String: ClosedRange<Timestamp>] = [:]
        for run in states(of: tenant).map(\.run) {
            let oldest = now.saturatingSubtract(run.lateReach(limit: undecidedMax))
            for selector in run.lateSelectors {
                guard let matching = try? LabelMatching(selector) else { continue }
                let times = entries.streams.filter { matching.matches($0.labels) }.lazy.flatMap {
                    entries.columns.timestamps[$0.rows]
                }
                guard let first = times.min(), let last = times.max(), last >= oldest else {
                    continue
                }
                found[ImportRange.key(of: selector)] = min(first, now)...min(last, now)
            }
        }
        if found.isEmpty { return }
        try await documents.change { [imports, found] () throws(APIError) in
            for (selector, times) in found {
                do throws(CatalogError) {
                    try imports.record(
                        times, selector: selector, tenant: tenant, node: node, now: now)
                } catch {
                    throw APIError(
                        503, "cannot record the import for alerting rules: \(error.message)")
                }
            }
        }
    }
}
