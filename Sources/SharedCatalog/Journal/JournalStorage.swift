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
    func encode(_ entry: JournalEntry) throws(CatalogError) -> [UInt8] {
        let text = entry.text
        if text.count <= Self.entryBytesMax { return text }
        let name = Self.largePrefix + JournalEntry.hex(entry.id) + ".json"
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

    func checkpoints() throws(CatalogError) -> [UInt64] { try bytes.list(Checkpoint.prefix).compactMap(Checkpoint.number).sorted() }

    func highestNumber() throws(CatalogError) -> UInt64 { try (checkpoints() + journal.numbers()).max() ?? 0 }

    /// Reads the newest checkpoint and the entries after it.
    func load() throws(CatalogError) -> JournalState {
        while true {
            guard let pointer = try journal.pointer() else { throw Self.pointerIsMissing }
            let name = Checkpoint.name(pointer.checkpoint)
            guard let (compressed, _) = try bytes.get(name) else {
                // Two newer checkpoints may have been written since the pointer was read.
                if try journal.pointer() != pointer { continue }
                throw .needsRebuild("\(name) is missing: the shared catalog is old or incomplete, unless storage.store is wrong")
            }
            if let state = try applyingNewEntries(to: Checkpoint.decode(compressed, name)) { return state }
        }
    }

    func advance(_ state: JournalState) throws(CatalogError) -> JournalState {
        if let advanced = try applyingNewEntries(to: state) { return advanced }
        return try load()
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
        if pointer.checkpoint >= number { return }
        if let text, try decode(text, number: number)?.id ?? id == id { return }
        throw .needsRebuild("the shared catalog no longer has entry \(number): it was restored or replaced while this node was running")
    }

    /// Writes a checkpoint, then deletes what precedes the previous one.
    func checkpointIfDue(_ state: JournalState, every minimum: UInt64) throws(CatalogError) {
        var interval = minimum
        while interval <= UInt64(state.segments.count / 16) { interval *= 2 }
        guard state.number % interval == 0, let old = try journal.pointer(), old.checkpoint < state.number else { return }
        _ = try bytes.put(Checkpoint.name(state.number), try Checkpoint.encode(state), .always)
        guard try journal.move(from: old, to: JournalPointer(checkpoint: state.number, removed: old.checkpoint)) else {
            if try journal.pointer() == old { throw CatalogError(.unavailable, "the conditional write of the pointer was rejected") }
            return
        }
        let replaced = try journal.entries(behind: old.removed).filter { $0.number <= old.checkpoint }
        try journal.remove(through: old.checkpoint)
        for name in replaced.compactMap({ Self.largeName(in: $0.text) }) { try bytes.delete(name) }
        for number in try checkpoints() where number < old.checkpoint { try bytes.delete(Checkpoint.name(number)) }
    }
}
