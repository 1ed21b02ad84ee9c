/// One label of a stream, or one name and value of structured metadata.
///
/// Equality is that of bytes: Swift's own `==` would take the two spellings of `é` (composed or not) for one label value.
public struct Label: Hashable, Sendable, Comparable {
    public var name: String
    public var value: String

    public init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    public static func == (a: Label, b: Label) -> Bool {
        Labels.bytesEqual(a.name, b.name) && Labels.bytesEqual(a.value, b.value)
    }

    public func hash(into hasher: inout Hasher) {
        for text in [name, value] {
            var text = text
            text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
            hasher.combine(0xFF as UInt8)  // no UTF-8 text holds this byte, so ("a", "bc") and ("ab", "c") differ
        }
    }

    public static func < (a: Label, b: Label) -> Bool {
        Labels.bytesEqual(a.name, b.name) ? Labels.bytesLess(a.value, b.value) : Labels.bytesLess(a.name, b.name)
    }
}
