/// Why a command ends: the sentence its user reads.
public struct CommandFailure: Error, CustomStringConvertible {
    public var sentence: String
    /// Wrong arguments (exit status 64) rather than a failure of the work itself (1).
    public var isUsage = false

    public init(sentence: String, isUsage: Bool = false) {
        self.sentence = sentence
        self.isUsage = isUsage
    }

    public var description: String { sentence }
}
