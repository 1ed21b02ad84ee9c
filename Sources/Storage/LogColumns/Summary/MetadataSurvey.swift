import LogModel

/// What the ``SegmentSummary`` says of the metadata sets of a block, however they are stored.
public struct MetadataSurvey: Sendable {
    /// The hashes of the names.
    private(set) var names = ByteSet()
    private(set) var levels = BlockLevels()
    /// The longest run of hexadecimal digits in a value; nil if the sets are stored as columns,
    /// which have their own survey.
    private(set) var hexLength: Int?

    /// - Parameters:
    ///   - sets: distinct; the first is the empty one.
    ///   - codes: of each row the number of its set.
    public init(_ sets: ByteTexts, codes: [UInt32], areColumns: Bool) throws(FormatError) {
        hexLength = areColumns ? nil : 0
        if codes.contains(0) { levels.insert(nil) }
        try sets.bytes.withBytes { (bytes) throws(FormatError) in
            for set in (0..<sets.count).dropFirst() {
                try examine(UnsafeRawBufferPointer(rebasing: bytes[sets.range(set)]))
            }
        }
    }

    private mutating func examine(_ set: UnsafeRawBufferPointer) throws(FormatError) {
        var level: UnsafeRawBufferPointer?
        var reader = ByteReader(set)
        while !reader.atEnd {
            let name = try reader.bytes(count: reader.varintCount())
            let value = try reader.bytes(count: reader.varintCount())
            let hash = SegmentSummary.hash(ofName: name)
            names.insert(hash)
            if hash == SegmentSummary.excludedNameHash
                && Bytes.equal(name, SegmentSummary.excludedName)
            {
                level = value
            } else if hash == SegmentSummary.excludedNameHash || BlockLevels.numbers.contains(hash)
            {
                names.insert(SegmentSummary.collisionMark)
            }
            guard var longest = hexLength else { continue }
            var run = 0
            for byte in value {
                run = NeedleKeys.isHexDigit(byte) ? run + 1 : 0
                longest = max(longest, run)
            }
            hexLength = longest
        }
        levels.insert(level)
    }
}
