/// The lines of a stored series (docs/format/series.md): `value=1.5`, `value=1.5 revision=2`, and
/// the marker that ends a series.
public enum SampleLine {
    public static let valueField = "value"
    public static let revisionField = "revision"
    public static let endField = "sigyn_end"
    /// The number of an end marker. It is taken for one only in `last_over_time`.
    public static let endValue = -1e308
    public static let end = endField + "=-1e308"

    private static let space = UInt8(ascii: " ")
    private static let valuePrefix = Array((valueField + "=").utf8)
    private static let revisionPrefix = Array((revisionField + "=").utf8)

    /// - Parameter revision: of the lines with one timestamp, the one with the highest counts.
    public static func text(_ value: Double, revision: Int = 0) -> String {
        let sample = valueField + "=" + GoNumber.general(value, limit: 21)
        return revision > 0 ? "\(sample) \(revisionField)=\(revision)" : sample
    }

    public static func isValid(_ line: ArraySlice<UInt8>) -> Bool {
        let words = line.split(separator: space)
        guard let first = words.first, line.first != space, words.count <= 2 else { return false }
        if words.count == 2 && explicitRevision(words[1]) == nil { return false }
        if first.elementsEqual(end.utf8) { return true }
        guard first.starts(with: valuePrefix) else { return false }
        return GoNumber.float(Array(first.dropFirst(valuePrefix.count))) != nil
    }

    /// Without the field, it is the number of trailing spaces, as 0.5.0 has written it.
    public static func revision(of line: [UInt8]) -> Int {
        let explicit = line.split(separator: space).last.flatMap(explicitRevision)
        return explicit ?? line.reversed().prefix { $0 == space }.count
    }

    private static func explicitRevision(_ word: ArraySlice<UInt8>) -> Int? {
        guard word.starts(with: revisionPrefix) else { return nil }
        let digits = String(decoding: word.dropFirst(revisionPrefix.count), as: UTF8.self)
        return UInt(digits).flatMap { Int(exactly: $0) }
    }
}
