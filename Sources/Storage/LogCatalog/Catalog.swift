import LogModel

/// Why the catalog could not be read or changed.
public struct CatalogError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Equatable, Sendable {
        /// No space, or the medium fails: retry later.
        case unavailable
        /// The file is no catalog of ours, or is damaged.
        case corrupt
        /// The catalog or store cannot be used by this program or configuration: a newer format, another owner, a missing feature.
        case incompatible
    }

    public var kind: Kind
    public var message: String

    public init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    public var description: String { message }

    /// Returns the error for a corrupt or outdated catalog, with the remedy.
    public static func needsRebuild(_ problem: String) -> CatalogError {
        CatalogError(.corrupt, "\(problem); stop all nodes and run `sigyn catalog rebuild` (docs/how-to/recovery.md)")
    }
}

/// All that the catalog holds.
public struct CatalogState: Equatable, Sendable {
    public var segments = SegmentIndex()
    /// Write-ahead log files up to this number are in segments: replay starts behind it.
    public var flushedLog: UInt64 = 0
    /// Requests to delete entries, in the order they came.
    public var deletes: [DeleteRecord] = []
    /// Above the id of every segment there ever was: names are not used twice, since caches know objects by them.
    public var nextSegment: UInt64 = 1
    /// Segments that were missing, or could not be read, when the catalog was completed from the others: needed should they be found.
    public var sought: Set<UInt64> = []
    /// Grows with every change by another process: the journal position, or the number of external changes to a SQLite catalog.
    public var number: UInt64 = 0
    /// Which of them this one is; 0: it is alone, or over for the others.
    public var node: UInt64 = 0
    public var others: [OtherServer] = []
    /// The number of the next node to join; 0 if the catalog is not shared.
    public var nextNode: UInt64 = 0
    /// Of all nodes so far. A node that joins with its WAL in the bucket numbers its objects after it.
    public var highestFlushedLog: UInt64 = 0
    /// The newest storage format that all nodes read.
    public var format = FormatLevel.current
    public var lifecycle = Lifecycle()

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
    public var lifecycle = LifecycleChange()
    /// The change is rejected unless ``CatalogState/number`` still has this value.
    public var basedOn: UInt64?
    /// Made by a command-line tool, so a running server has to reload the catalog.
    public var isExternal = false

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
    public var nextSegment: UInt64? {
        let ids = adding.map(\.id) + lifecycle.retiring.map(\.segment)
        let afterUsed = ids.max().map { min($0, UInt64(Int64.max) - 1) + 1 }
        return [afterUsed, reservingSegments].compactMap { $0 }.max()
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
        self.init(adding: state.segments.inArrivalOrder, flushedLog: state.flushedLog)
        (reservingSegments, puttingDeletes, seeking) = (state.nextSegment, state.deletes, state.sought.sorted())
        lifecycle = LifecycleChange(copying: state.lifecycle)
    }

    /// Whether it changes nothing but the reserved ids.
    public var isEmpty: Bool {
        adding.isEmpty && removing.isEmpty && flushedLog == nil && seeking.isEmpty && puttingDeletes.isEmpty && removingDeletes.isEmpty
            && takenLog == nil && lifecycle.isEmpty
    }

    /// Removes segments together with the evidence that allows their deletion.
    public mutating func retire(_ records: [SegmentRecord], _ reason: Retirement.Reason, at time: Timestamp) {
        removing += records.map(\.id)
        lifecycle.retiring += records.map { Retirement($0, reason, at: time) }
    }

    /// Whether the change is in this state, told by what it adds, else by what it takes away: for whoever made it, has not heard what became
    /// of it, and has let nobody change the catalog since.
    public func isIn(_ state: CatalogState) -> Bool {
        if adding.isEmpty && removing.isEmpty {
            var applied = state.lifecycle
            applied.apply(lifecycle)
            if applied != state.lifecycle { return false }
        }
        let deletes = Set(state.deletes)
        return adding.allSatisfy { state.segments.contains(id: $0.id) } && removing.allSatisfy { !state.segments.contains(id: $0) }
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

    /// Throws unless the change is known to be committed.
    public func get() throws(CatalogError) {
        switch self {
        case .done: break
        case .refused(let error), .unknown(let error): throw error
        }
    }
}

/// Which segments exist, and what is to be deleted from them: the one place that decides. Queries read only the segments
/// that it names. All calls block.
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
    public func load(after number: UInt64) throws(CatalogError) -> CatalogState? {
        let state = try load()
        return state.number == number ? nil : state
    }
}

extension CatalogError {
    public static let changedConcurrently = CatalogError(.unavailable, "the catalog was changed concurrently: try again")

    public static func notThere(_ id: UInt64) -> CatalogError {
        CatalogError(.unavailable, "cannot replace segment \(id): it is not in the catalog")
    }
}
