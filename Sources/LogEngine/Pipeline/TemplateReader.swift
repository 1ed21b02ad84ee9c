import LogModel
import LogQL
import LogStorage

/// What the first parser of a query makes of all lines of a template, told from one of them.
///
/// A digit stands for every value: it is a text, a number, and the beginning of no other thing. ``SlotRule`` names what would change how the
/// parser reads a line.
struct TemplateReader: Sendable {
    enum Parser: Sendable {
        case json, unpack, logfmt
        case pattern(String, parts: [PatternText.Part])
    }

    /// A label and where its value stands: text, one slot, text.
    struct Field {
        var name: Int
        /// Number of the slot.
        var slot: Int
        var isQuoted: Bool
        var before: [UInt8]
        var behind: [UInt8]
    }

    let parser: Parser
    /// `json status="status", code="error_code"`: labels, and the keys that their values stand under. Empty: every key is a label.
    private var keys: [(label: String, key: String)] = []

    var isJSON: Bool {
        switch parser {
        case .json, .unpack: true
        case .logfmt, .pattern: false
        }
    }

    /// Under which key the parser finds a label.
    func key(of label: String) -> String { keys.first { $0.label == label }?.key ?? label }

    /// - Parameter stages: without the line filters that come first. Nil: they do not begin with a parser that templates can be told for.
    init?(_ stages: some Collection<Stage>) {
        switch stages.first {
        case .json(let expressions):
            parser = .json
            for expression in expressions {
                guard let path = try? JSONPath(parsing: expression.path), path.steps.count == 1, case .key(let key) = path.steps[0],
                    add(key, as: expression.name)
                else { return nil }
            }
        case .unpack: parser = .unpack
        case .logfmt(let stage) where !stage.strict && !stage.keepEmpty:
            parser = .logfmt
            for expression in stage.extractions {
                guard let path = try? LogfmtPath(parsing: expression.path), add(path.key, as: expression.name) else { return nil }
            }
        case .pattern(let text):
            let pattern = PatternText(parsing: Array(text.utf8))
            guard pattern.parserFault == nil, pattern.parts.allSatisfy(Self.isFound) else { return nil }
            parser = .pattern(text, parts: pattern.parts)
        default: return nil
        }
    }

    /// False: it cannot be written as it is, or not be told from another.
    private mutating func add(_ key: String, as label: String) -> Bool {
        guard key.utf8.allSatisfy(Sanitizer.isNameByte), !keys.contains(where: { $0.label == label || $0.key == key }) else { return false }
        keys.append((label, key))
        return true
    }

    private func logfmt(_ names: inout LabelNameTable) -> LogfmtParser {
        if keys.isEmpty { return LogfmtParser() }
        return LogfmtParser(strict: false, keepEmpty: false, expressions: keys.map { ($0.label, Array($0.key.utf8)) }, names: &names)
    }

    /// Whether the part is found in a line wherever its template has it: no slot that is ``SlotRule/plain(orEmpty:)`` holds a byte of the text.
    private static func isFound(_ part: PatternText.Part) -> Bool {
        guard case .literal(let bytes) = part else { return true }
        return bytes.allSatisfy { $0 < 0x80 && !Sanitizer.isNameByte($0) && !"-.:/".utf8.contains($0) }
    }

    /// The labels that the parser finds; nil: nothing can be said of all lines, or a value is more than one slot.
    func fields(of template: [UInt8], names: inout LabelNameTable) -> [Field]? {
        let slots = template.indices.filter { template[$0] == 0 }
        let line = template.map { $0 == 0 ? UInt8(ascii: "0") : $0 }
        var found = ExtractedLabels()
        found.removeAll()
        let isRead = line.withUnsafeBytes { line in
            switch parser {
            case .unpack:
                // A key that only becomes this name could not be written again.
                UnpackParser().parse(line, names: &names, into: &found).failure == nil
                    && !found.fields.contains { names.name($0.name) == "_entry" }
            case .json where keys.isEmpty: JSONParser().parse(line, names: &names, into: &found) == nil
            case .json:
                JSONExpressions(keys.map { ($0.label, [.key(Array($0.key.utf8))]) }, names: &names)
                    .parse(line, names: &names, into: &found) == nil
            case .logfmt: !Self.hasFault(line) && logfmt(&names).parse(line, names: &names, into: &found) == nil
            case .pattern(let text, _): (try? PatternParser(text, names: &names))?.parse(line, names: &names, into: &found) == .some(nil)
            }
        }
        guard isRead, !names.isOverfull else { return nil }
        var fields: [Field] = []
        for field in found.fields where !field.isMissing {
            let inValue = slots.indices.filter { field.range.contains(slots[$0]) }
            guard !field.isDecoded, inValue.count == 1, let slot = inValue.first else { return nil }
            let at = slots[slot]
            fields.append(
                Field(
                    name: field.name, slot: slot, isQuoted: Self.isQuoted(template, at), before: Array(line[field.range.lowerBound..<at]),
                    behind: Array(line[(at + 1)..<field.range.upperBound])))
        }
        return fields
    }

    /// Behind a fault reading goes on at the next space, which may stand within a value.
    private static func hasFault(_ line: UnsafeRawBufferPointer) -> Bool {
        var scanner = LogfmtScanner(line)
        while true {
            switch scanner.next() {
            case .pair: continue
            case .fault: return true
            case .end: return false
            }
        }
    }

    private static func isQuoted(_ template: [UInt8], _ slot: Int) -> Bool {
        slot > 0 && slot + 1 < template.count && template[slot - 1] == UInt8(ascii: "\"") && template[slot + 1] == UInt8(ascii: "\"")
    }

    /// What every slot must be like for these fields to be found; nil: one of them may be a name.
    ///
    /// - Parameter areLabels: an empty value or `null` would leave its name to another value.
    func rules(_ template: [UInt8], for fields: [Field], areLabels: Bool) -> [SlotRule]? {
        if case .pattern = parser {
            // What stands behind them does not matter.
            let last = fields.map(\.slot).max() ?? -1
            return (0..<template.count { $0 == 0 }).map { $0 <= last ? .plain(orEmpty: true) : .anything }
        }
        let read = areLabels ? fields.map(\.slot) : []
        func isInWord(_ byte: UInt8) -> Bool { byte > 32 || byte == 0 }
        var rules: [SlotRule] = []
        for slot in template.indices where template[slot] == 0 {
            let behind = template[(slot + 1)...]
            let (isQuoted, isRead) = (Self.isQuoted(template, slot), read.contains(rules.count))
            switch parser {
            case .json, .unpack:
                if isQuoted && behind.dropFirst().first(where: isInWord) == UInt8(ascii: ":") { return nil }
                rules.append(isQuoted ? .anything : .scalar(orNull: !isRead))
            case .logfmt:
                let isValue = template[..<slot].reversed().prefix(while: isInWord).contains(UInt8(ascii: "="))
                if !isQuoted && !isValue && behind.prefix(while: isInWord).contains(UInt8(ascii: "=")) { return nil }
                // A bad escape costs its own pair, and what stands before the next space.
                let isAlone = isQuoted && behind.dropFirst().first.map(isInWord) != true && !fields.contains { $0.slot == rules.count }
                rules.append(isAlone ? .closed : isQuoted ? .unescaped(orEmpty: !isRead) : .plain(orEmpty: !isRead))
            case .pattern: return nil
            }
        }
        return rules
    }
}
