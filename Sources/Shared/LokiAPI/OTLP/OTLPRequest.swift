import LogModel

/// An OTLP logs request, decoded straight into columns.
///
///     let push = try OTLPRequest.decode(
///         body: bytes, contentType: "application/x-protobuf", contentEncoding: "gzip", attributes: attributes, now: clock.now())
public enum OTLPRequest {
    /// A request without records is a push of nothing, unless it has unknown fields where records might be.
    ///
    /// - Throws: 400 for a body that cannot be read or a content type that is none of OTLP's; 413 for one that is too large.
    public static func decode(
        body: UnsafeRawBufferPointer, contentType: String?, contentEncoding: String?, attributes: OTLPAttributes, now: Timestamp,
        options: PushDecodeOptions = PushDecodeOptions()
    ) throws(APIError) -> DecodedPush {
        if body.count > options.bodyBytesMax { throw PushRequest.tooLarge(body.count, options.bodyBytesMax) }
        let form = try OTLPEncoding(contentType: contentType)
        let encoding = (contentEncoding ?? "").lowercased()
        if encoding.isEmpty || encoding == "identity" || encoding == "none" {
            return try decode(body, form, attributes, now, options)
        }
        guard let known = Inflated.Encoding(rawValue: encoding), known != .deflate else {
            throw APIError(400, "Content-Encoding \(GoQuoted.text(encoding)) not supported")
        }
        let inflated = try Inflated(body, known, options: options)
        return try inflated.withBytes { (bytes) throws(APIError) in try decode(bytes, form, attributes, now, options) }
    }

    private static func decode(
        _ body: UnsafeRawBufferPointer, _ form: OTLPEncoding, _ attributes: OTLPAttributes, _ now: Timestamp, _ options: PushDecodeOptions
    ) throws(APIError) -> DecodedPush {
        if body.count > options.decodedBytesMax { throw PushRequest.tooLarge(body.count, options.decodedBytesMax) }
        switch form {
        case .protobuf: return try decode(message: body, attributes, now, options)
        case .json:
            // A copy of the body, and the message that is made of it.
            let memory = Budget.reservation()
            defer { withExtendedLifetime(memory) {} }
            try memory.reserve(push: 2 * body.count)
            return try OTLPJSON.protobuf(body).withBytes { (message) throws(APIError) in
                try decode(message: message, attributes, now, options)
            }
        }
    }

    private static func decode(
        message: UnsafeRawBufferPointer, _ attributes: OTLPAttributes, _ now: Timestamp, _ options: PushDecodeOptions
    ) throws(APIError) -> DecodedPush {
        var decoder = OTLPProtobuf(message, attributes: attributes, now: now, options: options)
        try decoder.decode()
        var push = decoder.builder.finish()
        if push.entries.isEmpty && decoder.hasUnknownMessage {
            throw APIError(400, "the request has unknown fields instead of log records: expected resourceLogs, scopeLogs and logRecords")
        }
        push.decodedBytes = message.count
        push.keepsDuplicates = true
        push.identifierName = Array("log_record_uid".utf8)
        return push
    }
}
