import LogCatalog
import LogModel
import Logging
import Rules
import ServerSupport

/// Makes the results of evaluations durable: first the samples, then the groups' state. So a crash repeats an evaluation at worst, and leaves no
/// gap.
final class RuleStateWriter: Sendable {
    private typealias Batch = (tenant: String, samples: [RecordedSample])

    private struct State {
        var batches: [Batch] = []
        /// By group, its batch that later samples join. A backfilled evaluation has its own, since it may have been sent before.
        var open: [RuleGroupRecord.Key: Int] = [:]
        var groups: [RuleGroupRecord.Key: any AnyAlertState] = [:]
        /// The groups whose state is written at once, even if their samples cannot be.
        var urgent = Set<RuleGroupRecord.Key>()
        var failures = 0
    }

    /// So many samples wait in memory while the disk fails.
    private static let samplesMax = 1 << 18
    /// Between two writes, in which urgent changes gather.
    private static let spacing: Int64 = 100_000_000

    private let currentWriters: @Sendable () -> [RemoteWriter]
    private var writers: [RemoteWriter] { currentWriters() }
    private let commit: @Sendable (RuleChange) throws(CatalogError) -> Void
    private let interval: Int64
    private let log: Logger
    private let state = Monitor(State())
    private let task = PeriodicTask(stopTimeout: nil)
    let results: RuleResultQueue

    /// - Parameter interval: the time for which what is not urgent gathers.
    init(
        _ writers: @autoclosure @escaping @Sendable () -> [RemoteWriter], interval: Int64, log: Logger, store: Ruler.ResultStore? = nil,
        commit: @escaping @Sendable (RuleChange) throws(CatalogError) -> Void
    ) {
        (currentWriters, self.interval, self.log, self.commit) = (writers, interval, log, commit)
        results = RuleResultQueue(store: store, log: log)
    }

    var failures: Int { state.withLock { $0.failures } + results.failures }

    /// ``save(_:atOnce:)`` has to follow.
    func add(_ samples: [RecordedSample], of key: RuleGroupRecord.Key) {
        if writers.isEmpty || samples.isEmpty { return }
        let steps = Dictionary(grouping: samples, by: \.time).sorted { $0.key < $1.key }
        state.withLock { state in
            if steps.count == 1, let place = state.open[key] {
                state.batches[place].samples += samples
                return
            }
            for step in steps { state.batches.append((key.tenant, step.value)) }
            state.open[key] = state.batches.count - 1
        }
    }

    func save(_ group: any AnyAlertState, atOnce: Bool) {
        state.withLock { state in
            state.groups[group.key] = group
            if atOnce { state.urgent.insert(group.key) }
        }
        if atOnce { task.wake() }
        task.start(every: interval) { [self] in
            task.sleep(nanoseconds: min(interval, flush() ? Self.spacing : .nanosecondsPerSecond))
        }
    }

    /// Blocks until what is there has been written.
    func stop() {
        task.stopAndWait()
        _ = flush()
    }

    /// After ``stop()``, whether the catalog lacks the group's last change.
    func isUnsaved(_ group: any AnyAlertState) -> Bool { state.withLock { $0.groups[group.key] != nil } }

    /// Returns false if something is left to do.
    private func flush() -> Bool {
        let (groups, urgent) = state.withLock { (exchange(&$0.groups, with: [:]), exchange(&$0.urgent, with: [])) }
        // Before the samples are taken, so that the state is not ahead of them.
        let snapshots = groups.compactMapValues { $0.snapshot() }
        let areQueued = writeSamples()
        let areStored = results.write(within: (urgent.isEmpty ? 10 : 1) * .nanosecondsPerSecond)
        // A notification must not wait for a failing disk. Other groups do, so that a crash repeats their evaluations.
        var unsaved = areQueued && areStored ? [:] : groups.filter { !urgent.contains($0.key) }
        let due = snapshots.filter { unsaved[$0.key] == nil }
        do throws(CatalogError) {
            var change = RuleChange()
            for (key, (text, _)) in due { groups[key]?.store(text, &change) }
            if !change.isEmpty { try commit(change) }
            for snapshot in due.values { snapshot.saved() }
        } catch {
            unsaved = groups
            fail("cannot store the state of rules, retrying", error)
        }
        state.withLock { $0.groups.merge(unsaved) { newer, _ in newer } }
        return unsaved.isEmpty && (areQueued && areStored || !urgent.isEmpty)
    }

    private func writeSamples() -> Bool {
        let batches = state.withLock { state in
            state.open = [:]
            return exchange(&state.batches, with: [])
        }
        do throws(DiskError) { for writer in writers where !batches.isEmpty { try writer.add(batches) } } catch {
            fail("cannot queue recorded series, retrying", error)
            if batches.reduce(0, { $0 + $1.samples.count }) <= Self.samplesMax {
                state.withLock { ($0.batches, $0.open) = (batches + $0.batches, [:]) }
            } else {
                for writer in writers { writer.channel.drop(batches.count, .queueFull, "the disk has failed for too long: \(error)") }
            }
            return false
        }
        return true
    }

    private func fail(_ message: Logger.Message, _ error: any Error) {
        state.withLock { $0.failures += 1 }
        log.error(message, metadata: ["error": "\(error)"])
    }
}
