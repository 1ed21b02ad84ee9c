import Delivery

public enum StandardError {
    /// Writes one line; results go to stdout, all else goes here.
    ///
    /// - Parameter isLast: it says why the program ends.
    public static func print(_ line: String, isLast: Bool = false) { LogOutput.standardError.write(line + "\n", isLast: isLast) }

    /// Waits briefly for the server's queued log messages.
    public static func flushBeforeExit() { LogOutput.standardError.flushBeforeExit() }
}
