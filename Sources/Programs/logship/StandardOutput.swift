import Glibc

/// Results that somebody wants to see as they come, through a pipe, too: `print` would keep some KiB back.
enum StandardOutput {
    static func write(_ text: String) {
        let bytes = Array(text.utf8)
        var sent = 0
        while sent < bytes.count {
            let count = bytes.withUnsafeBytes { Glibc.write(1, $0.baseAddress! + sent, $0.count - sent) }
            if count <= 0 { return }
            sent += count
        }
    }
}
