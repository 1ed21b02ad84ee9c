import LineReading
import LogModel

/// Finds the route of a path in a message: the field `route`, also without slugs.
///
///     /products/red-shoes/reviews/17?page=2   →   products, *, reviews, *
enum MessageRoute {
    private static let fileRoots = Vocabulary(
        "var usr tmp srv opt etc home root mnt proc sys dev run data static assets media uploads")
    /// A client has chosen the path in a message with one of these.
    private static let rejections: [StaticString] = [
        "ot Found", "ot found", "NotFound", "o route", "o mapping", "o endpoint", "o handler",
        "o static", "not be found", "Cannot GET", "Cannot POST", "t find", "orbidden", "ot Allowed",
        "o such file", "ermission denied",
    ]

    static func isRoute(_ target: LineText, in message: LineText) -> Bool {
        let path = target.before("?")
        guard path.begins("/"), !path.begins("/Users/") else { return false }
        let (root, rest) = path.dropFirst().cut(at: "/") ?? (path, path.prefix(0))
        if fileRoots.contains(root) && !rest.isEmpty { return false }
        let isFile = SourcePath.fileName(of: path).contains(UInt8(ascii: "."))
        if isFile && !path.contains(UInt8(ascii: "@")) && !root.equals("api") { return false }
        // Statuses such as 502 mean an outage, which fails all routes.
        let status = message[target.endIndex...]
        if status.begins(" 50") && !status.begins(" 500") { return false }
        return !rejections.contains { message.cut(at: $0) != nil }
    }

    /// Calls `body` with each segment; a value is empty.
    static func forEachSegment(of target: LineText, _ body: (LineText) -> Void) {
        var slugs = SlugFinder()
        Request.writeRoute(of: target, placeholder: "*") { written in
            let segment = written[...]
            if segment.isEmpty || segment.equals("/") { return }
            body(slugs.isSlug(segment) || isValue(segment) ? segment.prefix(0) : segment)
        }
    }

    private static func isValue(_ segment: LineText) -> Bool {
        if segment.contains(where: { $0 >= 0x80 || $0.isOne(of: "*%@.+=:[") }) { return true }
        if segment.contains(where: Bytes.isDigit) {
            return !SlugFinder.isAPIVersion(segment) && !segment.begins("oauth")
        }
        return segment.allSatisfy(\.isUppercase) || RandomID.occurs(in: segment)
    }
}
