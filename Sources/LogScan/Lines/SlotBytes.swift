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

    public var isASCII: Bool { !classes.contains(.beyondASCII) }
}
