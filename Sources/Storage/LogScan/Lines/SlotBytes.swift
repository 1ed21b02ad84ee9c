/// What the values of a slot may be made of, in one block.
public struct SlotBytes: Hashable, Sendable {
    private let classes: ByteClasses
    public let mayBeEmpty: Bool

    public init(_ classes: ByteClasses, mayBeEmpty: Bool) {
        self.classes = classes.isSubset(of: .beyondASCII) ? classes.union(.digit) : classes
        self.mayBeEmpty = mayBeEmpty
    }

    /// The ASCII characters among it; at least one.
    public var ascii: [UInt8] { (0..<128).filter { classes.admits($0, folded: false) } }

    /// A digit if it may hold one, and never a zero byte.
    public var example: UInt8 { classes.contains(.digit) ? UInt8(ascii: "0") : ascii.last ?? UInt8(ascii: "0") }

    public func admits(_ byte: UInt8) -> Bool { classes.admits(byte, folded: false) }

    public var withDigits: SlotBytes { SlotBytes(classes.union(.digit), mayBeEmpty: mayBeEmpty) }

    /// What the values may be made of once their JSON escapes are decoded.
    public var unescaped: SlotBytes { classes.contains(.backslash) ? SlotBytes(ByteClasses(rawValue: .max), mayBeEmpty: true) : self }

    public var isASCII: Bool { !classes.contains(.beyondASCII) }
}
