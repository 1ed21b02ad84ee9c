import Glibc

package enum StandardError {
    /// Writes one line; results go to stdout, all else goes here. A server's message may quote a log.
    package static func print(_ line: String) {
        write(String(decoding: Terminal.escaped(ArraySlice(line.utf8), keepsNewlines: true), as: UTF8.self) + "\n")
    }

    package static func write(_ text: String) {
        var text = text
        text.withUTF8 { bytes in
            _ = Glibc.write(STDERR_FILENO, bytes.baseAddress, bytes.count)
        }
    }
}
