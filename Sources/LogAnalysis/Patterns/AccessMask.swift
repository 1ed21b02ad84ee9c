import LogModel

/// The mask of a line of an access log: its method, path and status. Its other fields are variable.
///
///     https 2026-… 502 502 512 80 "GET https://shop:443/orders/17 HTTP/2.0" …   →   ␀ 502 502 ␀ "GET https://shop:443/orders/␀ HTTP/␀
enum AccessMask {
    /// Begins such a mask. No other mask has it, since control characters are variable.
    static let marker: UInt8 = 1

    /// A longer path is cut.
    private static let pathBytesMax = 200
    private static let space: UInt8 = 0x20
    private static let slash = UInt8(ascii: "/")

    /// Appends the mask. Returns false if the line has another format.
    ///
    /// - Parameter message: the text of its message field.
    static func append(_ line: UnsafeRawBufferPointer, message: Range<Int>?, to mask: inout [UInt8]) -> Bool {
        guard let parts = AccessFormats.parts(of: line, message: message) else { return false }
        mask.append(marker)
        var end = 0
        for part in parts.sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            if part.range.lowerBound > end { appendVariable(to: &mask) }
            let start = min(max(end, part.range.lowerBound), part.range.upperBound)
            let text = UnsafeRawBufferPointer(rebasing: line[start..<part.range.upperBound])
            if part.isURL { append(url: text, to: &mask) } else { mask += text }
            end = max(end, part.range.upperBound)
        }
        if end < line.count { appendVariable(to: &mask) }
        return true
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
            let isID = isHost ? segment.first.map(AccessFormats.isDigit) == true : isID(segment)
            if isID || !isText || isCut && number == segments.count - 1 { appendVariable(to: &mask) } else { mask += segment }
        }
        if path.count < url.count { appendVariable(to: &mask) }
    }

    /// `17`, `a3f9c2` and `app.5d41402a.js` are IDs; `v2`, `oauth2` and `s3` are names.
    private static func isID(_ segment: Slice<UnsafeRawBufferPointer>) -> Bool {
        let digits = segment.count(where: AccessFormats.isDigit)
        return digits > 2 || digits > 0 && (digits == segment.count || segment.count >= 16)
    }

    private static func appendVariable(to mask: inout [UInt8]) {
        if mask.last != LineMask.variable { mask.append(LineMask.variable) }
    }
}
