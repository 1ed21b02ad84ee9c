import ArgumentParser
import Delivery

/// What is said to people; results go to stdout.
enum StandardError {
    static func write(_ text: String) { LogOutput.standardError.write(text) }

    static func say(_ sentence: String) { write("logship: \(sentence)\n") }

    /// Runs a command that must keep working, and be able to end, while stderr is not read.
    static func withQueue(_ command: () throws -> Void) throws {
        let output = LogOutput.standardError
        output.startQueue { "logship: \($0) log messages were dropped, because stderr did not accept them\n" }
        defer { output.flushBeforeExit() }
        do { try command() } catch {
            // ArgumentParser would wait for the reader.
            output.write(Logship.fullMessage(for: error) + "\n", isLast: true)
            throw Logship.exitCode(for: error)
        }
    }
}
