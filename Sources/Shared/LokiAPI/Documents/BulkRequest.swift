import LogModel

/// The body of Elasticsearch's `_bulk`: lines of JSON, in which each action is followed by its document.
///
///     {"create":{"_index":"shop"}}
///     {"@timestamp":"2026-08-20T10:00:00.123Z","message":"paid","service":{"name":"checkout"},"log":{"level":"info"}}
public enum BulkRequest {
    /// An action line.
    private struct Item {
        var action: PushItems.Action
        var index: PushJSON.Text?
        var identifier: PushJSON.Text?
    }

    /// For an item's status in the response, its compressed copy, and the bookkeeping.
    private static let itemBytes = 256
    /// For each byte of an item's index and ID: it is kept, and may take six bytes in the response.
    private static let nameCopies = 8
    /// For the error of a rejected item.
    private static let rejectedItemBytes = 256

    /// An invalid document rejects only its item.
    ///
    /// - Parameter index: from the URL's path; the default for actions without `_index`.
    /// - Throws: 400 for an invalid action, since the lines after it cannot be told apart; 413 for a body that is too large.
    public static func decode(_ request: LineRequest, body: UnsafeRawBufferPointer, index: String?) throws(APIError) -> DecodedPush {
        try request.withDecompressed(body) { (body) throws(APIError) in try decode(text: body, request, index: index) }
    }

    /// Reads the body of `/INDEX/_doc`, which is one document, as a request with one item.
    public static func decode(
        _ request: LineRequest, document: UnsafeRawBufferPointer, index: String, identifier: String?
    ) throws(APIError) -> DecodedPush {
        try request.withDecompressed(document) { (document) throws(APIError) in
            if document.isEmpty { throw APIError(400, "the request body has no document") }
            let memory = Budget.reservation()
            defer { withExtendedLifetime(memory) {} }
            try memory.reserve(push: document.count)
            var action = JSONObject()
            action.object("index") { $0.string("_id", identifier ?? "") }
            var text = action.closed + [UInt8(ascii: "\n")]
            // In JSON a line break can only be white space.
            text += document.lazy.filter { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") }
            return try text.withBytes { (text) throws(APIError) in try decode(text: text, request, index: index) }
        }
    }

    private static func decode(text: UnsafeRawBufferPointer, _ request: LineRequest, index: String?) throws(APIError) -> DecodedPush {
        let layout = try DocumentLayout(request.limits.documentFields.overridden(by: request.parameters), constants: [])
        var reader = DocumentReader(text, layout: layout, limits: request.limits, options: request.options, now: request.now)
        reader.json.builder.metadataBytesMax = request.options.decodedBytesMax
        reader.json.builder.items = PushItems()
        let rejections = try readItems(&reader, index: Array((index ?? "").utf8))
        var push = try reader.finish()
        if push.items?.actions.isEmpty != false { throw APIError(400, "the request body has no actions") }
        push.rejections = rejections
        return push
    }

    private static func readItems(_ reader: inout DocumentReader, index: [UInt8]) throws(APIError) -> PushRejections {
        var rejections = PushRejections()
        var number = 0
        var names: [UInt8] = []
        while reader.nextLine() != nil {
            if reader.isAtEndOfLine { continue }
            reader.beginDocument()
            guard let item = readAction(&reader) else {
                throw APIError(400, "invalid action on line \(reader.lineNumber): expected an object with the key index or create")
            }
            try begin(item, defaultIndex: index, in: &reader, names: &names)
            if let reason = try readDocument(&reader, of: item.action) {
                try reader.json.builder.reserve(rejectedItemBytes)
                rejections.add(reason, count: 1, items: [number], example: "line \(reader.lineNumber): \(reason.explanation)")
            } else {
                reader.json.builder.items?.byRow.append(number)
            }
            number += 1
        }
        return rejections
    }

    /// Gives an item's index and ID to its document and to the response.
    ///
    /// - Parameter names: a buffer for reuse.
    private static func begin(_ item: Item, defaultIndex: [UInt8], in reader: inout DocumentReader, names: inout [UInt8]) throws(APIError) {
        let start = reader.json.decoded.count
        if item.index == nil { reader.json.decoded += defaultIndex }
        let index = item.index ?? .decoded(start..<start + defaultIndex.count)
        reader.addField("_index", index)
        names.removeAll(keepingCapacity: true)
        reader.json.append(index, to: &names)
        let indexBytes = names.count
        if let identifier = item.identifier {
            reader.identify(as: identifier)
            reader.json.append(identifier, to: &names)
        }
        try reader.json.builder.reserve(itemBytes + nameCopies * names.count)
        reader.json.builder.items?.append(item.action, names: names, indexBytes: indexBytes)
    }

    /// - Returns: nil if the document became an entry.
    private static func readDocument(_ reader: inout DocumentReader, of action: PushItems.Action) throws(APIError) -> RejectionReason? {
        if action == .delete { return .unsupportedAction }
        guard let line = reader.nextLine() else { throw APIError(400, "the action on line \(reader.lineNumber) has no document") }
        if action == .update { return .unsupportedAction }
        guard reader.readDocument() else { return .invalidDocument }
        try reader.appendEntry(line: line)
        return nil
    }

    /// Nil if the line is no action.
    private static func readAction(_ reader: inout DocumentReader) -> Item? {
        do throws(PushJSON.Problem) {
            var isFirst = true
            try reader.json.open(UInt8(ascii: "{"), orSay: PushJSON.noObject)
            guard let key = try reader.json.nextKey(&isFirst), let action = action(named: key, in: reader.json) else { return nil }
            var item = Item(action: action)
            try readTarget(&reader, of: &item)
            guard try reader.json.nextKey(&isFirst) == nil else { return nil }
            reader.json.skipSpace()
            return reader.isAtEndOfLine ? item : nil
        } catch { return nil }
    }

    private static func action(named key: PushJSON.Text, in json: borrowing PushJSON) -> PushItems.Action? {
        if json.isEqual(key, "create") { return .create }
        if json.isEqual(key, "index") { return .index }
        if json.isEqual(key, "update") { return .update }
        return json.isEqual(key, "delete") ? .delete : nil
    }

    /// `{"_index":"shop","_id":"7"}`
    private static func readTarget(_ reader: inout DocumentReader, of item: inout Item) throws(PushJSON.Problem) {
        var isFirst = true
        try reader.json.open(UInt8(ascii: "{"), orSay: PushJSON.noObject)
        while let key = try reader.json.nextKey(&isFirst) {
            reader.json.skipSpace()
            if reader.json.isEqual(key, "_index") {
                item.index = try reader.json.scalar()
            } else if reader.json.isEqual(key, "_id") {
                item.identifier = try reader.json.scalar()
            } else {
                try reader.json.skipValue()
            }
        }
    }
}
