import Glibc

/// Reads passwords from standard input, one per line. A terminal gets a prompt, and no echo.
public enum PasswordPrompt {
    public static var isTerminal: Bool { isatty(STDIN_FILENO) == 1 }

    /// Returns an empty string at the end of the input.
    public static func read(_ label: String, echoes: Bool = false) -> String {
        var terminal = termios()
        guard tcgetattr(STDIN_FILENO, &terminal) == 0 else { return readLine() ?? "" }
        var changed = terminal
        if !echoes { changed.c_lflag = changed.c_lflag & ~tcflag_t(ECHO) | tcflag_t(ECHONL) }
        tcsetattr(STDIN_FILENO, TCSANOW, &changed)
        defer { tcsetattr(STDIN_FILENO, TCSANOW, &terminal) }
        let prompt = label + ": "
        _ = write(STDERR_FILENO, prompt, prompt.utf8.count)
        return readLine() ?? ""
    }

    /// On a terminal, asks until the password is entered twice alike.
    public static func readNew() -> String {
        var password = read("New password")
        while isTerminal && !password.isEmpty && read("Repeat it") != password {
            password = read("They differ. New password")
        }
        return password
    }
}
