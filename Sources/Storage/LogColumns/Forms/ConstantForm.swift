import Glibc
import LogModel
import LogScan

/// All values are these bytes.
struct ConstantForm: ColumnForm {
    static let number: UInt8 = 0
    /// A longer one is no part of the index.
    private static let bytesMax = 1 << 12

    var bytes: [UInt8]

    func column(count: Int) -> Column { Column(count: count, stamp: .ofValue(bytes), form: self) }

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let (lines, first) = (encoder.lines, values.ranges[0])
        let (start, count) = (lines + SlotValues.start(first), SlotValues.count(first))
        if count > bytesMax { return nil }
        guard values.allSatisfy(in: lines, { _, value, own in own == count && ShortBytes.areEqual(value, start, count) }) else {
            return nil
        }
        encoder.grams.add(start, count)
        return ConstantForm(bytes: Array(UnsafeBufferPointer(start: start, count: count))).column(count: values.count)
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        try DictionaryForm.joined(values, &encoder)
    }

    func encode(_ out: inout [UInt8]) { out.append(counted: bytes) }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> ConstantForm {
        ConstantForm(bytes: [UInt8](try reader.bytes(count: reader.varintCount())))
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        let memory = values.frames.memory
        var cursor = ColumnCursor(.constant)
        cursor.texts = StoredTexts(bytes: memory.copy(bytes), ends: memory.make(UInt32.self, 1) { $0[0] = UInt32(bytes.count) })
        column.add(cursor)
    }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool {
        bytes.withUnsafeBytes { LineSearch.holds(.needle(look.part(piece)), $0) }
    }
}
