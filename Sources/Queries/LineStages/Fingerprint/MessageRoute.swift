import LineReading
import LogModel

/// Finds the route of a path in a message: the field `route`, also without slugs.
///
///     /products/red-shoes/reviews/17?page=2   →   products, *, reviews, *
enum MessageRoute {
    private static let fileRoots = Vocabulary(
        "var usr tmp srv opt etc home root mnt proc sys dev run data static assets media uploads")
    /// A slug or a user's name follows these, unless an action does.
    private static let collections = Vocabulary(
        """
        product products item items post posts article articles blog news page pages wiki docs \
        tag tags category categories brand brands course courses event events author authors \
        user users profile profiles u p
        """)
    private static let actions = Vocabulary(
        """
        new add create edit update change delete remove list detail details search filter get set \
        all my me login logout register signup reset verify confirm check send cancel import \
        export upload download generate bulk sync stats status settings password profile dashboard
        """)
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
        var followsCollection = false
        var isFirst = true
        Request.writeRoute(of: target, placeholder: "*") { written in
            let segment = written[...]
            if segment.isEmpty || segment.equals("/") { return }
            let isSlug = followsCollection || !isFirst && segment.count { $0.isOne(of: "-") } > 1
            let isName = collections.contains(segment) || hasAction(segment)
            body(isValue(segment) || isSlug && !isName ? segment.prefix(0) : segment)
            followsCollection = collections.contains(segment)
            isFirst = segment.equals("api") || SourcePath.isAPIVersion(segment)
        }
    }

    private static func isValue(_ segment: LineText) -> Bool {
        if segment.contains(where: { $0 >= 0x80 || $0.isOne(of: "*%@.+=:[") }) { return true }
        if segment.contains(where: Bytes.isDigit) {
            return !SourcePath.isAPIVersion(segment) && !segment.begins("oauth")
        }
        return segment.allSatisfy(\.isUppercase) || RandomID.occurs(in: segment)
    }

    private static func hasAction(_ segment: LineText) -> Bool {
        guard segment.count(where: { $0.isOne(of: "-") }) < 3 else { return false }
        if actions.contains(segment.prefix(while: \.isLowercase)) { return true }
        return actions.contains(segment.afterLast { $0.isOne(of: "-_") })
    }
}
