import LogModel

/// Collects the ``SegmentSummary`` of a new segment, block by block.
public struct SummaryBuilder {
    /// The trigram filter is left out of a segment that is not so many times larger.
    private static let segmentBytesPerFilterByte = 50

    private var summary = SegmentSummary()
    private var grams = GramBuilder()
    private var keyBytes = 0

    public init() {}

    /// Adds the next block; nil: that part of it is not stored as columns.
    public mutating func add(lines: ColumnBlockEncoder.Encoded?, metadata: ColumnBlockEncoder.Encoded?, sets: MetadataSurvey) {
        if let survey = lines?.survey {
            grams.formUnion(survey.grams)
            summary.borders.beforeSlots.formUnion(survey.borders.beforeSlots)
            summary.borders.afterSlots.formUnion(survey.borders.afterSlots)
            summary.hasNonASCII = summary.hasNonASCII || survey.hasNonASCII
        }
        let (lines, metadata) = (texts(of: lines), texts(of: metadata))
        var block = SegmentSummary.Block(lines: lines, metadata: metadata, metadataNames: sets.names)
        if let texts = sets.texts {
            block.metadata = texts
            block.metadata?.keys = keyBytes..<keyBytes
        }
        if lines != nil { block.list(sets.levels) }
        summary.blocks.append(block)
    }

    private mutating func texts(of encoded: ColumnBlockEncoder.Encoded?) -> SegmentSummary.Texts? {
        guard let encoded else { return nil }
        var texts = encoded.survey.texts
        texts.keys = keyBytes..<keyBytes + encoded.keys.count
        keyBytes = texts.keys.upperBound
        return texts
    }

    /// - Parameter segmentBytes: the stored size of the blocks.
    public func finish(segmentBytes: Int) -> SegmentSummary {
        var summary = summary
        let filter = summary.blocks.contains { $0.lines != nil } ? grams.finish() : []
        if filter.count * Self.segmentBytesPerFilterByte <= segmentBytes { summary.grams = filter }
        return summary
    }
}
