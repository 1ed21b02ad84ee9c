import LogModel
import Synchronization

/// The agent's own counters and gauges, as Prometheus reads them (text format 0.0.4).
public final class Metrics: Sendable {
    private struct State {
        var values: [String: [String: Double]] = [:]
        var gauges: Set<String> = []
        /// By source, then by target.
        var records: [String: [String: RecordCounts]] = [:]
    }

    private let state = Mutex(State())

    public init() {}

    /// Adds to a counter: `add("logship_sent_entries_total", ["target": "main"], 7)`.
    public func add(_ name: String, _ labels: [(String, String)] = [], _ amount: Int = 1) {
        if amount == 0 { return }
        let key = MetricsPage.labelText(labels)
        state.withLock { $0.values[name, default: [:]][key, default: 0] += Double(amount) }
    }

    func add(_ name: String, _ labels: [(String, String)], number: Double) {
        let key = MetricsPage.labelText(labels)
        state.withLock { $0.values[name, default: [:]][key, default: 0] += number }
    }

    /// Counts a value in a histogram.
    func observe(_ name: String, _ labels: [(String, String)], _ value: Double, buckets: [Double]) {
        for bound in buckets.filter({ $0 < .infinity }).sorted() {
            add(
                name + "_bucket", labels + [("le", Int(exactly: bound).map { "\($0)" } ?? "\(bound)")],
                number: value <= bound ? 1 : 0)
        }
        add(name + "_bucket", labels + [("le", "+Inf")], number: 1)
        add(name + "_count", labels, number: 1)
        add(name + "_sum", labels, number: value)
    }

    public func set(_ name: String, _ labels: [(String, String)] = [], _ value: Double) {
        let key = MetricsPage.labelText(labels)
        state.withLock { state in
            state.gauges.insert(name)
            state.values[name, default: [:]][key] = value
        }
    }

    /// Shows a counter that is kept elsewhere.
    public func setTotal(_ name: String, _ total: Int) { state.withLock { $0.values[name] = ["": Double(total)] } }

    /// Applies changes that balance in one step, so that every scrape balances.
    func account(_ change: RecordCounts, source: String, target: String) {
        state.withLock { $0.records[source, default: [:]][target, default: RecordCounts()].add(change) }
    }

    public func records(source: String, target: String) -> RecordCounts { state.withLock { $0.records[source]?[target] ?? RecordCounts() } }

    /// A buffer belongs to a target with another name from now on.
    func movePending(from old: String, to new: String) {
        for (source, targets) in state.withLock({ $0.records }) {
            guard old != new, let count = targets[old]?.pending, count > 0 else { continue }
            account(RecordCounts(dropped: [DropReason.targetRemoved.rawValue: count], pending: -count), source: source, target: old)
            account(RecordCounts(read: count, pending: count), source: source, target: new)
        }
    }

    /// Returns a source's counts by target, and resets them.
    func takeRecords(source: String) -> [String: RecordCounts] { state.withLock { $0.records.removeValue(forKey: source) ?? [:] } }

    /// The value of one series, 0 where there is none.
    public func value(_ name: String, _ labels: [(String, String)] = []) -> Double {
        state.withLock { $0.values[name]?[MetricsPage.labelText(labels)] ?? 0 }
    }

    /// All series of a name: label text and value, sorted.
    public func series(_ name: String) -> [(labels: String, value: Double)] {
        state.withLock { ($0.values[name] ?? [:]).map { ($0.key, $0.value) } }.sorted { $0.labels < $1.labels }
    }

    public var text: String {
        var (values, gauges, records) = state.withLock { ($0.values, $0.gauges, $0.records) }
        gauges.insert("logship_records_pending")
        for (source, targets) in records {
            for (target, counts) in targets {
                func set(_ name: String, _ count: Int, _ more: [(String, String)] = []) {
                    let labels = MetricsPage.labelText(more + [("source", source), ("target", target)])
                    values["logship_records_" + name, default: [:]][labels] = Double(count)
                }
                set("read_total", counts.read)
                set("delivered_total", counts.delivered)
                set("rejected_total", counts.rejected)
                set("pending", counts.pending)
                for (reason, count) in counts.dropped { set("dropped_total", count, [("reason", reason)]) }
            }
        }
        var page = MetricsPage()
        for (name, series) in values.sorted(by: { $0.key < $1.key }) {
            page.family(name, gauges.contains(name) ? .gauge : .counter, Self.help[name])
            for (labels, value) in series.sorted(by: { $0.key < $1.key }) { page.sample(name + labels, value) }
        }
        return page.text
    }
}
