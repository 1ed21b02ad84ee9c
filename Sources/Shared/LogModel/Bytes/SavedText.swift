/// The text of a small file as people and editors save it: UTF-8, and UTF-16 that has a byte order mark.
///
///     FF FE 61 00   →   "a"
public enum SavedText {
    public struct Fault: Error, Equatable, CustomStringConvertible {
        public var description: String
    }

    /// - Throws: where the bytes are neither: an old code page would come out garbled.
    public static func decode(_ bytes: [UInt8]) throws(Fault) -> String {
        let text: String?
        if bytes.starts(with: [0xFF, 0xFE]) {
            text = utf16(bytes) { UInt16($0) | UInt16($1) << 8 }
        } else if bytes.starts(with: [0xFE, 0xFF]) {
            text = utf16(bytes) { UInt16($0) << 8 | UInt16($1) }
        } else {
            let rest = bytes.dropFirst(bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)
            text = String(validating: rest, as: UTF8.self)
            if text == nil { throw Fault(description: "line \(badLine(rest)) is not valid UTF-8: save the file as UTF-8") }
        }
        guard let text else { throw Fault(description: "is invalid UTF-16: save the file as UTF-8") }
        if text.utf8.contains(0) {
            throw Fault(description: "contains NUL bytes: it is binary, or UTF-16 without a byte order mark; save the file as UTF-8")
        }
        return text
    }

    private static func utf16(_ bytes: [UInt8], _ unit: (UInt8, UInt8) -> UInt16) -> String? {
        guard bytes.count % 2 == 0 else { return nil }
        return String(validating: stride(from: 2, to: bytes.count, by: 2).map { unit(bytes[$0], bytes[$0 + 1]) }, as: UTF16.self)
    }

    private static func badLine(_ bytes: ArraySlice<UInt8>) -> Int {
        let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        return (lines.firstIndex { String(validating: $0, as: UTF8.self) == nil } ?? 0) + 1
    }
}
