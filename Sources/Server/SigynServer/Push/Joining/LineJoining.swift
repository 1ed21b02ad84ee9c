import HTTPServer
import IngestRules
import LogModel
import LogParsing
import LogScan
import LokiAPI
import ServerConfig
import TenantData

/// Joins the lines of a push with each other, and with the stored entries that they continue
/// (decision 0101).
struct LineJoining: Sendable {
    typealias Effects = [IngestRuleSet.Effect]

    /// Applies if lines may have any size.
    private static let entryBytesMax = 1 << 20
    private static let uncutBytesMax = 16 << 20
    /// An entry that a push continues began at most this long before, and is among so many rows.
    private static let lookBack = 10 * Timestamp.nanosecondsPerSecond
    private static let rowsBefore = 256
    /// Applies if no entry began in that time, as within a trace that is written slowly.
    private static let longLookBack = 300 * Timestamp.nanosecondsPerSecond
    /// A stream with several writers has more stored rows than the push in the same time.
    private static let spareRows = 10_000

    let neighbours: StoredNeighbours
    let traceTimes: TraceTimes
    let repairs: IntakeRepairs

    /// - Returns: what the tenant's masks did to the lines before they were joined.
    /// - Throws: if the push's budget is exhausted.
    func apply(
        to push: inout DecodedPush, of origin: PushOrigin, by identity: Identity,
        limits: TenantLimits
    )
        async throws(APIError) -> Effects
    {
        Self.removeTags(from: &push.entries)
        let wish = origin.request.header(JoinHeader.name)
        guard limits.validator.limits.joinLines, wish != "false", !origin.isImport else {
            return []
        }
        let joiner = Self.joiner(for: limits)
        let (alone, effects) = try Self.join(push.entries, with: joiner, limits)
        var options = PushNeighbours.Options(bytesMax: joiner.bytesMax)
        options.movesCoarseTimes = push.movesCoarseTimes
        options.continuesEntries = wish == "true"
        let rules = limits.ingestRules
        if rules.redacts { options.endsWithMask = { rules.endsWithMask($0) } }
        // Without metadata, a stored entry does not say which lines it has.
        if joiner.addsMetadata,
            let (mixed, stored) = try await addNeighbours(
                to: push.entries, alone, options, origin.tenant, identity, limits)
        {
            let (outcome, effects) = try Self.join(
                mixed.entries, unfinishedRows: mixed.unfinishedRows, with: joiner, limits)
            let completion = mixed.completion(of: outcome.joined) { stream, row in
                StoredNeighbours.reference(ofRow: row, in: stored[stream, default: EntryColumns()])
            }
            push.entries = completion.entries
            push.items?.joinRows(completion.rows, count: completion.entries.count)
            return effects
        }
        guard let joined = alone.joined else { return [] }
        push.entries = joined.entries
        push.items?.joinRows(joined.rows, count: joined.entries.count)
        return effects
    }

    private static func joiner(for limits: TenantLimits) -> PushJoiner {
        let lineBytesMax = limits.validator.limits.maxLineSize
        var bytesMax = lineBytesMax > 0 ? lineBytesMax : entryBytesMax
        // A mask can be longer than its text, and must not get a joined entry cut or rejected.
        if limits.ingestRules.redacts { bytesMax /= 2 }
        var joiner = PushJoiner(bytesMax: bytesMax)
        // The repair then cuts it like any other line, which keeps its fields.
        if limits.validator.limits.cutsLines {
            joiner.lineBytesMax = max(lineBytesMax, uncutBytesMax)
        }
        joiner.addsMetadata = limits.validator.limits.allowStructuredMetadata
        joiner.levelFields = limits.validator.levelFields
        return joiner
    }

    private static func join(
        _ entries: PushedEntries, unfinishedRows: Set<Int> = [], with joiner: PushJoiner,
        _ limits: TenantLimits
    ) throws(APIError) -> (PushJoiner.Outcome, Effects) {
        var effects: Effects = []
        let outcome = try joiner.join(entries, unfinishedRows: unfinishedRows) {
            (lines: inout PushedEntries, rows: [Bool]) throws(APIError) in
            effects = try limits.ingestRules.mask(&lines, rows: rows, validator: limits.validator)
        }
        // An interrupted regular expression would make a retry differ.
        do throws(BudgetError) { try Budget.check() } catch { throw APIError(push: error) }
        return (outcome, effects)
    }

    /// Also returns the rows of each stream as they are stored; nil if none concerns the push.
    private func addNeighbours(
        to entries: PushedEntries, _ alone: PushJoiner.Outcome, _ options: PushNeighbours.Options,
        _ tenant: String, _ identity: Identity, _ limits: TenantLimits
    ) async throws(APIError) -> (PushNeighbours, [Int: EntryColumns])? {
        let open = options.continuesEntries ? Set(entries.streams.indices) : alone.openStreams
        let near = traceTimes.streamsNearTraces(in: entries, open: open, tenant: tenant)
        if near.isEmpty { return nil }
        let masked = try limits.masked(entries)
        let streams = repairs.storedLabels(
            of: near, in: masked, tenant: tenant, identity: identity, limits: limits)
        let requests = streams.flatMap {
            Self.requests(
                for: $0.stored.labels,
                at: masked.columns.timestamps[masked.streams[$0.position].rows])
        }
        let found = await neighbours.rows(
            for: requests, tenant: tenant, lookBacks: [Self.longLookBack]
        ) { request, rows in
            !request.isMultiple(of: 2) || !rows.isEmpty
                || !open.contains(streams[request / 2].position)
        }
        guard let found else { return nil }
        var stored: [Int: EntryColumns] = [:]
        var sent: [Int: EntryColumns] = [:]
        for (number, stream) in streams.enumerated() {
            var rows = found[2 * number]
            rows.append(contentsOf: found[2 * number + 1])
            stored[stream.position] = rows
            sent[stream.position] = stream.stored.unrepaired(rows)
        }
        let mixed = PushNeighbours(
            entries, masked: masked, entryRows: alone.joined?.rows, stored: sent, options: options)
        return mixed.map { ($0, stored) }
    }

    /// Returns a request for the rows before those of a stream, and one for the rows among them.
    private static func requests(for labels: Labels, at times: ArraySlice<Timestamp>)
        -> [StoredNeighbours.Request]
    {
        let first = times.min() ?? 0
        let end = (times.max() ?? 0).saturatingAdd(PushJoiner.gapNanosecondsMax)
        return [
            StoredNeighbours.Request(
                labels: labels,
                time: TimeRange(start: first.saturatingSubtract(lookBack), end: first),
                limit: RowDemand.Limit(rows: rowsBefore, isNewestFirst: true)),
            StoredNeighbours.Request(
                labels: labels, time: TimeRange(start: first, end: end),
                limit: RowDemand.Limit(rows: 2 * times.count + spareRows, isNewestFirst: false)),
        ]
    }

    /// With a tag of its own, a sender could hide stored entries.
    private static func removeTags(from entries: inout PushedEntries) {
        guard entries.columns.metadata.withUnsafeBytes(JoinTag.mayBe) else { return }
        var encoded: [UInt8] = []
        var ends: [UInt32] = []
        for row in 0..<entries.count {
            var metadata = entries.columns.metadata(ofRow: row)
            JoinTag.remove(from: &metadata)
            encoded += metadata.encoded
            ends.append(UInt32(encoded.count))
        }
        entries.setMetadata(encoded, ends: ends)
    }
}
