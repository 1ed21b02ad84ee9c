import JSONCoding
import LogCatalog
import LogModel

/// One atomic change of a shared catalog. Its text stands in docs/format/journal.md.
public struct JournalEntry: Equatable, Sendable {
    /// A server that begins. A run of the program is a node, with a number that is never used again.
    struct Begin: Equatable, Codable, Sendable {
        private enum CodingKeys: CodingKey { case node, about, address, keepsLog, continues, log }

        var node: UInt64
        /// For people: where it runs, and which version.
        var about: String
        /// Where it answers others, HOST:PORT.
        @OmitEmpty var address = ""
        /// Its log lies on its own disk, not in the bucket.
        @OmitEmpty var keepsLog = false
        /// The node that was on this disk before: it is over, and its log is ours.
        var continues: UInt64?
        /// The flushed position of a local WAL that a rebuilt catalog does not know.
        var log: UInt64?
        /// Its members are stored next to the others.
        var abilities = NodeAbilities()
    }

    /// Files of a node's write-ahead log up to `to` are in segments now.
    struct Log: Equatable, Codable, Sendable {
        var of: UInt64
        var from: UInt64
        var to: UInt64
    }

    /// Random: whose entry stands there?
    var id: UInt64
    /// For people.
    var at: String
    var what: String
    /// Who changes, and the how many-th change of this node it is; 0: whoever administers the catalog.
    var node: UInt64 = 0
    var sequence: UInt64 = 0
    var begin: Begin?
    /// This node is over.
    var end: UInt64?
    var log: Log?
    var adding: [SegmentRecord] = []
    var removing: [UInt64] = []
    /// As ``CatalogChange/seeking``.
    var seeking: [UInt64] = []
    var puttingDeletes: [DeleteRecord] = []
    var removingDeletes: [String] = []
    var rules = RuleChange()
    var stateEdits: [RuleGroupRecord.Key: PrefixEdit] = [:]
    /// The catalog has moved elsewhere: nobody begins here any more.
    var isClosing = false
    var lifecycle = LifecycleChange()
    /// An entry of a higher level than the catalog's raises that level.
    var format = FormatLevel.initial
    /// Raises the level although stopped nodes that cannot read it are still listed.
    var isFencing = false
    /// The id of the preceding entry, which reveals a lost or replaced one.
    var previous: UInt64 = 0

    init(id: UInt64, at: String, what: String) {
        self.id = id
        self.at = at
        self.what = what
    }

    var rows: CatalogRows {
        get {
            CatalogRows(requests: puttingDeletes, retention: lifecycle.retention, records: rules.records)
        }
        set {
            (puttingDeletes, lifecycle.retention) = (newValue.requests, newValue.retention)
            rules.records = newValue.records
        }
    }

    /// `flush: 1 segment, 812345 lines`, for whoever looks into the table.
    static func describe(_ change: CatalogChange) -> String {
        let lines = change.adding.reduce(0) { $0 + $1.rows }
        if let taken = change.takenLog { return "take over node \(taken.of): \(plural(lines, "line"))" }
        if change.flushedLog != nil { return "flush: \(plural(change.adding.count, "segment")), \(plural(lines, "line"))" }
        if !change.adding.isEmpty && !change.removing.isEmpty {
            return "rewrite: \(plural(change.removing.count, "segment")) to \(change.adding.count), \(plural(lines, "line"))"
        }
        if !change.removing.isEmpty { return "drop: \(plural(change.removing.count, "segment"))" }
        if !change.adding.isEmpty { return "take in: \(plural(change.adding.count, "segment"))" }
        if change.lifecycle.retention != nil { return "retention history" }
        return change.lifecycle.isEmpty ? "requests to delete lines" : "garbage collection"
    }

    var label: JournalLabel { JournalLabel(at: at, node: node, what: what) }
}
