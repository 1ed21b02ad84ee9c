import LineReading
import LogModel

/// Writes how the server reads a line, for the web UI (docs/reference/http-api.md, "Reading").
///
///     {"format":"text","isRequest":true,"fields":{"method":"GET","path":"/cart","route":"/cart","status":"502"}}
public struct LineDescriber {
    private static let fieldsMax = 200
    private static let nameBytesMax = 256

    private var names = LabelNameTable()
    private var found = ExtractedLabels()
    private let parser: AutoParser

    public init() { parser = AutoParser(names: &names) }

    public mutating func json(of line: [UInt8]) -> [UInt8] {
        line.withUnsafeBytes { json(of: LineStructure($0)) }
    }

    package mutating func json(of structure: LineStructure) -> [UInt8] {
        let line = structure.line
        var out: [UInt8] = []
        out.reserveCapacity(512)
        JSONText.append("{\"format\":", to: &out)
        JSONText.append(string: structure.format.rawValue, to: &out)
        let message = structure.message
        if let message {
            JSONText.append(",\"message\":", to: &out)
            JSONText.append(
                string: Self.wrappedMessageKey(of: structure)
                    ?? Self.key(of: message, in: line), to: &out)
        }
        let saysNothingElse = message.map { Request.isGeneric(message: line[$0.text]) } ?? true
        if saysNothingElse, let request = structure.request, request.format != .response,
            request.level(in: line) != nil
        {
            JSONText.append(",\"isRequest\":true", to: &out)
            if let seconds = request.seconds {
                JSONText.append(",\"seconds\":", to: &out)
                JSONText.append(string: line[seconds].buffer, to: &out)
            }
        }
        appendFields(of: structure, to: &out)
        JSONText.append("}", to: &out)
        return out
    }

    /// Visits all fields of the line that was described last.
    package func forEachField(
        of line: UnsafeRawBufferPointer, _ body: (_ name: [UInt8], UnsafeRawBufferPointer) -> Void
    ) {
        for field in found.fields {
            found.withValue(field, of: line) { body(names.bytes(field.name), $0) }
        }
    }

    private static func key(of message: LineMessage, in line: UnsafeRawBufferPointer) -> [UInt8] {
        line[message.member.lowerBound..<message.text.lowerBound].filter {
            !$0.isOne(of: "\"\\:= ")
        }
    }

    private static func wrappedMessageKey(of structure: LineStructure) -> [UInt8]? {
        var inner: [UInt8] = []
        guard let string = structure.object.flatMap(structure.wrappedLine),
            JSONEscapes.decode(structure.line, string, into: &inner)
        else {
            return nil
        }
        return inner.withUnsafeBytes { line in LineMessage(line).map { key(of: $0, in: line) } }
    }

    /// Leaves out what `json` finds in an object, which a client can read itself.
    private mutating func appendFields(of structure: LineStructure, to out: inout [UInt8]) {
        let line = structure.line
        names.beginLine(bytes: line.count)
        found.removeAll()
        if structure.isObject { _ = JSONParser().parse(line, names: &names, into: &found) }
        let known = found.fields.count
        parser.parse(line, names: &names, into: &found)
        JSONText.append(",\"fields\":{", to: &out)
        for field in found.fields[known...].lazy.filter({ !$0.isElement }).prefix(Self.fieldsMax) {
            guard names.bytes(field.name).count <= Self.nameBytesMax else { continue }
            if out.last != UInt8(ascii: "{") { out.append(UInt8(ascii: ",")) }
            JSONText.append(string: names.bytes(field.name), to: &out)
            out.append(UInt8(ascii: ":"))
            found.withValue(field, of: line) { JSONText.append(string: $0, to: &out) }
        }
        out.append(UInt8(ascii: "}"))
    }
}
