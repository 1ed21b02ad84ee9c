import LogModel

/// Repairs the lines, labels and metadata that validation would reject, for every protocol (decision 0112). Rows keep their
/// numbers, and what cannot be repaired is left for validation.
struct PushRepair {
    /// The metadata of the previous row, which the next one often shares.
    private struct Previous {
        var old: ArraySlice<UInt8>
        var new: Labels
        var kinds: [RepairKind]
    }

    private let limits: PushLimits
    private let context: RepairContext
    private let metadataRepair: MetadataRepair
    private let source: EntryColumns
    private var out = EntryColumns()
    private var counts = RepairCounts()
    private var previous: Previous?
    /// For the new columns.
    private let memory = Budget.reservation()

    /// - Parameter entries: with `service_name`, and with levels, which a cut could change.
    /// - Throws: 413 or 429 if the repaired push needs too much memory.
    static func apply(
        to push: inout DecodedPush, entries: PushedEntries, limits: PushLimits,
        context: RepairContext
    ) throws(APIError) {
        var repair = PushRepair(
            limits: limits, context: context,
            metadataRepair: MetadataRepair(limits: limits), source: entries.columns)
        try repair.memory.reserve(push: entries.columns.memoryBytes)
        var labelRepair: LabelRepair?
        var streams: [PushedEntries.Stream] = []
        for stream in entries.streams {
            var labels: (kept: Labels, moved: [Label])?
            if limits.rejection(of: stream.labels) != nil {
                labelRepair =
                    labelRepair ?? LabelRepair(limits: limits, selected: context.selectedLabels())
                labels = labelRepair?.repaired(stream.labels)
            }
            try repair.append(stream, movedLabels: labels?.moved)
            streams.append(labels.map { .init(labels: $0.kept, rows: stream.rows) } ?? stream)
        }
        if repair.counts.isEmpty { return }
        push.entries = PushedEntries(streams: streams, columns: repair.out)
        push.repairs.merge(repair.counts, uniquingKeysWith: +)
        push.repairMemory = PushMemory(repair.memory)
    }

    private init(
        limits: PushLimits, context: RepairContext,
        metadataRepair: MetadataRepair, source: EntryColumns
    ) {
        self.limits = limits
        self.context = context
        self.metadataRepair = metadataRepair
        self.source = source
    }

    /// - Parameter movedLabels: nil if the labels were not repaired.
    private mutating func append(_ stream: PushedEntries.Stream, movedLabels: [Label]?)
        throws(APIError)
    {
        // Once for the stream, so that the work for a row is bounded by the metadata limits.
        let moved = movedLabels.map { metadataRepair.repaired($0) ?? $0 }
        previous = nil
        for row in stream.rows {
            var (metadata, kinds) = metadata(of: row, adding: moved)
            if moved != movedLabels && !kinds.contains(.metadata) { kinds.append(.metadata) }
            var line = source.lines[source.lineRange(row)]
            if limits.cutsLines && line.count > limits.maxLineSize {
                line = LineCut.cut(Array(line), to: limits.maxLineSize)[...]
                kinds.append(.line)
            }
            let time = source.timestamps[row]
            if !kinds.isEmpty && limits.allowStructuredMetadata {
                RepairMark.add(kinds, to: &metadata)
                try reserve(metadata.encoded.count, replacing: source.metadataRange(row).count)
            }
            for kind in kinds { counts[kind, default: 0] += 1 }
            line.withUnsafeBytes { line in
                metadata.encoded.withUnsafeBytes {
                    out.append(time: time, line: line, metadata: $0)
                }
            }
        }
    }

    private mutating func metadata(of row: Int, adding moved: [Label]?) -> (Labels, [RepairKind]) {
        let old = source.metadata[source.metadataRange(row)]
        if let previous, previous.old == old { return (previous.new, previous.kinds) }
        var new = old.withUnsafeBytes { Labels(encodedUnchecked: $0) }
        var kinds: [RepairKind] = []
        if let moved {
            new = PushedLabels.make(UniqueNames.merging(moved, into: new.pairs))
            kinds.append(.labels)
        }
        let mayExceed =
            new.encoded.count > limits.metadataBytesMax || new.count > limits.metadataPairsMax
        if mayExceed, let fitting = metadataRepair.repaired(new.pairs) {
            new = PushedLabels.make(fitting)
            kinds.append(.metadata)
        }
        previous = Previous(old: old, new: new, kinds: kinds)
        return (new, kinds)
    }

    /// Moved labels are written to each row: a small request must not become a large one.
    private func reserve(_ bytes: Int, replacing old: Int) throws(APIError) {
        let limit = min(context.metadataBytesMax, Int(UInt32.max) - source.metadata.count)
        guard out.metadata.count + bytes <= limit else {
            throw APIError(
                413,
                "push body too large: its repaired entries have more than \(limit) bytes of structured metadata; send smaller batches"
            )
        }
        // Metadata exists up to three times: here, in the WAL record, and compressed.
        if bytes > old { try memory.reserve(push: 3 * (bytes - old)) }
    }
}
