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

    /// Longer entries lie in the bucket: a table takes 400 KB.
    private static let entryMax = 100 << 10

    private let journal: any Journal
    private let bytes: any NamedBytes
    private let clock: WallClock
    private let held: Monitor<Held>
    private let checkpointsEvery: UInt64
    /// Set by ``begin(about:address:continuing:remember:)``; 0: whoever administers the catalog.
    private let ourNode = Atomic<UInt64>(0)

    private init(_ journal: any Journal, _ bytes: any NamedBytes, clock: WallClock, checkpointsEvery: UInt64) {
        self.journal = journal
        self.bytes = bytes
        self.clock = clock
        self.checkpointsEvery = checkpointsEvery
        held = Monitor(Held(state: JournalState()))
    }

    /// Reads the catalog, and makes an empty one where there is none.
    ///
    /// - Parameters:
    ///   - first: what a new one holds; nil: it must be there already.
    ///   - checkpointsEvery: so many entries, or more of a large catalog.
    /// - Throws: ``CatalogError`` `.corrupt` when there are parts of one: whoever wrote them would be forgotten.
    public static func open(
        _ journal: any Journal, _ bytes: any NamedBytes, clock: WallClock, first: JournalState? = JournalState(),
        checkpointsEvery: UInt64 = 512
    ) throws(CatalogError) -> JournalCatalog {
        if try journal.pointer() == nil {
            guard var first else { throw CatalogError(.unavailable, "there is no shared catalog at this place") }
            // Segments without a catalog keep their names.
            let last = try bytes.list("segments/").compactMap(SegmentRecord.id(ofObject:)).max()
            if let last { first.nextNode = max(first.nextNode, OtherServer.node(ofSegment: last) + 1) }
            // … and logs: `wal/00000012/…`.
            let log = try bytes.list("wal/").compactMap { UInt64($0.dropFirst(4).prefix { $0 != "/" }) }.max()
            if let log { first.nextNode = max(first.nextNode, log + 1) }
            let name = Checkpoint.name(first.number)
            let parts = try bytes.list(Checkpoint.prefix)
            // A start may have been cut off before it had put the pointer: then there is what it began with, or an upload that broke, and nothing else.
            let begun = parts == [name] ? try bytes.get(name)?.bytes ?? [] : []
            let isBegun = parts.isEmpty || parts == [name] && (begun.isEmpty || (try? Checkpoint.decode(begun, name)) == first)
            let entries = try journal.entries(behind: first.number)
            guard isBegun && entries.isEmpty else {
                throw CatalogError(
                    .corrupt,
                    "the shared catalog has lost its pointer: was its table emptied, or does `catalog.store` name another one? The bucket has "
                        + (parts.max() ?? "no checkpoint"))
            }
            _ = try bytes.put(name, try Checkpoint.encode(first), begun.isEmpty ? .always : .ifAbsent)
            // Whoever was first with it has made the same.
            _ = try journal.move(from: nil, to: JournalPointer(checkpoint: first.number, removed: first.number))
        }
        let catalog = JournalCatalog(journal, bytes, clock: clock, checkpointsEvery: checkpointsEvery)
        try catalog.held.withLock { (held) throws(CatalogError) in held.state = try catalog.stateAnew() }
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
        if first == former { return }
        guard former.isClosed else {
            throw CatalogError(.unavailable, "there is a shared catalog already, with \(former.segments.count) segments")
        }
        first.number += 1
        _ = try bytes.put(Checkpoint.name(first.number), try Checkpoint.encode(first), .always)
        guard try journal.move(from: old, to: JournalPointer(checkpoint: first.number, removed: first.number)) else {
            throw CatalogError(.unavailable, "somebody else has begun with this shared catalog meanwhile")
        }
    }

    /// What the journal came to when it was last read.
    public var state: JournalState { held.withLock { $0.state } }

    public var node: UInt64 { ourNode.load(ordering: .relaxed) }

    /// Says that this server lives: another text each time.
    public func beat(_ text: String) throws(CatalogError) { try journal.beat(node, text) }

    /// Of a server that is over.
    public func forgetBeat(of node: UInt64) throws(CatalogError) { try journal.forgetBeat(of: node) }

    /// What each server said last.
    public func beats() throws(CatalogError) -> [UInt64: String] { try journal.beats() }

    // MARK: who writes

    /// Begins a run of the server.
    ///
    /// - Parameters:
    ///   - address: where it answers the others.
    ///   - former: nodes that may have been on this disk before; the one that has not ended is gone on from. Nil: the log lies in the bucket, and
    ///     whoever finds it goes on from it.
    ///   - remember: writes down which numbers this disk may have from now on, durably; called before anything of it is in the journal.
    public func begin(
        about: String, address: String = "", continuing former: [UInt64]? = nil,
        remember: ([UInt64]) throws(CatalogError) -> Void = { _ in }
    ) throws(CatalogError) {
        let keepsLog = former != nil
        var number: UInt64 = 0
        var former = former ?? []
        try change { (state) throws(CatalogError) in
            let ours = former.first { state.nodes[$0] != nil }
            number = state.nextNode
            try remember([ours, number].compactMap { $0 })
            // Should its answer be lost for very long, the next try goes on from it.
            if keepsLog { former.append(number) }
            var entry = self.entry("begin: \(about)")
            entry.begin = JournalEntry.Begin(node: number, about: about, address: address, keepsLog: keepsLog, continues: ours)
            return entry
        }
        try remember([number])
        ourNode.store(number, ordering: .relaxed)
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
            _ = try settle(&held)
            try refresh(&held)
            return held.state.catalog(of: node)
        }
    }

    public func load(after number: UInt64) throws(CatalogError) -> CatalogState? {
        try held.withLock { (held) throws(CatalogError) in
            _ = try settle(&held)
            try refresh(&held)
            return held.state.number == number ? nil : held.state.catalog(of: node)
        }
    }

    public func commit(_ change: CatalogChange) -> CommitOutcome {
        // Ids of a node are nobody else's: they need not be taken in advance.
        if change.adding.isEmpty && change.removing.isEmpty && change.flushedLog == nil && change.seeking.isEmpty
            && change.puttingDeletes.isEmpty && change.removingDeletes.isEmpty && change.takenLog == nil
        {
            return .done
        }
        let node = node
        if let maker = change.node, maker != node { return .refused(CatalogError(.unavailable, "node \(maker) is over")) }
        return commit { state in
            var entry = self.entry(JournalEntry.describe(change), of: node, in: state)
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
            _ = try settle(&held)
            try refresh(&held)
            return held.state.rules
        }
    }

    public func commit(_ change: RuleChange) -> CommitOutcome {
        if change.isEmpty { return .done }
        let node = node
        return commit { state in
            var entry = self.entry(change.putting.isEmpty && change.removing.isEmpty ? "state of rules" : "rules", of: node, in: state)
            entry.rules = change
            return entry
        }
    }

    public func close() {}

    // MARK: the protocol

    private func entry(_ what: String, of node: UInt64 = 0, in state: JournalState? = nil) -> JournalEntry {
        var entry = JournalEntry(id: UInt64.random(in: 1 ... .max), at: JournalTime.text(clock.now()), what: what)
        entry.node = node
        entry.sequence = (state?.nodes[node]?.sequence ?? 0) + 1
        return entry
    }

    /// The same as ``commit(_:)-(_)`` for whoever can do nothing else meanwhile: what is unknown is asked for once more.
    private func change(_ decide: (JournalState) throws(CatalogError) -> JournalEntry) throws(CatalogError) {
        switch commit(decide) {
        case .done: return
        case .refused(let error): throw error
        case .unknown(let error):
            let isThere = try held.withLock { (held) throws(CatalogError) in try settle(&held) }
            if isThere != true { throw error }
        }
    }

    /// - Parameter decide: makes the entry for a state; asked again when somebody else was first.
    private func commit(_ decide: (JournalState) throws(CatalogError) -> JournalEntry) -> CommitOutcome {
        held.withLock { held in
            // It may be this very change that is still undecided.
            do throws(CatalogError) { _ = try settle(&held) } catch { return .unknown(error) }
            // What is known may be old: only what has just been read is a reason to refuse.
            var isFresh = false
            while true {
                do throws(CatalogError) {
                    let entry = try decide(held.state)
                    if let objection = held.state.objection(to: entry) {
                        if isFresh { return .refused(CatalogError(.unavailable, objection)) }
                        try refresh(&held)
                        isFresh = true
                        continue
                    }
                    held.pending = Pending(entry: entry, text: try stored(entry), number: held.state.number + 1)
                } catch { return .refused(error) }
                do throws(CatalogError) {
                    if try settle(&held) == true {
                        writeCheckpoint(held.state)
                        return .done
                    }
                } catch { return .unknown(error) }
                do throws(CatalogError) { try refresh(&held) } catch { return .refused(error) }
                isFresh = true
            }
        }
    }

    /// The text that goes into the journal.
    private func stored(_ entry: JournalEntry) throws(CatalogError) -> [UInt8] {
        let text = entry.text
        if text.count <= Self.entryMax { return text }
        let name = Self.largePrefix + JournalEntry.hex(entry.id) + ".json"
        _ = try bytes.put(name, text, .always)
        return Array(JSONValue.members([("v", .number("\(JournalEntry.version)")), ("in", .text(name))]).text.utf8)
    }

    private static let largePrefix = "catalog/large/"

    /// The entry of a text, which may lie elsewhere. Nil: none.
    private func read(_ text: [UInt8]) throws(CatalogError) -> JournalEntry? {
        guard let name = Self.place(of: text) else { return try JournalEntry(parsing: text) }
        guard let (text, _) = try bytes.get(name) else {
            throw CatalogError(.corrupt, "\(name) is missing, which the shared catalog needs")
        }
        return try JournalEntry(parsing: text)
    }

    private static func place(of text: [UInt8]) -> String? {
        guard let json = try? JSONValue(parsing: text), let name = json["in"]?.string, name.hasPrefix(largePrefix) else { return nil }
        return name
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
        guard let pointer = try journal.pointer() else { throw Self.isGone }
        if pointer.removed < pending.number {
            held.state.apply(pending.entry)
            held.pending = nil
            return true
        }
        held.state = try stateAnew()
        held.pending = nil
        // Only we make changes under this number.
        return held.state.nodes[pending.entry.node].map { $0.sequence >= pending.entry.sequence } ?? false
    }

    private static let isGone = CatalogError(.corrupt, "the pointer of the shared catalog is gone: was its table emptied?")

    /// Takes what others have put meanwhile.
    private func refresh(_ held: inout Held) throws(CatalogError) {
        var state = held.state
        guard case (let entries, let pointer?) = try journal.reading(behind: state.number) else { throw Self.isGone }
        if pointer.removed > state.number { state = try stateAnew() } else { for text in entries { state.apply(try read(text)) } }
        held.state = state
    }

    /// From the newest checkpoint on.
    private func stateAnew() throws(CatalogError) -> JournalState {
        while true {
            guard let pointer = try journal.pointer() else { throw Self.isGone }
            let name = Checkpoint.name(pointer.checkpoint)
            guard let (packed, _) = try bytes.get(name) else {
                // Two newer ones may have come since the pointer was read.
                if try journal.pointer() != pointer { continue }
                throw CatalogError(.corrupt, "\(name) is missing, which the shared catalog needs: is it the right bucket?")
            }
            var state = try Checkpoint.decode(packed, name)
            let start = state.number
            for (_, text) in try journal.entries(behind: start) { state.apply(try read(text)) }
            guard let after = try journal.pointer() else { throw Self.isGone }
            if after.removed <= start { return state }
        }
    }

    /// Now and then the state is written down, and what only led there goes. What fails is made up for by the next time.
    private func writeCheckpoint(_ state: JournalState) {
        var every = checkpointsEvery
        while every <= UInt64(state.segments.count / 16) { every *= 2 }
        if state.number % every != 0 { return }
        do throws(CatalogError) {
            guard let old = try journal.pointer(), old.checkpoint < state.number else { return }
            _ = try bytes.put(Checkpoint.name(state.number), try Checkpoint.encode(state), .always)
            guard try journal.move(from: old, to: JournalPointer(checkpoint: state.number, removed: old.checkpoint)) else { return }
            let large = try journal.entries(behind: old.removed).filter { $0.number <= old.checkpoint }.compactMap {
                Self.place(of: $0.text)
            }
            try journal.remove(through: old.checkpoint)
            for name in large { try bytes.delete(name) }
            for name in try bytes.list(Checkpoint.prefix) {
                if let number = Checkpoint.number(ofName: name), number < old.checkpoint { try bytes.delete(name) }
            }
        } catch {}
    }
}
