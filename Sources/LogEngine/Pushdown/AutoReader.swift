import LogModel
import LogQL
import LogScan

/// Makes the choice of ``AutoParser`` once for all lines of a template, and leaves the rest to the reader of that format.
final class AutoReader: Sendable {
    private let json: TemplateReader
    private let logfmt: TemplateReader

    private static let wrapperLabel = String(decoding: AutoParser.wrapperKey, as: UTF8.self)
    private static let color = LineFactors.needle(LineNeedle([AutoParser.escape]))
    private static let escapedColor = LineFactors.needle(LineNeedle(folding: Array("\\u001b".utf8)))
    private static let request = LineFactors.needle(LineNeedle(Array("HTTP".utf8)))

    init?() {
        guard let json = TemplateReader(.json([])), let logfmt = TemplateReader(.logfmt(LogfmtStage())) else { return nil }
        self.json = json
        self.logfmt = logfmt
    }

    /// See ``TemplateReader/read(_:_:isWritten:)``.
    func read(_ template: [UInt8], _ labels: Set<String>, isWritten: Bool) -> TemplateReader.Reading? {
        var view = LineView(template)
        guard var reading = read(&view, labels, isWritten: isWritten) else { return nil }
        reading.rules = view.rules
        reading.unless = view.unless
        return reading
    }

    func use(ofKey path: [[UInt8]], _ labels: Set<String>) -> KeyUse {
        path == [AutoParser.wrapperKey] ? .read : json.use(ofKey: path, labels)
    }

    /// Returns the values with the slot numbers of the stored template, and adds the conditions to the view.
    private func read(_ view: inout LineView, _ labels: Set<String>, isWritten: Bool) -> TemplateReader.Reading? {
        let line = TemplateReader.example(of: view.text)
        if line.withUnsafeBytes(AutoParser.isObject) { return readObject(&view, line, labels, isWritten: isWritten) }
        if line.contains(AutoParser.escape) { return nil }
        if !view.isNested { view.exclude(Self.color) }
        if let access = line.withUnsafeBytes({ AccessLine($0) }) {
            return readAccess(&view, access, labels, isWritten: isWritten).map { TemplateReader.Reading(values: $0) }
        }
        if line.withUnsafeBytes(AccessLine.hasNumberAfterString) { view.exclude(Self.request) }
        return Self.values(of: logfmt, in: view.text.indices, &view, labels, isWritten: isWritten).map {
            TemplateReader.Reading(values: $0, writer: logfmt)
        }
    }

    private func readObject(_ view: inout LineView, _ line: [UInt8], _ labels: Set<String>, isWritten: Bool) -> TemplateReader.Reading? {
        guard let values = Self.values(of: json, in: view.text.indices, &view, labels, isWritten: isWritten) else { return nil }
        let needsWrapper = labels.contains(Self.wrapperLabel)
        guard !view.isNested, let string = line.withUnsafeBytes(AutoParser.wrappedLine) else {
            // Under its label's name, another key could make the written line a wrapper.
            return TemplateReader.Reading(values: values, writer: needsWrapper ? nil : json)
        }
        // The inner line would supply a label that is `null` here.
        for slot in values.filter({ !$0.isQuoted }).flatMap(\.slots) { view.require(.scalar(orNull: false), of: slot) }
        let others = labels.subtracting(values.map(\.label))
        if others.isEmpty { return TemplateReader.Reading(values: values) }
        var inner = view
        guard !needsWrapper, inner.enter(string) else { return nil }
        if !TemplateReader.example(of: inner.text).withUnsafeBytes(AutoParser.isObject) {
            // Excluded in the stored line: in the inner one, every `\u00` would count as a possible color.
            view.exclude(.some([Self.color, Self.escapedColor]))
        }
        guard view.enter(string), let reading = read(&view, others, isWritten: isWritten) else { return nil }
        return TemplateReader.Reading(values: values + reading.values)
    }

    /// Relies on how storage cuts text: a quoted string is one slot, and any other slot that does not follow `=` has a digit.
    private func readAccess(_ view: inout LineView, _ access: AccessLine, _ labels: Set<String>, isWritten: Bool) -> [TemplateReader.Value]?
    {
        let text = view.text
        let opening = access.request.lowerBound - 1
        guard access.isCommonFormat, text[access.request] == [0], text[0] != UInt8(ascii: "{"),
            !text[..<opening].contains(UInt8(ascii: "\"")), let bytes = access[.bytes]
        else { return nil }
        let slots = text.indices.filter { text[$0] == 0 }
        for (slot, place) in slots.enumerated() where place < access.extent.upperBound {
            if place < opening {
                view.require(.both(.word, .unescaped(orEmpty: true)), of: slot)
            } else {
                view.require((access.request.upperBound..<bytes.upperBound).contains(place) ? .scalar(orNull: false) : .closed, of: slot)
            }
        }
        var values: [TemplateReader.Value] = []
        for field in AccessLine.Field.allCases where labels.contains(field.rawValue) {
            guard let range = field.isInRequest ? access.request : access[field] else { continue }
            var value = TemplateReader.Value(field.rawValue, at: range, in: text, slots: slots, isVerbatim: !field.isInRequest)
            if field == .method { value.excerpt = AccessLine.MethodExcerpt.shared }
            values.append(value.shifted(by: view.slots.lowerBound))
        }
        let others = labels.subtracting(values.map(\.label))
        var pairs: [TemplateReader.Value] = []
        for part in [0..<access.extent.lowerBound, access.extent.upperBound..<text.count] where !part.isEmpty && !others.isEmpty {
            if let found = Self.values(of: logfmt, in: part, &view, others, isWritten: isWritten) {
                pairs += found
            } else if let keys = logfmt.logfmtKeys(of: others) {
                view.exclude(keys)
            }
        }
        // Whether the second pair of a name counts depends on the value of the first.
        return Set(pairs.map(\.label)).count == pairs.count ? values + pairs : nil
    }

    /// Applies a reader to a part of the view.
    private static func values(
        of reader: TemplateReader, in part: Range<Int>, _ view: inout LineView, _ labels: Set<String>, isWritten: Bool
    ) -> [TemplateReader.Value]? {
        guard let reading = reader.read(Array(view.text[part]), labels, isWritten: isWritten) else { return nil }
        let first = view.text[..<part.lowerBound].count { $0 == 0 }
        for (slot, rule) in reading.rules.enumerated() { view.require(rule, of: first + slot) }
        return reading.values.map { $0.shifted(by: view.slots.lowerBound + first) }
    }
}
