import LogModel

/// Finds the segments of a path that name one item in words: `red-shoes` in `/products/red-shoes`.
public struct SlugFinder {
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

    private var followsCollection = false
    private var isFirst = true

    public init() {}

    /// - Parameter segment: the next one of the path.
    public mutating func isSlug(_ segment: LineText) -> Bool {
        let mayBeSlug = followsCollection || !isFirst && segment.count { $0.isOne(of: "-") } > 1
        followsCollection = Self.collections.contains(segment)
        isFirst = segment.equals("api") || Self.isAPIVersion(segment)
        return mayBeSlug && !followsCollection && !Self.hasAction(segment)
    }

    public static func isAPIVersion(_ name: LineText) -> Bool {
        name.count == 2 && name.begins("v") && name.contains(where: Bytes.isDigit)
    }

    private static func hasAction(_ segment: LineText) -> Bool {
        guard segment.count(where: { $0.isOne(of: "-") }) < 3 else { return false }
        if actions.contains(segment.prefix(while: \.isLowercase)) { return true }
        return actions.contains(segment.afterLast { $0.isOne(of: "-_") })
    }
}
