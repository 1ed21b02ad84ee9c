import JSONCoding
import LogCatalog
import Migrations

/// What the entries of a journal up to a number come to. A value: writers ask it before they put, readers when they fold.
public struct JournalState: Equatable, Sendable {
    public struct Node: Equatable, Codable, Sendable {
        private enum CodingKeys: String, CodingKey {
            case sequence = "seq"
            case log, address, keepsLog, about, since
        }

        /// Of its last change.
        var sequence: UInt64 = 0
        /// Files of its log up to this number are in segments.
        var log: UInt64 = 0
        /// Where it answers others.
        @OmitEmpty var address = ""
        /// Its log lies on its own disk.
        @OmitEmpty public var keepsLog = false
        public var about: String
        /// When it began.
        @OmitEmpty public var since: String
        /// Its members are stored next to the others.
        public var abilities = NodeAbilities()
    }

    public internal(set) var number: UInt64 = 0
    public internal(set) var nextNode: UInt64 = 1
    public internal(set) var format = FormatLevel.current
    public var lifecycle = Lifecycle()
    /// The first node number after the last rebuild, or 0. Earlier nodes are fenced: they are listed only until their WAL is recovered.
    public internal(set) var epoch: UInt64 = 0
    /// The id of the last entry that was not empty.
    var lastEntry: UInt64 = 0
    /// No segment that there was is of a later file of any node's log, but for flushes that were cut off: a new node's log begins behind it.
    var log: UInt64 = 0
    public internal(set) var nodes: [UInt64: Node] = [:]
    var segments = SegmentIndex()
    var deletes: [String: DeleteRecord] = [:]
    /// The last entry that has ended a redaction request, whose secret is in what precedes it; or 0.
    var purgeBefore: UInt64 = 0
    var sought: Set<UInt64> = []
    var groups: [RuleGroupRecord.Key: RuleGroupRecord] = [:]
    var memories: [RuleGroupRecord.Key: String] = [:]
    var records: [CatalogRecord.Key: CatalogRecord] = [:]
    public internal(set) var isClosed = false

    public var segmentCount: Int { segments.count }

    public init() {}

    /// What a single server has had so far.
    public init(_ catalog: CatalogState, rules: RuleState) {
        segments = catalog.segments
        deletes = Dictionary(catalog.deletes.map { ($0.id, $0) }) { $1 }
        sought = catalog.sought
        lifecycle = catalog.lifecycle
        log = catalog.flushedLog
        groups = Dictionary(rules.groups.map { ($0.key, $0) }) { $1 }
        memories = rules.memories
        records = rules.records
        // Behind all ids that there were.
        nextNode = OtherServer.node(ofSegment: catalog.nextSegment) + 1
    }

    /// Why the change does not fit; nil: it does.
    func objection(to entry: JournalEntry) -> String? {
        if isClosed && entry.begin != nil { return "the shared catalog was exported: run `sigyn catalog move` to use it again" }
        if entry.format < format || (format >= .lifecycle && entry.previous != lastEntry) {
            return "the preceding entry is a different one"
        }
        if entry.format > format && !entry.isFencing && !allNodesRead(entry.format) {
            return "a node does not read format \(entry.format.rawValue)"
        }
        if entry.node > 0 {
            guard let node = nodes[entry.node], entry.node >= epoch else { return "node \(entry.node) was declared dead, or has left" }
            if entry.sequence <= node.sequence { return "change \(entry.sequence) of node \(entry.node) is already committed" }
        }
        if let begin = entry.begin {
            if begin.node != nextNode { return "\(begin.node) is not the next node ID" }
            if let former = begin.continues, nodes[former] == nil { return "there is no node \(former) to resume from" }
        }
        if let end = entry.end, nodes[end] == nil { return "there is no node \(end); `sigyn catalog show` lists the nodes" }
        if let log = entry.log, nodes[log.of]?.log != log.from { return "the WAL position of node \(log.of) is not \(log.from)" }
        for id in entry.removing where !segments.contains(id: id) { return "cannot replace segment \(id): it is not in the catalog" }
        for record in entry.adding where segments.contains(id: record.id) { return "the catalog already has segment \(record.id)" }
        return nil
    }

    /// Returns a join or flush that an earlier state has and this one lacks, or nil. A rebuild in between may reset both.
    func lostChange(of earlier: JournalState) -> String? {
        guard epoch <= earlier.epoch else { return nil }
        if nextNode < earlier.nextNode { return "node \(nextNode)" }
        return nodes.filter { $0.value.log < earlier.nodes[$0.key]?.log ?? 0 }.keys.min().map { "a flush of node \($0)" }
    }

    /// Returns whether a node has joined and ended since the last rebuild. An earlier number may be one that the rebuild has skipped.
    public func hasRecordedEnd(of node: UInt64) -> Bool { node >= epoch && node < nextNode && nodes[node] == nil }

    /// The nodes that can still commit. The others are listed only until their WAL is recovered.
    private var writers: [UInt64: Node] {
        nodes.filter { $0.key >= epoch && $0.value.abilities.format >= format.rawValue }
    }

    func allNodesRead(_ level: FormatLevel) -> Bool { nodes.values.allSatisfy { $0.abilities.format >= level.rawValue } }

    /// Whether the level is one that this release does not write, and listed nodes keep it from rising.
    public var isHeldByEarlierRelease: Bool { format < .oldestWritten && !allNodesRead(.current) }

    /// Returns a running node that cannot read a kind of record that must be understood.
    public func node(unableToRead kind: String, version: Int) -> UInt64? {
        writers.filter { $0.value.abilities.records[kind, default: 0] < version }.keys.min()
    }

    /// Returns why this release cannot write the entry yet: another node would misread it, or stop.
    func objection(toWriting entry: JournalEntry) -> String? {
        if entry.format < .oldestWritten {
            return "the catalog still has the format of an earlier release: stop all nodes, and start an upgraded one"
        }
        for record in entry.rows.encoded().records.sorted where record.mustUnderstand {
            guard let node = node(unableToRead: record.key.kind, version: record.version) else { continue }
            return "cannot store \(record.summary), until node \(node) is upgraded"
        }
        return nil
    }

    /// Applies the next entry; nil is an empty one, which only takes its number.
    ///
    /// - Throws: ``CatalogError`` if the entry does not fit. Its writer has checked that it does, so the journal is damaged.
    mutating func apply(_ entry: JournalEntry?) throws(CatalogError) {
        if let entry {
            if let objection = objection(to: entry) {
                throw .needsRebuild("entry \(number + 1) of the shared catalog is inconsistent with earlier ones (\(objection))")
            }
            applyUnchecked(entry)
        }
        number += 1
    }

    mutating func applyUnchecked(_ entry: JournalEntry) {
        (format, lastEntry) = (max(format, entry.format), entry.id)
        lifecycle.apply(entry.lifecycle)
        if entry.node > 0 { nodes[entry.node]?.sequence = entry.sequence }
        if let begin = entry.begin {
            var node = Node(log: begin.log ?? log, address: begin.address, keepsLog: begin.keepsLog, about: begin.about, since: entry.at)
            node.abilities = begin.abilities
            if let former = begin.continues.flatMap({ nodes.removeValue(forKey: $0) }) { node.log = max(former.log, begin.log ?? 0) }
            nodes[begin.node] = node
            nextNode = max(nextNode, begin.node &+ 1)
        }
        if let flushed = entry.log {
            nodes[flushed.of]?.log = flushed.to
            log = max(log, flushed.to)
        }
        if let end = entry.end, let node = nodes.removeValue(forKey: end), !node.keepsLog { lifecycle.endedWALs[end] = node.log }
        segments.remove(entry.removing)
        for record in entry.adding { segments.insert(record) }
        sought.formUnion(entry.seeking)
        sought.subtract(entry.adding.map(\.id))
        if endsErasure(entry) { purgeBefore = number + 1 }
        for record in entry.puttingDeletes { deletes[record.id] = record }
        for id in entry.removingDeletes { deletes[id] = nil }
        for record in entry.rules.putting { groups[record.key] = record }
        for key in entry.rules.removing { (groups[key], memories[key]) = (nil, nil) }
        for (key, text) in entry.rules.remembering { memories[key] = text.isEmpty ? nil : text }
        entry.rules.records.apply(to: &records)
        for (key, edit) in entry.stateEdits {
            memories[key] = memories[key].flatMap(edit.applied)
            // Up to 0.6.0, records were rule state. An edit cannot be converted without the text that it changes.
            guard let migrated = MigratedRecord(ruleState: key.name, namespace: key.namespace, tenant: key.tenant),
                let record = records[CatalogRecord.Key(kind: migrated.kind, tenant: migrated.tenant, id: migrated.id)]
            else { continue }
            if let body = edit.applied(to: record.body) { records[record.key]?.body = body } else { records[record.key] = nil }
        }
        if entry.isClosing { isClosed = true }
    }

    /// What the store of a node needs to know.
    public func catalog(of node: UInt64) -> CatalogState {
        var state = CatalogState()
        state.segments = segments
        state.deletes = deletes.values.sorted { ($0.created, $0.id) < ($1.created, $1.id) }
        state.sought = sought
        state.flushedLog = nodes[node]?.log ?? log
        let first = node * OtherServer.segmentsMax + 1
        let last = segments.highestID(in: first..<first + OtherServer.segmentsMax)
        state.nextSegment = last.map { $0 + 1 } ?? first
        state.number = number
        state.highestFlushedLog = log
        state.node = nodes[node] == nil || node < epoch ? 0 : node
        (state.nextNode, state.format, state.lifecycle) = (nextNode, format, lifecycle)
        state.others = nodes.lazy.filter { $0.key != node }.sorted { $0.key < $1.key }.map { number, other in
            OtherServer(
                node: number, address: other.address, flushedLog: other.log, keepsLog: other.keepsLog, isFenced: number < epoch)
        }
        return state
    }

    public var rules: RuleState {
        var state = RuleState()
        state.groups = groups.values.sorted { $0.key < $1.key }
        state.memories = memories
        state.records = records
        return state
    }
}
