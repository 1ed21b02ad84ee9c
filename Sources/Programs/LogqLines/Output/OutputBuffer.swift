import Glibc
import LokiAPI

/// Bytes on their way to stdout. No control character but tab and line feed reaches a terminal, whatever the format.
package struct OutputBuffer {
    private var bytes: [UInt8] = []
    private let isTerminal = isatty(STDOUT_FILENO) == 1

    package init() {}

    /// Writes a whole result at once.
    package static func print(_ text: String) {
        var out = OutputBuffer()
        out.write(text)
        out.flush()
    }

    /// An escape sequence of our own.
    mutating func write(control sequence: String) { bytes += sequence.utf8 }

    package mutating func write(_ text: String) { write(Array(text.utf8)[...]) }

    /// On a terminal a line feed inside the text is escaped, too.
    package mutating func write(line text: String) {
        let line = ArraySlice(text.utf8)
        write(isTerminal ? Terminal.escaped(line, keepsNewlines: false) : line)
        write("\n")
    }

    package mutating func write(line object: JSONObject) { write(ArraySlice(object.closed + [UInt8(ascii: "\n")])) }

    package mutating func write(_ more: ArraySlice<UInt8>) {
        bytes += isTerminal ? Terminal.escaped(more, keepsNewlines: true) : more
        if bytes.count >= 64 << 10 { flush() }
    }

    /// A reader that went away (`logq … | head`) ends the program as it ends any other: by SIGPIPE.
    package mutating func flush() {
        var sent = 0
        while sent < bytes.count {
            let count = bytes.withUnsafeBytes { Glibc.write(STDOUT_FILENO, $0.baseAddress.map { $0 + sent }, bytes.count - sent) }
            if count < 0 && errno == EINTR { continue }
            if count <= 0 {
                StandardError.print("logq: cannot write the result: \(String(cString: strerror(errno)))")
                exit(2)
            }
            sent += count
        }
        bytes.removeAll(keepingCapacity: true)
    }
}
