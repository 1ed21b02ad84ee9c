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
        case text([UInt8])
        case group(Int)
    }

    private var pieces: [Piece] = []

    /// - Parameter groupNumbers: the groups that may be referenced by name.
    public init(_ text: [UInt8], groupNumbers: [[UInt8]: Int], unknownNames: UnknownNames = .empty) {
        var rest = text[...]
        var literal: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == Self.dollar, let (group, after) = Self.reference(rest, groupNumbers, unknownNames) {
                if !literal.isEmpty { pieces.append(.text(literal)) }
                if let group { pieces.append(.group(group)) }
                (literal, rest) = ([], after)
                continue
            }
            literal.append(byte)
            if byte == Self.dollar, rest.first == Self.dollar { rest.removeFirst() }
        }
        if !literal.isEmpty { pieces.append(.text(literal)) }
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
            case .text(let text): output += text
            case .group(let number):
                guard number < groups.count, let range = groups[number] else { continue }
                output.append(contentsOf: UnsafeRawBufferPointer(rebasing: subject[range]))
            }
            if output.count > limit { return }
        }
    }

    private static let dollar = UInt8(ascii: "$")

    /// Reads the reference after a `$`; nil if there is none. Its group is nil if it expands to nothing.
    private static func reference(
        _ text: ArraySlice<UInt8>, _ groupNumbers: [[UInt8]: Int], _ unknownNames: UnknownNames
    ) -> (group: Int?, rest: ArraySlice<UInt8>)? {
        let isBraced = text.first == UInt8(ascii: "{")
        let inside = text.dropFirst(isBraced ? 1 : 0)
        var name = Array(inside.prefix(nameLength(inside)))
        var group = groupNumbers[name]
        if group == nil, unknownNames == .literal {
            name = Array(name.prefix(while: Bytes.isDigit))
            group = Int(String(decoding: name, as: UTF8.self))
            if group == nil { return nil }
        } else if name.allSatisfy(Bytes.isDigit), name.count == 1 || name.first != UInt8(ascii: "0") {
            group = Int(String(decoding: name, as: UTF8.self))
        }
        let rest = inside.dropFirst(name.count)
        guard !name.isEmpty, !isBraced || rest.first == UInt8(ascii: "}") else { return nil }
        return (group, rest.dropFirst(isBraced ? 1 : 0))
    }

    /// Returns the number of leading bytes that are Unicode letters, digits or `_`.
    private static func nameLength(_ text: ArraySlice<UInt8>) -> Int {
        text.withUnsafeBytes { bytes in
            var length = 0
            while length < bytes.count {
                let rune = GoRune.decode(bytes, at: length)
                guard GoRune.isNameCharacter(rune.value) else { break }
                length += rune.count
            }
            return length
        }
    }
}
