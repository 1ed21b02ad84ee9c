import Glibc
import ServerSupport

/// The questions and the report of ``Setup``.
struct Console {
    let isInteractive: Bool

    /// Returns nil if the user accepts the default, or cannot be asked.
    func ask(_ question: String, default shown: String) throws(CommandFailure) -> String? {
        guard isInteractive else { return nil }
        let prompt = "\(question) [\(shown)]: "
        _ = write(STDERR_FILENO, prompt, prompt.utf8.count)
        guard let line = readLine() else { throw CommandFailure(sentence: "cancelled") }
        let answer = line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return answer.isEmpty || answer == shown ? nil : answer
    }

    /// Prints at once, so that an interruption loses no generated password.
    func report(_ topic: String, _ text: String) {
        print("\(topic): \(text)")
        fflush(nil)
    }
}
