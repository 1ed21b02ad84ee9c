import LineReading
import LineStages
import LogModel
import LogQL
import LogScan

/// What one parser makes of all lines of a template, told from one of them.
///
/// A digit stands for every value: it is a text, a number, and the beginning of nothing else. ``SlotRule`` names what would change how the
/// parser reads a line.
struct TemplateReader: Sendable {
    enum Format { case json, logfmt, pattern, auto }

    /// A label and where its value stands: text, one slot, text.
    struct Field {
        var label: String
        var slot: Int
        var isQuoted: Bool
        var before: [UInt8]
        var behind: [UInt8]
    }

    /// The value of a label.
    struct Value {
        var label: String
        /// In the template, before it is decoded.
        var range: Range<Int>
        var slots: Range<Int>
        var isQuoted: Bool
        /// Nil unless it has one slot, and no escapes around it.
        var field: Field?
        /// Set if it is a part of one slot.
        var excerpt: (any SlotExcerpt)?
        /// Whether it stands in an array, so that it is no label; `element` then takes the place of `field`.
        var isElement = false
        var element: Field?
        /// The label's value, if it has no slot and no escapes.
        var constant: [UInt8]?

        /// - Parameters:
        ///   - slots: the positions of all slots in the template.
        ///   - isVerbatim: whether the label's value is the text of the range.
        init(_ label: String, at range: Range<Int>, in template: [UInt8], slots: [Int], isVerbatim: Bool, isElement: Bool = false) {
            self.isElement = isElement
            let first = slots.count { $0 < range.lowerBound }
            self.label = label
            self.range = range
            self.slots = first..<first + slots.count { range.contains($0) }
            isQuoted = range.lowerBound > 0 && template[range.lowerBound - 1] == UInt8(ascii: "\"")
            if self.slots.isEmpty && isVerbatim && !isElement { constant = Array(template[range]) }
            guard self.slots.count == 1, isVerbatim else { return }
            let before = Array(template[range.lowerBound..<slots[first]])
            let behind = Array(template[(slots[first] + 1)..<range.upperBound])
            let place = Field(label: label, slot: first, isQuoted: isQuoted, before: before, behind: behind)
            if isElement { element = place } else { field = place }
        }

        /// Its slots, for a projection that cannot treat it as a field.
        var keptSlots: [ProjectedTemplate.Slot] {
            slots.map { number in
                var slot = ProjectedTemplate.Slot(number)
                slot.excerpt = excerpt
                return slot
            }
        }

        func shifted(by count: Int) -> Value {
            var value = self
            value.slots = slots.lowerBound + count..<slots.upperBound + count
            value.field?.slot += count
            value.element?.slot += count
            return value
        }
    }

    struct Reading {
        var values: [Value]
        /// The line that `unpack` finds.
        var entry: Range<Int>?
        /// What the slots must be like for all lines to be read this way.
        var rules: [SlotRule] = []
        /// Nothing is known of lines in which these hold.
        var unless: LineFactors?
        /// The reader of the format that `autoparse` has found, if the fields can be written as a line of it.
        var writer: TemplateReader?
        /// The slots that must keep their values for the labels to be found.
        var requiredSlots: [Int] = []
    }

    private typealias Found = (label: String, range: Range<Int>, isDecoded: Bool, isElement: Bool)

    enum Parser: Sendable {
        case json, unpack, logfmt
        case pattern(String)
        case auto(AutoReader)
    }

    let parser: Parser
    /// `json code="error.code"`: labels, and the keys that lead to their values. Empty: every key is a label.
    private(set) var expressions: [(label: String, path: [[UInt8]])] = []
    /// The same with array indexes.
    private var jsonPaths: [(name: String, path: [JSONPathStep])] = []
    /// Whether a line can be made of its fields alone.
    private(set) var isWritable = true
    /// See ``JSONParser``.
    var readsArrays = false
    /// The flags of `logfmt`.
    private var isStrict = false
    private var keepsEmpty = false
    private let spareNames = SpareNameTables()

    var expressionLabels: [String] { format == .json ? jsonPaths.map(\.name) : expressions.map(\.label) }
    var hasExpressions: Bool { !expressions.isEmpty || !jsonPaths.isEmpty }

    /// Whether it may set an error or a label in a line that has none of its keys followed by `=`.
    var readsEveryWord: Bool { isStrict || keepsEmpty }

    var format: Format {
        switch parser {
        case .json, .unpack: .json
        case .logfmt: .logfmt
        case .pattern: .pattern
        case .auto: .auto
        }
    }

    /// Nil for a stage that cannot be analyzed by template.
    init?(_ stage: Stage) {
        switch stage {
        case .json(let extractions):
            parser = .json
            for extraction in extractions {
                guard let steps = try? JSONPath(parsing: extraction.path).steps else { return nil }
                let keys = steps.compactMap { step -> [UInt8]? in if case .key(let key) = step { Array(key.utf8) } else { nil } }
                guard !jsonPaths.contains(where: { $0.name == extraction.name }) else { return nil }
                jsonPaths.append((extraction.name, steps.map(JSONPathStep.init)))
                if keys.count < steps.count || !add(keys, as: extraction.name, without: "\"\\") { isWritable = false }
            }
        case .unpack: parser = .unpack
        case .autoparse:
            guard let reader = AutoReader() else { return nil }
            parser = .auto(reader)
            isWritable = false
        case .logfmt(let stage) where !stage.keepEmpty || stage.extractions.isEmpty:
            parser = .logfmt
            isStrict = stage.strict
            keepsEmpty = stage.keepEmpty
            for extraction in stage.extractions {
                guard let path = try? LogfmtPath(parsing: extraction.path),
                    add([Array(path.key.utf8)], as: extraction.name, without: "\"\\= {[")
                else { return nil }
            }
        case .pattern(let text):
            let pattern = PatternText(parsing: Array(text.utf8))
            guard pattern.parserFault == nil, pattern.parts.allSatisfy(Self.isFound) else { return nil }
            parser = .pattern(text)
        default: return nil
        }
    }

    /// Returns false if the path cannot be written as it is, or overlaps another.
    private mutating func add(_ path: [[UInt8]], as label: String, without special: String) -> Bool {
        guard !path.isEmpty, path.allSatisfy({ !$0.isEmpty && $0.allSatisfy { $0 >= 32 && $0 != 61 && !special.utf8.contains($0) } }),
            !expressions.contains(where: { $0.label == label || $0.path.starts(with: path) || path.starts(with: $0.path) })
        else { return false }
        expressions.append((label, path))
        return true
    }

    /// Whether the part is found in a line wherever its template has it: no slot that is ``SlotRule/plain(orEmpty:)`` holds a byte of the text.
    private static func isFound(_ part: PatternText.Part) -> Bool {
        guard case .literal(let bytes) = part else { return true }
        return bytes.allSatisfy { $0 < 0x80 && !Bytes.isNameByte($0) && !"-.:/".utf8.contains($0) }
    }

    /// Returns the values of `labels`; nil if nothing can be said of all lines.
    ///
    /// - Parameter isWritten: the values become a line of their own, which must give the same labels even where one is `null` or malformed.
    func read(_ template: [UInt8], isShape: Bool = false, _ labels: Set<String>, isWritten: Bool) -> Reading? {
        if case .auto(let reader) = parser { return reader.read(LineView(template, isShape: isShape), labels, isWritten: isWritten) }
        // A line without fields is written as `-`, which would become this label.
        if keepsEmpty && labels.contains("_") { return nil }
        let slots = template.withUnsafeBufferPointer { bytes in bytes.indices.filter { bytes[$0] == 0 } }
        let line = Self.example(of: template)
        guard let (found, entry) = parse(line, labels) else { return nil }
        let values = found.map {
            Value($0.label, at: $0.range, in: template, slots: slots, isVerbatim: !$0.isDecoded, isElement: $0.isElement)
        }
        if format == .pattern && values.contains(where: { $0.field == nil }) { return nil }
        let isLenient = !isWritten || format == .pattern || !hasOtherKeys(for: found, in: line, labels)
        guard let rules = rules(template, slots, read: values.flatMap(\.slots), isLenient: isLenient) else { return nil }
        return Reading(values: values, entry: entry, rules: rules)
    }

    /// The line with a digit in every slot.
    static func example(of template: [UInt8]) -> [UInt8] { template.map { $0 == 0 ? UInt8(ascii: "0") : $0 } }

    private func parse(_ line: [UInt8], _ labels: Set<String>) -> (found: [Found], entry: Range<Int>?)? {
        var (names, found) = (spareNames.take(wanting: labels), ExtractedLabels())
        defer { spareNames.keep(names) }
        var entry: Range<Int>?
        found.removeAll()
        let isRead = line.withUnsafeBytes { line in
            switch parser {
            case .unpack:
                let result = UnpackParser().parse(line, names: &names, into: &found)
                entry = result.entry?.source
                // A key that only becomes this name could not be written again.
                return result.failure == nil && !found.fields.contains { names.name($0.name) == "_entry" }
            case .json where jsonPaths.isEmpty: return JSONParser(readsArrays: readsArrays).parse(line, names: &names, into: &found) == nil
            case .json: return JSONExpressions(jsonPaths, names: &names).parse(line, names: &names, into: &found) == nil
            case .logfmt:
                let keys = expressions.map { (name: $0.label, key: $0.path[0]) }
                var parser = LogfmtParser(keepEmpty: keepsEmpty)
                if !keys.isEmpty { parser = LogfmtParser(strict: false, keepEmpty: false, expressions: keys, names: &names) }
                return !Self.hasFault(line) && parser.parse(line, names: &names, into: &found) == nil
            case .pattern(let text):
                return (try? PatternParser(text, names: &names))?.parse(line, names: &names, into: &found) == .some(nil)
            case .auto: preconditionFailure("autoparse delegates to the reader of one format")
            }
        }
        let fields = found.fields.filter { !$0.isMissing && labels.contains(names.name($0.name)) }
        guard isRead, !names.isOverfull else { return nil }
        return (fields.map { (names.name($0.name), $0.source, $0.isDecoded, $0.isElement) }, entry)
    }

    /// Whether a label would be found under another key if its own had no value.
    private func hasOtherKeys(for found: [Found], in line: [UInt8], _ labels: Set<String>) -> Bool {
        // A JSON expression takes the first key, whatever its value.
        if found.isEmpty || format == .json && hasExpressions { return false }
        var line = line
        for (_, range, _, _) in found.sorted(by: { $0.range.lowerBound > $1.range.lowerBound }) {
            let quotes = range.lowerBound > 0 && line[range.lowerBound - 1] == UInt8(ascii: "\"") ? 1 : 0
            line.replaceSubrange(
                (range.lowerBound - quotes)..<min(line.count, range.upperBound + quotes), with: format == .json ? "null".utf8 : "".utf8)
        }
        return parse(line, labels)?.found.isEmpty != true
    }

    /// After a fault, reading continues at the next space, which may be inside a value.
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

    /// By slot, whether it is in a JSON string. Storage never lets such a slot end its string.
    private static func slotsInStrings(_ template: [UInt8]) -> [Bool] {
        var (slots, isInString, isEscaped) = ([Bool](), false, false)
        for byte in template {
            if byte == 0 { slots.append(isInString) }
            if byte == UInt8(ascii: "\"") && !isEscaped { isInString.toggle() }
            isEscaped = isInString && !isEscaped && byte == UInt8(ascii: "\\")
        }
        return slots
    }

    /// The values that `logfmt --strict` accepts.
    private static let validQuoted = ValueRule(sufficient: .unescaped(orEmpty: true)) { LogfmtScanner.hasValidEscapes($0, 0..<$0.count) }
    private static let validUnquoted = ValueRule(sufficient: .plain(orEmpty: true)) { value in
        value.allSatisfy { $0 > UInt8(ascii: " ") && $0 != UInt8(ascii: "=") && $0 != UInt8(ascii: "\"") }
    }

    /// Nil: a slot may be a key.
    ///
    /// - Parameter isLenient: a value that is read may be one that the parser skips.
    private func rules(_ template: [UInt8], _ slots: [Int], read: [Int], isLenient: Bool) -> [SlotRule]? {
        // What stands after the last capture does not matter; without one, the literals still have to be found.
        if format == .pattern { return slots.indices.map { $0 <= read.max() ?? .max ? .plain(orEmpty: !read.isEmpty) : .anything } }
        func isInWord(_ byte: UInt8) -> Bool { byte > 32 || byte == 0 }
        var rules: [SlotRule] = []
        rules.reserveCapacity(slots.count)
        let isInString = format == .json ? Self.slotsInStrings(template) : []
        for (number, slot) in slots.enumerated() {
            let behind = template[(slot + 1)...]
            let isQuoted = Self.isQuoted(template, slot)
            let needsValue = !isLenient && read.contains(number)
            if format == .json {
                if isQuoted && behind.dropFirst().first(where: isInWord) == UInt8(ascii: ":") { return nil }
                rules.append(isInString[number] ? .anything : .scalar(orNull: !needsValue))
            } else if isQuoted {
                // A bad escape costs its own pair, and what stands before the next space.
                let mayBeSkipped = !needsValue && behind.dropFirst().first.map(isInWord) != true
                let lenient: SlotRule = isStrict ? .each(Self.validQuoted) : .closed
                rules.append(mayBeSkipped ? lenient : .unescaped(orEmpty: !needsValue))
            } else if template[..<slot].reversed().prefix(while: isInWord).contains(UInt8(ascii: "=")) {
                let lenient: SlotRule = isStrict ? .each(Self.validUnquoted) : .word
                rules.append(needsValue ? .plain(orEmpty: false) : lenient)
            } else {
                if readsEveryWord || behind.prefix(while: isInWord).contains(UInt8(ascii: "=")) { return nil }
                rules.append(.plain(orEmpty: true))
            }
        }
        return rules
    }

    /// What a line holds if logfmt finds one of the labels in it; nil: it finds none.
    func logfmtKeys(of labels: Set<String>) -> LineFactors? {
        // Any other character of a key may have become `_`.
        let keys =
            hasExpressions
            ? expressions.filter { labels.contains($0.label) }.map { $0.path[0] }
            : labels.sorted().map { Array($0.utf8.reversed().prefix { $0 != UInt8(ascii: "_") }.reversed()) }
        return keys.isEmpty ? nil : .some(keys.map { .needle(LineNeedle($0 + [UInt8(ascii: "=")])) })
    }

    /// Whether a JSON parser makes one of the labels of the value at this path.
    func use(ofKey path: [[UInt8]], _ labels: Set<String>) -> KeyUse {
        if case .unpack = parser { return .unknown }
        if case .auto(let reader) = parser { return reader.use(ofKey: path, labels) }
        if !isWritable { return .unknown }
        if hasExpressions {
            guard let found = expressions.first(where: { labels.contains($0.label) && path.starts(with: $0.path) }) else { return .unread }
            // The label is the text of an object.
            return found.path.count == path.count ? .read : .unknown
        }
        var name: [UInt8]?
        for key in path {
            let joined = key.withUnsafeBytes { Sanitizer.labelName(parent: name, key: $0) }
            if !joined.isEmpty { name = joined }
        }
        let label = String(decoding: name ?? [], as: UTF8.self)
        // The value may be an array of objects.
        return labels.contains { $0 == label || readsArrays && $0.hasPrefix(label + "_") } ? .read : .unread
    }
}
