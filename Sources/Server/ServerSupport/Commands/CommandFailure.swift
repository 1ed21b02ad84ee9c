/// Why a command ends: the sentence its user reads.
public struct CommandFailure: Error {
    public var sentence: String
    /// Wrong arguments (exit status 64) rather than a failure of the work itself (1).
    public var isUsage = false

    public init(sentence: String, isUsage: Bool = false) {
        self.sentence = sentence
        self.isUsage = isUsage
    }

    /// Runs work whose errors describe themselves in one sentence.
    public static func wrapping<T>(_ body: () throws -> T) throws(CommandFailure) -> T {
        do { return try body() } catch { throw error as? CommandFailure ?? CommandFailure(sentence: "\(error)") }
    }
}
