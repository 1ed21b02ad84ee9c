import Glibc
import LogModel

/// Whether stdout is a terminal, and what may be done with it.
package struct Terminal {
    package var isTerminal: Bool
    var hasColour: Bool

    /// What `--color` may say.
    package enum ColourChoice: String, CaseIterable, Sendable {
        case auto, always, never
    }

    package init(_ choice: ColourChoice = .auto) {
        isTerminal = isatty(STDOUT_FILENO) == 1
        let noColour = getenv("NO_COLOR").map { $0.pointee != 0 } ?? false
        let isDumb = getenv("TERM").map { String(cString: $0) == "dumb" } ?? true
        hasColour = choice == .always || choice == .auto && isTerminal && !noColour && !isDumb
    }

    init(isTerminal: Bool, hasColour: Bool) {
        self.isTerminal = isTerminal
        self.hasColour = hasColour
    }

    /// Columns of the screen; 80 when there is none.
    package var columns: Int {
        var size = winsize()
        guard isTerminal, ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 else { return 80 }
        return Int(size.ws_col)
    }

    /// On a terminal control characters are shown, not obeyed: a log line must not move the cursor or retitle the window.
    package func shown(_ line: [UInt8], keepsNewlines: Bool = false) -> ArraySlice<UInt8> {
        isTerminal ? Self.escaped(line[...], keepsNewlines: keepsNewlines) : line[...]
    }

    /// A log entry. On a terminal its further lines are marked, so that they cannot pass for entries.
    func entry(_ line: [UInt8]) -> ArraySlice<UInt8> {
        guard isTerminal, line.contains(0x0A) else { return shown(line) }
        let lines = line.dropLast(line.last == 0x0A ? 1 : 0).split(separator: 0x0A, omittingEmptySubsequences: false)
        return ArraySlice(
            lines.map { Self.escaped($0.dropLast($0.last == 0x0D ? 1 : 0), keepsNewlines: false) }.joined(separator: "\n  | ".utf8))
    }

    static func escaped(_ text: ArraySlice<UInt8>, keepsNewlines: Bool) -> ArraySlice<UInt8> {
        func isKept(_ value: UInt32) -> Bool { value == 0x09 || keepsNewlines && value == 0x0A }
        if text.allSatisfy({ $0 >= 0x20 && $0 < 0x7F || isKept(UInt32($0)) }) { return text }
        var out: [UInt8] = []
        // Invalid UTF-8 is replaced: some terminals obey single bytes as C1 controls.
        for scalar in String(decoding: text, as: UTF8.self).unicodeScalars {
            guard JSONEscaping.isTerminalControl(scalar.value) && !isKept(scalar.value) else {
                out += scalar.utf8
                continue
            }
            out += ((scalar.value > 0xFF ? "\\u" : scalar.value < 0x10 ? "\\x0" : "\\x") + String(scalar.value, radix: 16)).utf8
        }
        return out[...]
    }

    package func shown(_ text: String, keepsNewlines: Bool = false) -> ArraySlice<UInt8> {
        shown(Array(text.utf8), keepsNewlines: keepsNewlines)
    }
}
