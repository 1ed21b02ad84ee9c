import LineReading
import LogModel
import LogScan

/// The lines in whose text, wrapped line or message ``AutoParser`` may find a request.
final class RequestFormat: PositionalFormat {
    static let shared = RequestFormat()

    /// Relies on how storage cuts text: a word without a digit is a slot only after `=` or in
    /// quotes.
    func mayMatch(template: UnsafeRawBufferPointer, slots: ByteClasses) -> Bool {
        let mayHideWords = template.has("{") || template[...].contains(AutoParser.escape)
        if mayHideWords || !slots.isDisjoint(with: [.quote, .control]) { return true }
        // The line is one slot.
        if template.count == 1 { return slots.contains(.space) }
        guard Request.mayOccur(in: template) else { return false }
        if Self.hasKeyInSlot(template) { return true }
        if slots.contains(.backslash) || Self.dependsOnValues(template) { return true }
        return TemplateReader.example(of: Array(template)).withUnsafeBytes {
            Request.hasNumberAfterString($0) || Request.mayHaveLooseFormat($0)
                || Request(text: $0) != nil
        }
    }

    /// Whether it has a nested line, words in single quotes, or a format with punctuation in values.
    private static func dependsOnValues(_ template: UnsafeRawBufferPointer) -> Bool {
        func has(_ text: StaticString) -> Bool { template.end(of: text) != nil }
        return has("\\") || has(#""log""#) || has("='") || has("[pid: ")
    }

    /// Storage cuts some objects as text, such as `x { "log": "…" }`, which hides their keys.
    private static func hasKeyInSlot(_ template: UnsafeRawBufferPointer) -> Bool {
        guard var rest = template[...].cut(at: "{")?.after else { return false }
        while let (_, after) = rest.cut(at: "\0\"") {
            if after.drop(while: Bytes.isSpace).begins(":") { return true }
            rest = after
        }
        return false
    }

    func mayMatch(line: UnsafeRawBufferPointer) -> Bool {
        if line[...].contains(AutoParser.escape) { return Request.mayOccur(in: line) }
        if AutoParser.mayNestRequest(line) { return true }
        return !LineStructure(line).isObject && Request(text: line) != nil
    }
}
