import LineStages
import LogModel
import LogScan

/// `| autoparse`: the fields of JSON, logfmt and access logs, also inside Docker's wrapper or colors. It never fails.
///
///     {"log":"status=503\n","stream":"stderr"}   →   log="status=503\n"  stream="stderr"  status="503"
///
/// ``AutoReader`` makes the same choice of format for a whole template.
struct AutoParser: Sendable {
    private let accessNames: [(field: AccessLine.Field, name: Int)]

    /// The key under which Docker and Fluent Bit write a container's line.
    static let wrapperKey = Array("log".utf8)
    static let escape: UInt8 = 0x1B

    private static let quotedWrapperKey = Array(#""log""#.utf8)
    private static let colorStart = [escape]

    init(names: inout LabelNameTable) {
        names.keepsNamedLetters = true
        accessNames = AccessLine.Field.allCases.map { ($0, names.pin($0.rawValue)) }
    }

    func parse(_ line: UnsafeRawBufferPointer, names: inout LabelNameTable, into found: inout ExtractedLabels) {
        if names.neededCount > 0 { parse(line, mayBeWrapper: true, &names, &found) }
    }

    /// Whether the line begins as a JSON object with a member does.
    static func beginsObject(_ line: UnsafeRawBufferPointer) -> Bool {
        guard let brace = JSONScan.token(line, 0, line.count), line[brace] == UInt8(ascii: "{") else { return false }
        return JSONScan.token(line, brace + 1, line.count).map { line[$0] } == UInt8(ascii: "\"")
    }

    /// Whether the line is read as JSON, and as nothing else.
    static func isObject(_ line: UnsafeRawBufferPointer) -> Bool {
        beginsObject(line) && line.last { !Bytes.isSpace($0) } == UInt8(ascii: "}")
    }

    /// The string that holds the inner line, if the object is a wrapper.
    static func wrappedLine(_ line: UnsafeRawBufferPointer) -> Range<Int>? {
        guard Bytes.find(quotedWrapperKey, in: line) != nil else { return nil }
        var members = JSONMembers(line, 0, line.count)
        while let member = members.next() {
            let key = UnsafeRawBufferPointer(rebasing: line[member.key])
            if member.value.kind == .string && Bytes.equal(key, wrapperKey) { return member.value.range }
        }
        return nil
    }

    private func parse(_ line: UnsafeRawBufferPointer, mayBeWrapper: Bool, _ names: inout LabelNameTable, _ found: inout ExtractedLabels) {
        if Self.isObject(line) { return parseJSON(line, mayBeWrapper: mayBeWrapper, &names, &found) }
        if Bytes.find(Self.colorStart, in: line) == nil { return parseUncolored(line, mayBeWrapper: mayBeWrapper, &names, &found) }
        var text = found.takeBuffer()
        // The stored line then spells out every word of a value, which indexes rely on.
        Decolorizer.strip(line, into: &text, separating: Self.joinsWords)
        text.withUnsafeBytes { text in
            found.copyValues(from: text) { parseUncolored(text, mayBeWrapper: mayBeWrapper, &names, &$0) }
        }
        found.giveBack(text)
    }

    private func parseUncolored(
        _ line: UnsafeRawBufferPointer, mayBeWrapper: Bool, _ names: inout LabelNameTable, _ found: inout ExtractedLabels
    ) {
        if Self.beginsObject(line) { parseJSON(line, mayBeWrapper: mayBeWrapper, &names, &found) }
        if !Self.isObject(line) { parseText(line, &names, &found) }
    }

    private func parseJSON(
        _ line: UnsafeRawBufferPointer, mayBeWrapper: Bool, _ names: inout LabelNameTable, _ found: inout ExtractedLabels
    ) {
        _ = JSONParser().parse(line, names: &names, into: &found)
        guard mayBeWrapper, let string = Self.wrappedLine(line) else { return }
        var text = found.takeBuffer()
        if JSONEscapes.decode(line, string, into: &text) {
            text.withUnsafeBytes { text in
                found.copyValues(from: text) { parse(text, mayBeWrapper: false, &names, &$0) }
            }
        }
        found.giveBack(text)
    }

    private func parseText(_ line: UnsafeRawBufferPointer, _ names: inout LabelNameTable, _ found: inout ExtractedLabels) {
        guard let access = AccessLine(line) else {
            _ = LogfmtParser().parse(line, names: &names, into: &found)
            return
        }
        for (field, name) in accessNames where names.isWanted(name) {
            // No pair supplies a method or path that the request lacks: a template does not show which requests do.
            guard access[field] != nil || field.isInRequest, found.isFirst(name) else { continue }
            if let range = access[field] { found.append(name, range) }
        }
        _ = LogfmtParser().parse(UnsafeRawBufferPointer(rebasing: line[..<access.extent.lowerBound]), names: &names, into: &found)
        let rest = UnsafeRawBufferPointer(rebasing: line[access.extent.upperBound...])
        found.copyValues(from: rest) { _ = LogfmtParser().parse(rest, names: &names, into: &$0) }
    }

    private static func joinsWords(_ byte: UInt8) -> Bool { ValueLiteral.isAllowed(byte) || byte == UInt8(ascii: "\\") }
}
