/// Tells the pairs of logfmt from the members of a printed object, such as Java's `Order(id=7, items=[a, b])` or `{id=7, paid=true}`.
///
/// A logfmt parser reads those as `Order_id="7,"` and `paid="true}"`, which are no fields that anybody wrote.
struct PrintedObjects {
    private static let escape: UInt8 = 0x1B

    private let line: UnsafeRawBufferPointer
    private var at = 0
    private var depth = 0
    private var isQuoted = false

    init(in line: UnsafeRawBufferPointer) { self.line = line }

    /// Whether the value is a member of one. Values must be passed in the order of the line.
    mutating func contain(_ value: Range<Int>) -> Bool {
        while at < value.lowerBound {
            switch line[at] {
            // The next byte is escaped, or is the bracket of a colour code.
            case UInt8(ascii: "\\"), Self.escape: at += 1
            case UInt8(ascii: "\""): isQuoted.toggle()
            case UInt8(ascii: "("), UInt8(ascii: "["), UInt8(ascii: "{"): depth += isQuoted ? 0 : 1
            case UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}"): depth = max(0, depth - (isQuoted ? 0 : 1))
            default: break
            }
            at += 1
        }
        return depth > 0 || !isQuoted && !value.isEmpty && line[value.upperBound - 1] == UInt8(ascii: ",")
    }
}
