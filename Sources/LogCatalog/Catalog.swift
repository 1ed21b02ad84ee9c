/// Why the catalog could not be read or changed.
public struct CatalogError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Equatable, Sendable {
        /// No space, or the medium fails: retry later.
        case unavailable
        /// The file is no catalog of ours, or is damaged.
        case corrupt
    }

    public var kind: Kind
    public var message: String

    public init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    public var description: String { message }
}

/// All that the catalog holds.
public struct CatalogState: Equatable, Sendable {
    /// In arrival order.
    public var segments: [SegmentRecord] = []
    /// Write-ahead log files up to this number are in segments: replay starts behind it.
    public var flushedLog: UInt64 = 0
    /// Requests to delete entries, in the order they came.
    public var deletes: [DeleteRecord] = []
    /// Above the id of every segment there ever was: names are not used twice, since caches know objects by them.
    public var nextSegment: UInt64 = 1
    /// Segments that were missing, or could not be read, when the catalog was completed from the others: needed should they be found.
    public var sought: Set<UInt64> = []
    /// Of a catalog that several servers change: how many changes have led here.
    public var number: UInt64 = 0
    /// Which of them this one is; 0: it is alone, or over for the others.
    public var node: UInt64 = 0
    public var others: [OtherServer] = []

    public init() {}
}

/// One atomic change.
public struct CatalogChange: Sendable {
    public var adding: [SegmentRecord]
    public var removing: [UInt64]
    /// Set by a flush: log files up to this number are in segments now.
    public var flushedLog: UInt64?
    /// Ids below this may be in use from now on, without a segment that says so.
    public var reservingSegments: UInt64?
    /// Added to ``CatalogState/sought``; what is added as a segment is sought no more.
    public var seeking: [UInt64] = []
    /// Requests to delete entries: new ones, or known ones (by id) in their new state.
    public var puttingDeletes: [DeleteRecord] = []
    /// Ids of requests that are to be forgotten.
    public var removingDeletes: [String] = []
    /// The log of another server, which ends with it: all that was in it is in segments now.
    public var takenLog: TakenLog?
    /// Which server makes the change, where there are several: it is refused once that one is over.
    public var node: UInt64?

    public struct TakenLog: Sendable {
        public var of: UInt64
        /// Files behind `from` and up to `to`.
        public var from: UInt64
        public var to: UInt64

        public init(of: UInt64, from: UInt64, to: UInt64) {
            self.of = of
            self.from = from
            self.to = to
        }
    }

    /// What ``CatalogState/nextSegment`` is at least behind this change.
    var nextSegment: UInt64? {
        let added = adding.map(\.id).max().map { min($0, UInt64(Int64.max) - 1) + 1 }
        return [added, reservingSegments].compactMap { $0 }.max()
    }

    public init(adding: [SegmentRecord] = [], removing: [UInt64] = [], flushedLog: UInt64? = nil) {
        self.adding = adding
        self.removing = removing
        self.flushedLog = flushedLog
    }
}

extension CatalogChange {
    /// Creates the change that turns an empty catalog into a copy of `state`, without its cluster nodes.
    public init(copying state: CatalogState) {
        self.init(adding: state.segments, flushedLog: state.flushedLog)
        (reservingSegments, puttingDeletes, seeking) = (state.nextSegment, state.deletes, state.sought.sorted())
    }

    /// Whether the change is in this state, told by what it adds, else by what it takes away: for whoever made it, has not heard what became
    /// of it, and has let nobody change the catalog since.
    public func isIn(_ state: CatalogState) -> Bool {
        let segments = Set(state.segments.map(\.id))
        let deletes = Set(state.deletes)
        return adding.allSatisfy { segments.contains($0.id) } && removing.allSatisfy { !segments.contains($0) }
            && puttingDeletes.allSatisfy(deletes.contains) && removingDeletes.allSatisfy { id in !state.deletes.contains { $0.id == id } }
            && state.flushedLog >= flushedLog ?? 0 && !state.others.contains { $0.node == takenLog?.of }
    }
}

/// What became of a change.
public enum CommitOutcome: Equatable, Sendable {
    /// All of it is there, durably.
    case done
    /// Nothing of it happened, and nothing of it will.
    case refused(CatalogError)
    /// It may be there, or show later. ``Catalog/load()`` decides; nothing that belongs to the change may go before.
    case unknown(CatalogError)
}

/// Which segments exist, and what is to be deleted from them: the one place that decides. A segment that the catalog does not name does
/// not exist. All calls block.
public protocol Catalog: Sendable {
    /// What is there, durably. A commit of unknown outcome is decided by it: from now on the change is there, or never will be.
    func load() throws(CatalogError) -> CatalogState
    /// The same; nil: nothing has changed since the state with this number.
    func load(after number: UInt64) throws(CatalogError) -> CatalogState?
    /// All of the change or nothing. One that removes a segment which is not there, or adds one that is, is refused.
    func commit(_ change: CatalogChange) -> CommitOutcome
    func close()
}

extension Catalog {
    public func load(after number: UInt64) throws(CatalogError) -> CatalogState? { try load() }
}
