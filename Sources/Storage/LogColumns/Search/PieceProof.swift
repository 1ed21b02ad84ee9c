import LogScan

/// Decides whether values of a column can hold a needle, or a piece of it.
final class PieceProof {
    private let map: NeedleMap
    /// Nil: they were not loaded, and rule nothing out.
    private let filters: (any SkipFilters)?
    private let ranges: (grams: Range<Int>, keys: Range<Int>)
    /// A filter has ruled something out.
    private(set) var usedFilter = false

    var needle: LineNeedle { map.needle }

    init(_ map: NeedleMap, _ block: BlockIndex, filters: (any SkipFilters)?) {
        (self.map, self.filters, ranges) = (map, filters, (block.grams, block.keys))
    }

    /// Whether a value can hold all of the needle.
    func mayHold(_ column: Column) -> Bool { admits(column.stamp) && mayHold(column, needle.bytes[...], isWhole: false) }

    /// Most columns are ruled out here, for every block a query looks at.
    func admits(_ stamp: ColumnStamp) -> Bool { map.stamp.mayLie(in: stamp) || hasSigns(stamp) }

    func admits(_ stamp: ColumnStamp, _ piece: NeedlePlaces.Piece) -> Bool {
        piece.stamp.mayLie(in: stamp, isWhole: piece.isWhole) || hasSigns(stamp)
    }

    /// Letters beyond ASCII that fold to a k or an s of the needle are longer than it.
    private func hasSigns(_ stamp: ColumnStamp) -> Bool { stamp.classes.contains(.beyondASCII) && mayMeetSign }

    private lazy var mayMeetSign = needle.signs.contains { filters?.mayHaveMarkers(of: LineNeedle($0)) != false }

    private func isAll(_ piece: ArraySlice<UInt8>) -> Bool { piece.count == needle.bytes.count }

    func mayHold(_ column: Column, _ piece: ArraySlice<UInt8>, isWhole: Bool) -> Bool {
        if hasSigns(column.stamp) { return true }
        let stamp = isAll(piece) ? map.stamp : NeedleStamp(piece, isFolded: needle.isFolded)
        guard stamp.mayLie(in: column.stamp, isWhole: isWhole) else { return false }
        return piece.isEmpty || column.form.mayHold(piece, isWhole: isWhole, self)
    }

    // MARK: - What forms ask

    /// Whether the filters have the piece in some text of the block.
    func mayStandInTexts(_ piece: ArraySlice<UInt8>) -> Bool {
        guard let bytes = filters?.bytes(.trigrams) else { return filters?.isDryRun != true }
        if GramFilter.mayHold(bytes[ranges.grams], isAll(piece) ? map.grams : GramFilter.bits(piece)) { return true }
        usedFilter = true
        return false
    }

    /// Whether the filters have it as a value of hexadecimal digits.
    func mayBeKey(_ piece: ArraySlice<UInt8>) -> Bool {
        guard SegmentFormat.shortHexWidths.contains(piece.count), let hash = isAll(piece) ? map.digits : KeyFilter.hash(digits: piece)
        else { return true }
        return mayHaveKeys([hash])
    }

    func mayHaveKeys(_ hashes: [UInt64]) -> Bool {
        if hashes.isEmpty { return true }
        guard let bytes = filters?.bytes(.bloom) else { return filters?.isDryRun != true }
        if KeyFilter.mayHold(bytes[ranges.keys], hashes) { return true }
        usedFilter = true
        return false
    }

    /// The piece as a needle of its own.
    func part(_ piece: ArraySlice<UInt8>) -> LineNeedle {
        if isAll(piece) { return needle }
        return needle.isFolded ? LineNeedle(folding: Array(piece)) : LineNeedle(Array(piece))
    }
}
