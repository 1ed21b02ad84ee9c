/// Splits a text of concatenated JSON objects that arrives in parts. CloudTrail's `{"Records":[{…},{…}]}` is split into its elements.
///
/// Nothing else is discarded: text between objects comes out by lines, and an object that does not end comes out as it is.
public struct JSONDocuments: Sendable {
    private var held: [UInt8] = []
    /// Open brackets of the document, without the two around a list.
    private var depth = 0
    private var isInList = false
    /// The `}` after a list is expected.
    private var isAfterList = false
    private var isInString = false
    private var isEscaped = false
    /// The last byte outside strings that is not whitespace, and whether a line ended after it.
    private var last: UInt8 = 0
    private var isAtLineStart = false
    private let bytesMax: Int
    private static let listStart = Array(#"{"Records":["#.utf8)

    /// - Parameter bytesMax: a longer document is truncated.
    public init(bytesMax: Int = 32 << 20) { self.bytesMax = bytesMax }

    /// Returns false, and ignores the rest of the part, as soon as `document` does.
    public mutating func take(_ part: UnsafeRawBufferPointer, document: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        for byte in part {
            if isInString && byte != 0x0A {
                if isEscaped { isEscaped = false } else { (isEscaped, isInString) = (byte == 0x5C, byte != 0x22) }
                hold(byte)
            } else if !takeStructure(byte, document) {
                return false
            }
        }
        return true
    }

    /// Gives out what has not ended.
    @discardableResult
    public mutating func flush(document: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        while held.last == 0x0A || held.last == 0x0D { held.removeLast() }
        defer { held.removeAll(keepingCapacity: true) }
        (depth, isInString, isEscaped) = (0, false, false)
        return held.isEmpty || held.withUnsafeBytes(document)
    }

    private mutating func takeStructure(_ byte: UInt8, _ document: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        if byte == 0x0A && (isInString || depth == 0) { return flush(document: document) }
        if depth == 0 {
            if held.isEmpty && isSeparator(byte) { return true }
            guard held.isEmpty, byte == UInt8(ascii: "{") else {
                hold(byte)
                return true
            }
        } else if byte == UInt8(ascii: "{"), isAtLineStart, !isInList, !"[,:".utf8.contains(last), !flush(document: document) {
            // No valid document continues like this: the one before was cut off.
            return false
        }
        hold(byte)
        isAtLineStart = byte == 0x0A
        if byte > 0x20 { last = byte }
        switch byte {
        case 0x22: isInString = true
        case UInt8(ascii: "{"), UInt8(ascii: "["):
            depth += 1
            if depth == 2, !isInList, held.count < 64, held.lazy.filter({ $0 > 0x20 }).elementsEqual(Self.listStart) {
                (held, depth, isInList) = ([], 0, true)
            }
        case UInt8(ascii: "}"), UInt8(ascii: "]"):
            depth -= 1
            if depth == 0 { return flush(document: document) }
        default: break
        }
        return true
    }

    /// Consumes whitespace between documents, and the punctuation of a list.
    private mutating func isSeparator(_ byte: UInt8) -> Bool {
        if byte <= 0x20 || isInList && byte == UInt8(ascii: ",") { return true }
        let (endsList, endsObject) = (isInList && byte == UInt8(ascii: "]"), isAfterList && byte == UInt8(ascii: "}"))
        isAfterList = endsList
        if endsList { isInList = false }
        return endsList || endsObject
    }

    private mutating func hold(_ byte: UInt8) { if held.count < bytesMax { held.append(byte) } }
}
