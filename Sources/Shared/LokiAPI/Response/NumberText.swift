import LogModel

/// Numbers as Loki writes them in answers.
enum NumberText {
    /// Never with an exponent: `1000000`, `0.000001234`, `NaN`, `+Inf`, `-Inf`.
    static func append(_ value: Double, to out: inout [UInt8]) { GoNumber.appendPlain(value, to: &out) }

    static func append(_ value: Int64, to out: inout [UInt8]) { GoNumber.append(value, to: &out) }

    static func append(_ value: Int, to out: inout [UInt8]) { append(Int64(value), to: &out) }

    /// Seconds with at most three decimals and no zeros at the end: `1787000000`, `1787000000.518`.
    static func append(seconds time: Timestamp, to out: inout [UInt8]) {
        var milliseconds = (time / 1_000_000)
        if milliseconds < 0 {
            out.append(UInt8(ascii: "-"))
            milliseconds = -milliseconds
        }
        append(milliseconds / 1000, to: &out)
        let rest = milliseconds % 1000
        if rest == 0 { return }
        out.append(UInt8(ascii: "."))
        var fraction = [rest / 100, rest / 10 % 10, rest % 10]
        while fraction.last == 0 { fraction.removeLast() }
        for digit in fraction { out.append(UInt8(ascii: "0") + UInt8(digit)) }
    }
}
