/// Replacement text with references to a regular expression's groups, as in Go's `Regexp.Expand`: `$1`, `${1}`, `$name`, `${name}`.
/// `$$` is a literal `$`.
public struct RegexReplacement: Sendable {
    /// How to read a reference that is not a number and names no group, such as `$1_total` or `$HOME`.
    public enum UnknownNames: Sendable {
        /// It expands to nothing, as in Go.
        case empty
        /// Leading digits are a group's number, and everything else is literal text.
        case literal
    }

    private enum Piece: Sendable {
        case text(Range<Int>)
        case group(Int)
    }

    private let text: [UInt8]
    private var pieces: [Piece] = []

    /// - Parameter groupNumbers: the groups that may be referenced by name.
    public init(_ text: [UInt8], groupNumbers: [[UInt8]: Int], unknownNames: UnknownNames = .empty) {
        self.text = text
        pieces.reserveCapacity(4)
        var (start, at) = (0, 0)
        while at < text.count {
            at += 1
            guard text[at - 1] == Self.dollar, at < text.count else { continue }
            if text[at] == Self.dollar {
                pieces.append(.text(start..<at))
                (start, at) = (at + 1, at + 1)
            } else if let (group, end) = reference(at: at, groupNumbers, unknownNames) {
                if start < at - 1 { pieces.append(.text(start..<at - 1)) }
                if let group { pieces.append(.group(group)) }
                (start, at) = (end, end)
            }
        }
        if start < text.count { pieces.append(.text(start..<text.count)) }
    }

    public var hasReferences: Bool { pieces.contains { if case .group = $0 { true } else { false } } }

    /// Appends the expansion for one match.
    ///
    /// - Parameters:
    ///   - groups: ranges of `subject`, from ``Regex2/captures(_:from:)``.
    ///   - limit: the expansion stops early once `output` is longer than this.
    public func append(to output: inout [UInt8], subject: UnsafeRawBufferPointer, groups: [Range<Int>?], limit: Int = .max) {
        for piece in pieces {
            switch piece {
            case .text(let range): output += text[range]
            case .group(let number):
                guard number < groups.count, let range = groups[number] else { continue }
                output.append(contentsOf: UnsafeRawBufferPointer(rebasing: subject[range]))
            }
            if output.count > limit { return }
        }
    }

    private static let dollar = UInt8(ascii: "$")

    /// Reads the reference after a `$`; nil if there is none. Its group is nil if it expands to nothing.
    private func reference(at: Int, _ groupNumbers: [[UInt8]: Int], _ unknownNames: UnknownNames) -> (group: Int?, end: Int)? {
        let isBraced = text[at] == UInt8(ascii: "{")
        let start = isBraced ? at + 1 : at
        var digitsEnd = start
        while digitsEnd < text.count, Bytes.isDigit(text[digitsEnd]) { digitsEnd += 1 }
        var end = nameEnd(from: digitsEnd)
        var group = groupNumbers.isEmpty ? nil : groupNumbers[Array(text[start..<end])]
        let number = Int(String(decoding: text[start..<digitsEnd], as: UTF8.self))
        if group == nil, unknownNames == .literal {
            guard let number else { return nil }
            (group, end) = (number, digitsEnd)
        } else if end == digitsEnd, number != nil, end == start + 1 || text[start] != UInt8(ascii: "0") {
            group = number
        }
        guard end > start, !isBraced || end < text.count && text[end] == UInt8(ascii: "}") else { return nil }
        return (group, isBraced ? end + 1 : end)
    }

    /// Returns the end of the Unicode letters, digits and `_` that begin at `start`.
    private func nameEnd(from start: Int) -> Int {
        var end = start
        while end < text.count {
            let rune = GoRune.decode(text, at: end)
            guard GoRune.isNameCharacter(rune.value) else { break }
            end += rune.count
        }
        return end
    }
}
