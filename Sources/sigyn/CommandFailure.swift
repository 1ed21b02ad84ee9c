/// Why a command ends: the sentence its user reads.
struct CommandFailure: Error {
    var sentence: String
    /// Wrong arguments (exit status 64) rather than a failure of the work itself (1).
    var isUsage = false

    /// Runs work whose errors describe themselves in one sentence.
    static func wrapping<T>(_ body: () throws -> T) throws(CommandFailure) -> T {
        do { return try body() } catch { throw error as? CommandFailure ?? CommandFailure(sentence: "\(error)") }
    }
}
