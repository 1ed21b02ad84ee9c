import LogModel

/// The text after the digits of a ``MeasuredValue``: nothing, `ms`, ` MiB` or `d`.
///
/// Storage keeps the digits of a column apart from this text, so pushdowns read it once.
struct QuantityUnit {
    private static let day = 86_400e9

    let kind: MeasuredValue.Kind
    /// The nanoseconds or bytes in one of it; 1 for a number.
    let factor: Double

    /// Nil unless the whole text is a unit.
    init?(_ text: UnsafeRawBufferPointer) {
        if text.isEmpty {
            kind = .number
            factor = 1
            return
        }
        let name = UnsafeRawBufferPointer(rebasing: text.drop { $0 == UInt8(ascii: " ") })
        // `5 m` may be a length or a size.
        if name.count < text.count && name.elementsEqual("m".utf8) { return nil }
        if let nanoseconds = Self.nanoseconds(of: name) {
            kind = .duration
            factor = nanoseconds
        } else if let bytes = Self.bytes(of: name) {
            kind = .size
            factor = bytes
        } else {
            return nil
        }
    }

    private static func nanoseconds(of name: UnsafeRawBufferPointer) -> Double? {
        if let common = ValueText.unit(name) { return Double(common) }
        if name.elementsEqual("d".utf8) { return day }
        if name.elementsEqual("w".utf8) { return 7 * day }
        if name.elementsEqual("y".utf8) { return 365 * day }
        if name.elementsEqual("min".utf8) { return 60e9 }
        // The Greek letter, which looks like the sign for micro.
        return name.elementsEqual("μs".utf8) ? 1e3 : nil
    }

    /// Reads `B`, `kB`, `MiB`, `Mi` or `G` in any case.
    private static func bytes(of name: UnsafeRawBufferPointer) -> Double? {
        // `12e` is more likely a part of an ID.
        guard let first = name.first, name.count > 1 || first | 0x20 != UInt8(ascii: "e") else {
            return nil
        }
        var rest = name[...]
        func skip(_ letter: UInt8) -> Bool {
            guard let next = rest.first, next | 0x20 == letter else { return false }
            rest = rest.dropFirst()
            return true
        }
        var bytes = 1.0
        for (power, prefix) in "kmgtpe".utf8.enumerated() where skip(prefix) {
            let base: Double = skip(UInt8(ascii: "i")) ? 1024 : 1000
            for _ in 0...power { bytes *= base }
            break
        }
        _ = skip(UInt8(ascii: "b"))
        return rest.isEmpty ? bytes : nil
    }

    /// The value of `digits / 10^scale` in this unit; nil if only its text can tell.
    func value(_ digits: Int64, _ scale: Int) -> MeasuredValue? {
        let number: Double? =
            switch kind {
            case .duration:
                ValueText.duration(digits, scale, unit: UInt64(factor)).map { Double($0) }
            case .size: ValueText.byteSize(digits, scale, unit: factor)
            case .number, .absent, .text: ValueText.number(digits, scale)
            }
        return number.map { MeasuredValue(kind, $0) }
    }
}
