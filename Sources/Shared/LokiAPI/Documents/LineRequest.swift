import LogModel

/// A request whose body consists of lines: those of a log file, or those of `_bulk`.
public struct LineRequest {
    let parameters: FormValues
    let contentEncoding: String
    let limits: PushLimits
    let options: PushDecodeOptions
    let now: Timestamp

    /// The beginnings of gzip, zstd, bzip2, xz and zip files, and of UTF-16 text.
    private static let binarySignatures: [[UInt8]] = [
        [0x1F, 0x8B], [0x28, 0xB5, 0x2F, 0xFD], Array("BZh91AY".utf8), [0xFD, 0x37, 0x7A, 0x58], [0x50, 0x4B, 0x03, 0x04], [0xFF, 0xFE],
        [0xFE, 0xFF],
    ]
    private static let zlibHeaderBytes = 2
    private static let zlibChecksumBytes = 4

    /// - Parameter query: of the URL.
    public init(query: String, contentEncoding: String?, limits: PushLimits, options: PushDecodeOptions, now: Timestamp) throws(APIError) {
        parameters = try FormValues(query: query)
        self.contentEncoding = (contentEncoding ?? "").lowercased()
        self.limits = limits
        self.options = options
        self.now = now
    }

    /// Makes an entry of each line that is not blank, and leaves the line unchanged. The URL's parameters are the labels.
    ///
    /// A line that is a JSON object may give its timestamp and further labels. Any other line gets the current time.
    ///
    /// - Throws: 400 for invalid parameters, and a body that is empty or not text; 413 for one that is too large.
    public func decodeLines(body: UnsafeRawBufferPointer, contentType: String?) throws(APIError) -> DecodedPush {
        if contentType?.lowercased().hasPrefix("multipart/") == true {
            throw APIError(400, "multipart bodies are not supported: send the file itself, as `curl --data-binary @FILE` does")
        }
        let given = try labels()
        let constants = options.repairs ? LabelNameRepair.corrected(given).pairs : given
        var layout = try DocumentLayout(DocumentFields.jsonLines.overridden(by: parameters), constants: constants)
        layout.hasCorrectedNames = !Set(constants).isSubset(of: given)
        return try withDecompressed(body) { (body) throws(APIError) in
            var reader = DocumentReader(body, layout: layout, limits: limits, options: options, now: now)
            while let line = reader.nextLine() {
                if reader.isAtEndOfLine { continue }
                reader.beginDocument()
                // The fields before an error do not count.
                if !reader.readDocument() { reader.beginDocument() }
                try reader.appendEntry(line: line)
            }
            let push = try reader.finish()
            if push.entries.isEmpty { throw APIError(400, "the request body has no lines") }
            return push
        }
    }

    private func labels() throws(APIError) -> [Label] {
        var labels: [Label] = []
        for (name, value) in parameters.pairs where name != DocumentFields.timeParameter && name != DocumentFields.labelParameter {
            guard LabelName.isValid(name) || options.repairs, !name.hasPrefix("_") else {
                let known = "\(DocumentFields.timeParameter) or \(DocumentFields.labelParameter)"
                throw APIError(400, "invalid parameter \(GoQuoted.text(name)): expected a label name that begins with a letter, \(known)")
            }
            labels.append(Label(name, value))
        }
        if !options.repairs && Set(labels.map(\.name)).count < labels.count { throw APIError(400, "the URL has a label name twice") }
        return labels
    }

    func withDecompressed(
        _ body: UnsafeRawBufferPointer, _ decode: (UnsafeRawBufferPointer) throws(APIError) -> DecodedPush
    ) throws(APIError) -> DecodedPush {
        if body.count > options.bodyBytesMax { throw PushRequest.tooLarge(body.count, options.bodyBytesMax) }
        if contentEncoding.isEmpty || contentEncoding == "identity" { return try decode(try checked(body)) }
        if contentEncoding == "snappy" {
            let memory = Budget.reservation()
            defer { withExtendedLifetime(memory) {} }
            let text = try Snappy.decode(body, limit: options.decodedBytesMax, memory: memory)
            return try text.withBytes { (text) throws(APIError) in try decode(try checked(text)) }
        }
        guard let encoding = Inflated.Encoding(rawValue: contentEncoding == "zlib" ? "deflate" : contentEncoding) else {
            throw APIError(400, "Content-Encoding \(GoQuoted.text(contentEncoding)) not supported")
        }
        let inflated = try Inflated(encoding == .deflate ? Self.withoutZlibFrame(body) : body, encoding, options: options)
        return try inflated.withBytes { (text) throws(APIError) in try decode(try checked(text)) }
    }

    private func checked(_ text: UnsafeRawBufferPointer) throws(APIError) -> UnsafeRawBufferPointer {
        if text.count > options.decodedBytesMax { throw PushRequest.tooLarge(text.count, options.decodedBytesMax) }
        if Self.binarySignatures.contains(where: { Bytes.hasPrefix(text, $0) }) {
            throw APIError(400, "the request body is not UTF-8 text: for a compressed file, set Content-Encoding to gzip or zstd")
        }
        return text
    }

    /// HTTP's `deflate` has zlib's frame (RFC 1950), which some clients omit.
    private static func withoutZlibFrame(_ body: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        guard body.count > zlibHeaderBytes + zlibChecksumBytes, body[0] & 0x0F == 8, (Int(body[0]) << 8 | Int(body[1])).isMultiple(of: 31)
        else { return body }
        return UnsafeRawBufferPointer(rebasing: body.dropFirst(zlibHeaderBytes).dropLast(zlibChecksumBytes))
    }
}
