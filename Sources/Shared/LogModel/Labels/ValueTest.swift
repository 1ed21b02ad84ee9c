/// A matcher compiled for the values of its label: equality of bytes, or a regular expression that is anchored at both ends.
public struct ValueTest: Sendable {
    private enum Form: Sendable {
        case equal([UInt8])
        case anything
        case regex(Regex2)
    }

    private let form: Form
    private let isNegative: Bool

    public enum Use: Sendable {
        /// In a stream selector, `drop` or `keep`: `.` matches a newline.
        case selector
        /// `.` matches a newline only in the simple expressions that Loki evaluates without a regular expression engine, such as `.*word.*`.
        case labelFilter
    }

    public init(_ matcher: Matcher, as use: Use) throws(RegexError) {
        let isNegative = matcher.operation == .notEqual || matcher.operation == .notMatches
        switch (matcher.operation.isRegex, matcher.value) {
        case (false, _): (form, self.isNegative) = (.equal(Array(matcher.value.utf8)), isNegative)
        case (true, ".*"): (form, self.isNegative) = (.anything, isNegative)
        case (true, ".+"): (form, self.isNegative) = (.equal([]), !isNegative)
        case (true, let pattern):
            form = .regex(try Regex2("^(?:" + pattern + ")$", dotMatchesNewline: use == .selector || Self.isSimple(pattern)))
            self.isNegative = isNegative
        }
    }

    public var alwaysHolds: Bool { if case .anything = form { !isNegative } else { false } }

    /// The result for all values that are not empty, if they have the same.
    public var holdsUnlessEmpty: Bool? { if case .equal([]) = form { isNegative } else { nil } }

    public func holds(_ value: UnsafeRawBufferPointer) -> Bool {
        switch form {
        case .equal(let text): text.withUnsafeBytes { ByteOrder.areEqual(value, $0) } != isNegative
        case .anything: !isNegative
        case .regex(let regex): regex.matches(value) != isNegative
        }
    }

    /// Whether each alternative is literal text with at most `.*` before and after it, or `.+`.
    private static func isSimple(_ pattern: String) -> Bool {
        var rest = Array(pattern.utf8)[...]
        if rest.starts(with: "(?i)".utf8) { rest = rest.dropFirst(4) }
        let isWrapped = rest.first != UInt8(ascii: "(") || rest.last != UInt8(ascii: ")")
        var (hasText, isClosed, depth) = (false, false, 0)
        while let byte = rest.popFirst() {
            switch Unicode.Scalar(byte) {
            case "|":
                // `.*(a|b).*` is not simple.
                if depth > 0 && isWrapped { return false }
                (hasText, isClosed) = (false, false)
            case "(":
                if rest.starts(with: "?:".utf8) { rest = rest.dropFirst(2) }
                depth += 1
            case ")": depth -= 1
            case ".":
                guard let count = rest.popFirst(), count == UInt8(ascii: "*") || count == UInt8(ascii: "+") && !hasText else {
                    return false
                }
                if rest.first == UInt8(ascii: "?") { rest = rest.dropFirst() }
                isClosed = hasText || count == UInt8(ascii: "+")
            case "\\":
                guard let escaped = rest.popFirst(), !(escaped | 0x20 >= 97 && escaped | 0x20 <= 122), !isClosed else { return false }
                hasText = true
            case "*", "+", "?", "[", "{", "^", "$": return false
            default:
                if isClosed { return false }
                hasText = true
            }
        }
        return true
    }
}
