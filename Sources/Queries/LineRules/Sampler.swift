import LogModel

/// Keeps a fraction of the entries, chosen by the hash of a field. Every node and agent decides alike, so a trace stays whole and a retry
/// keeps the same entries.
public struct Sampler: Sendable {
    /// The metadata in which a kept entry has the rate.
    public static let rateName = "ingest_sample_rate"

    /// Changing this, or the hash, would split traces between versions.
    private static let seed: UInt64 = 0x7361_6D70_6C65
    private static let quoting = ByteSet("\\\"'")
    private static let spaces = ByteSet(" ")
    private static let valueEnds = ByteSet(" \t\r\n,;&{}[]()\\\"'")

    private struct Field: Sendable {
        /// As a label or metadata has it.
        var labelName: String
        var name: [UInt8]
        /// The parts between dots.
        var path: [[UInt8]]
    }

    public let rate: Double
    /// A field with one of these values would keep all entries or none.
    public var replacements = [Array(Mask.defaultText.utf8)]
    private let fields: [Field]

    /// - Parameter fields: the first that an entry has decides.
    public init(rate: Double, fields: [String]) {
        self.rate = rate
        self.fields = fields.map { name in
            let labelName = String(decoding: name.utf8.map { $0.isAlphanumeric ? $0 : UInt8(ascii: "_") }, as: UTF8.self)
            return Field(labelName: labelName, name: Array(name.utf8), path: name.split(separator: ".").map { Array($0.utf8) })
        }
    }

    /// An entry without the field is decided by its timestamp and line.
    ///
    /// - Parameters:
    ///   - earlier: the rate at which the entry has been sampled, by whichever field. Both samples together keep the lower rate.
    ///   - value: returns the metadata or label of that name.
    public func keeps(time: Timestamp, line: UnsafeRawBufferPointer, after earlier: String? = nil, value: (String) -> [UInt8]?) -> Bool {
        let earlierRate = Self.rate(earlier) ?? 1
        for field in fields {
            let named = value(field.labelName)?.withUnsafeBytes(self.hash)
            if let hash = named ?? Self.value(of: field, in: line).flatMap(self.hash) { return keeps(hash, after: earlierRate) }
        }
        return keeps(KeyedHash.stable(line, seed: Self.seed ^ UInt64(bitPattern: time)), after: earlierRate)
    }

    /// Returns the rate to store with a kept entry.
    public func rateText(after earlier: String?) -> String {
        if let earlier, let number = Self.rate(earlier), number <= rate { return earlier }
        return "\(rate)"
    }

    /// Returns nil unless the text is a valid rate.
    public static func rate(_ text: String?) -> Double? { text.flatMap { Double($0) }.flatMap { $0 > 0 && $0 <= 1 ? $0 : nil } }

    /// Samples by one field are nested. A hash that the earlier sample would not have kept shows that it was by another
    /// field, or of text that has been masked since, and gets a new draw. Either way, `rate / earlierRate` of them pass.
    private func keeps(_ hash: UInt64, after earlierRate: Double) -> Bool {
        func fraction(_ hash: UInt64) -> Double { Double(hash >> 11) * 0x1p-53 }
        if fraction(hash) < earlierRate { return fraction(hash) < rate }
        let draw = withUnsafeBytes(of: hash.littleEndian) { KeyedHash.stable($0, seed: earlierRate.bitPattern) }
        return fraction(draw) < rate / earlierRate
    }

    /// Returns nil for the values with which libraries say that there is no trace, and for a redacted value.
    private func hash(_ value: UnsafeRawBufferPointer) -> UInt64? {
        let isZero = value.allSatisfy { $0 == UInt8(ascii: "0") || $0 == UInt8(ascii: "-") }
        let isUnset = isZero || value.elementsEqual("null".utf8) || replacements.contains { Bytes.equal(value, $0) }
        return isUnset ? nil : KeyedHash.stable(value, seed: Self.seed)
    }

    /// Reads `name=value` and `"name": "value"` wherever they are, so that the format of the line does not matter.
    private static func value(of field: Field, in line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        var start = valueStart(field.name, in: line, from: 0)
        if start == nil && field.path.count > 1 {
            start = field.path.reduce(0 as Int?) { from, name in from.flatMap { valueStart(name, in: line, from: $0) } }
        }
        guard let start else { return nil }
        // A keyed hash is in brackets.
        if line.has("[", at: start) { return line.position(of: UInt8(ascii: "]"), from: start).map { line.part(start..<$0 + 1) } }
        let first = line.end(of: quoting, from: start)
        let ends = first > start ? quoting : valueEnds
        let isEmpty = line[start..<first].count(where: { $0 != UInt8(ascii: "\\") }) > 1
        return isEmpty ? nil : line.part(first..<(line[first...].firstIndex(where: ends.contains) ?? line.count))
    }

    private static func valueStart(_ name: [UInt8], in line: UnsafeRawBufferPointer, from: Int) -> Int? {
        var from = from
        while let start = Bytes.find(name, in: line, from: from) {
            from = start + 1
            if Bytes.isNameByte(line.byte(start - 1)) { continue }
            let separator = line.end(of: spaces, from: line.end(of: quoting, from: start + name.count))
            if line.has("=", at: separator) { return separator + 1 }
            if line.has(":", at: separator) { return line.end(of: spaces, from: separator + 1) }
        }
        return nil
    }
}
