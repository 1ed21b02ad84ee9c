import LogModel

/// JSON as template values, as Go's encoding/json reads it into an `interface{}`.
enum JSONDocument {
    /// Nil for text that is not exactly one JSON value.
    static func value(of bytes: [UInt8]) -> TemplateValue? {
        var reader = JSONReader(bytes)
        guard let value = try? next(&reader), (try? reader.end()) != nil else { return nil }
        return value
    }

    private static func next(_ reader: inout JSONReader) throws(FormatError) -> TemplateValue {
        switch reader.peek() {
        case UInt8(ascii: "{"):
            // Of equal names the last one counts.
            var members: [[UInt8]: TemplateValue] = [:]
            try reader.openObject()
            while let name = try reader.nextKey() { members[Array(name.utf8)] = try next(&reader) }
            return .map(unsorted: members)
        case UInt8(ascii: "["):
            var values: [TemplateValue] = []
            try reader.openArray()
            while try reader.nextElement() { values.append(try next(&reader)) }
            return .list(TemplateList(values))
        case UInt8(ascii: "\""):
            let bytes = try reader.stringBytes()
            return .text(bytes.allSatisfy { $0 < 0x80 } ? bytes : GoText.utf8(GoText.runes(bytes)))
        case UInt8(ascii: "t"), UInt8(ascii: "f"): return .bool(try reader.bool())
        case UInt8(ascii: "n"):
            guard reader.null() else { throw reader.failure("expected null") }
            return .null
        default:
            let text = try reader.numberText()
            guard let value = GoNumber.float(Array(text.utf8)), value.isFinite else { throw reader.failure("\(text) is out of range") }
            return .float(value)
        }
    }

    /// Encodes a value as Go's encoding/json does.
    ///
    /// - Parameter escapesHTML: whether `<`, `>` and `&` are written as escapes.
    static func text(
        of value: TemplateValue, escapesHTML: Bool, _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) -> [UInt8] {
        var text = Array(try json(value, &context).text.utf8)
        try context.spend(bytes: text.count)
        guard escapesHTML else { return text }
        for (character, escape) in [("<", #"\u003c"#), (">", #"\u003e"#), ("&", #"\u0026"#)] {
            text = try GoText.replaced(text, Array(character.utf8), Array(escape.utf8), limit: -1, &context)
        }
        return text
    }

    private static func json(_ value: TemplateValue, _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> JSONValue {
        try context.spend(2)
        switch value {
        case .null: return .null
        case .bool(let value): return .boolean(value)
        case .integer(let value, _): return .number("\(value)")
        case .float(let value):
            guard value.isFinite else { throw TemplateFunction.Failure("json: unsupported value: \(GoNumber.general(value))") }
            let isPlain = value == 0 || (1e-6..<1e21).contains(value.magnitude)
            return .number(isPlain ? GoNumber.plain(value) : GoNumber.scientific(value).replacing("e-0", with: "e-"))
        case .text(let bytes): return .text(try string(bytes, &context))
        case .time(let time):
            try context.spend(GoFormat.timeSteps)
            return .text(GoTimeFormat.format(time, "2006-01-02T15:04:05.999999999Z07:00"))
        case .location: return .members([])
        case .list(let list):
            var elements: [JSONValue] = []
            for element in list { elements.append(try json(element, &context)) }
            return .array(elements)
        case .map, .labels, .labelSet: return try object(try context.members(of: value) ?? [], &context)
        case .record(_, let fields): return try object(fields, &context)
        }
    }

    private static func object(
        _ members: [TemplateValue.Member], _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) -> JSONValue {
        var encoded: [(name: String, value: JSONValue)] = []
        for member in members { encoded.append((try string(member.name, &context), try json(member.value, &context))) }
        return .members(encoded)
    }

    private static func string(_ bytes: [UInt8], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> String {
        try context.spend(bytes.count / 8)
        return String(decoding: bytes, as: UTF8.self)
    }
}
