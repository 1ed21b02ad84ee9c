import LogModel

/// The text of `| pattern "…"` and of `|> "…"`: literals and captures.
///
///     PatternText(parsing: #"<ip> - <_> ["#)  →  capture ip, literal " - ", capture without a name, literal " ["
///
/// `<…>` is a capture if a label name or `_` stands inside, else it is literal.
public struct PatternText: Equatable, Sendable {
    public enum Part: Equatable, Sendable {
        case literal([UInt8])
        /// nil: `<_>`
        case capture(String?)
    }

    public private(set) var parts: [Part] = []

    public init(parsing text: [UInt8]) {
        var literal: [UInt8] = []
        var position = 0
        while position < text.count {
            if text[position] == UInt8(ascii: "<"), let end = PatternText.captureEnd(text, position) {
                if !literal.isEmpty { parts.append(.literal(literal)) }
                literal = []
                let name = String(decoding: text[position + 1..<end], as: UTF8.self)
                parts.append(.capture(name == "_" ? nil : name))
                position = end + 1
            } else {
                literal.append(text[position])
                position += 1
            }
        }
        if !literal.isEmpty { parts.append(.literal(literal)) }
    }

    /// Where the `>` of a capture beginning at `start` stands; nil if no capture begins there.
    private static func captureEnd(_ text: [UInt8], _ start: Int) -> Int? {
        var end = start + 1
        while end < text.count, Bytes.isNameByte(text[end]) { end += 1 }
        guard end < text.count, end > start + 1, text[end] == UInt8(ascii: ">"), text[start + 1] < 48 || text[start + 1] > 57 else {
            return nil
        }
        return end
    }

    /// Whether it may be the name of a label, and so of a capture.
    public static func isName(_ name: [UInt8]) -> Bool {
        guard let first = name.first, first < 48 || first > 57 else { return false }
        return name.allSatisfy(Bytes.isNameByte)
    }

    /// Names of the captures that have one, in order.
    public var names: [String] {
        parts.compactMap { part in
            if case .capture(let name?) = part { name } else { nil }
        }
    }

    /// Two captures with nothing between them have no boundary.
    public var consecutiveFault: String? {
        for (first, second) in zip(parts, parts.dropFirst()) {
            if case .capture(let a) = first, case .capture(let b) = second {
                return "found consecutive capture '<\(a ?? "_")><\(b ?? "_")>': invalid expression"
            }
        }
        return nil
    }

    /// Why it cannot make labels: at least one capture has a name, none twice, and there is text between any two.
    public var parserFault: String? {
        if parts.isEmpty {
            return "invalid pattern parser: parse error at line 1, col 1: syntax error: unexpected $end, expecting IDENTIFIER or LITERAL"
        }
        var seen: Set<String> = []
        let twice = names.first { !seen.insert($0).inserted }.map { "duplicate capture name (\($0)): invalid expression" }
        let reason = names.isEmpty ? "at least one capture is required" : consecutiveFault ?? twice
        return reason.map { "invalid pattern parser: " + $0 }
    }
}
