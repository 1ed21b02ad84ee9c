/// A filter on one value that a parser finds in the lines: `| json | status >= 500`.
///
/// Storage knows neither parsers nor labels. It shows the template of lines, is told which slot decides, and then asks value by value; rows
/// that fail are never put together. Whoever makes the filter holds it against all rows that come, as ever.
public protocol ValueFilter: Sendable {
    /// Name of the label: where a stream or its metadata has one of that name, the parser's has another.
    var label: String { get }

    /// All labels that the value may come from. The filter does not apply where a stream or its metadata has one of them.
    var labels: [String] { get }

    /// The only values that may pass, if lines must spell them out; empty: they are not known.
    var literals: [ValueLiteral] { get }

    /// A value of only hexadecimal digits fails unless it begins with one of these; nil: any may pass.
    var hexPrefixes: HexPrefixes? { get }

    /// Whether it gets stricter while the query runs, as the cutoff of a `sort` does.
    var isCutoff: Bool { get }

    /// The filter for the next block; nil: every row passes so far.
    var current: (any ValueFilter)? { get }

    /// What the value is in lines of this template; nil: nothing can be said of all of them.
    func use(of template: TemplateText) -> TemplateUse?

    /// For JSON lines without a template: whether the value at each path matters.
    func uses(of paths: KeyPaths) -> [KeyUse]

    /// Of a line with this value.
    func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict
}

extension ValueFilter {
    public var labels: [String] { [label] }
    public var literals: [ValueLiteral] { [] }
    public var hexPrefixes: HexPrefixes? { nil }
    public var isCutoff: Bool { false }
    public var current: (any ValueFilter)? { self }
}

/// Bytes that every line holds which passes a ``ValueFilter``, unless the line writes one of them as a `\u` escape.
public struct ValueLiteral: Sendable, Hashable {
    public let needle: LineNeedle
    /// In the line, no letter or digit is directly before or after them.
    public let isDelimited: Bool

    /// Nil if a parser can make the value of other bytes in any other way.
    public init?(_ bytes: [UInt8], isDelimited: Bool, ignoresCase: Bool = false) {
        guard !bytes.isEmpty, bytes.allSatisfy(Self.isAllowed) else { return nil }
        // Letters beyond ASCII become these in another case.
        if ignoresCase && bytes.contains(where: "iksIKS".utf8.contains) { return nil }
        needle = ignoresCase ? LineNeedle(folding: bytes) : LineNeedle(bytes)
        self.isDelimited = isDelimited
    }

    /// The start of every escape that can stand for one of its bytes.
    public static let escape = LineNeedle(Array("\\u00".utf8))

    /// Encoders have no reason to escape these. Segments record whether a block does, so the set must never grow.
    public static func isAllowed(_ byte: UInt8) -> Bool {
        byte &- UInt8(ascii: "0") < 10 || (byte | 0x20) &- UInt8(ascii: "a") < 26 || "-.:@_".utf8.contains(byte)
    }
}

public enum ValueVerdict: Sendable {
    case fails
    /// The filter does nothing to the line.
    case passes
    /// It may pass, or be marked: the filter has to look at it.
    case open
}

/// What a slot must be like for what was said of its template to be true of every line.
public enum SlotRule: Sendable {
    /// Whatever it holds.
    case anything
    /// A number, `true` or `false`, or `null` where `orNull`.
    case scalar(orNull: Bool)
    /// No quote, backslash, control character or punctuation but `-.:/_`.
    case plain(orEmpty: Bool)
    /// No space, quote or control character.
    case word
    /// No backslash or control character.
    case unescaped(orEmpty: Bool)
    /// No backslash at its end, which might take the quote behind it for its own.
    case closed
    indirect case both(SlotRule, SlotRule)
}

/// Where the deciding value of a line stands. It is a class, because each block takes a reference for each of its templates.
public final class TemplateUse: Sendable {
    /// The value is this text, what the slot holds, and that text. Nil: the lines have no such value, and all fail.
    public let slot: Int?
    public let before: [UInt8]
    public let behind: [UInt8]
    /// By slot.
    public let rules: [SlotRule]
    /// For where the slot holds numbers; nil: the text has to be looked at.
    public let numberTest: NumberTest?
    /// The verdict of every value that is ``SlotRule/plain(orEmpty:)`` and not empty; nil: they differ.
    public let ofPlainValues: ValueVerdict?
    /// Nothing can be said if one of the lines holds these.
    public let unless: LineFactors?

    public init(
        slot: Int?, before: [UInt8], behind: [UInt8], rules: [SlotRule], unless: LineFactors? = nil, numberTest: NumberTest? = nil,
        ofPlainValues: ValueVerdict? = nil
    ) {
        (self.slot, self.before, self.behind, self.rules, self.unless) = (slot, before, behind, rules, unless)
        self.numberTest = numberTest
        self.ofPlainValues = ofPlainValues
    }

    /// Returns the same place with faster tests for its values.
    public func with(numberTest: NumberTest?, ofPlainValues: ValueVerdict? = nil) -> TemplateUse {
        TemplateUse(
            slot: slot, before: before, behind: behind, rules: rules, unless: unless, numberTest: numberTest, ofPlainValues: ofPlainValues)
    }
}
