import LogCatalog
import LogModel

/// Reads and writes the stored form of a shared catalog: entries, large entries in the bucket, and checkpoints.
struct JournalStorage: Sendable {
    /// Longer entries are stored in the bucket: a DynamoDB item holds at most 400 KB.
    private static let entryBytesMax = 100 << 10
    private static let largePrefix = "catalog/large/"

    static let pointerIsMissing = CatalogError.needsRebuild(
        "the shared catalog has lost its pointer: its table was emptied, unless catalog.store names the wrong one")

    let journal: any Journal
    let bytes: any NamedBytes

    /// Returns the text to put into the journal.
    func encode(_ entry: JournalEntry, number: UInt64) throws(CatalogError) -> [UInt8] {
        let text = entry.text
        if text.count <= Self.entryBytesMax { return text }
        let name = Self.largePrefix + BucketJournal.digits(number) + "-" + JournalEntry.hex(entry.id) + ".json"
        _ = try bytes.put(name, text, .always)
        return Array(JSONValue.members([("v", .number("\(entry.format.rawValue)")), ("in", .text(name))]).text.utf8)
    }

    /// Returns nil for an empty entry, which an interrupted upload leaves on some stores.
    func decode(_ text: [UInt8], number: UInt64) throws(CatalogError) -> JournalEntry? {
        if text.isEmpty { return nil }
        guard let name = Self.largeName(in: text) else { return try JournalEntry(parsing: text, number: number) }
        guard let (text, _) = try bytes.get(name) else { throw .needsRebuild("\(name) is missing, which the shared catalog needs") }
        return try JournalEntry(parsing: text, number: number)
    }

    /// Returns nil for invalid JSON, too: parsing it as an entry reports that.
    private static func largeName(in text: [UInt8]) -> String? {
        do { return try JSONValue(parsing: text)["in"]?.string.flatMap { $0.hasPrefix(largePrefix) ? $0 : nil } } catch { return nil }
    }

    func checkpoints(after name: String = "") throws(CatalogError) -> [UInt64] {
        try bytes.list(Checkpoint.prefix, after: name).compactMap(Checkpoint.number).sorted()
    }

    /// - Parameter known: a number that was stored; earlier ones are not listed.
    func highestNumber(known: UInt64 = 0) throws(CatalogError) -> UInt64 {
        let lists = try OwnThread.map([true, false], threads: 2) { ofCheckpoints throws(CatalogError) in
            if ofCheckpoints { try checkpoints(after: Checkpoint.name(known)) } else { try journal.numbers(after: known) }
        }
        return lists.joined().max() ?? known
    }

    /// Reads the newest checkpoint and the entries after it.
    func load(from known: JournalPointer? = nil) throws(CatalogError) -> JournalState {
        var known = known
        while true {
            guard let pointer = try pointer(known.take()) else { throw Self.pointerIsMissing }
            let name = Checkpoint.name(pointer.checkpoint)
            guard let (compressed, _) = try bytes.get(name) else {
                // Two newer checkpoints may have been written since the pointer was read.
                if try journal.pointer() != pointer { continue }
                throw .needsRebuild("\(name) is missing: the shared catalog is old or incomplete, unless storage.store is wrong")
            }
            if let state = try applyingNewEntries(to: Checkpoint.decode(compressed, name)) { return state }
        }
    }

    private func pointer(_ known: JournalPointer?) throws(CatalogError) -> JournalPointer? {
        if let known { known } else { try journal.pointer() }
    }

    func advance(_ state: JournalState) throws(CatalogError) -> JournalState {
        if let advanced = try applyingNewEntries(to: state) { return advanced }
        return try reload(after: state)
    }

    /// Reads the catalog from its checkpoint, where no chain of entries shows that it continues `earlier`.
    func reload(after earlier: JournalState) throws(CatalogError) -> JournalState {
        let state = try load()
        guard let lost = state.lostChange(of: earlier) else { return state }
        throw .needsRebuild("the shared catalog no longer has \(lost): it was restored or replaced while this node was running")
    }

    /// Returns nil if a checkpoint has replaced some of the entries.
    private func applyingNewEntries(to start: JournalState) throws(CatalogError) -> JournalState? {
        guard case (let entries, let pointer?) = try journal.reading(behind: start.number) else { throw Self.pointerIsMissing }
        if pointer.removed > start.number { return nil }
        var state = start
        for text in entries { try state.apply(decode(text, number: state.number + 1)) }
        return state
    }

    func verifyContains(entry id: UInt64, at number: UInt64) throws(CatalogError) {
        let text = number == 0 ? nil : try journal.entries(behind: number - 1).first?.text
        guard let pointer = try journal.pointer() else { throw Self.pointerIsMissing }
        // A checkpoint of format 1 does not have the id.
        if pointer.removed >= number || (pointer.checkpoint >= number && (text == nil || id == 0)) { return }
        if let text, try isEntry(id, text, number: number) { return }
        throw .needsRebuild("the shared catalog no longer has entry \(number): it was restored or replaced while this node was running")
    }

    /// Needs no request: the name of a large entry ends in its id. An empty entry matches every id.
    private func isEntry(_ id: UInt64, _ text: [UInt8], number: UInt64) throws(CatalogError) -> Bool {
        if let name = Self.largeName(in: text) { return name.hasSuffix(JournalEntry.hex(id) + ".json") }
        return try decode(text, number: number)?.id ?? id == id
    }

    static func isCheckpointDue(_ state: JournalState, every minimum: UInt64) -> Bool {
        var interval = minimum
        while interval <= UInt64(state.segments.count / 16) { interval *= 2 }
        return state.number % interval == 0
    }

    /// Writes a checkpoint, then deletes what precedes the previous one.
    func checkpoint(_ state: JournalState) throws(CatalogError) {
        guard let old = try journal.pointer(), old.checkpoint < state.number else { return }
        _ = try bytes.put(Checkpoint.name(state.number), try Checkpoint.encode(state), .always)
        guard try journal.move(from: old, to: JournalPointer(checkpoint: state.number, removed: old.checkpoint)) else {
            if try journal.pointer() == old { throw CatalogError(.unavailable, "the conditional write of the pointer was rejected") }
            return
        }
        let large = try largeEntries(replacedBy: old)
        try journal.remove(through: old.checkpoint)
        _ = try OwnThread.map(large, threads: 8) { name throws(CatalogError) in try bytes.delete(name) }
        for number in try checkpoints() where number < old.checkpoint { try bytes.delete(Checkpoint.name(number)) }
    }

    private func largeEntries(replacedBy pointer: JournalPointer) throws(CatalogError) -> [String] {
        let stored = try bytes.list(Self.largePrefix).map { name in
            let parts = name.dropFirst(Self.largePrefix.count).split(separator: "-")
            return (name: name, number: parts.count == 2 ? UInt64(parts[0]) : nil)
        }
        let numbered = stored.filter { $0.number ?? .max <= pointer.checkpoint }.map(\.name)
        if stored.allSatisfy({ $0.number != nil }) { return numbered }
        // Earlier releases did not put the number into the name.
        let entries = try journal.entries(behind: pointer.removed).filter { $0.number <= pointer.checkpoint }
        return Set(numbered + entries.compactMap { Self.largeName(in: $0.text) }).sorted()
    }
}
