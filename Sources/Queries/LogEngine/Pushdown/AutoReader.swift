import LineReading
import LogModel
import LogQL
import LogScan

/// Does what ``AutoParser`` does, once for all lines of a template.
final class AutoReader: Sendable {
    typealias Value = TemplateReader.Value

    private let json: TemplateReader
    private let logfmt: TemplateReader

    private static let wrapperLabel = String(decoding: LineStructure.wrapperKey, as: UTF8.self)
    private static let color = LineFactors.needle(LineNeedle([AutoParser.escape]))
    private static let escapedColor = LineFactors.needle(LineNeedle(folding: Array("\\u001b".utf8)))
    private static let withoutObject = ValueRule(sufficient: .unescaped(orEmpty: true)) {
        Bytes.find(AutoParser.escapedObjectStart, in: $0) == nil
    }
    private static let withoutObjectOrRequest = ValueRule(sufficient: .unescaped(orEmpty: true)) {
        withoutObject.holds($0) && !AutoParser.mayHoldRequest($0)
    }

    init?() {
        guard var json = TemplateReader(.json([])),
            let logfmt = TemplateReader(.logfmt(LogfmtStage()))
        else { return nil }
        json.readsArrays = true
        self.json = json
        self.logfmt = logfmt
    }

    /// See ``TemplateReader/read(_:isShape:_:isWritten:)``.
    func read(
        _ template: LineView, _ labels: Set<String>, isWritten: Bool
    ) -> TemplateReader.Reading? {
        var view = template
        if view.isShape && !view.removeColors() { return nil }
        guard var reading = read(&view, labels, isWritten: isWritten) else { return nil }
        reading.rules = view.rules
        reading.unless = view.unless
        return reading
    }

    func use(ofKey path: [[UInt8]], _ labels: Set<String>) -> KeyUse {
        guard let first = path.first, let last = path.last else { return .read }
        let isMessage = first.withUnsafeBytes { LineStructure.mayHoldObject(key: $0[...]) }
        if path == [LineStructure.wrapperKey] { return .read }
        if isMessage && path.count == 1 { return .read }
        // The first message field hides the others.
        if isMessage { return .unknown }
        let role = last.withUnsafeBytes { Request.role(ofKey: $0[...]) }
        let isOfRequest = role == .forwarded || role != nil && path.count <= 2
        if isOfRequest && !RequestField.all(in: labels).isEmpty { return .read }
        return json.use(ofKey: path, labels)
    }

    /// Returns the values with the slot numbers of the stored template, and adds the conditions to
    /// the view.
    private func read(
        _ view: inout LineView, _ labels: Set<String>, isWritten: Bool
    ) -> TemplateReader.Reading? {
        TemplateReader.example(of: view.text).withUnsafeBytes { line in
            let structure = LineStructure(line)
            var found = FoundValues(labels, view)
            var objects = [line.indices]
            var hasRequest = false
            if structure.isObject {
                guard readObject(line.indices, &found, &view, isWritten: isWritten) else {
                    return nil
                }
            } else {
                if line.contains(AutoParser.escape) { return nil }
                if !view.isNested && !view.isShape { view.exclude(Self.color) }
                guard Self.excludeColonFields(line, labels, &view) else { return nil }
                guard let isRequest = found.readRequest(inText: line, isWritten: isWritten, &view)
                else { return nil }
                if isRequest && found.isComplete {
                    return found.reading(writer: found.isWritable ? logfmt : nil)
                }
                guard let ranges = readText(line, &found, &view, isWritten: isWritten) else {
                    return nil
                }
                objects = ranges
                hasRequest = isRequest
            }
            if !hasRequest { found.readRequest(inFieldsOf: structure, &view) }
            let textWriter: TemplateReader? = objects.isEmpty ? logfmt : nil
            let writer: TemplateReader? = structure.isObject ? json : textWriter
            if let object = objects.first,
                !readNested(structure, object, &found, &view, isWritten: isWritten)
            {
                return nil
            }
            guard !found.isAmbiguous else { return nil }
            let isWritable =
                found.isWritable && !labels.contains(Self.wrapperLabel)
                && !(hasRequest && (found.mayBecomeRequest || !objects.isEmpty))
            return found.reading(writer: isWritable ? writer : nil)
        }
    }

    /// Adds the values of pairs and objects, and returns the objects.
    private func readText(
        _ line: UnsafeRawBufferPointer, _ found: inout FoundValues, _ view: inout LineView,
        isWritten: Bool
    ) -> [Range<Int>]? {
        func object(_ range: Range<Int>, _ found: inout FoundValues, _ view: inout LineView) -> Bool
        {
            readObject(range, &found, &view, isWritten: isWritten)
        }
        guard view.isShape else {
            return TextTemplate(view.text).read(line, &found, &view, object: object)
        }
        return ShapePairs(view.text, labels: found.labels).read(line, &found, &view, object: object)
    }

    /// Leaves lines with ``ColonFields`` to the parser. Returns false if all lines may have some.
    private static func excludeColonFields(
        _ line: UnsafeRawBufferPointer, _ labels: Set<String>, _ view: inout LineView
    ) -> Bool {
        if SlowQueryLine(line) != nil { return false }
        guard !labels.isDisjoint(with: ColonFields.nginxNames), ColonFields.hasNginxLevel(line)
        else { return true }
        view.exclude(.needle(LineNeedle(ColonFields.nginxMarker)))
        return Bytes.find(ColonFields.nginxMarker, in: line) == nil
    }

    private func readObject(
        _ range: Range<Int>, _ found: inout FoundValues, _ view: inout LineView, isWritten: Bool
    ) -> Bool {
        guard let reading = json.read(Array(view.text[range]), found.labels, isWritten: isWritten)
        else { return false }
        let first = view.text[..<range.lowerBound].count { $0 == 0 }
        for (slot, rule) in reading.rules.enumerated() { view.require(rule, of: first + slot) }
        for value in reading.values {
            found.add(value.shifted(by: view.slots.lowerBound + first), isJSON: true, &view)
        }
        return true
    }

    /// Reads the wrapped line, or the object in the message.
    private func readNested(
        _ structure: LineStructure, _ object: Range<Int>, _ found: inout FoundValues,
        _ view: inout LineView, isWritten: Bool
    ) -> Bool {
        let wrapped = view.isNested ? nil : structure.wrappedLine(in: object)
        var message = structure.messageValue(in: object)
        if found.isSettled { return true }
        if let value = message, value.kind == .string, view.text[value.range] == [0] {
            let rule =
                RequestField.all(in: found.labels).isEmpty
                ? Self.withoutObject : Self.withoutObjectOrRequest
            view.require(.each(rule), of: view.text[..<value.range.lowerBound].count { $0 == 0 })
            message = nil
        }
        guard let range = wrapped ?? message?.range else { return true }
        guard wrapped == nil || message == nil, !found.labels.contains(Self.wrapperLabel) else {
            return false
        }
        found.isWritable = false
        if message?.kind == .object {
            return readObject(range, &found, &view, isWritten: isWritten)
        }
        found.requireValues(&view)
        if found.missing.isEmpty { return true }
        var inner = view
        guard !view.isNested, inner.enter(range) else { return false }
        let isObject = TemplateReader.example(of: inner.text).withUnsafeBytes {
            LineStructure($0).isObject
        }
        // Excluded in the stored line: in the inner one, every `\u00` would count as a possible color.
        if !isObject { view.exclude(.some([Self.color, Self.escapedColor])) }
        guard view.enter(range) else { return false }
        if wrapped == nil {
            return isObject && readObject(view.text.indices, &found, &view, isWritten: isWritten)
        }
        guard let reading = read(&view, found.missing, isWritten: isWritten) else { return false }
        found.append(reading.values)
        found.requiredSlots += reading.requiredSlots
        return true
    }
}
