/// What a credential allows.
public struct Rights: OptionSet, Sendable, Equatable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public static let push = Rights(rawValue: 1)
    public static let read = Rights(rawValue: 2)
    /// `GET /metrics`, where it is not open.
    public static let metrics = Rights(rawValue: 4)
    public static let admin = Rights(rawValue: 8)
    /// To set and delete rules; who may read may list them.
    public static let rules = Rights(rawValue: 16)
    public static let all: Rights = [.push, .read, .metrics, .rules, .admin]

    /// By their words in the file of credentials.
    public static let words: [(word: String, rights: Rights)] = [
        ("push", .push), ("read", .read), ("metrics", .metrics), ("rules", .rules),
        ("admin", .all),
    ]
}
