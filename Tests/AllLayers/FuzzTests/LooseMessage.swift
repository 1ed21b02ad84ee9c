import LogModel
import TestSupport

/// A field of a protobuf message.
struct LooseField {
    enum Value {
        case number(UInt64)
        case fixed64(UInt64)
        case fixed32(UInt32)
        case bytes([UInt8])
        case message([LooseField])
    }

    private let number: UInt64
    private let value: Value

    init(_ number: UInt64, _ value: Value) { (self.number, self.value) = (number, value) }

    /// A message with its fields in any order, those of one number in theirs, and with fields between them that nobody knows.
    static func write(_ fields: [LooseField], _ random: inout SeededRandom) -> [UInt8] {
        var out: [UInt8] = []
        var rest = fields
        while !rest.isEmpty {
            if random.oneIn(10) {
                let unknown: [Value] = [.number(.max), .fixed64(7), .fixed32(7), .bytes([8, 1])]
                append(UInt64.random(in: 100...5000, using: &random), unknown.randomElement(using: &random)!, to: &out, &random)
            }
            let number = rest.randomElement(using: &random)!.number
            let value = rest.remove(at: rest.firstIndex { $0.number == number }!).value
            append(number, value, to: &out, &random)
        }
        return out
    }

    private static func append(_ number: UInt64, _ value: Value, to out: inout [UInt8], _ random: inout SeededRandom) {
        switch value {
        case .number(let value):
            Varint.append(number << 3, to: &out)
            Varint.append(value, to: &out)
        case .fixed64(let value):
            Varint.append(number << 3 | 1, to: &out)
            out.append(uint64: value)
        case .fixed32(let value):
            Varint.append(number << 3 | 5, to: &out)
            out.append(uint32: value)
        case .bytes(let bytes):
            Varint.append(number << 3 | 2, to: &out)
            Varint.append(UInt64(bytes.count), to: &out)
            out += bytes
        case .message(let fields): append(number, .bytes(write(fields, &random)), to: &out, &random)
        }
    }
}
