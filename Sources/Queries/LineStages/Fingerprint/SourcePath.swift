import LineReading
import LogModel

/// Finds the part of a source file's directory that is the same in every release and on every host.
///
///     /srv/releases/41/orders/api/views.py   →   api, orders
///     /srv/releases/41/manage.py             →   nothing
enum SourcePath {
    /// Each module may have these, so their parent counts too.
    private static let layers = Vocabulary("api views viewsets rest")
    private static let releaseParents = Vocabulary(
        "releases release deploys deployments builds versions revisions tmp temp home")
    private static let releaseNames = Vocabulary(
        "current previous latest blue green staging production prod app src dist build")
    private static let checkoutParents = Vocabulary(
        "srv opt var www html htdocs sites root desktop documents downloads projects github")
    /// The files that each module has, so that their directory is not the checkout.
    private static let moduleFiles = Vocabulary(
        "views models tasks forms serializers admin signals services routes handlers")

    /// Calls `body` with each directory that counts, the innermost first.
    static func forEachDirectory(of path: LineText, _ body: (LineText) -> Void) {
        var rest = path
        let isInModule = moduleFiles.contains(popName(&rest).before("."))
        while !rest.isEmpty {
            let name = popName(&rest)
            if isRelease(name, in: rest) { return }
            if !isInModule && isCheckout(in: rest, isAbsolute: path.begins("/")) { return }
            body(name)
            // Next.js names a directory after a route's parameter.
            guard layers.contains(name) || SlugFinder.isAPIVersion(name) || name.begins("[") else {
                return
            }
        }
    }

    static func fileName(of path: LineText) -> LineText { path.afterLast { $0.isOne(of: "/\\") } }

    private static func isRelease(_ name: LineText, in parent: LineText) -> Bool {
        if name.ends(".") || name.ends(":") || RandomID.occurs(in: name) { return true }
        if releaseParents.contains(fileName(of: parent)) { return true }
        if releaseNames.contains(name.afterLast { $0 == UInt8(ascii: "-") }) { return true }
        if name.count >= 7 && name.allSatisfy({ Hex.value($0) != nil }) { return true }
        // `oauth2` is a module, and `shop-2` a release.
        let digits = name.count(where: Bytes.isDigit)
        let isNumbered = name.contains { $0.isOne(of: "-.") } || name.count == 1
        return digits > 1 || digits == 1 && isNumbered
    }

    private static func isCheckout(in parent: LineText, isAbsolute: Bool) -> Bool {
        if parent.isEmpty { return isAbsolute }
        var rest = parent
        let name = popName(&rest)
        if name.ends(":") || checkoutParents.contains(name) { return true }
        return rest.equals("/home") || rest.ends("Users")
    }

    /// Removes the last name and the separators before it.
    private static func popName(_ path: inout LineText) -> LineText {
        let name = fileName(of: path)
        path = path[..<name.startIndex]
        while path.last?.isOne(of: "/\\") == true { path.removeLast() }
        return name
    }
}
