import LogCatalog
import LogModel
import Synchronization

/// The catalog of all servers that name its place, in a journal that outlives their disks. Each run of a server begins as a node of its own.
///
/// A change is an entry behind the last one that is known. Whoever was first there wins; the other reads, and asks anew whether its change
/// still fits.
public final class JournalCatalog: Catalog, RuleCatalog {
    /// An entry that was sent, and of which nobody knows yet whether it stands there.
    private struct Pending {
        var entry: JournalEntry
        var text: [UInt8]
        var number: UInt64
    }

    private struct Held {
        var state: JournalState
        var pending: Pending?
    }

    /// Set while a server assembles its parts. Each of them reads the catalog, which is current from the node's own `begin`; so these reads
    /// make no requests.
    @TaskLocal public static var isStarting = false

    private let journal: any Journal
    private let storage: JournalStorage
    private let checkpointer: Checkpointer
    private let purge = Mutex(JournalPurge())
    private let clock: WallClock
    private let held: Monitor<Held>
    /// Set by ``begin(about:address:continuing:remember:)``; 0: whoever administers the catalog.
    private let ourNode = Atomic<UInt64>(0)
    /// The nodes that may have a heartbeat, as of the last call of ``beats()``.
    private let beating = Mutex<Set<UInt64>?>(nil)

    private init(_ journal: any Journal, _ bytes: any NamedBytes, clock: WallClock, checkpointsEvery: UInt64) {
        self.journal = journal
        storage = JournalStorage(journal: journal, bytes: bytes)
        self.clock = clock
        checkpointer = Checkpointer(storage, every: checkpointsEvery)
        held = Monitor(Held(state: JournalState()))
    }

    /// Reads the catalog, and makes an empty one where there is none.
    ///
    /// - Parameters:
    ///   - first: what a new one holds; nil: it must be there already.
    ///   - checkpointsEvery: so many entries, or more of a large catalog.
    ///   - known: the pointer, if it has just been read.
    /// - Throws: ``CatalogError`` `.corrupt` when there are parts of one: whoever wrote them would be forgotten.
    public static func open(
        _ journal: any Journal, _ bytes: any NamedBytes, clock: WallClock, first: JournalState? = JournalState(),
        checkpointsEvery: UInt64 = 512, pointer known: JournalPointer? = nil
    ) throws(CatalogError) -> JournalCatalog {
        let pointer = if let known { known } else { try journal.pointer() }
        if pointer == nil {
            guard let first else { throw CatalogError(.unavailable, "no shared catalog exists at this location: check catalog.store") }
            let name = Checkpoint.name(first.number)
            let parts = try bytes.list(Checkpoint.prefix)
            // A start may have been cut off before it had put the pointer: then there is what it began with, or an upload that broke, and nothing else.
            let begun = parts == [name] ? try bytes.get(name)?.bytes ?? [] : []
            let isBegun = parts.isEmpty || parts == [name] && (begun.isEmpty || (try? Checkpoint.decode(begun, name)) == first)
            let entries = try journal.entries(behind: first.number)
            if isBegun && entries.isEmpty {
                _ = try bytes.put(name, try Checkpoint.encode(first), parts == [name] && begun.isEmpty ? .always : .ifAbsent)
                // Whoever was first with it has made the same.
                _ = try journal.move(from: nil, to: JournalPointer(checkpoint: first.number, removed: first.number))
            }
        }
        let catalog = JournalCatalog(journal, bytes, clock: clock, checkpointsEvery: checkpointsEvery)
        try catalog.held.withLock { (held) throws(CatalogError) in held.state = try catalog.storage.load(from: pointer) }
        return catalog
    }

    /// Begins a shared catalog with what a single server has had so far.
    ///
    /// What was cut off behind it may be done again: the same catalog is there then.
    ///
    /// - Throws: ``CatalogError`` when there is another one already that was not exported.
    public static func found(_ journal: any Journal, _ bytes: any NamedBytes, clock: WallClock, with first: JournalState)
        throws(CatalogError)
    {
        guard let old = try journal.pointer() else {
            _ = try open(journal, bytes, clock: clock, first: first)
            return
        }
        let former = try open(journal, bytes, clock: clock).state
        var first = first
        first.nextNode = max(first.nextNode, former.nextNode)
        first.number = former.number
        if former.isClosed { first.lifecycle.endedWALs = former.lifecycle.endedWALs }
        if first == former { return }
        guard former.isClosed else {
            throw CatalogError(.unavailable, "a shared catalog with \(former.segments.count) segments already exists")
        }
        first.number += 1
        _ = try bytes.put(Checkpoint.name(first.number), try Checkpoint.encode(first), .always)
        guard try journal.move(from: old, to: JournalPointer(checkpoint: first.number, removed: first.number)) else {
            throw CatalogError(.unavailable, "another node has initialized this shared catalog concurrently")
        }
    }

    /// What the journal came to when it was last read.
    public var state: JournalState { held.withLock { $0.state } }

    public var node: UInt64 { ourNode.load(ordering: .relaxed) }

    /// Says that this server lives: another text each time.
    public func beat(_ text: String) throws(CatalogError) { try journal.beat(node, text) }

    /// Of a server that is over.
    public func forgetBeat(of node: UInt64) throws(CatalogError) { try journal.forgetBeat(of: node) }

    /// Returns the last heartbeats of the nodes in the catalog, and of ended ones until they are forgotten.
    public func beats() throws(CatalogError) -> [UInt64: String] {
        let (members, ended) = held.withLock { (Set($0.state.nodes.keys), Set($0.state.lifecycle.endedWALs.keys)) }
        let found = try journal.beats(of: members.union(beating.withLock { $0 } ?? ended).sorted())
        beating.withLock { $0 = members.union(found.keys) }
        return found
    }

    /// - Parameter inBackground: for a server. A command writes the checkpoint before its commit returns.
    public func writeCheckpoints(inBackground: Bool, onFailure: @escaping @Sendable (CatalogError) -> Void) {
        checkpointer.configure(inBackground: inBackground, onFailure: onFailure)
    }

    /// Starts a checkpoint if an ended redaction request may still be stored. Call it regularly: the
    /// second checkpoint deletes the request.
    public func purgeEndedRedactions() throws(CatalogError) {
        let bound = held.withLock { $0.state.purgeBefore }
        guard purge.withLock({ $0.beginAttempt(before: bound, now: clock.monotonic()) }) else { return }
        // A checkpoint is deleted only after the entries that follow it.
        if try storage.checkpoints().allSatisfy({ $0 >= bound }) {
            return purge.withLock { $0.finish(before: bound) }
        }
        // Only the writer of an entry writes its checkpoint, so that none is overwritten.
        try commit(forcesCheckpoint: true) { self.entry("checkpoint", of: node, in: $0) }.get()
    }

    /// Returns the number of the last entry or checkpoint that is stored, even after a gap.
    public func highestNumber() throws(CatalogError) -> UInt64 { try storage.highestNumber(known: state.number) }

    /// Throws if entries or checkpoints exist beyond the readable end of the journal.
    ///
    /// - Parameter last: ``highestNumber()``, as read before the journal was last read.
    public func verifyComplete(through last: UInt64) throws(CatalogError) {
        let end = state.number
        if last > end {
            throw .needsRebuild("the shared catalog ends at entry \(end), but entry \(last) was written: it is old or incomplete")
        }
    }

    /// Throws if the journal no longer contains what this process has read, as after a restore.
    public func verifyHistory() throws(CatalogError) {
        let (number, id) = held.withLock { ($0.state.number, $0.state.lastEntry) }
        try storage.verifyContains(entry: id, at: number)
    }

    /// Raises the format level once every node reads it.
    ///
    /// - Returns: whether this call raised it.
    @discardableResult
    public func upgradeIfPossible(storeID: Int64) throws(CatalogError) -> Bool {
        var isDue: Bool { held.withLock { $0.state.format < .current && $0.state.allNodesRead(.current) } }
        guard isDue else { return false }
        do throws(CatalogError) {
            try change { _ in self.upgradeEntry(storeID: storeID) }
        } catch {
            // An older node may just have joined.
            if isDue { throw error }
            return false
        }
        return true
    }

    /// Raises a level that this release does not write. The nodes that cannot read the new one can commit nothing after that,
    /// but stay listed until their WAL is recovered.
    ///
    /// - Parameter stopped: the nodes that are known to have stopped. If another one has joined, nothing changes.
    public func upgrade(fencing stopped: Set<UInt64>, storeID: Int64) throws(CatalogError) {
        var isDue: Bool { state.format < .oldestWritten }
        guard isDue else { return }
        do throws(CatalogError) {
            // The previous release cannot apply this entry, but can start from its checkpoint.
            try change(forcesCheckpoint: true) { (state) throws(CatalogError) in
                guard state.format < .oldestWritten else { throw .changedConcurrently }
                if let (number, node) = state.nodes.first(where: { !stopped.contains($0.key) }) {
                    throw .earlierRelease(runsOn: number, about: node.about)
                }
                var entry = self.upgradeEntry(storeID: storeID)
                entry.isFencing = true
                return entry
            }
        } catch {
            // Another upgraded node may have been first.
            if isDue { throw error }
        }
    }

    private func upgradeEntry(storeID: Int64) -> JournalEntry {
        var entry = entry("upgrade to format \(FormatLevel.current.rawValue)")
        (entry.format, entry.lifecycle.storeID) = (.current, storeID)
        return entry
    }

    // MARK: who writes

    /// Begins a run of the server.
    ///
    /// - Parameters:
    ///   - address: where it answers the others.
    ///   - former: nodes that may have been on this disk before; the one that has not ended is gone on from. Nil: the log lies in the bucket, and
    ///     whoever finds it goes on from it.
    ///   - walPosition: the flushed position of a local WAL whose node the catalog has lost.
    ///   - remember: writes down which numbers this disk may have from now on, durably; called before anything of it is in the journal.
    public func begin(
        about: String, address: String = "", continuing former: [UInt64]? = nil, walPosition: UInt64? = nil,
        remember: ([UInt64]) throws(CatalogError) -> Void = { _ in }
    ) throws(CatalogError) {
        let keepsLog = former != nil
        var number: UInt64 = 0
        var former = former ?? []
        try change { (state) throws(CatalogError) in
            let ours = former.first { state.nodes[$0]?.keepsLog == true }
            number = state.nextNode
            try remember([ours, number].compactMap { $0 })
            // Should its answer be lost for very long, the next try goes on from it.
            if keepsLog { former.append(number) }
            var entry = self.entry("begin: \(about)")
            entry.begin = JournalEntry.Begin(
                node: number, about: about, address: address, keepsLog: keepsLog, continues: ours, log: walPosition, abilities: .current)
            return entry
        }
        ourNode.store(number, ordering: .relaxed)
        try remember([number])
    }

    /// Ends the run: all it had is in segments.
    public func end() throws(CatalogError) {
        let node = node
        if node == 0 { return }
        try forget(node)
        ourNode.store(0, ordering: .relaxed)
        try? journal.forgetBeat(of: node)
    }

    /// Takes a node for over, whatever it had not flushed.
    public func forget(_ node: UInt64) throws(CatalogError) {
        try change { _ in
            var entry = self.entry("end: node \(node)")
            entry.end = node
            return entry
        }
    }

    /// Lets nobody begin here any more.
    public func closeForGood() throws(CatalogError) {
        try change { _ in
            var entry = self.entry("exported")
            entry.isClosing = true
            return entry
        }
    }

    // MARK: as the store sees it

    public func load() throws(CatalogError) -> CatalogState {
        try held.withLock { (held) throws(CatalogError) in
            try read(&held)
            return held.state.catalog(of: node)
        }
    }

    public func load(after number: UInt64) throws(CatalogError) -> CatalogState? {
        try held.withLock { (held) throws(CatalogError) in
            try read(&held)
            return held.state.number == number ? nil : held.state.catalog(of: node)
        }
    }

    public func commit(_ change: CatalogChange) -> CommitOutcome {
        // Ids of a node are nobody else's: they need not be taken in advance.
        if change.isEmpty { return .done }
        let node = node
        if let maker = change.node, maker != node { return .refused(CatalogError(.unavailable, "node \(maker) is over")) }
        return commit { (state) throws(CatalogError) in
            if let base = change.basedOn, base != state.number { throw .changedConcurrently }
            var entry = self.entry(JournalEntry.describe(change), of: node, in: state)
            entry.lifecycle = change.lifecycle
            (entry.adding, entry.removing, entry.seeking) = (change.adding, change.removing, change.seeking)
            (entry.puttingDeletes, entry.removingDeletes) = (change.puttingDeletes, change.removingDeletes)
            let position = state.nodes[node]?.log ?? 0
            if let flushed = change.flushedLog, flushed > position { entry.log = .init(of: node, from: position, to: flushed) }
            if let taken = change.takenLog { (entry.log, entry.end) = (.init(of: taken.of, from: taken.from, to: taken.to), taken.of) }
            return entry
        }
    }

    public func rules() throws(CatalogError) -> RuleState {
        try held.withLock { (held) throws(CatalogError) in
            try read(&held)
            return held.state.rules
        }
    }

    public func commit(_ change: RuleChange) -> CommitOutcome {
        if change.isEmpty { return .done }
        let node = node
        return commit { (state) throws(CatalogError) in
            for (key, expected) in change.expecting {
                let stored = state.groups[key]?.body ?? ""
                // After an unknown outcome, the change itself may be stored already.
                let wanted = change.putting.first { $0.key == key }?.body ?? ""
                guard stored == expected || stored == wanted else { throw .changedConcurrently }
            }
            for (key, expected) in change.expectingRecords {
                let stored = state.records[key].flatMap { $0.understoodKind == nil ? nil : $0.body } ?? ""
                let wanted = change.records.putting[key]?.body ?? ""
                guard stored == expected || stored == wanted else { throw .changedConcurrently }
            }
            let subject = change.remembering.isEmpty ? "records" : "state of rules"
            var entry = self.entry(change.putting.isEmpty && change.removing.isEmpty ? subject : "rules", of: node, in: state)
            entry.rules = change
            (entry.rules.expecting, entry.rules.expectingRecords) = ([:], [:])
            for (key, text) in change.remembering where !change.removing.contains(key) {
                guard let edit = state.memories[key].flatMap({ PrefixEdit(from: $0, to: text) }) else { continue }
                (entry.stateEdits[key], entry.rules.remembering[key]) = (edit, nil)
            }
            return entry
        }
    }

    public func close() {}

    // MARK: the protocol

    private func entry(_ what: String, of node: UInt64 = 0, in state: JournalState? = nil) -> JournalEntry {
        var entry = JournalEntry(id: UInt64.random(in: 1 ... .max), at: RFC3339.text(clock.now()), what: what)
        entry.node = node
        entry.sequence = (state?.nodes[node]?.sequence ?? 0) + 1
        return entry
    }

    /// The same as ``commit(_:)-(_)`` for whoever can do nothing else meanwhile: what is unknown is asked for once more.
    private func change(
        forcesCheckpoint: Bool = false, _ decide: (JournalState) throws(CatalogError) -> JournalEntry
    ) throws(CatalogError) {
        switch commit(forcesCheckpoint: forcesCheckpoint, decide) {
        case .done: return
        case .refused(let error): throw error
        case .unknown(let error):
            let isThere = try held.withLock { (held) throws(CatalogError) in try settle(&held) }
            if isThere != true { throw error }
        }
    }

    /// - Parameter decide: makes the entry for a state; asked again when somebody else was first.
    private func commit(
        forcesCheckpoint: Bool = false, _ decide: (JournalState) throws(CatalogError) -> JournalEntry
    ) -> CommitOutcome {
        var committed: JournalState?
        defer { if let committed { checkpointer.committed(committed, isForced: forcesCheckpoint) } }
        return held.withLock { held in
            // It may be this very change that is still undecided.
            do throws(CatalogError) { _ = try settle(&held) } catch { return .unknown(error) }
            // What is known may be old: only what has just been read is a reason to refuse.
            var isFresh = false
            while true {
                do throws(CatalogError) {
                    var entry = try decide(held.state)
                    (entry.format, entry.previous) = (max(entry.format, held.state.format), held.state.lastEntry)
                    if let objection = held.state.objection(to: entry) ?? held.state.objection(toWriting: entry) {
                        if isFresh { return .refused(CatalogError(.unavailable, objection)) }
                        try refresh(&held)
                        isFresh = true
                        continue
                    }
                    let number = held.state.number + 1
                    held.pending = Pending(entry: entry, text: try storage.encode(entry, number: number), number: number)
                } catch { return .refused(error) }
                do throws(CatalogError) {
                    if try settle(&held) == true {
                        committed = held.state
                        return .done
                    }
                } catch { return .unknown(error) }
                do throws(CatalogError) { try refresh(&held) } catch { return .refused(error) }
                isFresh = true
            }
        }
    }

    /// Finds out what became of the entry that was sent last: by sending it again, until something is known to stand under its number.
    ///
    /// - Returns: whether it counts; nil: there was none.
    private func settle(_ held: inout Held) throws(CatalogError) -> Bool? {
        guard let pending = held.pending else { return nil }
        let standing = try journal.put(pending.text, at: pending.number, pending.entry.label)
        guard standing == pending.text else {
            held.pending = nil
            return false
        }
        // Had we slept for long, the number might have been used and removed before us: nobody would ever read it there.
        guard let pointer = try journal.pointer() else { throw JournalStorage.pointerIsMissing }
        if pointer.removed < pending.number {
            try held.state.apply(pending.entry)
            held.pending = nil
            return true
        }
        held.state = try storage.reload(after: held.state)
        held.pending = nil
        // Only we make changes under this number.
        return held.state.nodes[pending.entry.node].map { $0.sequence >= pending.entry.sequence } ?? false
    }

    private func read(_ held: inout Held) throws(CatalogError) {
        if try settle(&held) == nil && Self.isStarting && node > 0 { return }
        try refresh(&held)
    }

    /// Takes what others have put meanwhile.
    private func refresh(_ held: inout Held) throws(CatalogError) { held.state = try storage.advance(held.state) }
}
