import CShims
import Glibc
import Synchronization

/// A code page that the system's iconv knows: of Windows, of East Asia. Only those in which ASCII is itself, so that lines can be cut.
public final class CodePage: Equatable, @unchecked Sendable {
    public let name: String
    // Sendable: the handle holds the state of a conversion, and is used under the lock alone.
    private let handle: iconv_t
    private let lock = Mutex(())

    public init?(_ name: String) {
        // No name would mean the one of the environment.
        guard !name.isEmpty, let handle = iconv_open("UTF-8", name), Int(bitPattern: handle) != -1 else { return nil }
        self.name = name
        self.handle = handle
        var text: [UInt8] = []
        Array("a\n".utf8).withUnsafeBytes { decode($0, into: &text) }
        if text != Array("a\n".utf8) { return nil }
    }

    deinit { iconv_close(handle) }

    public static func == (a: CodePage, b: CodePage) -> Bool { a.name == b.name }

    /// Appends a line as UTF-8; a byte that stands for nothing becomes U+FFFD.
    func decode(_ line: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        guard let start = line.baseAddress else { return }
        // No code page needs four bytes of UTF-8 for one of its own.
        withUnsafeTemporaryAllocation(byteCount: 4 * line.count + 16, alignment: 1) { text in
            guard let base = text.baseAddress?.assumingMemoryBound(to: CChar.self) else { return }
            var from: UnsafeMutablePointer<CChar>? = UnsafeMutablePointer(mutating: start.assumingMemoryBound(to: CChar.self))
            var to: UnsafeMutablePointer<CChar>? = base
            var (left, room) = (line.count, text.count)
            lock.withLock { _ in
                // A line begins as a file does, whatever stood before.
                _ = iconv(handle, nil, nil, nil, nil)
                while left > 0, iconv(handle, &from, &left, &to, &room) == -1, left > 0, room >= 3 {
                    for byte in [0xEF, 0xBF, 0xBD] as [UInt8] {
                        to?.pointee = CChar(bitPattern: byte)
                        to = to?.successor()
                    }
                    from = from?.successor()
                    (left, room) = (left - 1, room - 3)
                }
            }
            out.append(contentsOf: UnsafeRawBufferPointer(rebasing: text[..<(text.count - room)]))
        }
    }
}
