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
    private let text: [UInt8]
    private let places: [Int]
    private let firstSlot: Int

    private static let protocolName = LineFactors.needle(LineNeedle(Array("HTTP".utf8)))
    private static let withProtocol = ValueRule(sufficient: nil) {
        Request.split(requestLine: $0[...])?.hasProtocol == true
    }
    private static let threeDigits = ValueRule(sufficient: nil) {
        $0.count == 3 && $0.allSatisfy(Bytes.isDigit)
    }

    init(_ labels: Set<String>, _ view: LineView) {
        self.labels = labels
        text = view.text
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
    /// Relies on how storage cuts text: a quoted string is one slot, and any other slot that does
    /// not follow `=` has a digit.
    mutating func readRequest(
        inText line: UnsafeRawBufferPointer, isWritten: Bool, _ view: inout LineView
    ) -> Bool? {
        let fields = RequestField.all(in: labels)
        if fields.isEmpty { return false }
        let quote = UInt8(ascii: "\"")
        // A value in single quotes has any words.
        if line.contains(quote) && line.end(of: "='") != nil { return nil }
        var known = Request(text: line).flatMap { $0.format.isStructural ? $0 : nil }
        // A stand-in is no request line, and the value of a string decides whether it is a header.
        if known == nil && !isWritten && !fields.contains(.forwardedFor) {
            known = requireQuotedRequest(line, &view)
        }
        guard let request = known else {
            if Request.hasNumberAfterString(line) { view.exclude(Self.protocolName) }
            return Request.mayHaveLooseFormat(line) ? nil : false
        }
        let opening = line.firstIndex(of: quote) ?? line.count
        if text[0] == UInt8(ascii: "{") { return nil }
        if let requestLine = request.requestLine {
            let isFirstString = requestLine.lowerBound == opening + 1
            guard isFirstString, text[requestLine] == [0] else { return nil }
        }
        for (slot, place) in places.enumerated() where place < request.end {
            if request.numbers.contains(place) {
                view.require(.scalar(orNull: false), of: slot)
            } else {
                view.require(
                    place < opening ? .both(.word, .unescaped(orEmpty: true)) : .closed, of: slot)
            }
        }
        for field in fields {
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
        }
        return true
    }

    /// Requires of the first string and the number after it that they make a request.
    private func requireQuotedRequest(
        _ line: UnsafeRawBufferPointer, _ view: inout LineView
    ) -> Request? {
        guard let request = Request.assumedInFirstString(of: line),
            let string = request.requestLine, string.count == 1, request.status.count == 1,
            let stringSlot = places.firstIndex(of: string.lowerBound),
            let statusSlot = places.firstIndex(of: request.status.lowerBound)
        else { return nil }
        view.require(.each(Self.withProtocol), of: stringSlot)
        view.require(.each(Self.threeDigits), of: statusSlot)
        return request
    }

    mutating func readRequest(inFieldsOf structure: LineStructure, _ view: inout LineView) {
        let fields = RequestField.all(in: labels)
        // Under their labels' names, other keys could become those of a request.
        if !Set(fields.map(\.rawValue)).isDisjoint(with: missing) && values.count > 1 {
            isWritable = false
        }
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
