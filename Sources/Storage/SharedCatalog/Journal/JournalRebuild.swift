import LogCatalog
import LogModel

/// Replaces an old or damaged shared catalog with what is readable of it plus what the reconciler finds. No node may be running.
public struct JournalRebuild {
    /// Node numbers that are skipped, for nodes that have left no trace in the bucket.
    private static let nodeMargin: UInt64 = 100

    private let storage: JournalStorage
    public private(set) var state = JournalState()
    /// The checkpoints and entries that could not be read.
    public private(set) var unreadable: [String] = []

    public var salvaged: CatalogState { state.catalog(of: 0) }
    public var rules: RuleState { state.rules }
    public var isExported: Bool { state.isClosed }

    /// Reads the newest intact checkpoint and all intact entries after it.
    public init(_ journal: any Journal, _ bytes: any NamedBytes) throws(CatalogError) {
        storage = JournalStorage(journal: journal, bytes: bytes)
        for name in try storage.checkpoints().reversed().map(Checkpoint.name) {
            do throws(CatalogError) {
                state = try Checkpoint.decode(bytes.get(name)?.bytes ?? [], name)
                break
            } catch { try note(error, name) }
        }
        var reported = unreadable.count
        for first in try journal.numbers() where first > state.number {
            if first > state.number + 1 { unreadable.append("entries \(state.number + 1) to \(first - 1)") }
            for (number, text) in try journal.entries(behind: first - 1) {
                do throws(CatalogError) {
                    if let entry = try storage.decode(text, number: number) {
                        // An entry that was emptied or replaced shows only in the chain.
                        if state.format >= .lifecycle && state.lastEntry != 0 && entry.previous != state.lastEntry
                            && unreadable.count == reported
                        {
                            unreadable.append("the entry that preceded entry \(number)")
                        }
                        reported = unreadable.count
                        state.applyUnchecked(entry)
                    }
                } catch { try note(error, "entry \(number)") }
                state.number = number
            }
        }
        state.format = .current
    }

    private mutating func note(_ error: CatalogError, _ part: String) throws(CatalogError) {
        guard error.kind == .corrupt else { throw error }
        unreadable.append(part)
    }

    /// Discards what was read, and starts from another catalog: an empty one or a backup.
    public mutating func replaceSalvaged(with catalog: CatalogState = CatalogState(), rules: RuleState = RuleState()) {
        state = JournalState(catalog, rules: rules)
    }

    public mutating func put(_ record: CatalogRecord) { state.records[record.key] = record }

    /// Corrects the nodes with a WAL on their own disk. A lost one gets its flushed position from that disk when it starts.
    ///
    /// - Parameter lost: the description of each node to add.
    public mutating func correctDiskWALs(lost: [UInt64: String], ended: Set<UInt64>, now: Timestamp) {
        for number in ended where state.nodes[number]?.keepsLog == true { state.nodes[number] = nil }
        for (number, about) in lost { state.nodes[number] = JournalState.Node(keepsLog: true, about: about, since: RFC3339.text(now)) }
    }

    /// Writes the new catalog. The old entries and checkpoints stay until later checkpoints replace them.
    ///
    /// - Parameters:
    ///   - unflushedWALs: the flushed position of each node with WAL objects to recover.
    ///   - highestNode: the highest node number that anything in the bucket refers to.
    ///   - onlyIfAbsent: leaves a catalog alone that another starting node has created meanwhile.
    public func install(
        _ change: CatalogChange, unflushedWALs: [UInt64: UInt64], highestNode: UInt64, onlyIfAbsent: Bool, now: Timestamp
    ) throws(CatalogError) {
        var state = state
        var entry = JournalEntry(id: 0, at: "", what: "")
        (entry.adding, entry.removing, entry.seeking) = (change.adding, change.removing, change.seeking)
        (entry.puttingDeletes, entry.lifecycle) = (change.puttingDeletes, change.lifecycle)
        state.applyUnchecked(entry)
        for (number, node) in state.nodes where !node.keepsLog {
            (state.nodes[number], state.lifecycle.endedWALs[number]) = (nil, node.log)
        }
        for (number, position) in unflushedWALs {
            state.nodes[number] = JournalState.Node(log: position, about: "WAL found by a rebuild", since: RFC3339.text(now))
            state.lifecycle.endedWALs[number] = nil
        }
        state.nextNode = max(state.nextNode, highestNode + 1) + Self.nodeMargin
        (state.epoch, state.isClosed) = (state.nextNode, false)
        state.number = onlyIfAbsent ? 0 : try storage.highestNumber() + 1
        _ = try storage.bytes.put(Checkpoint.name(state.number), try Checkpoint.encode(state), onlyIfAbsent ? .ifAbsent : .always)
        let pointer = JournalPointer(checkpoint: state.number, removed: state.number)
        if onlyIfAbsent { _ = try storage.journal.move(from: nil, to: pointer) } else { try storage.journal.reset(to: pointer) }
    }
}
