import LineReading
import LineStages
import LogModel
import LogScan

/// `| autoparse`: the fields that ``LineStructure`` locates, also inside Docker's wrapper or
/// colors. It never fails.
///
///     {"log":"status=503\n","stream":"stderr"}   →   log="status=503\n"  stream="stderr"  status="503"
///
/// Of several values of a name, the first in this order is the label: a request in the text, pairs
/// and members, ``ColonFields``, a request in pairs or members, the wrapped line, and an object or
/// a request in the message. ``AutoReader`` does the same for a whole template.
struct AutoParser: Sendable {
    static let escape: UInt8 = 0x1B

    /// Only a string with this has an object in it.
    static let escapedObjectStart = Array("{\\".utf8)

    private let requestNames: [(field: RequestField, name: Int)]
    private let json = JSONParser(readsArrays: true)

    init(names: inout LabelNameTable) {
        names.keepsNamedLetters = true
        requestNames = RequestField.allCases.map { ($0, names.pin($0.rawValue)) }
    }

    func parse(
        _ line: UnsafeRawBufferPointer, names: inout LabelNameTable,
        into found: inout ExtractedLabels
    ) {
        if names.neededCount > 0 { parse(line, mayBeWrapper: true, &names, &found) }
    }

    private func parse(
        _ line: UnsafeRawBufferPointer, mayBeWrapper: Bool, _ names: inout LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        if !line[...].contains(Self.escape) || LineStructure(line).isObject {
            return parseUncolored(line, mayBeWrapper: mayBeWrapper, &names, &found)
        }
        var text = found.takeBuffer()
        // The stored line then spells out every word of a value, which indexes rely on.
        Decolorizer.strip(line, into: &text, separating: Self.joinsWords)
        text.withUnsafeBytes { text in
            found.copyValues(from: text) {
                parseUncolored(text, mayBeWrapper: mayBeWrapper, &names, &$0)
            }
        }
        found.giveBack(text)
    }

    private func parseUncolored(
        _ line: UnsafeRawBufferPointer, mayBeWrapper: Bool, _ names: inout LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        let structure = LineStructure(line)
        var request: Request?
        var object: Range<Int>?
        if structure.isObject {
            guard mayHaveWanted(line, names, found) else { return }
            object = line.indices
            _ = json.parse(line, names: &names, into: &found)
        } else {
            if wantsRequest(names, found) { request = Request(text: line) }
            if let request { add(request, line, names, &found) }
            if isComplete(names, found) { return }
            guard structure.mayHaveFields else { return parseColonFields(line, &names, &found) }
            guard mayHaveWanted(line, names, found) else { return }
            object = parseText(line, &names, &found)
            if !isComplete(names, found) { parseColonFields(line, &names, &found) }
        }
        if isComplete(names, found) { return }
        if request == nil, wantsRequest(names, found), let request = Request(fieldsOf: structure) {
            add(request, line, names, &found)
        }
        guard let object else { return }
        if mayBeWrapper, let string = structure.wrappedLine(in: object) {
            Self.withDecoded(string, of: line, &found) {
                parse($0, mayBeWrapper: false, &names, &$1)
            }
        }
        parseMessage(structure, of: object, &names, &found)
        if wantsRequest(names, found) {
            parseRequestInMessage(structure, of: object, names, &found)
        }
    }

    /// False if no key and no nested line can add a label that the query reads.
    private func mayHaveWanted(
        _ line: UnsafeRawBufferPointer, _ names: borrowing LabelNameTable,
        _ found: borrowing ExtractedLabels
    ) -> Bool {
        if names.wantedWords.mayOccur(in: line) { return true }
        guard wantsRequest(names, found) else { return false }
        return Request.mayHaveKeys(line) || Self.mayNestRequest(line)
    }

    /// Whether the wrapped line or the message may be an access log, unless `\u` escapes spell it.
    static func mayNestRequest(_ line: UnsafeRawBufferPointer) -> Bool {
        guard line[...].contains(UInt8(ascii: "{")) else { return false }
        if mayHoldRequest(line) { return true }
        guard line.end(of: #""log""#) != nil else { return false }
        return line.end(of: #"\""#) != nil || Request.mayOccurUnquoted(in: line)
    }

    /// Whether a JSON string may have a quoted request line.
    static func mayHoldRequest(_ string: UnsafeRawBufferPointer) -> Bool {
        string.position(of: UInt8(ascii: "\\"), in: string.indices) != nil
            && string.end(of: " HTTP/") != nil
    }

    /// An access log that has passed through a JSON logger, as morgan's does through winston.
    private func parseRequestInMessage(
        _ structure: LineStructure, of object: Range<Int>, _ names: borrowing LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        let line = structure.line
        guard Self.mayHoldRequest(line), let message = structure.messageValue(in: object) else {
            return
        }
        guard message.kind == .string, Self.mayHoldRequest(line[message.range].buffer) else {
            return
        }
        Self.withDecoded(message.range, of: line, &found) { text, found in
            guard !LineStructure(text).isObject, let request = Request(text: text) else { return }
            add(request, text, names, &found)
        }
    }

    /// Returns the first object.
    private func parseText(
        _ line: UnsafeRawBufferPointer, _ names: inout LabelNameTable,
        _ found: inout ExtractedLabels
    ) -> Range<Int>? {
        var first: Range<Int>?
        var parts = TextParts(line)
        while let part = parts.next() {
            switch part {
            case .object(let range):
                first = first ?? range
                _ = json.parse(line, in: range, names: &names, into: &found)
            case .pair(let pair):
                if pair.value.isEmpty { continue }
                guard let name = names.id(of: line[pair.key].buffer) else { continue }
                guard names.isWanted(name), found.isFirst(name) else { continue }
                Self.add(
                    pair.value, mayHaveEscapes: pair.quote == UInt8(ascii: "\""), of: line,
                    as: name, &found)
                if isComplete(names, found) { return first }
            }
        }
        return first
    }

    private func parseColonFields(
        _ line: UnsafeRawBufferPointer, _ names: inout LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        ColonFields.forEach(in: line) { field in
            guard !field.value.isEmpty, let name = names.id(of: line[field.key].buffer) else {
                return
            }
            if names.isWanted(name) && found.isFirst(name) { found.append(name, field.value) }
        }
    }

    private func parseMessage(
        _ structure: LineStructure, of object: Range<Int>, _ names: inout LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        let line = structure.line
        guard line.position(of: UInt8(ascii: "{"), in: object.dropFirst()) != nil,
            let message = structure.messageValue(in: object)
        else {
            return
        }
        if message.kind == .object {
            _ = json.parse(line, in: message.range, names: &names, into: &found)
        } else if Bytes.find(Self.escapedObjectStart, in: line[message.range].buffer) != nil {
            Self.withDecoded(message.range, of: line, &found) { text, found in
                if let inner = LineStructure(text).object {
                    _ = json.parse(text, in: inner, names: &names, into: &found)
                }
            }
        }
    }

    private func add(
        _ request: Request, _ line: UnsafeRawBufferPointer, _ names: borrowing LabelNameTable,
        _ found: inout ExtractedLabels
    ) {
        for (field, name) in requestNames where names.isWanted(name) {
            let source = field.source(in: request)
            // No pair supplies a method or path that a request line lacks: a template does not show
            // which lines do.
            let isOfRequestLine = field.isInRequestLine && request.requestLine != nil
            guard source != nil || isOfRequestLine, found.isFirst(name) else { continue }
            guard let source, !source.isEmpty else { continue }
            if request.format == .fields && line[source].equals("null") { continue }
            if field.isVerbatim(in: request) {
                Self.add(
                    source, mayHaveEscapes: request.format == .fields, of: line, as: name, &found)
                continue
            }
            var text = found.takeBuffer()
            if request.format == .fields {
                LogfmtScanner.decode(line, source, into: &text)
            } else {
                text += line[source]
            }
            found.appendDecoded(name, from: source) { value in
                text.withUnsafeBytes { field.write(from: $0[...], of: request.format, to: &value) }
            }
            if found.fields.last?.range.isEmpty == true {
                found.truncate(to: found.fields.count - 1)
            }
            found.giveBack(text)
        }
    }

    /// A value with an invalid escape, such as `C:\data`, stays as it is written.
    private static func add(
        _ value: Range<Int>, mayHaveEscapes: Bool, of line: UnsafeRawBufferPointer, as name: Int,
        _ found: inout ExtractedLabels
    ) {
        guard mayHaveEscapes, line.position(of: UInt8(ascii: "\\"), in: value) != nil,
            LogfmtScanner.hasValidEscapes(line, value)
        else {
            return found.append(name, value)
        }
        found.appendDecoded(name, from: value) { LogfmtScanner.decode(line, value, into: &$0) }
    }

    private static func withDecoded(
        _ string: Range<Int>, of line: UnsafeRawBufferPointer, _ found: inout ExtractedLabels,
        _ parse: (UnsafeRawBufferPointer, inout ExtractedLabels) -> Void
    ) {
        var text = found.takeBuffer()
        if JSONEscapes.decode(line, string, into: &text) {
            text.withUnsafeBytes { text in found.copyValues(from: text) { parse(text, &$0) } }
        }
        found.giveBack(text)
    }

    private func wantsRequest(
        _ names: borrowing LabelNameTable, _ found: borrowing ExtractedLabels
    ) -> Bool {
        for (_, name) in requestNames where names.isWanted(name) && !found.has(name) { return true }
        return false
    }

    /// Whether all labels that the query reads have been found.
    private func isComplete(
        _ names: borrowing LabelNameTable, _ found: borrowing ExtractedLabels
    ) -> Bool {
        var left = names.neededCount
        guard found.fields.count >= left else { return false }
        for field in found.fields where !field.isElement && names.isNeeded(field.name) { left -= 1 }
        return left <= 0
    }

    static func joinsWords(_ byte: UInt8) -> Bool {
        ValueLiteral.isAllowed(byte) || byte == UInt8(ascii: "\\")
    }
}
