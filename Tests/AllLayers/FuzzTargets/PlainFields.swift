/// A protobuf message as the list of its fields.
struct PlainFields {
    enum Value {
        /// A varint, or a number of four or eight bytes.
        case number(UInt64)
        case bytes([UInt8])
    }

    private(set) var all: [(number: UInt64, value: Value)] = []

    init(_ bytes: [UInt8]) throws(Unsure) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let key = try Self.varint(&rest)
            switch key & 7 {
            case 0: all.append((key >> 3, .number(try Self.varint(&rest))))
            case 1: all.append((key >> 3, .number(Self.fixed(try Self.take(8, &rest)))))
            case 2:
                let count = try Self.varint(&rest)
                guard count <= bytes.count else { throw Unsure() }
                all.append((key >> 3, .bytes(Array(try Self.take(Int(count), &rest)))))
            case 5: all.append((key >> 3, .number(Self.fixed(try Self.take(4, &rest)))))
            default: throw Unsure()
            }
        }
    }

    /// The values of a field that may come often.
    func messages(_ number: UInt64) throws(Unsure) -> [[UInt8]] {
        var found: [[UInt8]] = []
        for field in all where field.number == number {
            guard case .bytes(let bytes) = field.value else { throw Unsure() }
            found.append(bytes)
        }
        return found
    }

    /// The value of a field that comes once; empty when it is not there.
    func bytes(_ number: UInt64) throws(Unsure) -> [UInt8] {
        let found = try messages(number)
        if found.count > 1 { throw Unsure() }
        return found.first ?? []
    }

    /// 0 when it is not there.
    func number(_ number: UInt64) throws(Unsure) -> UInt64 {
        let found = all.filter { $0.number == number }
        if found.count > 1 { throw Unsure() }
        switch found.first?.value {
        case .number(let value): return value
        case .bytes: throw Unsure()
        case nil: return 0
        }
    }

    private static func take(_ count: Int, _ rest: inout ArraySlice<UInt8>) throws(Unsure) -> ArraySlice<UInt8> {
        guard rest.count >= count else { throw Unsure() }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    private static func fixed(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) } }

    private static func varint(_ rest: inout ArraySlice<UInt8>) throws(Unsure) -> UInt64 {
        let groups = rest.prefix { $0 >= 0x80 }.count + 1
        if groups > 9 && rest.dropFirst(9).first.map({ $0 > 1 }) ?? true { throw Unsure() }
        return try take(groups, &rest).reversed().reduce(0) { $0 << 7 | UInt64($1 & 0x7F) }
    }
}
