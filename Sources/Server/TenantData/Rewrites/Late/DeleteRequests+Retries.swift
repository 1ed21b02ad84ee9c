import IngestRules
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import ServerConfig

/// Recognizes the retry of an entry that is rewritten, or soon will be. Queries would take the two
/// forms for two entries. All calls block.
extension DeleteRequests {
    /// Returns the rows that are stored in any form, on any node.
    func retries(among entries: PushedEntries, received: ReceivedPush?, tenant: String) throws
        -> Set<UInt32>
    {
        // In an internal stream, an entry replaces those of its timestamp.
        guard InternalTenant.owner(of: tenant) == tenant else { return [] }
        var retries = Set<UInt32>()
        for (key, ranges) in try rangesToSearch(entries, isAltered: received != nil, tenant) {
            let tag = RedactionTag(key: key)
            let times = Set(ranges.flatMap { entries.columns.timestamps.filter($0.contains) })
            // An ingest rule may have changed labels.
            let matchers = received == nil ? entries.commonMatchers : []
            var known = try identities(at: times, matching: matchers, tag, tenant)
            known.formUnion(ledger?.erased(of: tenant) ?? [])
            if known.isEmpty { continue }
            func knownRows(_ pushed: PushedEntries) -> Set<UInt32> {
                pushed.rows { known.contains(pushed.identity(ofRow: $0, in: $1, tag)) }
            }
            let changedSince = try received?.hashesOfRetries(tag, storedRows: knownRows) ?? []
            known.formUnion(changedSince.map(PushedEntries.identity))
            retries.formUnion(knownRows(entries))
        }
        return retries
    }

    /// Returns the ranges of the rewrites that may concern a push, by the key of their tags.
    ///
    /// - Parameter isAltered: an ingest rule has masked text, which a stored copy may still have.
    private func rangesToSearch(_ entries: PushedEntries, isAltered: Bool, _ tenant: String) throws
        -> [[UInt8]: [TimeRange]]
    {
        func mayChange(_ rewrite: Rewrite) throws -> Bool {
            if isAltered { return true }
            var edited = entries
            _ = try Budget.forOneBlock {
                try rewrite.apply(to: &edited, tag: RedactionTag(key: [0]))
            }
            return edited != entries
        }
        var ranges: [[UInt8]: [TimeRange]] = [:]
        for redaction in redactions(tenant) where entries.hasEntries(in: redaction.time) {
            let hasStream = entries.streams.contains { redaction.streams.matches($0.labels) }
            guard hasStream, try redaction.pending.map(\.rewrite).map(mayChange) != false else {
                continue
            }
            ranges[redaction.key, default: []].append(redaction.time)
        }
        guard let ageRules else { return ranges }
        for rewrite in ageRules.approaching(tenant) where entries.hasEntries(in: rewrite.time) {
            guard try mayChange(rewrite) else { continue }
            let key = Array(try ageRules.ledger.key(of: tenant).utf8)
            ranges[key, default: []].append(rewrite.time)
        }
        return ranges
    }

    /// Returns those of the stored entries, both as they are and as they were before a mask.
    private func identities(
        at times: Set<Timestamp>, matching matchers: [Matcher], _ tag: RedactionTag,
        _ tenant: String
    ) throws -> Set<String> {
        guard let first = times.min(), let last = times.max() else { return [] }
        let all = try Tombstone(
            LogQuery(matchers: matchers), time: TimeRange(first: first, last: last))
        let demand = RowDemand(matchers, in: all.time, .lines)
        let peers = store.cluster.catchUp(tenant: tenant, demand: demand)
        if let failure = peers.failure { throw failure }
        let snapshot = store.snapshot(tenant: tenant, peers: peers)
        var identities = Set<String>()
        for ofDay in Dictionary(grouping: times.sorted(), by: UTCDay.number).values {
            let range = TimeRange(first: ofDay[0], last: ofDay[ofDay.count - 1])
            try all.forEachEntries(in: snapshot, within: range, at: ofDay) { found in
                for stream in found.streams {
                    for row in stream.rows where times.contains(found.columns.timestamps[row]) {
                        identities.insert(found.identity(ofRow: row, in: stream, tag))
                        if let original = found.originalIdentity(ofRow: row) {
                            identities.insert(original)
                        }
                    }
                }
                return true
            }
        }
        return identities
    }

    /// Records the masked entries that are about to be erased, if their retries could not be masked.
    func keepTags(
        coveredBy tombstones: [Tombstone], in snapshot: any LogSnapshot, of tenant: String
    )
        throws
    {
        let isTagged = Stage.labelFilter(.string(Matcher(RedactionTag.name, .notEqual, "")))
        var found: [String] = []
        for redaction in redactions(tenant) where !redaction.masksLateEntries {
            for tombstone in tombstones {
                var query = tombstone.query
                query.matchers += redaction.shownMatchers
                query.stages.insert(isTagged, at: 0)
                let masked = try Tombstone(query, time: tombstone.time)
                try masked.forEachEntries(in: snapshot, within: redaction.time) { entries in
                    found += (0..<entries.count).compactMap(entries.originalIdentity)
                    return found.count < RewriteLedger.erasedMax
                }
            }
        }
        try ledger?.addErased(of: tenant, found)
    }
}

extension PushedEntries {
    func hasEntries(in time: TimeRange) -> Bool {
        columns.timestamps.contains(where: time.contains)
    }

    /// Matches the labels that all streams have.
    fileprivate var commonMatchers: [Matcher] {
        let pairs = streams.first?.labels.pairs ?? []
        let common = pairs.filter { pair in
            streams.allSatisfy { $0.labels[pair.name] == pair.value }
        }
        return common.map { Matcher($0.name, .equal, $0.value) }
    }

    fileprivate static func identity(time: Timestamp, hash: String) -> String {
        hash + String(time, radix: 36)
    }

    fileprivate func identity(ofRow row: Int, in stream: Stream, _ tag: RedactionTag) -> String {
        let hash = tag.hash(ofRow: row, in: columns, labels: stream.labels)
        return Self.identity(time: columns.timestamps[row], hash: hash)
    }

    /// Returns nil unless the entry is masked.
    fileprivate func originalIdentity(ofRow row: Int) -> String? {
        let hash = RedactionTag.parts(ofRow: row, in: columns).first
        return hash.map { Self.identity(time: columns.timestamps[row], hash: $0) }
    }
}
