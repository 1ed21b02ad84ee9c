import LogModel
import LogScan

/// The part of a segment's directory that prunes its blocks without their indexes (docs/format/segment.md, "Summary").
public struct SegmentSummary: Equatable, Sendable {
    /// Where the filters and the ID index fall short for the lines, or the metadata texts, of one block.
    struct Texts: Equatable, Sendable {
        struct Flags: OptionSet, Sendable {
            var rawValue: UInt32

            /// Some text is not in the trigram filter.
            static let unindexedText = Flags(rawValue: 1)
            /// Only earlier releases set it.
            static let unindexedAddresses = Flags(rawValue: 2)
            /// A byte that a ``ValueLiteral`` allows may be written as an escape.
            static let escapes = Flags(rawValue: 4)
            /// All ``ShortID``s are in the ID index.
            static let indexedIDs = Flags(rawValue: 8)
            /// All ``WordCodes`` are in the Bloom filter.
            static let indexedWords = Flags(rawValue: 16)
            static let listedMarkers = Flags(rawValue: 128)
        }

        var flags: Flags = []
        /// The members of its ``Markers``.
        var markers = ByteSet()
        var runs = RunCoverage()
        /// The block's Bloom filter among those of the segment.
        var keys = 0..<0

        /// Whether a color or an escape may lengthen the run of a parsed value.
        var mayJoinRuns: Bool {
            !flags.contains(.listedMarkers) || markers.overlaps(Markers.endingInDigits)
        }

        func mayHave(_ wanted: Markers) -> Bool {
            !flags.contains(.listedMarkers) || markers.isSuperset(of: wanted.members)
        }
    }

    struct Block: Equatable, Sendable {
        /// Nil: nothing is known of them.
        var lines: Texts?
        var metadata: Texts?
        /// The ``SegmentSummary/hash(ofName:)`` of each metadata name.
        var metadataNames = ByteSet()
        /// Nil: unknown. They are stored among the names, which earlier releases take them for.
        private(set) var levels: BlockLevels?

        /// The names with the levels.
        fileprivate var storedNames: ByteSet {
            var names = metadataNames
            names.formUnion(levels?.members ?? ByteSet())
            return names
        }

        init(lines: Texts?, metadata: Texts?, metadataNames: ByteSet) {
            self.lines = lines
            self.metadata = metadata
            self.metadataNames = metadataNames
        }

        /// Takes the levels from these and from the names. A name whose hash is a level's number counts as both.
        mutating func list(_ levels: BlockLevels) {
            self.levels = levels
            let stored = storedNames
            self.levels = BlockLevels(ByteSet(BlockLevels.numbers.filter(stored.contains)))
            metadataNames = stored
            if stored.contains(SegmentSummary.collisionMark) { return }
            for number in BlockLevels.numbers { metadataNames.remove(number) }
        }
    }

    /// The lowercased bytes of constant text that touch a slot. A trigram across such a border is in no filter.
    struct Borders: Equatable, Sendable {
        var beforeSlots = ByteSet()
        var afterSlots = ByteSet()
    }

    var blocks: [Block] = []
    /// The trigram filter of all lines; empty: unknown.
    var grams: [UInt8] = []
    var borders = Borders()
    var hasNonASCII = false

    public var memoryBytes: Int { blocks.count * MemoryLayout<Block>.stride + grams.count }

    /// The size of all Bloom filters.
    var keyBytes: Int {
        blocks.reversed().lazy.compactMap { $0.metadata ?? $0.lines }.first?.keys.upperBound ?? 0
    }

    /// False: no row of the block has metadata of this name.
    public func mayHaveMetadata(_ name: String, in block: Int) -> Bool {
        var name = name
        return name.withUTF8 {
            blocks[block].metadataNames.contains(Self.hash(ofName: UnsafeRawBufferPointer($0)))
        }
    }

    /// False: no row of the block has metadata that `| search` looks at.
    public func mayHaveSearchedMetadata(in block: Int) -> Bool {
        let names = blocks[block].metadataNames
        return names != ByteSet() && names != Self.onlyExcludedName
    }

    /// False: no line of the block writes a byte of a ``ValueLiteral`` as an escape.
    public func mayHaveEscapes(in block: Int) -> Bool {
        blocks[block].lines?.flags.contains(.escapes) ?? true
    }

    /// False: neither the lines of the block nor its metadata have all ``Markers`` of the needle.
    public func mayHaveMarkers(of needle: LineNeedle, in block: Int) -> Bool {
        let wanted = Markers(needle)
        if blocks[block].lines?.mayHave(wanted) != false { return true }
        return blocks[block].metadata?.mayHave(wanted) ?? (blocks[block].metadataNames != ByteSet())
    }

    static let excludedName = Array(SearchedMetadata.excludedName.utf8)
    static let excludedNameHash = excludedName.withUnsafeBytes(hash(ofName:))
    /// Among the names if another one has the hash of the excluded name, or a level's number.
    static let collisionMark = excludedNameHash ^ 1
    private static let onlyExcludedName = ByteSet([excludedNameHash])

    static func hash(ofName name: UnsafeRawBufferPointer) -> UInt8 {
        guard let bytes = name.baseAddress?.assumingMemoryBound(to: UInt8.self) else { return 0 }
        return UInt8(truncatingIfNeeded: ByteHash.hash(bytes, name.count))
    }

    public func encode(_ out: inout [UInt8]) {
        for block in blocks {
            for texts in [block.lines, block.metadata] {
                guard let texts else {
                    out.append(0)
                    continue
                }
                out.append(varint: Int(texts.flags.rawValue) << 1 | 1)
                texts.runs.encode(&out)
                texts.markers.encode(&out)
                out.append(varint: texts.keys.count)
            }
            block.storedNames.encode(&out)
        }
        out.append(hasNonASCII ? 1 : 0)
        borders.beforeSlots.encode(&out)
        borders.afterSlots.encode(&out)
        out.append(counted: grams)
    }

    /// - Parameter keyBytes: the size of all Bloom filters.
    public static func decode(
        _ reader: inout ByteReader, blocks: Int, keyBytes: Int
    ) throws(FormatError) -> SegmentSummary {
        var summary = SegmentSummary()
        summary.blocks.reserveCapacity(blocks)
        var keys = 0..<keyBytes
        for _ in 0..<blocks {
            let lines = try decodeTexts(&reader, keys: &keys)
            let metadata = try decodeTexts(&reader, keys: &keys)
            var block = Block(
                lines: lines, metadata: metadata, metadataNames: try ByteSet.decode(&reader))
            if lines != nil { block.list(BlockLevels()) }
            summary.blocks.append(block)
        }
        summary.hasNonASCII = try reader.uint8() != 0
        summary.borders.beforeSlots = try ByteSet.decode(&reader)
        summary.borders.afterSlots = try ByteSet.decode(&reader)
        summary.grams = [UInt8](try reader.bytes(count: reader.varintCount()))
        guard summary.grams.count.nonzeroBitCount <= 1 else {
            throw FormatError(
                .invalid("a filter of \(summary.grams.count) bytes"), at: reader.offset)
        }
        return summary
    }

    /// - Parameter keys: the Bloom filters that no block has taken yet.
    private static func decodeTexts(_ reader: inout ByteReader, keys: inout Range<Int>)
        throws(FormatError) -> Texts?
    {
        let first = try reader.varint()
        if first == 0 { return nil }
        var texts = Texts(flags: Texts.Flags(rawValue: UInt32(truncatingIfNeeded: first >> 1)))
        texts.runs = try RunCoverage.decode(&reader)
        texts.markers = try ByteSet.decode(&reader)
        let keyBytes = try reader.wholeNumber()
        guard keyBytes <= keys.count else {
            throw FormatError(.truncated(needed: keyBytes, left: keys.count), at: reader.offset)
        }
        texts.keys = keys.prefix(keyBytes)
        keys = keys.dropFirst(keyBytes)
        return texts
    }
}
