import LogModel
import LogScan

/// Long base64 or similar values, stored as strings. Their trigrams would fill the block's filter and their words would need a sixth of their
/// size. So only the runs of eight letters and digits in one case are indexed, which ids and words consist of and random text hardly has.
struct BlobsForm: ColumnForm {
    static let number: UInt8 = 11

    var strings: StringsForm

    private static let runBytes = 8
    private static let averageBytesMin = 96
    private static let sampleBytesMax = 512

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let sample = stride(from: 0, to: values.count, by: max(1, values.count / 32)).map { [lines = encoder.lines] in
            let range = values.ranges[$0]
            return UnsafeBufferPointer(start: lines + SlotValues.start(range), count: min(sampleBytesMax, SlotValues.count(range)))
        }
        let bytes = sample.reduce(0) { $0 + $1.count }
        guard bytes >= averageBytesMin * sample.count else { return nil }
        var runs = 0
        for value in sample { forEachRun(value.baseAddress!, value.count) { _ in runs += 1 } }
        let classes = sample.reduce(ByteClasses()) { $0.union(ByteClasses($1)) }
        guard runs * 25 < bytes, classes.isSuperset(of: [.digit, .lower, .upper]), classes.isDisjoint(with: [.space, .quote, .beyondASCII])
        else {
            return nil
        }
        let (stamp, strings) = StringsForm.make(values.ranges, &encoder, isIndexed: false)
        for range in values.ranges { forEachRun(encoder.lines + SlotValues.start(range), SlotValues.count(range)) { encoder.keys.add($0) } }
        return Column(count: values.count, stamp: stamp, form: BlobsForm(strings: strings))
    }

    /// By byte: bit 0 for a lowercase letter or digit, bit 32 for an uppercase letter or digit.
    private static let cases: [UInt64] = (0..<256).map { byte in
        let isDigit = (48...57).contains(byte)
        return (isDigit || (97...122).contains(byte) ? 1 : 0) | (isDigit || (65...90).contains(byte) ? 1 << 32 : 0)
    }

    @inline(__always)
    private static func forEachRun(_ text: UnsafePointer<UInt8>, _ count: Int, _ body: (_ hash: UInt64) -> Void) {
        cases.withUnsafeBufferPointer { cases in
            var recent: UInt64 = 0
            for at in 0..<count {
                recent = (recent << 1 | cases[Int(text[at])]) & 0xFF_0000_00FF
                if recent & 0xFF == 0xFF || recent >> 32 == 0xFF { body(KeyFilter.hash(text + at + 1 - runBytes, runBytes, width: 0)) }
            }
        }
    }

    func encode(_ out: inout [UInt8]) { strings.encode(&out) }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> BlobsForm {
        guard head.version >= SegmentFormat.fieldsVersion else { throw FormatError(.invalid("unknown column encoding"), at: reader.offset) }
        return BlobsForm(strings: try StringsForm.decode(&reader, head))
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) { try strings.open(values, into: column) }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool {
        if look.needle.isFolded { return true }
        var hashes: [UInt64] = []
        piece.withUnsafeBufferPointer { piece in Self.forEachRun(piece.baseAddress!, piece.count) { hashes.append($0) } }
        return look.mayHaveKeys(hashes)
    }
}
