import LineReading
import LogModel

/// Reads a body of JSON documents, one per line, straight into columns.
///
/// A document's message becomes the line, and its remaining fields structured metadata. If it has no message, or the metadata could not hold
/// all of its fields, the whole document is the line.
struct DocumentReader: ~Copyable {
    typealias Text = PushJSON.Text
    typealias Problem = PushJSON.Problem

    /// Deeper objects are kept as JSON text.
    private static let depthMax = 16
    /// A long name above many values would take far more memory than the request.
    private static let nameBytesMax = 256
    /// Applies if the limits allow any number.
    private static let pairsMax = 1000
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let identifierName = Array("_id".utf8)

    var json: PushJSON
    private let body: UnsafeRawBufferPointer
    private let layout: DocumentLayout
    private let metadataBytesMax: Int
    private let metadataPairsMax: Int
    /// The timestamp of the next entry that has none; it advances, so that such entries keep their order.
    private var receiveTime: Timestamp
    private var nextLineStart: Int
    private(set) var lineNumber = 0

    /// The current document's value of each slot.
    private var values: [Text?]
    /// By slot: whether the value went into the line, the timestamp or a label.
    private var isUsed: [Bool]
    private var isKeptWhole = false
    /// An empty message is a blank line, which may be part of a stack trace, if lines are joined.
    private let keepsBlankLines: Bool
    private var blankMessage: Text?
    /// The `_id` of the current document.
    private var identifier: Text?
    /// The keys down to the current value, joined by `_`.
    private var path: [UInt8] = []
    private var normalizedPath: [UInt8] = []
    /// Encoded: of the current document, and of the rows since the last stream ended.
    private var labels: [UInt8] = []
    private var openLabels: [UInt8] = []

    init(_ body: UnsafeRawBufferPointer, layout: DocumentLayout, limits: PushLimits, options: PushDecodeOptions, now: Timestamp) {
        self.body = body
        self.layout = layout
        json = PushJSON(body, options: options)
        metadataBytesMax = limits.metadataBytesMax
        let pairsMax = limits.maxStructuredMetadataEntriesCount > 0 ? limits.maxStructuredMetadataEntriesCount : Self.pairsMax
        metadataPairsMax = limits.allowStructuredMetadata ? pairsMax : 0
        keepsBlankLines = limits.joinLines
        receiveTime = now
        nextLineStart = Bytes.hasPrefix(body, Self.byteOrderMark) ? Self.byteOrderMark.count : 0
        values = Array(repeating: nil, count: layout.names.count)
        isUsed = Array(repeating: false, count: layout.names.count)
    }

    /// Moves to the next line, and returns it without its line break; nil at the end of the body.
    mutating func nextLine() -> Range<Int>? {
        let start = nextLineStart
        guard start < body.count else { return nil }
        var end = body.position(of: UInt8(ascii: "\n"), in: start..<body.count) ?? body.count
        nextLineStart = end + 1
        if end > start && body[end - 1] == UInt8(ascii: "\r") { end -= 1 }
        lineNumber += 1
        json.bytes = UnsafeRawBufferPointer(rebasing: body[..<end])
        json.at = start
        json.skipSpace()
        return start..<end
    }

    /// Whether only white space is left of the line.
    var isAtEndOfLine: Bool { json.at >= json.bytes.count }

    /// Forgets the previous document.
    mutating func beginDocument() {
        json.decoded.removeAll(keepingCapacity: true)
        json.builder.metadata.clear()
        isKeptWhole = layout.message.isEmpty
        identifier = nil
        blankMessage = nil
        for slot in values.indices {
            values[slot] = nil
            isUsed[slot] = false
        }
    }

    /// Adds a field that is not in the document itself, such as `_index`.
    mutating func addField(_ name: StaticString, _ value: Text) {
        take(UnsafeRawBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount), value, mayFillSlot: true)
    }

    /// Sets the document's `_id`, which is stored even if the whole document becomes the line.
    mutating func identify(as identifier: Text) {
        addField("_id", identifier)
        let bytes = Self.identifierName.count + json.withBytes(identifier) { $0.count }
        if metadataPairsMax > 0 && bytes <= metadataBytesMax { self.identifier = identifier }
    }

    /// Reads the current line; false if it is not one JSON object.
    mutating func readDocument() -> Bool {
        guard json.peek() == UInt8(ascii: "{") else { return false }
        path.removeAll(keepingCapacity: true)
        do throws(Problem) { try readObject(depth: 1) } catch { return false }
        json.skipSpace()
        return isAtEndOfLine
    }

    /// Adds the entry of the fields that were read since ``beginDocument()``.
    mutating func appendEntry(line whole: Range<Int>) throws(APIError) {
        try switchStream()
        let time = timestamp()
        let message = use(firstOf: layout.message) ?? blankMessage
        for slot in values.indices where !isUsed[slot] {
            guard let value = values[slot] else { continue }
            let name = layout.names[slot]
            name.withUnsafeBytes { addMetadata($0, value) }
        }
        let line = isKeptWhole ? nil : message
        if line == nil { json.builder.metadata.clear() }
        // Last, so that no field of the document replaces it.
        if let identifier { Self.identifierName.withUnsafeBytes { json.addMetadata(normal: $0, identifier) } }
        try json.appendEntry(time: time, line: line ?? .plain(whole), hasMetadata: !json.builder.metadata.isEmpty)
    }

    mutating func finish() throws(APIError) -> DecodedPush {
        try endStream()
        var push = json.builder.finish()
        push.decodedBytes = body.count
        // These clients do not expect that two equal lines of one millisecond become one.
        push.keepsDuplicates = true
        push.identifierName = Self.identifierName
        return push
    }

    // MARK: fields

    private mutating func readObject(depth: Int) throws(Problem) {
        json.at += 1
        let parentBytes = path.count
        var isFirst = true
        while let key = try json.nextKey(&isFirst) {
            json.skipSpace()
            path.removeLast(path.count - parentBytes)
            if depth > 1 { path.append(UInt8(ascii: "_")) }
            json.append(key, to: &path)
            if path.count > Self.nameBytesMax {
                isKeptWhole = true
                try json.skipValue()
            } else {
                try readValue(depth: depth)
            }
        }
    }

    private mutating func readValue(depth: Int) throws(Problem) {
        let first = json.peek()
        if first == UInt8(ascii: "{") && depth < Self.depthMax { return try readObject(depth: depth + 1) }
        if first == UInt8(ascii: "{") || first == UInt8(ascii: "[") {
            let start = json.at
            try json.skipValue()
            takeAtPath(.plain(start..<json.at), mayFillSlot: false)
        } else if let value = try json.scalar() {
            takeAtPath(value, mayFillSlot: true)
        }
    }

    private mutating func takeAtPath(_ value: Text, mayFillSlot: Bool) {
        // Taken out of `self`, which changes while their bytes are borrowed.
        let path = exchange(&self.path, with: [])
        var normalized = exchange(&normalizedPath, with: [])
        path.withUnsafeBytes { name in
            if MetadataName.isNormal(name) { return take(name, value, mayFillSlot: mayFillSlot) }
            guard MetadataName.isReadable(name) else {
                isKeptWhole = true
                return
            }
            normalized.removeAll(keepingCapacity: true)
            MetadataName.append(name, to: &normalized)
            normalized.withUnsafeBytes { take($0, value, mayFillSlot: mayFillSlot) }
        }
        self.path = path
        normalizedPath = normalized
    }

    private mutating func take(_ name: UnsafeRawBufferPointer, _ value: Text, mayFillSlot: Bool) {
        if mayFillSlot, let slot = layout.slot(of: name), values[slot] == nil {
            if !value.isEmpty { values[slot] = value }
            if value.isEmpty && keepsBlankLines && layout.message.contains(slot) { blankMessage = value }
        } else {
            addMetadata(name, value)
        }
    }

    private mutating func addMetadata(_ name: UnsafeRawBufferPointer, _ value: Text) {
        if isKeptWhole { return }
        // A document's keys are distinct, so equal names were spelled differently.
        json.addMetadata(normal: name, value, spelling: json.builder.metadata.count + 1)
        isKeptWhole = json.builder.metadata.count > metadataPairsMax || json.builder.metadata.byteCount > metadataBytesMax
    }

    // MARK: the entry

    private mutating func use(firstOf slots: [Int]) -> Text? {
        guard let slot = slots.first(where: { values[$0] != nil }) else { return nil }
        isUsed[slot] = true
        return values[slot]
    }

    private mutating func timestamp() -> Timestamp {
        for slot in layout.time {
            guard let value = values[slot] else { continue }
            guard let time = json.withBytes(value, DocumentTime.read) else { continue }
            isUsed[slot] = true
            if json.builder.repairs && json.withBytes(value, DocumentTime.isLocal) { json.builder.noteLocalTimeOfNextRow() }
            return time
        }
        receiveTime = receiveTime.saturatingAdd(1)
        return receiveTime
    }

    /// Ends the open stream if the document's labels differ from its labels.
    private mutating func switchStream() throws(APIError) {
        var encoded = exchange(&labels, with: [])
        encoded.removeAll(keepingCapacity: true)
        for source in layout.labels {
            let field = use(firstOf: source.slots)
            source.name.withUnsafeBytes { name in
                if let field {
                    json.withBytes(field) { encoded.append(counted: name, and: $0) }
                } else if !source.constant.isEmpty {
                    source.constant.withUnsafeBytes { encoded.append(counted: name, and: $0) }
                }
            }
        }
        if encoded != openLabels {
            try endStream()
            swap(&encoded, &openLabels)
        }
        labels = encoded
    }

    private mutating func endStream() throws(APIError) {
        let labels = openLabels.withUnsafeBytes { Labels(encodedUnchecked: $0) }
        try json.builder.endStream(layout.hasCorrectedNames ? StreamLabels.corrected(labels) : .valid(labels))
    }
}
