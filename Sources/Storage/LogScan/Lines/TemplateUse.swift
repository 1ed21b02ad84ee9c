public enum ValueVerdict: Sendable {
    case fails
    /// The line passes, and gets no error.
    case passes
    /// Undecided: the line may pass or get an error, so the filter itself must run.
    case open
}

/// A condition on the values of a slot, under which the analysis of its template is valid for every line.
public enum SlotRule: Sendable {
    /// No condition.
    case anything
    /// A number, `true` or `false`, or `null` where `orNull`.
    case scalar(orNull: Bool)
    /// No quote, backslash, control character or punctuation but `-.:/_`.
    case plain(orEmpty: Bool)
    /// No space, quote or control character.
    case word
    /// No backslash or control character.
    case unescaped(orEmpty: Bool)
    /// No value ends in this byte.
    case notEnding(UInt8)
    /// Only bytes of these classes.
    case classes(ByteClasses)
    /// Decimal numbers in a range; with a length, only so many digits.
    case numbers(ClosedRange<Int64>, length: Int?)
    case each(ValueRule)
    indirect case both(SlotRule, SlotRule)

    /// No backslash at its end, which would escape the following quote.
    public static var closed: SlotRule { .notEnding(UInt8(ascii: "\\")) }
}

extension [SlotRule] {
    /// Storage visits each rule for each block, and most templates have few.
    var withoutTrailingDefaults: [SlotRule] {
        let last = lastIndex { if case .anything = $0 { false } else { true } }
        return last.map { Array(self[...$0]) } ?? []
    }
}

/// A condition that storage tests on each distinct value, unless the statistics of a column prove it.
public final class ValueRule: Sendable {
    /// A stricter rule that statistics can prove.
    public let sufficient: SlotRule?
    public let holds: @Sendable (UnsafeRawBufferPointer) -> Bool

    public init(sufficient: SlotRule?, holds: @escaping @Sendable (UnsafeRawBufferPointer) -> Bool) {
        self.sufficient = sufficient
        self.holds = holds
    }
}

/// The position of a label's value in a template. It is a class, because each block takes a reference for each of its templates.
public final class TemplateUse: Sendable {
    /// The value is `before`, the slot's value, and `behind`. Nil: it is `before` in all lines, which lack it if that is empty.
    public let slot: Int?
    public let before: [UInt8]
    public let behind: [UInt8]
    /// By slot, up to the last that has one.
    public let rules: [SlotRule]
    /// Used where the slot is a numeric column; nil: its text must be tested.
    public let numberTest: NumberTest?
    /// The verdict of every value that is ``SlotRule/plain(orEmpty:)`` and not empty; nil: they differ.
    public let ofPlainValues: ValueVerdict?
    /// The analysis is invalid if one of the lines contains these.
    public let unless: LineFactors?
    /// The places of an array's values, of which any may pass in place of the missing value.
    public let elements: [TemplateUse]

    public init(
        slot: Int?, before: [UInt8], behind: [UInt8], rules: [SlotRule], unless: LineFactors? = nil, numberTest: NumberTest? = nil,
        ofPlainValues: ValueVerdict? = nil, elements: [TemplateUse] = []
    ) {
        self.elements = elements
        (self.slot, self.before, self.behind, self.rules, self.unless) = (slot, before, behind, rules.withoutTrailingDefaults, unless)
        self.numberTest = numberTest
        self.ofPlainValues = ofPlainValues
    }

    /// Returns the same place, without elements, and with faster tests for its values.
    public func with(numberTest: NumberTest?, ofPlainValues: ValueVerdict? = nil) -> TemplateUse {
        TemplateUse(
            slot: slot, before: before, behind: behind, rules: rules, unless: unless, numberTest: numberTest, ofPlainValues: ofPlainValues)
    }
}
