import LineReading
import LogModel

/// The mask of a line of an access log: its method, path and status. Its other fields are variable.
///
///     https 2026-… 502 502 512 80 "GET https://shop:443/orders/17 HTTP/2.0" …   →   ␀ 502 502 ␀ "GET https://shop:443/orders/␀ HTTP/␀
enum AccessMask {
    /// Begins such a mask. No other mask has it, since control characters are variable.
    static let marker: UInt8 = 1

    /// A longer path is cut.
    private static let pathBytesMax = 200
    private static let stringBytesMax = 4096
    private static let escapes = [(#"\""#, 0x22), (#"\t"#, 0x09), (#"\n"#, 0x0A)].map {
        (Array($0.utf8), UInt8($1))
    }
    private static let space: UInt8 = 0x20
    private static let slash = UInt8(ascii: "/")

    /// A part of the line that its pattern keeps.
    private struct Part {
        var range: Range<Int>
        var isURL = false
    }

    /// Appends the mask. Returns false if the line has another format.
    ///
    /// - Parameter message: the text of its message field.
    static func append(
        _ line: UnsafeRawBufferPointer, message: Range<Int>?, to mask: inout [UInt8]
    ) -> Bool {
        if let message, !Request.isGeneric(message: line[message]) {
            return append(inString: message, of: line, to: &mask)
        }
        let structure = LineStructure(line)
        guard let request = structure.request else { return false }
        // The pattern must keep the words of a text with fields.
        let isInText = request.format == .fields && structure.format == .text
        if isInText && !Request.hasGenericHeader(structure) { return false }
        return append(request, line, to: &mask)
    }

    /// Appends the mask of `GET /orders/17 502`.
    static func append(headline: UnsafeRawBufferPointer, to mask: inout [UInt8]) {
        mask.append(marker)
        for word in headline.split(separator: space, omittingEmptySubsequences: false) {
            if word.startIndex > 0 { mask.append(space) }
            let isStatus = word.count == 3 && word.allSatisfy(Bytes.isDigit)
            if isStatus { mask += word } else { append(url: word.buffer, to: &mask) }
        }
    }

    /// Reads a request in a JSON string, where quotes and white space are escaped.
    private static func append(
        inString string: Range<Int>, of line: UnsafeRawBufferPointer, to mask: inout [UInt8]
    ) -> Bool {
        guard line[string].contains(slash) else { return false }
        var text = Array(line[string].prefix(stringBytesMax))
        for (escape, byte) in escapes where text.contains(escape[0]) {
            text.replace(escape, with: [byte])
        }
        var inner: [UInt8] = []
        let isMasked: Bool? = text.withUnsafeBytes { text in
            Request(text: text).map { append($0, text, to: &inner) }
        }
        guard isMasked == true else { return false }
        for (escape, byte) in escapes { inner.replace([byte], with: escape) }
        mask += [marker, LineMask.variable] + inner.dropFirst().drop { $0 == LineMask.variable }
        if string.upperBound < line.count { appendVariable(to: &mask) }
        return true
    }

    private static func append(
        _ request: Request, _ line: UnsafeRawBufferPointer, to mask: inout [UInt8]
    ) -> Bool {
        guard let parts = parts(of: request, line) else { return false }
        mask.append(marker)
        var end = 0
        for part in parts.sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            let range = part.range.clamped(to: end..<line.count)
            if range.lowerBound > end { appendVariable(to: &mask) }
            if part.isURL {
                append(url: line[range].buffer, to: &mask)
            } else {
                mask += line[range]
            }
            end = range.upperBound
        }
        if end < line.count { appendVariable(to: &mask) }
        return true
    }

    /// The method, the path and the status, each with the keys or separators around it.
    private static func parts(of request: Request, _ line: UnsafeRawBufferPointer) -> [Part]? {
        guard let target = request.target,
            Request.isTarget(line[target]) || request.requestLine != nil
        else { return nil }
        let method = request.method.flatMap { Request.isMethod(line[$0]) ? $0 : nil }
        let hasStatus = request.level(in: line) != nil || request.format == .loadBalancer
        guard hasStatus, method != nil || request.format == .fields else { return nil }
        var starts = (
            method: (method ?? target).lowerBound - 1, target: target.lowerBound - 1,
            status: request.status.lowerBound - 1
        )
        var ends = (target: target.upperBound + 1, status: request.status.upperBound + 1)
        if request.format == .fields {
            starts = (
                request.keyStarts.method - 1, request.keyStarts.target - 1,
                request.keyStarts.status - 1
            )
        } else if request.requestLine != nil {
            guard line.has(" HTTP/", at: target.upperBound) else { return nil }
            if line[..<starts.method].ends(" ") { starts.method -= 1 }
            ends.target = target.upperBound + " HTTP/".utf8.count
            if request.status.lowerBound > target.upperBound { starts.status -= 1 }
            // The target's status follows.
            if request.format == .loadBalancer {
                ends.status = line[ends.status...].before(" ").endIndex + 1
            }
        }
        let parts = [
            Part(range: starts.target..<target.lowerBound), Part(range: target, isURL: true),
            Part(range: target.upperBound..<ends.target),
            Part(range: starts.status..<ends.status),
        ]
        return (method.map { [Part(range: starts.method..<$0.upperBound + 1)] } ?? []) + parts
    }

    /// Keeps the scheme, a host's name and the segments of the path that are no IDs.
    private static func append(url: UnsafeRawBufferPointer, to mask: inout [UInt8]) {
        let path = url.prefix(pathBytesMax).prefix { $0 != UInt8(ascii: "?") }
        let isCut = path.count == pathBytesMax
        let segments = path.split(separator: slash, omittingEmptySubsequences: false)
        for (number, segment) in segments.enumerated() {
            if number > 0 { mask.append(slash) }
            let isHost = number == 2 && url.first != slash
            let isText = segment.allSatisfy { $0 > space && $0 < 0x7F && $0 != UInt8(ascii: "<") }
            let isID = isHost ? segment.first.map(Bytes.isDigit) == true : Request.isID(segment)
            let isPartial = isCut && number == segments.count - 1
            if isID || !isText || isPartial { appendVariable(to: &mask) } else { mask += segment }
        }
        if path.count < url.count { appendVariable(to: &mask) }
    }

    private static func appendVariable(to mask: inout [UInt8]) {
        if mask.last != LineMask.variable { mask.append(LineMask.variable) }
    }
}
