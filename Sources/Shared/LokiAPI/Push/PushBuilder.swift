import LogModel

/// Collects what a decoder reads: entries of the stream at hand, then the stream's labels; equal label sets become one stream.
struct PushBuilder {
    private var push = DecodedPush()
    /// Streams in the body, also those without labels or entries: a push without any is refused.
    private(set) var streamsSeen = 0
    private var columns = EntryColumns()
    private var streams: [PushedEntries.Stream] = []
    /// By stream the number of its labels among those that differ.
    private var numbers: [Int] = []
    /// By that number the first stream that has them.
    private var firsts: [Int] = []
    private var index = HashIndex()
    var metadata: MetadataRow
    /// See ``PushDecodeOptions/repairs``.
    let repairs: Bool
    private let marksRepairs: Bool
    /// The rows that the decoder has corrected.
    private var repairedRows: [RepairKind: [Range<Int>]] = [:]
    /// The rows whose time had no zone, ascending.
    private var localTimeRows: [Int] = []
    /// Its rows are those that were appended.
    var items: PushItems?
    /// Bytes of metadata that all entries together may take.
    var metadataBytesMax = Int.max
    private var metadataBytes = 0
    /// The reservation becomes part of the push.
    private var meter: Meter
    /// Per entry: its columns, detected level and copy in the WAL record.
    private static let rowBytes = 96

    /// - Parameter bodyBytes: lines take no more, and mostly not much less.
    init(bodyBytes: Int = 0, options: PushDecodeOptions = PushDecodeOptions()) {
        (repairs, marksRepairs) = (options.repairs, options.marksRepairs)
        metadata = MetadataRow(keepsCollisions: options.repairs)
        // Untouched capacity is not resident; it is reserved as it fills.
        columns.reserve(rows: 0, bytes: bodyBytes)
        let memory = Budget.reservation()
        (push.memory, meter) = (PushMemory(memory), Meter(memory))
    }

    /// Reserves memory that a decoder is about to allocate.
    @inline(__always)
    mutating func reserve(_ bytes: Int) throws(APIError) {
        do throws(BudgetError) { try meter.reserve(bytes) } catch { throw APIError(push: error) }
    }

    private var openRows: Range<Int> { (streams.last?.rows.upperBound ?? 0)..<columns.count }

    /// Adds one entry with the pairs that `metadata` holds, and clears them.
    ///
    /// - Throws: 413 when the push would hold more than 4 GiB of lines, which columns cannot address.
    @inline(__always)
    mutating func append(time: Timestamp, line: UnsafeRawBufferPointer, hasMetadata: Bool) throws(APIError) {
        try room(columns.lines.count, line.count)
        // Lines and metadata exist up to three times: decoded, in the WAL record, and compressed.
        try reserve(Self.rowBytes + line.count * 5 / 2)
        if hasMetadata {
            metadata.encode()
            if metadata.hasCollision { markNextRow(as: .metadataName) }
            try reserve(3 * metadata.encoded.count)
            try room(columns.metadata.count, metadata.encoded.count)
            metadataBytes += metadata.encoded.count
            if metadataBytes > metadataBytesMax { throw Self.expandsTooFar(metadataBytesMax) }
            metadata.encoded.withUnsafeBytes { columns.append(time: time, line: line, metadata: $0) }
            metadata.clear()
        } else {
            columns.append(time: time, line: line, metadata: UnsafeRawBufferPointer(start: nil, count: 0))
        }
    }

    mutating func markNextRow(as kind: RepairKind) {
        repairedRows[kind, default: []].append(columns.count..<columns.count + 1)
    }

    mutating func noteLocalTimeOfNextRow() { localTimeRows.append(columns.count) }

    /// Ends the stream at hand as its labels say.
    mutating func endStream(_ labels: StreamLabels) throws(APIError) {
        switch labels {
        case .valid(let labels): try endStream(labels)
        case .corrected(let labels):
            try reserve(Self.rowBytes * openRows.count)
            repairedRows[.labelName, default: []].append(openRows)
            try endStream(labels)
        case .refused(let reason): try endStream(refusedFor: reason)
        }
    }

    /// Ends the stream at hand.
    mutating func endStream(_ labels: Labels) throws(APIError) {
        streamsSeen += 1
        if openRows.isEmpty { return }
        // Some clients send a stream for each line.
        if let last = streams.indices.last, streams[last].labels == labels {
            streams[last].rows = streams[last].rows.lowerBound..<columns.count
            return
        }
        try reserve(3 * labels.memoryBytes + 160)
        let stream = PushedEntries.Stream(labels: labels, rows: openRows)
        let number = index.number(stream.hash) { streams[firsts[$0]].labels == labels } ?? firsts.count
        if number == firsts.count {
            index.add(stream.hash)
            firsts.append(streams.count)
        }
        streams.append(stream)
        numbers.append(number)
    }

    /// Ends the stream at hand without keeping its entries.
    ///
    /// - Parameter entriesMin: for a stream that was not read to its end.
    mutating func endStream(refusedFor reason: String, entriesMin: Int = 0) throws(APIError) {
        streamsSeen += 1
        if openRows.isEmpty && entriesMin == 0 { return }
        try reserve(reason.utf8.count + 64)
        push.refusals.append(reason)
        push.refusedEntries += max(entriesMin, openRows.count)
        // With repairs, a label name that is given twice refuses nothing.
        if repairs { push.refusalReason = .invalidStream }
        let end = openRows.lowerBound
        for kind in RepairKind.allCases {
            while let last = repairedRows[kind]?.last, last.lowerBound >= end { repairedRows[kind]?.removeLast() }
        }
        columns.keepFirst(end)
        metadata.clear()
    }

    /// The push; the builder is of no use afterwards.
    ///
    /// - Parameter packed: the lines of all entries that were appended.
    mutating func finish(packed: PackedLines? = nil) -> DecodedPush {
        markRepairedRows()
        if !localTimeRows.isEmpty { push.hasLocalTime = Array(repeating: false, count: columns.count) }
        for row in localTimeRows { push.hasLocalTime[row] = true }
        columns.trim()
        push.entries = PushedEntries(streams: streams, columns: columns, packed: packed?.starts.count == columns.count ? packed : nil)
        if firsts.count < streams.count {
            let order = streams.indices.sorted { (numbers[$0], $0) < (numbers[$1], $1) }
            push.entries = together(order)
            if !localTimeRows.isEmpty { push.hasLocalTime = order.flatMap { push.hasLocalTime[streams[$0].rows] } }
            if let byRow = items?.byRow {
                let ordered = order.flatMap { byRow[streams[$0].rows] }
                items?.byRow = ordered
            }
        }
        push.items = items
        return push
    }

    private mutating func markRepairedRows() {
        for (kind, ranges) in repairedRows {
            let rows = Set(ranges.joined())
            if rows.isEmpty { continue }
            push.repairs[kind] = rows.count
            if marksRepairs { columns.mark(as: kind) { rows.contains($0) ? Labels() : nil } }
        }
    }

    /// Rows of equal labels side by side, in the order in which the labels came first.
    private func together(_ order: [Int]) -> PushedEntries {
        var all = EntryColumns()
        all.reserve(rows: columns.count, bytes: columns.lines.count)
        var grouped: [PushedEntries.Stream] = []
        for at in order {
            let start = all.count
            all.append(columns, rows: streams[at].rows)
            if numbers[at] < grouped.count {
                grouped[numbers[at]].rows = grouped[numbers[at]].rows.lowerBound..<all.count
            } else {
                grouped.append(streams[at])
                grouped[numbers[at]].rows = start..<all.count
            }
        }
        return PushedEntries(streams: grouped, columns: all)
    }

    static func expandsTooFar(_ limit: Int) -> APIError {
        APIError(
            413,
            "resource and scope attributes expand to more than \(limit) bytes of labels or structured metadata; send smaller batches")
    }

    @inline(__always)
    private func room(_ held: Int, _ more: Int) throws(APIError) {
        // Ends are UInt32, and the varints in front of names and values are part of what is added.
        if held + more > Int(UInt32.max) {
            throw APIError(413, "push body too large: it holds more than 4 GiB of lines or metadata; send smaller batches")
        }
    }
}
