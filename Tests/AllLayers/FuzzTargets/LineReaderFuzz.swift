import LineReading
import LineStages

extension FuzzTarget {
    /// An entry of any format. Its fields lie within it, its shortened text keeps the limit, and
    /// a reader that is used again keeps nothing of the previous entry.
    static let lineReader = FuzzTarget(name: "line-reader") { input in
        if let objection = input.withUnsafeBytes(objectionToFields) { return objection }
        let text = String(decoding: input, as: UTF8.self)
        let bytesMax = input.count / 2
        if ShortEntry.text(of: text, bytesMax: bytesMax).utf8.count > bytesMax {
            return "the shortened entry has more than \(bytesMax) bytes"
        }
        let previous = Array(input.dropFirst(bytesMax))
        let isSame = reading(after: [previous, input]) == reading(after: [input])
        return isSame ? nil : "a used reader has another result"
    }

    private static func reading(after lines: [[UInt8]]) -> (EntrySummary, [[UInt8]]) {
        var reader = EntryReader()
        var fingerprint = ErrorFingerprint(findsVariant: true)
        var outcomes = OutcomeReader()
        for line in lines {
            _ = line.withUnsafeBytes { outcomes.read($0) }
            line.withUnsafeBytes { reader.read($0) }
            line.withUnsafeBytes { fingerprint.read($0) }
        }
        let texts = [fingerprint.digits, fingerprint.title, fingerprint.variant, outcomes.name]
        return (EntrySummary(reader), texts)
    }

    private static let detector = LevelDetector(fields: LevelFields.standard)

    private static func objectionToFields(of line: UnsafeRawBufferPointer) -> String? {
        _ = detector.level(of: line)
        let structure = LineStructure(line)
        var ranges = [structure.object]
        if let request = structure.request {
            ranges += [request.status, request.method, request.target, request.client]
        }
        structure.forEachField { ranges += [$0.key, $0.value] }
        let outside = ranges.compactMap(\.self).first { $0.clamped(to: line.indices) != $0 }
        return outside.map { "the field at \($0) is outside the line" }
    }
}
