import LogColumns
import LogModel
import LogScan

/// Encodes and compresses the blocks of a segment. One thread uses it at a time; several can work on one segment.
final class BlockEncoder {
    /// A range on its way into the file.
    struct Packed: Sendable {
        var codec: SegmentFormat.Codec
        var stored: [UInt8]
        var rawBytes: Int
        /// Of the codec `columns`: its index, filters, and the templates at the places that the index has.
        var columns: (encoded: ColumnBlockEncoder.Encoded, templates: [LineTemplate])?
    }

    struct Block: Sendable {
        /// In the order of ``SegmentFormat/Column``.
        var ranges: [Packed]
        var sets: MetadataSurvey

        subscript(column: SegmentFormat.Column) -> ColumnBlockEncoder.Encoded? { ranges[column.rawValue].columns?.encoded }
    }

    private let options: SegmentOptions
    private let zstd: Zstd
    private let encoder: ColumnBlockEncoder

    /// With fewer rows and bytes, columns are more description than values.
    private static let columnRowsMin = 64
    private static let columnBytesMin = 32 << 10
    /// Only where columns gain less than this is it worth the time to see what whole lines would come to.
    private static let doubtfulRatio = 6
    /// Queries read columns so much faster that the alternative has to be below this percentage of their size.
    private static let alternativePercent = 75

    init(options: SegmentOptions, zstd: Zstd = Zstd()) {
        (self.options, self.zstd) = (options, zstd)
        encoder = ColumnBlockEncoder(zstd: zstd, level: options.compressionLevel)
    }

    func encode(_ block: inout BlockBuilder) throws(FormatError) -> Block {
        let planes = TimePlanes(block.timestamps, block.runs)
        let stored = zstd.compress(planes.bytes, level: options.compressionLevel, partBytes: planes.planeBytes)
        let times = Packed(codec: .planes, stored: stored.count < planes.bytes.count ? stored : planes.bytes, rawBytes: planes.bytes.count)
        let lines = try lineColumns(&block).map { [packed([]), $0] } ?? [packed(block.lengthsColumn()), packed(block.lines)]
        let metadata = metadataColumns(block) ?? packed(block.metadataColumn())
        let sets = try MetadataSurvey(block.metadataSets, codes: block.codes, areColumns: metadata.columns != nil)
        return Block(ranges: [times] + lines + [metadata], sets: sets)
    }

    func packed(_ raw: [UInt8]) -> Packed {
        if raw.count > 32 {
            let stored = zstd.compress(raw, level: options.compressionLevel)
            if stored.count < raw.count { return Packed(codec: .zstd, stored: stored, rawBytes: raw.count) }
        }
        return Packed(codec: .plain, stored: raw, rawBytes: raw.count)
    }

    private func packed(_ encoded: ColumnBlockEncoder.Encoded, rawBytes: Int) -> Packed {
        let templates = encoded.index.templates.map { encoder.templates[$0.number] }
        return Packed(codec: .columns, stored: encoded.stored, rawBytes: rawBytes, columns: (encoded, templates))
    }

    /// Nil for a block that is too small for an index.
    private func lineColumns(_ block: inout BlockBuilder) throws(FormatError) -> Packed? {
        let isLarge = block.rows >= Self.columnRowsMin || block.bytes >= Self.columnBytesMin
        let isWanted = options.blockEncoding == .columns || options.blockEncoding == .smaller && isLarge
        if isWanted, let moved = encoder.encode(block.moved.lines, lineBytes: block.bytes, times: block.timestamps) {
            return packed(moved, rawBytes: block.bytes)
        }
        try block.writeLines()
        guard isWanted, let encoded = encoder.encode(lines: block.lines, ends: block.lineEnds, times: block.timestamps) else { return nil }
        guard isOutdone(encoded, rawBytes: block.bytes, by: block.lines) else { return packed(encoded, rawBytes: block.bytes) }
        // Whole lines in one column have skip filters, which plain rows do not.
        guard block.bytes >= Self.columnBytesMin,
            let whole = encoder.encode(lines: block.lines, ends: block.lineEnds, times: block.timestamps, as: .whole)
        else { return nil }
        return packed(whole.stored.count < encoded.stored.count ? whole : encoded, rawBytes: block.bytes)
    }

    /// Nil where a list of the distinct sets does, or is much smaller.
    private func metadataColumns(_ block: BlockBuilder) -> Packed? {
        let isWanted =
            options.blockEncoding == .columns || options.blockEncoding == .smaller && block.metadataSets.count >= Self.columnRowsMin
        guard isWanted && block.metadataSets.count > 1, let texts = MetadataText.texts(block.metadataSets, codes: block.codes),
            let encoded = encoder.encode(block.moved.metadata, lineBytes: texts.bytes.count, times: block.timestamps, as: .metadata)
                ?? encoder.encode(lines: texts.bytes, ends: texts.ends, times: block.timestamps, as: .metadata),
            !isOutdone(encoded, rawBytes: texts.bytes.count, by: block.metadataColumn())
        else { return nil }
        return packed(encoded, rawBytes: texts.bytes.count)
    }

    /// Whether zstd makes the alternative much smaller than the columns. Of many bytes, samples tell first whether it comes near.
    private func isOutdone(_ encoded: ColumnBlockEncoder.Encoded, rawBytes: Int, by alternative: @autoclosure () -> [UInt8]) -> Bool {
        guard options.blockEncoding == .smaller, !encoded.isMoved else { return false }
        var index: [UInt8] = []
        encoded.index.encode(&index)
        let size = encoded.stored.count + index.count / 3
        guard size * Self.doubtfulRatio > rawBytes else { return false }
        let (raw, bound, samples, sampleBytes) = (alternative(), size * Self.alternativePercent / 100, 4, 32 << 10)
        if raw.count > 4 * samples * sampleBytes {
            var sample: [UInt8] = []
            for number in 0..<samples { sample += raw[(raw.count / samples * number)...].prefix(sampleBytes) }
            if packed(sample).stored.count * raw.count / sample.count > bound + bound / 8 { return false }
        }
        return packed(raw).stored.count < bound
    }
}
