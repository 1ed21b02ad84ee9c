import LogModel

/// The path of a request, as far as it names an operation.
struct OperationPath {
    private static let segmentBytesMax = 48
    private static let fileTypes = Vocabulary(
        "css js mjs map png jpg jpeg gif svg webp avif ico woff woff2 ttf otf eot mp3 mp4 webm pdf")
    private static let probeNames = Vocabulary(
        "health healthz healthcheck healthy livez readyz liveness readiness")
    /// These name a probe only as the whole path.
    private static let rootProbeNames = Vocabulary(
        "ping up ready live alive heartbeat status metrics")
    private static let probeDetails = Vocabulary("ready live liveness readiness startup check db")
    private static let streamNames = Vocabulary("sse stream ws websocket cable socket.io longpoll")

    /// Without the query.
    private let path: LineText

    init?(_ target: LineText) {
        path = Request.path(of: target).prefix { !$0.isOne(of: "?#; ") }
        guard path.begins("/") || path.begins("\\/") else { return nil }
    }

    /// Removes the next segment. PHP escapes the slashes in JSON.
    private static func popSegment(_ rest: inout LineText) -> LineText {
        let start = rest.dropFirst(rest.begins("\\") ? 2 : 1)
        let segment = start.prefix { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "\\") }
        rest = rest[segment.endIndex...]
        return segment
    }

    /// Appends the route in printable ASCII, and returns what its segments suggest.
    ///
    ///     /orders/17.json → /orders/:id.json     /assets/img/logo.png → /assets/*.png
    ///
    /// - Parameter isTemplate: whether the application has replaced the values already.
    func write(to name: inout [UInt8], bytesMax: Int, isTemplate: Bool)
        -> (isProbe: Bool, isStream: Bool)
    {
        let type = path.suffix(6).afterLast { $0 == UInt8(ascii: ".") }
        if !isTemplate && path[..<type.startIndex].ends(".") && Self.fileTypes.contains(type) {
            writeFile(type: type, to: &name)
            return (false, false)
        }
        var rest = path
        var slugs = SlugFinder()
        var (isProbe, isStream, hasValue, isRoot) = (false, false, false, true)
        while !rest.isEmpty && name.count + Self.segmentBytesMax < bytesMax {
            let segment = Self.popSegment(&rest)
            name.append(UInt8(ascii: "/"))
            if segment.isEmpty { continue }
            let isSlug = !isTemplate && slugs.isSlug(segment)
            if Self.write(segment, isSlug: isSlug, isTemplate: isTemplate, to: &name) {
                (isProbe, hasValue, isRoot) = (false, true, false)
                continue
            }
            isProbe =
                !hasValue && Self.probeNames.contains(segment)
                || isRoot && Self.rootProbeNames.contains(segment)
                || isProbe && Self.probeDetails.contains(segment)
            isStream = isStream || Self.streamNames.contains(segment)
            // Prometheus and GitLab have their probes in `/-/`.
            isRoot = isRoot && segment.equals("-")
        }
        return (isProbe, isStream)
    }

    private func writeFile(type: LineText, to name: inout [UInt8]) {
        var rest = path
        let directory = Self.popSegment(&rest)
        if !rest.isEmpty {
            name.append(UInt8(ascii: "/"))
            _ = Self.write(directory, isSlug: false, isTemplate: false, to: &name)
        }
        name.append(contentsOf: "/*.".utf8)
        for byte in type where Bytes.isNameByte(byte) { name.append(byte) }
    }

    /// Returns whether the segment is a value.
    private static func write(
        _ segment: LineText, isSlug: Bool, isTemplate: Bool, to name: inout [UInt8]
    ) -> Bool {
        let isPlain =
            segment.count <= segmentBytesMax
            && segment.allSatisfy { $0 > 0x20 && $0 < 0x7F && !$0.isOne(of: "%@=\"") }
        let stem = segment.ends(".json") ? segment.dropLast(5) : segment
        guard !isPlain || !isTemplate && (isSlug || isID(stem)) else {
            name.append(contentsOf: segment.buffer)
            return false
        }
        name.append(contentsOf: ":id".utf8)
        name.append(contentsOf: segment[stem.endIndex...].buffer)
        return true
    }

    private static func isID(_ segment: LineText) -> Bool {
        if Request.isID(segment) { return true }
        // `item-7`
        let number = segment.afterLast { !Bytes.isDigit($0) }
        if !number.isEmpty && segment[..<number.startIndex].last?.isOne(of: "-_") == true {
            return true
        }
        return segment.count >= 8 && RandomID.occurs(in: segment)
    }
}
