import CShims
import Glibc
import LogModel
import LogScan

/// Text with slots: how lines of one kind are written.
public struct LineTemplate: Equatable, Sendable {
    public let text: TemplateText
    let slots: Int

    /// With a zero byte for each slot.
    public var bytes: [UInt8] { text.bytes }
    /// Text around the slots, one more than there are slots.
    var texts: [ArraySlice<UInt8>] {
        var texts: [ArraySlice<UInt8>] = []
        texts.reserveCapacity(slots + 1)
        var start = 0
        Self.forEachSlot(of: bytes) { at in
            texts.append(bytes[start..<at])
            start = at + 1
        }
        texts.append(bytes[start...])
        return texts
    }

    /// The number of its first slots that are tokens unless they follow a double quote: those of a shape before any object.
    func tokenSlots() -> Int { text.isShape ? bytes.prefix { $0 != UInt8(ascii: "{") }.count { $0 == 0 } : 0 }

    public init(_ bytes: [UInt8]) { self.init(TemplateText(bytes)) }

    public init(_ text: TemplateText) {
        var slots = 0
        Self.forEachSlot(of: text.bytes) { _ in slots += 1 }
        self.text = text
        self.slots = slots
    }

    /// Calls `body` with the offset of each zero byte.
    @inline(__always)
    static func forEachSlot(of bytes: [UInt8], _ body: (Int) -> Void) {
        bytes.withUnsafeBytes { bytes in
            guard let base = bytes.baseAddress else { return }
            var next = 0
            while let found = memchr(base + next, 0, bytes.count - next) {
                next = UnsafeRawPointer(found) - base + 1
                body(next - 1)
            }
        }
    }

    /// The line as a whole is the one slot: for lines that have no better template.
    static let whole = LineTemplate([0])

    var isWhole: Bool { slots == 1 && bytes.count == 1 && !text.isShape }

    /// The slot of this name in a template of ``MetadataText``.
    func metadataSlot(_ name: [UInt8]) -> Int? {
        let key = [MetadataText.valueEnd] + name + [MetadataText.nameEnd, 0]
        if bytes.starts(with: key.dropFirst()) { return 0 }
        let at = bytes.withUnsafeBytes { bytes in
            key.withUnsafeBytes { shim_find(bytes.baseAddress, bytes.count, 0, $0.baseAddress, $0.count) }
        }
        return at < 0 ? nil : bytes[..<at].count { $0 == 0 }
    }
}
