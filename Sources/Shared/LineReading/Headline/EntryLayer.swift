import LogModel

/// Decodes one layer of an entry. The message field of JSON or logfmt is the next layer, since it may be any line again.
struct EntryLayer: Sendable {
    typealias Layers = Slice<UnsafeMutableBufferPointer<EntryLayer>>

    private var colorless: [UInt8] = []
    private var decoded: [UInt8] = []
    private var fields = ErrorFields.forDisplay

    private static let headerKeys = Vocabulary(
        "time ts t @t timestamp @timestamp datetime asctime level lvl @l severity levelname loglevel"
    )
    private static let requestBytesMax = 4096

    static func read(
        _ line: UnsafeRawBufferPointer, layers: Layers, into content: inout EntryContent
    ) {
        if layers.isEmpty { return OneLine.append(line[...], to: &content.message) }
        layers.base[layers.startIndex].read(line, inner: layers.dropFirst(), into: &content)
    }

    private mutating func read(
        _ line: UnsafeRawBufferPointer, inner: Layers, into content: inout EntryContent
    ) {
        let unmarked = line[...].after(prefix: "\u{FEFF}") ?? line[...]
        let text = unmarked.drop { $0.isOne(of: "\r\n") }.buffer
        var stripped = exchange(&colorless, with: [])
        stripped.removeAll(keepingCapacity: true)
        if text[...].contains(ColorCode.escape) && Decolorizer.strip(text, into: &stripped) {
            stripped.withUnsafeBytes { read(plain: $0, inner: inner, into: &content) }
        } else {
            read(plain: text, inner: inner, into: &content)
        }
        colorless = stripped
    }

    private mutating func read(
        plain text: UnsafeRawBufferPointer, inner: Layers, into content: inout EntryContent
    ) {
        var lines = TraceLines(text[...])
        guard let first = lines.next()?.line else { return }
        let message = MessageStart.message(of: first)
        let isOneLine = text[first.endIndex...].trimmed.isEmpty
        let body = LineStructure(text[message.startIndex...].trimmed.buffer)
        if !isOneLine && message.equals("{") && body.isObject {
            read(fieldsOf: body, inner: inner, into: &content)
        } else if Self.hasOnlyFields(message) {
            read(fieldsOf: LineStructure(message.buffer), inner: inner, into: &content)
            if !isOneLine { content.add(trace: text, from: first.endIndex) }
        } else {
            Self.read(message: message, of: first, &lines, into: &content)
            if isOneLine && !content.isRequest { readEmbeddedTrace(in: message, into: &content) }
            if !isOneLine && text[...].includes("\\n' +") {
                readInspectedTrace(in: text[...], into: &content)
            }
            content.add(trace: text, from: content.isRequest ? first.endIndex : message.startIndex)
        }
        if content.message.isEmpty && content.fallback.isEmpty {
            OneLine.append(text[...], to: &content.fallback)
        }
    }

    private static func hasOnlyFields(_ text: LineText) -> Bool {
        guard text.begins("{") || text.before(" ").contains(UInt8(ascii: "=")) else { return false }
        // logfmt may have keys without values.
        return LineStructure(text.buffer).format != .text
            || !text.begins("{") && text.includes(" msg=\"") && LineMessage(text.buffer) != nil
    }

    private static func read(
        message: LineText, of line: LineText, _ lines: inout TraceLines,
        into content: inout EntryContent
    ) {
        let head = line.prefix(requestBytesMax).buffer
        if let request = Request(text: head), isWholeMessage(request, message),
            append(request, in: head, to: &content)
        {
            // Gin lists the errors of a request below it.
            if request.format == .gin, let error = lines.next()?.line {
                OneLine.append(error, to: &content.message, after: ": ")
            }
            return
        }
        // Sidekiq has the job's name in its header.
        if message.equals("fail"), let job = JobLine(line)?.name {
            OneLine.append(job, to: &content.message)
            OneLine.append(message, to: &content.message, after: ": ")
            return
        }
        var first = message.before(" {\"exception\":\"[object]").without(suffix: " []").without(
            suffix: " []")
        if SlowQueryLine(head) != nil {
            while first.begins("#") || first.begins("SET timestamp") || first.begins("use "),
                let next = lines.next()
            { first = next.line }
        } else if first.begins("<--- Last few GCs") {
            // Node says below its collections that the heap is full.
            var following = lines
            while let next = following.next()?.line {
                if next.begins("FATAL ERROR: ") {
                    return OneLine.append(next, to: &content.message)
                }
            }
        } else if line.prefix(message.startIndex - line.startIndex).includes(", "),
            LineHeader(EntryLine.withoutPrefix(head)).isJavaLogging, let next = lines.next()
        {
            first = MessageStart.message(of: next.line)
        }
        MessageLines.append(first, to: &content.message) {
            guard let (next, isIndented) = lines.next() else { return nil }
            return StackFrame.parse(next, isIndented: isIndented, after: line) == nil ? next : nil
        }
    }

    /// False if a sentence quotes the request, or if it is readable as it stands.
    private static func isWholeMessage(_ request: Request, _ message: LineText) -> Bool {
        guard request.format == .quoted else { return request.format != .words }
        return !message.before(" ").without(suffix: ":").isWord
    }

    private static func append(
        _ request: Request, in line: UnsafeRawBufferPointer, to content: inout EntryContent
    ) -> Bool {
        guard request.level(in: line) != nil, let target = request.target ?? request.requestLine
        else { return false }
        if let method = request.method { OneLine.append(line[method], to: &content.message) }
        OneLine.append(
            line[target].prefix(OneLine.bytesMax / 2), to: &content.message, after: " ",
            isEscaped: true)
        OneLine.append(line[request.status], to: &content.message, after: " ")
        content.isRequest = true
        return true
    }

    /// Reads a trace in the JSON behind a message, or one whose line breaks are escaped.
    private mutating func readEmbeddedTrace(in message: LineText, into content: inout EntryContent)
    {
        let line = message.buffer
        if let object = LineStructure(line).object {
            fields.read(line[object])
            addTraces(to: &content)
            if content.hasFrames {
                return content.add(type: fields.errorType, message: fields.errorText)
            }
        }
        decoded.removeAll(keepingCapacity: true)
        if message.includes("\\n") {
            var parts = TextParts(line)
            var value = line.indices
            while let pair = parts.nextPair() {
                if pair.quote != nil && line[pair.value].includes("\\n") { value = pair.value }
            }
            LogfmtScanner.decode(line, value, into: &decoded)
        } else if message.includes("#012") {
            // rsyslog's spelling of line feeds and tabs.
            var rest = message
            while let (before, after) = rest.cut(at: "#012") {
                decoded.append(contentsOf: before)
                decoded.append(contentsOf: after.begins("#011") ? "\n\t".utf8 : "\n".utf8)
                rest = after.after(prefix: "#011") ?? after
            }
            decoded.append(contentsOf: rest)
        }
        // A path of Windows may have `\n` too.
        if message.includes(":\\") && !message.includes(":\\\\") && message.includes(".php")
            && !message.includes("\\n#")
        {
            return
        }
        decoded.withUnsafeBytes { content.add(trace: $0, from: 0, needsFrames: true) }
    }

    /// Node prints an object's `stack` as a sum of quoted lines.
    private mutating func readInspectedTrace(in text: LineText, into content: inout EntryContent) {
        decoded.removeAll(keepingCapacity: true)
        var lines = TraceLines(text)
        var isContinued = false
        while let line = lines.next()?.line {
            let wasContinued = exchange(&isContinued, with: line.ends(" +"))
            var quoted = line.drop { !$0.isOne(of: "'\"`") }
            guard wasContinued || isContinued, !quoted.isEmpty else { continue }
            LogfmtScanner.decode(line.base, quoted.popQuoted().range, into: &decoded)
            if !isContinued { decoded.append(0x0A) }
        }
        decoded.withUnsafeBytes { content.add(trace: $0, from: 0, needsFrames: true) }
    }

    private mutating func read(
        fieldsOf structure: LineStructure, inner: Layers, into content: inout EntryContent
    ) {
        fields.read(structure.line[...])
        decoded.removeAll(keepingCapacity: true)
        if fields.isTemplate {
            fields.message.withUnsafeBytes {
                MessageTemplate.append($0[...], fieldsOf: structure, to: &decoded)
            }
        }
        (fields.isTemplate ? decoded : fields.message).withUnsafeBytes { message in
            let saysNothing = message.isEmpty || Request.isGeneric(message: message[...])
            if saysNothing, let request = structure.request,
                Self.append(request, in: structure.line, to: &content)
            {
                return
            }
            Self.read(message, layers: inner, into: &content)
        }
        addTraces(to: &content)
        content.add(type: fields.errorType, message: fields.errorText)
        guard content.message.isEmpty && content.fallback.isEmpty else { return }
        structure.forEachField { field in
            let key = structure.line[field.key]
            if Self.headerKeys.contains(key) || field.value.isEmpty { return }
            OneLine.append(key, to: &content.fallback, after: " ")
            OneLine.append(
                structure.line[field.value], to: &content.fallback, after: "=", isEscaped: true)
        }
    }

    private func addTraces(to content: inout EntryContent) {
        if !content.hasFrames || content.exception.isEmpty {
            content.add(trace: fields.errorText)
            fields.traces.withUnsafeBytes { content.add(trace: $0, from: 0, needsFrames: true) }
        }
        content.add(structured: fields.structured.text)
    }
}
