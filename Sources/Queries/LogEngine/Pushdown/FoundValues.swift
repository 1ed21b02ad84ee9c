import LineReading
import LogModel
import LogScan

/// The values that ``AutoReader`` has found in a template, in the order of their precedence.
struct FoundValues {
    typealias Value = TemplateReader.Value

    let labels: Set<String>
    private(set) var values: [Value] = []
    /// Whether a line of only these values has the same labels.
    var isWritable = true
    /// By label, what makes sure that each line has its value, so that no later one counts. Slots
    /// are those of the first view.
    private var presence: [String: (slots: Range<Int>, rule: SlotRule)] = [:]
    /// See ``TemplateReader/Reading/requiredSlots``.
    var requiredSlots: [Int] = []
    let text: [UInt8]
    /// Of the slots in the text.
    let places: [Int]
    private let isShape: Bool
    private let firstSlot: Int

    private static let protocolName = LineFactors.needle(LineNeedle(Array("HTTP".utf8)))
    private static let withProtocol = ValueRule(sufficient: nil) {
        Request.split(requestLine: $0[...])?.hasProtocol == true
    }
    private static let threeDigits = ValueRule(sufficient: .numbers(0...999, length: 3)) {
        $0.count == 3 && $0.allSatisfy(Bytes.isDigit)
    }

    init(_ labels: Set<String>, _ view: LineView) {
        self.labels = labels
        text = view.text
        isShape = view.isShape
        places = view.text.indices.filter { view.text[$0] == 0 }
        firstSlot = view.slots.lowerBound
    }

    /// The labels without a value, where elements do not count.
    var missing: Set<String> { labels.subtracting(values.filter { !$0.isElement }.map(\.label)) }
    var isComplete: Bool { missing.isEmpty }
    /// Whether every line has all labels.
    var isSettled: Bool { isComplete && presence.isEmpty }

    /// Whether a name is both an array and a scalar.
    var isAmbiguous: Bool { values.contains { $0.isElement && !missing.contains($0.label) } }

    /// Whether the values, under their labels' names, could be the keys of a request.
    var mayBecomeRequest: Bool {
        values.count > 1 && RequestField.all(in: labels).contains { missing.contains($0.rawValue) }
    }

    /// Whether a byte of a template is a slot, or can be in any value without quotes.
    static func isPlain(_ byte: UInt8) -> Bool {
        byte == 0 || Bytes.isNameByte(byte) || byte.isOne(of: "-.:/@+%")
    }

    func reading(writer: TemplateReader?) -> TemplateReader.Reading {
        TemplateReader.Reading(values: values, writer: writer, requiredSlots: requiredSlots)
    }

    func slots(in range: Range<Int>) -> Range<Int> {
        places.partition { $0 < range.lowerBound }..<places.partition { $0 < range.upperBound }
    }

    /// Requires a rule that a stand-in does not keep.
    mutating func require(_ rule: SlotRule, of slot: Int, _ view: inout LineView) {
        view.require(rule, of: slot)
        requiredSlots.append(firstSlot + slot)
    }

    func value(_ label: String, at range: Range<Int>, isVerbatim: Bool) -> Value {
        Value(label, at: range, in: text, slots: places, isVerbatim: isVerbatim)
            .shifted(by: firstSlot)
    }

    mutating func append(_ others: [Value]) { values += others }

    /// Adds a member, which may be `null`, or a pair, which may be empty.
    mutating func add(_ value: Value, isJSON: Bool, _ view: inout LineView) {
        guard missing.contains(value.label) else { return requireValue(of: value.label, &view) }
        values.append(value)
        if value.isElement || isJSON && value.isQuoted { return }
        let slots = value.slots.lowerBound - firstSlot..<value.slots.upperBound - firstSlot
        presence[value.label] = (
            slots, isJSON ? .scalar(orNull: false) : .unescaped(orEmpty: false)
        )
    }

    mutating func requireValues(_ view: inout LineView) {
        for label in presence.keys.sorted() { requireValue(of: label, &view) }
    }

    private mutating func requireValue(of label: String, _ view: inout LineView) {
        guard let (slots, rule) = presence.removeValue(forKey: label) else { return }
        for slot in slots { view.require(rule, of: slot) }
    }

    /// Returns whether the lines have a request in their text; nil if the template does not show that.
    ///
    /// Relies on how storage cuts text: no slot holds a quote that ends a string, and any slot
    /// outside of strings that does not follow `=` has a digit.
    mutating func readRequest(
        inText line: UnsafeRawBufferPointer, isWritten: Bool, _ view: inout LineView
    ) -> Bool? {
        let fields = RequestField.all(in: labels)
        if fields.isEmpty { return false }
        let quote = UInt8(ascii: "\"")
        // A value in single quotes has any words.
        if !isShape && line.contains(quote) && line.end(of: "='") != nil { return nil }
        var known = Request(text: line).flatMap { $0.format.isStructural ? $0 : nil }
        // The value of a string decides whether it is a header.
        if known == nil && (isShape || !isWritten) && !fields.contains(.forwardedFor) {
            known = requireQuotedRequest(line, &view)
        }
        guard let request = known else {
            if isShape && Request.mayHaveLooseFormat(line) {
                return readLooseRequest(inShape: line, &view)
            }
            if Request.hasNumberAfterString(line) { view.exclude(Self.protocolName) }
            return Request.mayHaveLooseFormat(line) ? nil : false
        }
        let opening = line.firstIndex(of: quote) ?? line.count
        if !isShape && text[0] == UInt8(ascii: "{") { return nil }
        // The value of a pair need not have the digit that a time has.
        let time = line[..<opening].trimmed.reversed().split(separator: 0x20, maxSplits: 2).prefix(
            2)
        if isShape && time.contains(where: { $0.contains(UInt8(ascii: "=")) }) { return nil }
        if let requestLine = request.requestLine {
            let isFirstString = requestLine.lowerBound == opening + 1
            guard isFirstString, text[requestLine] == [0] else { return nil }
        }
        for (slot, place) in places.enumerated() where place < request.end {
            if request.numbers.contains(place) {
                view.require(.scalar(orNull: false), of: slot)
            } else if !isShape {
                view.require(
                    place < opening ? .both(.word, .unescaped(orEmpty: true)) : .closed, of: slot)
            }
        }
        add(request)
        return true
    }

    /// Adds the values of a request whose places are those in the template.
    mutating func add(_ request: Request) {
        for field in RequestField.all(in: labels) {
            let isPart = field.isInRequestLine && request.requestLine != nil
            guard let range = isPart ? request.requestLine : field.source(in: request) else {
                continue
            }
            var value = value(field.rawValue, at: range, isVerbatim: field.isVerbatim(in: request))
            if isPart && field != .path {
                value.excerpt =
                    field == .method ? RequestField.Excerpt.method : RequestField.Excerpt.route
            }
            values.append(value)
            let isPair =
                isShape && value.field != nil && !value.isQuoted
                && text[range].allSatisfy(Self.isPlain)
            if !isPair { isWritable = false }
        }
        if !isShape { isWritable = false }
    }

    /// Requires of the first string and the number after it that they make a request.
    private mutating func requireQuotedRequest(
        _ line: UnsafeRawBufferPointer, _ view: inout LineView
    ) -> Request? {
        guard let request = Request.assumedInFirstString(of: line),
            let string = request.requestLine, string.count == 1, request.status.count == 1,
            let stringSlot = places.firstIndex(of: string.lowerBound),
            let statusSlot = places.firstIndex(of: request.status.lowerBound)
        else { return nil }
        require(.each(Self.withProtocol), of: stringSlot, &view)
        require(.each(Self.threeDigits), of: statusSlot, &view)
        return request
    }

    mutating func readRequest(inFieldsOf structure: LineStructure, _ view: inout LineView) {
        let fields = RequestField.all(in: labels)
        if mayBecomeRequest { isWritable = false }
        guard !fields.isEmpty, let request = Request(fieldsOf: structure) else { return }
        var candidates: [(role: Request.Role, value: Range<Int>)] = []
        structure.forEachField { field in
            if let role = Request.role(ofKey: structure.line[field.key]) {
                candidates.append((role, field.value))
            }
        }
        for field in fields {
            let sources = candidates.filter { field.roles.contains($0.role) }
            if field.source(in: request) == nil { continue }
            guard missing.contains(field.rawValue) else {
                // A missing value would come from another key.
                let own = values.first { $0.label == field.rawValue }?.slots
                let hasOtherSource = sources.contains {
                    value("", at: $0.value, isVerbatim: false).slots != own
                }
                if hasOtherSource {
                    requireValue(of: field.rawValue, &view)
                }
                continue
            }
            isWritable = false
            let isVerbatim =
                sources.count == 1 && sources[0].role != .requestLine
                && field.isVerbatim(in: request)
            values += sources.map {
                value(
                    field.rawValue, at: $0.value,
                    isVerbatim: isVerbatim && !text[$0.value].contains(UInt8(ascii: "\\")))
            }
        }
    }
}

extension RequestField {
    static func all(in labels: Set<String>) -> [RequestField] {
        allCases.filter { labels.contains($0.rawValue) }
    }

    /// The fields of a structured line that it may be taken from.
    var roles: [Request.Role] {
        switch self {
        case .method: [.method, .requestLine]
        case .path, .route: [.target, .requestLine]
        case .status: [.status, .code]
        case .forwardedFor: [.forwarded]
        default: []
        }
    }
}
