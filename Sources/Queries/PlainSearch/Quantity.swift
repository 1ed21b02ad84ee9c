import LogEngine
import LogModel
import LogQL

/// The number, duration or size in a comparison such as `size<10kb`, read as a field's value is.
struct Quantity {
    let measured: MeasuredValue
    /// The number, seconds or bytes.
    let amount: Double
    private let text: String

    /// Nil for other text.
    init?(_ text: String) {
        measured = MeasuredValue(reading: text)
        guard let amount = measured.amount else { return nil }
        self.amount = amount
        self.text = text
    }

    var kind: MeasuredValue.Kind { measured.kind }

    var unit: StatsUnit { measured.unit }

    /// As LogQL spells it, which is as it was typed where that is possible.
    var literal: String {
        if kind == .size { return ByteSizeText.literal(UInt64(amount)) }
        // LogQL takes a leading zero for the start of an octal number.
        let text = text.trimmingPrefix("+").replacing(/^(-?)0+(?=[0-9])/) { $0.1 }
        if kind == .number {
            let isLogQL = text.wholeMatch(of: /-?(?:[0-9]*+\.)?[0-9]++(?:e-?[0-9]++)?/) != nil
            return isLogQL ? String(text) : GoNumber.plain(amount)
        }
        if DurationText.parse(String(text)) != nil { return String(text) }
        return DurationText.go(Int64(exactly: measured.number) ?? .max)
    }

    /// Returns a regular expression for a decimal number with any trailing zeros; nil for other text.
    /// Unlike a comparison of floating-point numbers, it tells long IDs apart.
    static func spellings(ofNumber text: String) -> String? {
        guard let match = text.wholeMatch(of: /(-?[0-9]++)(?:\.([0-9]++))?/) else { return nil }
        var fraction = match.2 ?? ""
        while fraction.last == "0" { fraction.removeLast() }
        return fraction.isEmpty ? #"\#(match.1)(?:\.0+)?"# : #"\#(match.1)\.\#(fraction)0*"#
    }
}
