/// A stretch of ``PageFormat/pageBytes`` of one object.
struct PageKey: Hashable, Sendable {
    private static let suffix = "page"
    private static let identityDigits = 16

    var object: String
    /// Tells apart objects of one name; see ``PageCache/Identify``.
    var identity: UInt64
    var number: Int

    /// The page's file in the cache's directory: `segments+0000000000000042.seg_00c0ffee00c0ffee_3_page`.
    var fileName: String {
        let digits = String(identity, radix: 16)
        let padded = String(repeating: "0", count: Self.identityDigits - digits.count) + digits
        return "\(String(object.map { $0 == "/" ? "+" : $0 }))_\(padded)_\(number)_\(Self.suffix)"
    }
}

extension PageKey {
    /// Returns nil if the name is not that of a page.
    init?(fileName: String) {
        let parts = fileName.split(separator: "_")
        guard parts.count == 4, let identity = UInt64(parts[1], radix: 16), let number = Int(parts[2]) else { return nil }
        self.init(object: String(parts[0].map { $0 == "+" ? "/" : $0 }), identity: identity, number: number)
        guard self.fileName == fileName else { return nil }
    }

    /// Returns whether a file is an unfinished page, or a page of version 1, which does not say what store it belongs to.
    static func isObsolete(fileName: String) -> Bool {
        if fileName.hasSuffix(".part") { return UInt64(fileName.dropLast(".part".count)) != nil }
        let parts = fileName.split(separator: "-")
        return parts.count == 2 && parts[0].count == identityDigits && UInt64(parts[0], radix: 16) != nil && UInt64(parts[1]) != nil
    }
}
