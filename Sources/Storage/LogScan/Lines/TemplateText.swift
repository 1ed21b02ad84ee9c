import LogModel

/// A line template: constant text with a zero byte for each slot. Its hash is stored, because caches are looked up by it for every block of
/// a segment.
public struct TemplateText: Hashable, Sendable {
    public let bytes: [UInt8]
    /// The ``KeyedHash`` of the bytes.
    public let hash: Int
    /// Whether it is text whose slots cannot hold structure (docs/format/segment.md, "Shapes").
    public let isShape: Bool

    public init(_ bytes: [UInt8], isShape: Bool = false) {
        self.init(bytes, hash: bytes.withUnsafeBytes { KeyedHash.of($0) }, isShape: isShape)
    }

    public init(_ bytes: [UInt8], hash: Int, isShape: Bool) {
        self.bytes = bytes
        self.hash = hash
        self.isShape = isShape
    }

    public static func == (a: TemplateText, b: TemplateText) -> Bool {
        guard a.hash == b.hash, a.isShape == b.isShape, a.bytes.count == b.bytes.count else { return false }
        // Segments share the memory of equal templates.
        return a.bytes.withUnsafeBytes { a in b.bytes.withUnsafeBytes { a.baseAddress == $0.baseAddress || ByteOrder.areEqual(a, $0) } }
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(hash) }
}
