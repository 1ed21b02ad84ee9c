/// What the values of a slot may be made of, in one block.
public struct SlotBytes: Hashable, Sendable {
    private let classes: ByteClasses
    public let mayBeEmpty: Bool

    init(_ stamp: ColumnStamp) {
        classes = stamp.classes.isSubset(of: .beyondASCII) ? stamp.classes.union(.digit) : stamp.classes
        mayBeEmpty = stamp.shortest == 0
    }

    /// The ASCII characters among it; at least one.
    public var ascii: [UInt8] { (0..<128).filter { classes.admits($0, folded: false) } }

    public var isASCII: Bool { !classes.contains(.beyondASCII) }
}
