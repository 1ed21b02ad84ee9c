/// The identities that created and last changed a rule. An unknown one is empty.
public struct RuleAuthors: Equatable, Sendable {
    public var createdBy: String
    public var changedBy: String

    public init(createdBy: String = "", changedBy: String = "") {
        self.createdBy = createdBy
        self.changedBy = changedBy
    }
}
