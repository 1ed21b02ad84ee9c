import LogCatalog
import LogModel
import Logging
import LokiAPI
import Rules
import Synchronization
import WorkScheduling

/// Which lines were imported, so that late evaluation on any node does not notify them (docs/format/rules.md).
final class ImportTable: Sendable {
    typealias Key = RuleGroupRecord.Key

    /// The time that a push may take from its record to its commit. A record is renewed when half of it is left.
    private static let pushTime: Int64 = 20 * .nanosecondsPerSecond
    /// Imports that are closer together share a record, since a rule may not have seen the first yet.
    private static let mergeTime: Int64 = 3600 * .nanosecondsPerSecond

    private let store: RuleStore
    private let log: Logger
    private let known = Mutex<[Key: ImportRange]>([:])
    /// The invalid records that were logged. Every change of the rule state reads them again.
    private let reported = Mutex<Set<Key>>([])

    init(store: RuleStore, log: Logger) {
        self.store = store
        self.log = log
    }

    func follow(_ state: RuleState) {
        var found: [Key: ImportRange] = [:]
        for (key, text) in state.memories where !text.isEmpty {
            guard let selector = ImportRecord.selector(of: key) else { continue }
            guard let json = try? JSONValue(parsing: text), json["v"]?.integer == 1, let first = json["first"]?.integer,
                let last = json["last"]?.integer, let until = json["until"]?.integer
            else {
                if reported.withLock({ $0.insert(key).inserted }) {
                    log.warning(
                        "a stored import record is invalid, and has no effect",
                        metadata: ["tenant": "\(key.tenant)", "name": "\(key.name)"])
                }
                continue
            }
            found[key] = ImportRange(selector: selector, first: first, last: last, until: until)
        }
        known.withLock { [found] in $0 = found }
    }

    func all(of tenant: String) -> [ImportRange] { known.withLock { $0.filter { $0.key.tenant == tenant }.map(\.value) } }

    /// Blocks until the record is durable.
    func record(_ times: ClosedRange<Timestamp>, selector: String, tenant: String, node: UInt64, now: Timestamp) throws(CatalogError) {
        let key = ImportRecord.key(tenant: tenant, author: "\(node)", selector: selector)
        var range = ImportRange(selector: selector, first: times.lowerBound, last: times.upperBound, until: now + Self.pushTime)
        if let old = known.withLock({ $0[key] }), old.until > now - Self.mergeTime {
            range.first = min(range.first, old.first)
            range.last = max(range.last, old.last)
            if range.first == old.first && range.last == old.last && old.until > now + Self.pushTime / 2 { return }
        }
        let expired = known.withLock { $0.filter { $0.value.until < now - 2 * RuleGroup.latenessMax }.map(\.key) }
        var change = RuleChange()
        for key in expired { change.remembering[key] = "" }
        change.remembering[key] = ImportRecord.body(first: range.first, last: range.last, until: range.until)
        try store.commit(change)
        known.withLock { [range] known in
            for key in expired { known[key] = nil }
            known[key] = range
        }
    }
}

extension Ruler {
    /// Call it before an import's entries are stored. It writes to the catalog only if they can change a rule with `max_lateness`.
    public func noteImport(_ entries: PushedEntries, tenant: String, node: UInt64, now: Timestamp) async throws(APIError) {
        var found: [String: ClosedRange<Timestamp>] = [:]
        for run in states(of: tenant).map(\.run) {
            for selector in run.lateSelectors {
                guard let matching = try? LabelMatching(selector) else { continue }
                let times = entries.streams.filter { matching.matches($0.labels) }.lazy.flatMap { entries.columns.timestamps[$0.rows] }
                guard let first = times.min(), let last = times.max(), last >= now.saturatingSubtract(run.lateReach) else { continue }
                found[ImportRange.key(of: selector)] = min(first, now)...min(last, now)
            }
        }
        if found.isEmpty { return }
        try await change { [imports, found] () throws(APIError) in
            for (selector, times) in found {
                do throws(CatalogError) { try imports.record(times, selector: selector, tenant: tenant, node: node, now: now) } catch {
                    throw APIError(503, "cannot record the import for alerting rules: \(error.message)")
                }
            }
        }
    }
}
