import LogModel

/// News about one error group. Unlike an alert, it is sent once, and never resolves.
public struct ErrorEvent: Equatable, Sendable {
    public enum Kind: String, CaseIterable, Sendable { case new, returned, surging }

    /// What a message says about the group, apart from its count and its headline.
    public struct Facts: Equatable, Sendable {
        public var kind: Kind
        /// The group's search term, which names its page.
        public var term: String
        public var environment = ""
        public var version = ""
        /// Of a surge, the usual count in an equally long period.
        public var usualCount: Double?
        /// The term of the error that best explains the same failure, if that is another one.
        public var leader: String?
    }

    /// The labels and annotations from the rule. Its value is the number of occurrences.
    public var alert: Alert
    public var facts: Facts
    /// Nil: nothing is quoted, and the labels are sent as they are.
    public var lines: LineQuery?
}
