import LogCatalog
import LogModel
import TestSupport

@testable import SharedCatalog

/// What keeps lines from being lost, doubled or missing. A simulation leaves one out, and has to find answers that are wrong.
enum ClusterRule: CaseIterable, Sendable {
    /// Entry n + 1 of the journal is put only if nothing is there.
    case entriesAreNotOverwritten
    /// Whose entry stands there looks whether its number had been used and removed before.
    case writersReadThePointer
    /// Whoever finds the end of the journal looks whether that is the newest.
    case readersReadThePointer
    /// Changes of a server are numbered.
    case changesAreNumbered
    /// An entry without a response counts only once it is known to be stored.
    case entriesAreConfirmed
    /// A server is in the catalog before it acknowledges anything.
    case serversBeginFirst
    /// The catalog is read for each query …
    case catalogIsReadAnew
    /// … and once more when a log has moved on meanwhile …
    case movedLogsAreNoticed
    /// … or was read from the bucket.
    case catalogIsReadBehindLogs
    /// Others are asked for what is in no segment.
    case othersAreAsked
    /// What a log has of it does not count once segments have it.
    case flushedLinesLeave
    /// An object of a log is put only if nothing is there.
    case logsAreNotOverwritten
    /// Whoever takes a log over seals it first.
    case logsAreSealed
    /// Seals, and empty objects, are there for good.
    case sealsStay
    /// An object is not deleted just because the catalog does not name it.
    case deletionNeedsEvidence
    /// Lines are deleted when all servers have put into segments what they had.
    case othersFlushFirst
    /// A node looks for duplicates in the earlier segments that overlap its share of a query.
    case sharesSeeEarlierSegments
    /// The share of a peer that does not respond is run by the node that has the query.
    case lostSharesAreRunAgain
    /// A subscription continues where the peer's last response has ended, and no later.
    case subscriptionsLeaveNoGap

    /// Whether it matters only to a node that sleeps for long and is not fenced meanwhile.
    var protectsSleepers: Bool {
        [.writersReadThePointer, .readersReadThePointer, .changesAreNumbered, .deletionNeedsEvidence].contains(self)
    }

    /// Whether it matters only to a node that outlives a delete request; kills and restarts would hide that.
    var protectsErasures: Bool { self == .flushedLinesLeave || self == .othersFlushFirst }
}

/// A journal that tells less than there is.
struct BrokenJournal: Journal {
    /// What was asked last.
    final class Last: @unchecked Sendable {
        // Sendable: threads of a simulation run one at a time.
        var wasPut = false
        var wasReading = false
    }

    let journal: BucketJournal
    let broken: ClusterRule?
    /// Runs before each entry is put.
    let mayPause: @Sendable () -> Void
    let last = Last()

    func entries(behind number: UInt64) throws(CatalogError) -> [(number: UInt64, text: [UInt8])] {
        let entries = try journal.entries(behind: number)
        last.wasReading = true
        guard broken == .changesAreNumbered else { return entries }
        // As if each were the newest of its server.
        return entries.map { ($0.number, Self.renumbered($0.text, to: 1_000_000 + $0.number)) }
    }

    private static func renumbered(_ text: [UInt8], to number: UInt64) -> [UInt8] {
        guard var entry = try? JournalEntry(parsing: text, number: number) else { return text }
        entry.sequence = number
        return entry.text
    }

    func put(_ text: [UInt8], at number: UInt64, _ label: JournalLabel) throws(CatalogError) -> [UInt8] {
        last.wasReading = false
        mayPause()
        do throws(CatalogError) {
            let standing = try journal.put(text, at: number, label)
            last.wasPut = true
            return standing
        } catch {
            if broken == .entriesAreConfirmed { return text }
            throw error
        }
    }

    func pointer() throws(CatalogError) -> JournalPointer? {
        var pointer = try journal.pointer()
        if last.wasPut && broken == .writersReadThePointer || last.wasReading && broken == .readersReadThePointer { pointer?.removed = 0 }
        (last.wasPut, last.wasReading) = (false, false)
        return pointer
    }

    func move(from old: JournalPointer?, to new: JournalPointer) throws(CatalogError) -> Bool { try journal.move(from: old, to: new) }
    func reset(to pointer: JournalPointer) throws(CatalogError) { try journal.reset(to: pointer) }
    func numbers() throws(CatalogError) -> [UInt64] { try journal.numbers() }
    func remove(through number: UInt64) throws(CatalogError) { try journal.remove(through: number) }
    func beat(_ node: UInt64, _ text: String) throws(CatalogError) { try journal.beat(node, text) }
    func beats() throws(CatalogError) -> [UInt64: String] { try journal.beats() }
    func forgetBeat(of node: UInt64) throws(CatalogError) { try journal.forgetBeat(of: node) }
}

/// Bytes of the catalog where conditions may not hold.
struct BrokenBytes: NamedBytes {
    let bytes: SimulatedBytes
    let broken: ClusterRule?

    func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? { try bytes.get(name) }
    func list(_ prefix: String) throws(CatalogError) -> [String] { try bytes.list(prefix) }
    func delete(_ name: String) throws(CatalogError) { try bytes.delete(name) }

    func put(_ name: String, _ text: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
        let isFree = broken == .entriesAreNotOverwritten && name.hasPrefix("catalog/journal/")
        return try bytes.put(name, text, isFree ? .always : condition)
    }
}

/// A catalog that knows some things late.
final class BrokenCatalog: Catalog, RuleCatalog, @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private static let late: Int64 = 3 * .nanosecondsPerSecond

    let catalog: JournalCatalog
    let broken: ClusterRule?
    private let simulation: Simulation
    /// A log has just been read from the bucket.
    var hasReadLog = false
    /// By server: what was known of its log, and since when.
    private var known: [UInt64: [(since: Int64, server: OtherServer)]] = [:]

    init(_ catalog: JournalCatalog, without broken: ClusterRule?, _ simulation: Simulation) {
        (self.catalog, self.broken, self.simulation) = (catalog, broken, simulation)
    }

    func load() throws(CatalogError) -> CatalogState { filtered(try catalog.load()) }

    func load(after number: UInt64) throws(CatalogError) -> CatalogState? {
        if broken == .catalogIsReadAnew && simulation.oneIn(2) { return nil }
        if broken == .catalogIsReadBehindLogs && hasReadLog {
            hasReadLog = false
            return nil
        }
        return try catalog.load(after: number).map(filtered)
    }

    private func filtered(_ state: CatalogState) -> CatalogState {
        var state = state
        let now = simulation.now
        for other in state.others where known[other.node]?.last?.server != other { known[other.node, default: []].append((now, other)) }
        switch broken {
        case .serversBeginFirst: state.others.removeAll { now - known[$0.node]![0].since < Self.late }
        case .flushedLinesLeave: state.others = state.others.map { known[$0.node]![0].server }
        default: break
        }
        return state
    }

    func commit(_ change: CatalogChange) -> CommitOutcome { catalog.commit(change) }
    func rules() throws(CatalogError) -> RuleState { try catalog.rules() }
    func commit(_ change: RuleChange) -> CommitOutcome { catalog.commit(change) }
    func close() {}
}
