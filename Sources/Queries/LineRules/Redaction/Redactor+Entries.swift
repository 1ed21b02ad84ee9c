import LogModel

extension Redactor {
    /// Labels belong to many entries, so only text that cannot be in them by chance counts as a copy.
    private static let labelCopyBytesMin = 12
    /// Longer text reserves memory for its matches and edits.
    private static let unreservedBytesMax = 64 << 10
    private static let workingBytesPerByte = 32

    /// Redacts the lines, metadata and labels of a push. Rows and streams keep their places, and nothing is copied unless it changes.
    ///
    /// - Parameter selection: the streams whose labels are redacted, and the rows whose lines and metadata are.
    /// - Returns: the entries that changed.
    public func apply(to entries: inout PushedEntries, in selection: EntrySelection) throws(BudgetError) -> RuleCounts {
        var columns = entries.columns
        var streams = entries.streams
        var lines = ColumnRewrite(columns.lines, ends: columns.lineEnds)
        var metadata = ColumnRewrite(columns.metadata, ends: columns.metadataEnds)
        var counts = RuleCounts()
        var meter = Meter()
        var found: [Found] = []
        for (index, stream) in entries.streams.enumerated() where selection.hasStream(index) {
            var labelCopies: [Found] = []
            var changed = RuleCounts()
            for row in stream.rows where selection.hasRow(row) {
                found.removeAll(keepingCapacity: true)
                let lineChanged = try redactLine(row, &lines, found: &found, &meter)
                let metadataChanged = isLineOnly ? false : try redactMetadata(row, &metadata, copies: found, &meter)
                if lineChanged || metadataChanged { changed.add(columns, rows: row..<row + 1) }
                for copy in found where isCopy(copy, in: stream.labels) && !labelCopies.contains(copy) { labelCopies.append(copy) }
            }
            if !isLineOnly, let labels = try redacted(stream.labels, copies: labelCopies) {
                streams[index] = PushedEntries.Stream(labels: labels, rows: stream.rows)
                counts.add(columns, rows: stream.rows)
            } else {
                counts.add(changed)
            }
        }
        // A regular expression that is interrupted finds nothing.
        try Budget.check()
        if counts.lines == 0 { return counts }
        if let result = try lines.finish() { (columns.lines, columns.lineEnds) = result }
        if let result = try metadata.finish() { (columns.metadata, columns.metadataEnds) = result }
        entries = PushedEntries(streams: streams, columns: columns)
        return counts
    }

    private func redactLine(_ row: Int, _ lines: inout ColumnRewrite, found: inout [Found], _ meter: inout Meter) throws(BudgetError)
        -> Bool
    {
        guard expression != nil || lines.hasCandidate(in: row, presets) else { return false }
        let (source, range) = (lines.source, lines.range(row))
        let memory = try Self.workingMemory(textBytes: range.count)
        defer { withExtendedLifetime(memory) {} }
        let edits = source.withUnsafeBytes { self.edits(in: $0.part(range), found: &found) }
        if edits.isEmpty { return false }
        try meter.reserve(edits.reduce(0) { $0 + $1.replacement.count } * ColumnRewrite.copies)
        try lines.replace(row) { out in source.withUnsafeBytes { MaskedText.append($0.part(range), with: edits, to: &out) } }
        return true
    }

    private func redactMetadata(_ row: Int, _ metadata: inout ColumnRewrite, copies: [Found], _ meter: inout Meter) throws(BudgetError)
        -> Bool
    {
        if metadata.source.isEmpty { return false }
        guard expression != nil || !copies.isEmpty || metadata.hasCandidate(in: row, presets) else { return false }
        let pairs = metadata.source.withUnsafeBytes { Labels(encodedUnchecked: $0.part(metadata.range(row))) }
        guard let result = try redacted(pairs, copies: copies) else { return false }
        try meter.reserve(max(0, result.encoded.count - pairs.encoded.count) * ColumnRewrite.copies)
        try metadata.replace(row) { $0 += result.encoded }
        return true
    }

    /// Returns nil if nothing changes.
    private func redacted(_ pairs: Labels, copies: [Found]) throws(BudgetError) -> Labels? {
        let hasCandidate = pairs.encoded.withUnsafeBytes { presets.nextCandidate(in: $0, from: 0) < $0.count }
        guard hasCandidate || expression != nil || !copies.isEmpty else { return nil }
        let memory = try Self.workingMemory(textBytes: pairs.encoded.count)
        defer { withExtendedLifetime(memory) {} }
        let result = redactingValues(of: pairs, copies: copies)
        return hasCandidate ? redactingNames(of: result ?? pairs) ?? result : result
    }

    private func redactingValues(of pairs: Labels, copies: [Found]) -> Labels? {
        var values: [Int: [UInt8]] = [:]
        var index = 0
        // swift-format-ignore: ReplaceForEachWithForLoop
        pairs.forEach { name, value in
            if let changed = redacted(value, name: name, copies: copies) { values[index] = changed }
            index += 1
        }
        if values.isEmpty { return nil }
        var result = Labels(reserving: pairs.encoded.count)
        index = 0
        // swift-format-ignore: ReplaceForEachWithForLoop
        pairs.forEach { name, value in
            (values[index] ?? Array(value)).withUnsafeBytes { result.append(name: name, value: $0) }
            index += 1
        }
        return result
    }

    private func isCopy(_ copy: Found, in labels: Labels) -> Bool {
        copy.bytes.count >= Self.labelCopyBytesMin && labels.encoded.withUnsafeBytes { Bytes.find(copy.bytes, in: $0) != nil }
    }

    private static func workingMemory(textBytes: Int) throws(BudgetError) -> Reservation? {
        guard textBytes > unreservedBytesMax else { return nil }
        try Budget.check()
        let memory = Budget.reservation()
        try memory.reserve(textBytes * workingBytesPerByte)
        return memory
    }
}

/// The lines or the metadata of a push while some rows are replaced, in ascending order.
private struct ColumnRewrite {
    /// Text is held decoded, in the WAL record, and compressed.
    static let copies = 3

    let source: [UInt8]
    private let sourceEnds: [UInt32]
    private var candidate = -1
    private var out: [UInt8] = []
    private var ends: [UInt32] = []

    init(_ source: [UInt8], ends: [UInt32]) {
        self.source = source
        sourceEnds = ends
    }

    func range(_ row: Int) -> Range<Int> { start(row)..<Int(sourceEnds[row]) }

    /// One search runs over the whole column, not one for each row.
    mutating func hasCandidate(in row: Int, _ presets: PresetSearch) -> Bool {
        let range = range(row)
        if candidate < range.lowerBound { candidate = source.withUnsafeBytes { presets.nextCandidate(in: $0, from: range.lowerBound) } }
        return candidate < range.upperBound || source.withUnsafeBytes { presets.matchesWholeLine(in: $0.part(range)) }
    }

    mutating func replace(_ row: Int, with write: (inout [UInt8]) -> Void) throws(BudgetError) {
        if ends.isEmpty {
            try Budget.current?.memory.reserve(source.count)
            out.reserveCapacity(source.count + source.count / 16)
            ends.reserveCapacity(sourceEnds.count)
        }
        copyRows(upTo: row)
        write(&out)
        ends.append(UInt32(truncatingIfNeeded: out.count))
    }

    /// Returns nil if no row was replaced.
    mutating func finish() throws(BudgetError) -> ([UInt8], [UInt32])? {
        if ends.isEmpty { return nil }
        copyRows(upTo: sourceEnds.count)
        guard out.count <= Int(UInt32.max) else { throw .columnOverflow }
        return (out, ends)
    }

    private func start(_ row: Int) -> Int { row == 0 ? 0 : Int(sourceEnds[row - 1]) }

    private mutating func copyRows(upTo row: Int) {
        let bytes = start(ends.count)..<start(row)
        let shift = UInt32(truncatingIfNeeded: out.count - bytes.lowerBound)
        for end in sourceEnds[ends.count..<row] { ends.append(end &+ shift) }
        out += source[bytes]
    }
}
