import LineRules
import LogModel
import LogParsing

/// Applies the mask of a line to the metadata, labels and extracted values that were derived from it (decision 0056).
///
/// A value is located in the line, as it is or after decoding, and loses what the line loses there. So `password=(\S+)` also masks
/// a field that holds only the password.
struct DerivedValueMask {
    private let line: MaskedText
    private let partialMask: [UInt8]
    /// Whether the expression can be applied to a single value.
    private let appliesToValues: Bool
    private var decodedLines: [MaskedText]?

    /// Finds the stage's edits in another text.
    typealias Search = ([UInt8]) -> [MaskedText.Edit]

    /// Set by logship or the source's service, and needed to route entries or to keep them distinct.
    private static let envelopeNames: Set = ["event_id", "log_stream", "sender", "boot", "job", "stream"]
    private static let envelopePrefixes = ["__aws_", "__syslog_connection_"]
    /// Shorter text would match unrelated values by chance.
    private static let secretBytesMin = 4

    init(line: MaskedText, partialMask: [UInt8], appliesToValues: Bool) {
        self.line = line
        self.partialMask = partialMask
        self.appliesToValues = appliesToValues
    }

    mutating func apply(to record: inout Record, search: Search) {
        let before = record
        // The level is one of a few fixed words.
        let level = before.metadata.index(of: "detected_level")
        record.metadata = masked(before.metadata, of: before, search) { $0 != level }
        record.extracted = masked(before.extracted, of: before, search) { _ in true }
        if before.labels == before.givenLabels { return }
        record.labels = masked(before.labels, of: before, search) { before.givenLabels[before.labels.name($0)] != before.labels.value($0) }
    }

    private mutating func masked(_ fields: Fields, of record: Record, _ search: Search, isDerived: (Int) -> Bool) -> Fields {
        var result = fields
        for index in 0..<fields.count where !fields.valueRange(index).isEmpty && isDerived(index) {
            let value = fields.withBytes { Array($0[fields.valueRange(index)]) }
            let masked = located(value, search) ?? unlocated(value, name: fields.name(index), search)
            if masked == value { continue }
            if !masked.isEmpty {
                result.set(fields.name(index), masked)
            } else if !Self.isMoved(value, record) {
                result.remove(fields.name(index))
            }
        }
        return result
    }

    /// Extracting a value and then deleting it from the line moves it, typically to a label or the timestamp.
    private static func isMoved(_ value: [UInt8], _ record: Record) -> Bool {
        let extracted = record.extracted
        return (0..<extracted.count).contains { index in
            extracted.withBytes { $0[extracted.valueRange(index)].elementsEqual(value) } && !extracted.name(index).hasPrefix("__")
        }
    }

    private mutating func located(_ value: [UInt8], _ search: Search) -> [UInt8]? {
        if let masked = line.masking(value, partialMask: partialMask) { return masked }
        if decodedLines == nil { decodedLines = decodings(search) }
        for decoded in decodedLines ?? [] {
            if let masked = decoded.masking(value, partialMask: partialMask) { return masked }
        }
        return nil
    }

    /// The line as parsers decode it: JSON and logfmt escapes, percent escapes, and one inside the other.
    private func decodings(_ search: Search) -> [MaskedText] {
        guard line.text.contains(where: { $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "\\") }) else { return [] }
        func unescapePercents(_ text: UnsafeRawBufferPointer, _ out: inout [UInt8]) {
            _ = PercentEncoding.decode(text, decodesBackslashX: true, to: &out)
        }
        let once = [line.decoded(by: Self.unescapeBackslashes), line.decoded(by: unescapePercents)]
        let twice = once.flatMap { [$0.decoded(by: Self.unescapeBackslashes), $0.decoded(by: unescapePercents)] }
        var distinct: [MaskedText] = []
        for var decoded in once + twice where decoded.text != line.text && !distinct.contains(where: { $0.text == decoded.text }) {
            // An escape may have hidden a match.
            decoded.merge(search(decoded.text))
            distinct.append(decoded)
        }
        return distinct
    }

    private static func unescapeBackslashes(_ text: UnsafeRawBufferPointer, _ out: inout [UInt8]) {
        var at = 0
        while at < text.count {
            let start = at
            at += 1
            guard text[start] == UInt8(ascii: "\\") else {
                out.append(text[start])
                continue
            }
            do throws(JSONUnescape.Fault) { try JSONUnescape.appendEscape(text, at: &at, to: &out) } catch { out += text[start..<at] }
        }
    }

    /// Masks a value that a template has transformed, or that comes from text which is no longer in the line.
    private func unlocated(_ value: [UInt8], name: String, _ search: Search) -> [UInt8] {
        if Self.envelopeNames.contains(name) || Self.envelopePrefixes.contains(where: name.hasPrefix) { return value }
        var result = MaskedText(text: value, edits: appliesToValues ? search(value) : [])
        if line.edits.isEmpty { return result.masked }
        let folded = value.map(Self.lowercased)
        var copies: [MaskedText.Edit] = []
        var seen: Set<[UInt8]> = []
        for edit in line.edits where edit.range.count >= Self.secretBytesMin && edit.range.count <= value.count {
            let secret = line.text[edit.range].map(Self.lowercased)
            guard seen.insert(secret).inserted else { continue }
            var from = 0
            while let start = folded.withUnsafeBytes({ Bytes.find(secret, in: $0, from: from) }) {
                from = start + secret.count
                copies.append(MaskedText.Edit(range: start..<from, replacement: edit.replacement))
            }
        }
        result.merge(copies)
        return result.masked
    }

    private static func lowercased(_ byte: UInt8) -> UInt8 { byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte }
}
