import LogCatalog
import LogModel
import Logging
import LokiAPI
import Rules

/// Holds recorded samples and alert history until they are stored as internal streams.
final class RuleResultQueue: Sendable {
    private struct Entry {
        var group: RuleGroupRecord.Key
        /// Nil for alert history, and for the end of a series.
        var series: String?
        var labels: Labels
        var time: Timestamp
        var line: String
        /// Nil for the end of a series.
        var source: ResultSource?
    }

    private struct State {
        /// By tenant.
        var waiting: [String: [Entry]] = [:]
        /// Including those that are being written.
        var count = 0
        var runningWrites = 0
        var failingTenants = Set<String>()
        /// By group and series, why its last samples are not stored.
        var errors: [RuleGroupRecord.Key: [String: String]] = [:]
        var failures = 0
        /// By group, the names that its last evaluation has stored. Their series end even if the rule is gone.
        var names: [RuleGroupRecord.Key: Set<String>] = [:]
    }

    /// So many entries wait while the store rejects writes.
    private static let countMax = 1 << 18

    private let state = Monitor(State())
    private let store: Ruler.ResultStore?
    private let log: Logger

    /// - Parameter store: nil discards all results.
    init(store: Ruler.ResultStore?, log: Logger) { (self.store, self.log) = (store, log) }

    var failures: Int { state.withLock { $0.failures } }

    func errors(of group: RuleGroupRecord.Key) -> [String: String] { state.withLock { $0.errors[group] ?? [:] } }

    /// Takes those samples of one evaluation that have these names.
    func add(_ samples: [RecordedSample], of key: RuleGroupRecord.Key, names: Set<String>) {
        let previous = state.withLock { exchange(&$0.names[key], with: names.isEmpty ? nil : names) } ?? []
        let entries = samples.compactMap { sample -> Entry? in
            guard let name = sample.labels["__name__"], names.contains(name) || sample.isEnd && previous.contains(name) else { return nil }
            return Entry(
                group: key, series: sample.isEnd ? nil : name, labels: sample.streamLabels, time: sample.time, line: sample.line,
                source: sample.isEnd ? nil : sample.source ?? .everything)
        }
        let recorded = Set(entries.map(\.series))
        state.withLock { state in
            // Earlier samples still wait, and their errors keep the group's state from being stored before them.
            if state.failingTenants.contains(key.tenant) { return }
            // No write will clear the error of a rule without samples.
            let remaining = (state.errors[key] ?? [:]).filter { recorded.contains($0.key) }
            state.errors[key] = remaining.isEmpty ? nil : remaining
        }
        add(entries, tenant: key.tenant)
    }

    func add(_ transitions: [AlertTransition], of key: RuleGroupRecord.Key) {
        // Self-alerts have no group, whichever node reports them.
        let group = key.namespace.isEmpty ? "" : key.name
        let entries = transitions.map {
            Entry(
                group: key, labels: $0.streamLabels, time: $0.time, line: $0.line(namespace: key.namespace, group: group), source: $0.source
            )
        }
        add(entries, tenant: key.tenant)
    }

    private func add(_ entries: [Entry], tenant: String) {
        if entries.isEmpty || store == nil { return }
        let isFull = state.withLock { state in
            guard state.count + entries.count <= Self.countMax else {
                state.failures += 1
                Self.setErrors(of: entries, in: &state) { _ in "cannot store the series: \(Self.countMax) samples are waiting already" }
                return true
            }
            state.waiting[tenant, default: []] += entries
            state.count += entries.count
            return false
        }
        if isFull { log.error("results of rules are lost: too many wait for the store", metadata: ["tenant": "\(tenant)"]) }
    }

    /// Blocks for at most twice the timeout, and returns whether all that was added before is stored.
    func write(within timeout: Int64) -> Bool {
        guard let store else { return true }
        let taken = state.wait(nanoseconds: timeout) { state -> [String: [Entry]]? in
            guard state.runningWrites == 0 else { return nil }
            state.runningWrites = state.waiting.count
            return exchange(&state.waiting, with: [:])
        }
        guard let batches = taken else { return false }
        for (tenant, entries) in batches { Task { await write(entries, of: tenant, to: store) } }
        return state.wait(nanoseconds: timeout) { $0.runningWrites == 0 ? $0.failingTenants.isEmpty : nil } ?? false
    }

    private func write(_ entries: [Entry], of tenant: String, to store: Ruler.ResultStore) async {
        var streams: [Labels: EntryColumns] = [:]
        for entry in entries { streams[entry.labels, default: EntryColumns()].append(time: entry.time, line: entry.line) }
        let batches = streams.sorted { $0.key < $1.key }.map { StreamBatch(labels: $0.key, entries: $0.value) }
        do throws(StorageError) {
            let sources = entries.map { StoredResult(labels: $0.labels, time: $0.time, source: $0.source) }
            let rejected = try await store(PushedEntries(batches), sources, tenant)
            state.change { state in
                Self.setErrors(of: entries, in: &state) { rejected[$0.labels] }
                state.count -= entries.count
                state.failingTenants.remove(tenant)
                state.runningWrites -= 1
            }
        } catch {
            let isNew = state.change { state in
                Self.setErrors(of: entries, in: &state) { _ in "cannot store the series, retrying: \(error.message)" }
                state.waiting[tenant] = entries + (state.waiting[tenant] ?? [])
                state.failures += 1
                state.runningWrites -= 1
                return state.failingTenants.insert(tenant).inserted
            }
            let metadata: Logger.Metadata = ["tenant": "\(tenant)", "error": "\(error.message)"]
            if isNew { log.error("cannot store the results of rules, retrying", metadata: metadata) }
        }
    }

    /// A rule has an error if any of its entries has one.
    private static func setErrors(of entries: [Entry], in state: inout State, _ error: (Entry) -> String?) {
        for entry in entries where !state.errors.isEmpty {
            if let series = entry.series { state.errors[entry.group]?[series] = nil }
        }
        for entry in entries {
            if let series = entry.series, let error = error(entry) { state.errors[entry.group, default: [:]][series] = error }
        }
    }
}

extension Ruler {
    /// Makes internal streams durable, and returns the reason for each that it rejects for good.
    public typealias ResultStore =
        @Sendable (PushedEntries, [StoredResult], _ tenant: String) async throws(StorageError) -> [Labels: String]
}
