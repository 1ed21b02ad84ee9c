import LogModel
import LogScan

/// Selects the unflushed rows that may be errors, by their levels, words and statuses.
struct ErrorCandidates {
    private enum Verdict { case harmless, decidedByLine, kept }

    private let wanted: WantedErrors
    private var levels: MetadataDictionary
    /// By the code of a level and a status: the verdict if a row has no other metadata, and their size.
    private var verdicts: [(verdict: Verdict, bytes: Int)] = []
    private var kept: [UInt32] = []
    private var decidedByLine: [UInt32] = []
    /// The size of the lines that were not copied.
    private(set) var omittedBytes = 0

    init(_ wanted: WantedErrors) {
        self.wanted = wanted
        levels = MetadataDictionary(
            names: Set([ErrorIndex.levelName] + wanted.failures.metadataNames))
    }

    /// Appends rows without their metadata. Those that cannot be errors may get an empty line.
    ///
    /// - Parameter isLevelHidden: a stream label has its name.
    mutating func copy(
        _ rows: Range<Int>, of chunk: EntryColumns, isLevelHidden: Bool,
        to columns: inout EntryColumns
    ) throws(StorageError) {
        columns.timestamps += chunk.timestamps[rows]
        try chunk.metadata.withBytes { (metadata) throws(StorageError) in
            func pairs(_ row: Int) -> UnsafeRawBufferPointer {
                UnsafeRawBufferPointer(rebasing: metadata[chunk.metadataRange(row)])
            }
            var rest = rows
            while let first = rest.first {
                let shared = pairs(first)
                let alike = rest.prefix { ByteOrder.areEqual(pairs($0), shared) }
                let verdict = isLevelHidden ? .kept : try verdict(on: shared)
                appendRows(alike, of: chunk, verdict, to: &columns)
                rest = alike.upperBound..<rest.upperBound
            }
        }
    }

    /// Narrows the selection of the batch that has the copied rows.
    func select(in batch: inout LogBatch) {
        let found = LineSearch.rows(batch, holding: wanted.words, of: decidedByLine)
        let rows = RowLists.union(kept, found ?? decidedByLine)
        batch.selection = batch.selection.map { RowLists.intersection($0, rows) } ?? rows
    }

    private mutating func verdict(on pairs: UnsafeRawBufferPointer) throws(StorageError) -> Verdict
    {
        let code = Int(try levels.code(of: pairs))
        while verdicts.count <= code {
            let set = levels.sets[verdicts.count]
            let level = set.first { $0.name == ErrorIndex.levelName }?.value ?? ""
            var verdict = Verdict.kept
            if wanted.harmlessLevels.contains(level) { verdict = .harmless }
            if wanted.openLevels.contains(level) { verdict = .decidedByLine }
            for label in set where label.name != ErrorIndex.levelName {
                let bytes = Array(label.value.utf8)
                let mayFail = bytes.withUnsafeBytes(wanted.failures.mayFailByValue)
                // The words of errors are also looked for in metadata.
                if mayFail || verdict == .decidedByLine { verdict = .kept }
            }
            verdicts.append((verdict, MetadataCodec.encode(set).count))
        }
        let (verdict, bytes) = verdicts[code]
        return verdict == .decidedByLine && pairs.count != bytes ? .kept : verdict
    }

    /// Keeps the rows that may be failures, and applies the verdict to the others.
    private mutating func appendRows(
        _ rows: Range<Int>, of chunk: EntryColumns, _ verdict: Verdict,
        to columns: inout EntryColumns
    ) {
        var start = rows.lowerBound
        let mayFail = wanted.failures.mayFailByLine
        chunk.lines.withUnsafeBytes { lines in
            if verdict == .kept { return }
            for row in rows
            where mayFail(UnsafeRawBufferPointer(rebasing: lines[chunk.lineRange(row)])) {
                appendLines(start..<row, of: chunk, verdict, to: &columns)
                appendLines(row..<row + 1, of: chunk, .kept, to: &columns)
                start = row + 1
            }
        }
        appendLines(start..<rows.upperBound, of: chunk, verdict, to: &columns)
    }

    private mutating func appendLines(
        _ rows: Range<Int>, of chunk: EntryColumns, _ verdict: Verdict,
        to columns: inout EntryColumns
    ) {
        if rows.isEmpty { return }
        let start = chunk.lineRange(rows.lowerBound).lowerBound
        let bytes = start..<Int(chunk.lineEnds[rows.upperBound - 1])
        let numbers = UInt32(columns.lineEnds.count)..<UInt32(columns.lineEnds.count + rows.count)
        let end = UInt32(columns.lines.count)
        switch verdict {
        case .harmless:
            columns.lineEnds += repeatElement(end, count: rows.count)
            omittedBytes += bytes.count
            return
        case .decidedByLine: decidedByLine += numbers
        case .kept: kept += numbers
        }
        let shift = end &- UInt32(start)
        columns.lines += chunk.lines[bytes]
        columns.lineEnds += chunk.lineEnds[rows].lazy.map { $0 &+ shift }
    }
}
