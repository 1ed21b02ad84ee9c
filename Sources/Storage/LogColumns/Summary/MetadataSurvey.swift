import LogModel

/// What the ``SegmentSummary`` says of the metadata sets of a block, however they are stored.
public struct MetadataSurvey: Sendable {
    /// Few sets count as so large: without their keys, a search would read their whole block.
    private static let storedBytesMin = 8 << 10

    /// The hashes of the names.
    private(set) var names = ByteSet()
    private(set) var levels = BlockLevels()
    /// Nil if there is no metadata, or if it is stored as columns, which have their own survey.
    private(set) var texts: SegmentSummary.Texts?
    /// For the ID index.
    public private(set) var ids: [UInt64] = []

    /// - Parameters:
    ///   - sets: distinct; the first is the empty one.
    ///   - codes: of each row the number of its set.
    public init(_ sets: ByteTexts, codes: [UInt32], areColumns: Bool) throws(FormatError) {
        if codes.contains(0) { levels.insert(nil) }
        var values: [UInt8] = []
        try sets.bytes.withBytes { (bytes) throws(FormatError) in
            for set in (0..<sets.count).dropFirst() {
                try examine(UnsafeRawBufferPointer(rebasing: bytes[sets.range(set)])) { value in
                    if areColumns { return }
                    values += value
                    values.append(0)
                }
            }
        }
        if !values.isEmpty { texts = survey(values) }
    }

    /// - Parameter values: each is followed by a zero byte.
    private mutating func survey(_ values: [UInt8]) -> SegmentSummary.Texts {
        var texts = SegmentSummary.Texts()
        let storedBytes = max(values.count, Self.storedBytesMin)
        var survey = values.withUnsafeBytes {
            KeySurvey($0, ends: [UInt32($0.count)], storedBytes: storedBytes, keys: KeyBuilder())
        }
        survey.finishIDs(&texts)
        ids = survey.keys.ids
        return texts
    }

    private mutating func examine(
        _ set: UnsafeRawBufferPointer, onValue: (UnsafeRawBufferPointer) -> Void
    ) throws(FormatError) {
        var level: UnsafeRawBufferPointer?
        var reader = ByteReader(set)
        while !reader.atEnd {
            let name = try reader.bytes(count: reader.varintCount())
            let value = try reader.bytes(count: reader.varintCount())
            // No query reads it, so it must not keep a block from being pruned.
            if JoinTag.isSpanName(name) { continue }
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
            onValue(value)
        }
        levels.insert(level)
    }
}
