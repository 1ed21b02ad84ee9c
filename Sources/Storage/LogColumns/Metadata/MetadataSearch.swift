import LogModel
import LogScan

/// Finds the rows of a block with a metadata value that holds some factors, whatever its name.
public enum MetadataSearch {
    private static let excludedName = SegmentSummary.excludedName

    /// - Parameter search: over the block's metadata texts.
    public static func rows(holding factors: LineFactors, of rows: RowBits, in search: inout ColumnSearch) throws(FormatError) -> RowBits {
        var found = RowBits(none: rows.count)
        var candidates = try search.rows(holding: factors, of: rows)
        candidates.formIntersection(rows)
        if candidates.isEmpty { return found }
        // A text also holds the factors if a name does.
        var texts: [UInt8] = []
        var ends: [UInt32] = []
        try search.block.render(candidates, bytesMax: search.lineBytes, into: &texts, ends: &ends)
        texts.withUnsafeBytes { texts in
            for row in candidates.rows.lazy.map({ Int($0) }) {
                let start = row == 0 ? 0 : Int(ends[row - 1])
                if text(UnsafeRawBufferPointer(rebasing: texts[start..<Int(ends[row])]), holds: factors) { found.insert(row) }
            }
        }
        return found
    }

    /// The same for a block that stores a list of its distinct sets.
    public static func rows(holding factors: LineFactors, of rows: RowBits, sets: [[UInt8]], codes: [UInt32]) throws(FormatError)
        -> RowBits
    {
        let verdicts = try sets.map { (set) throws(FormatError) in
            try set.withBytes { (bytes) throws(FormatError) in try pairs(bytes, hold: factors) }
        }
        var found = RowBits(none: rows.count)
        if !verdicts.contains(true) { return found }
        found.insert { verdicts[Int(codes[$0])] }
        found.formIntersection(rows)
        return found
    }

    private static func isSearched(_ name: UnsafeRawBufferPointer) -> Bool { !Bytes.equal(name, excludedName) && !JoinTag.isName(name) }

    private static func text(_ text: UnsafeRawBufferPointer, holds factors: LineFactors) -> Bool {
        var start = 0
        while let middle = text[start...].firstIndex(of: MetadataText.nameEnd),
            let end = text[middle...].firstIndex(of: MetadataText.valueEnd)
        {
            let value = UnsafeRawBufferPointer(rebasing: text[(middle + 1)..<end])
            if LineSearch.holds(factors, value) && isSearched(UnsafeRawBufferPointer(rebasing: text[start..<middle])) { return true }
            start = end + 1
        }
        return false
    }

    /// The same for one encoded set.
    public static func pairs(_ set: UnsafeRawBufferPointer, hold factors: LineFactors) throws(FormatError) -> Bool {
        var reader = ByteReader(set)
        while !reader.atEnd {
            let name = try reader.bytes(count: reader.varintCount())
            let value = try reader.bytes(count: reader.varintCount())
            if LineSearch.holds(factors, value) && isSearched(name) { return true }
        }
        return false
    }

    /// Why no metadata value of the block can hold the factors; nil: one may.
    static func ruledOut(_ block: BlockIndex, by factors: LineFactors, _ index: ColumnIndex, filters: any SkipFilters)
        -> BlockSkips.Reason?
    {
        // Without a number, as the verdicts that are kept for a block are about its lines.
        BlockProof(index: block, filters: filters, map: index.map, number: nil)
            .ruledOut(by: [LineCondition(factors, isExact: false)])
    }
}
