import LogCatalog
import LogModel
import TestSupport
import Testing

@testable import SharedCatalog

/// A journal that another release writes, and this release's view of it.
struct ForeignJournal {
    let bytes = MemoryBytes()
    let journal: BucketJournal
    let catalog: JournalCatalog

    init(at format: FormatLevel) throws {
        journal = BucketJournal(bytes)
        var first = JournalState()
        first.format = format
        catalog = try JournalCatalog.open(journal, bytes, clock: .system, first: first)
    }

    func reopened() throws -> JournalCatalog {
        try JournalCatalog.open(journal, bytes, clock: .system, first: nil)
    }

    /// Writes an entry that `catalog` has not read yet. At level 1 it has no chain or checksum.
    func append(_ members: String, at level: FormatLevel? = nil) throws {
        let state = try reopened().state
        let format = level ?? state.format
        let chain = format == .initial ? "" : #""prev":"\#(JournalEntry.hex(state.lastEntry))","#
        let text = #"{"v":\#(format.rawValue),"id":"\#(state.number + 1)",\#(chain)\#(members)}"#
        let checksummed = ChecksummedJSON.encode(try JSONValue(parsing: text))
        _ = try journal.put(
            format == .initial ? Array(text.utf8) : checksummed, at: state.number + 1,
            JournalLabel(at: "", node: 0, what: ""))
    }

    func commit(_ record: CatalogRecord) -> CommitOutcome {
        var change = RuleChange()
        change.records.put(record)
        return catalog.commit(change)
    }

    /// Every stored object.
    func contents() throws -> [[UInt8]?] { try bytes.list("").map { try bytes.get($0)?.bytes } }
}
