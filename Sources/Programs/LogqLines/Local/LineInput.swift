import Glibc
import LogModel
import LogParsing

/// Reads stdin as UTF-8 lines, after decompressing and decoding it as logship does with a file.
struct LineInput {
    private static let readBytes = 256 << 10
    private static let lineBytesMax = 64 << 20
    /// The bytes that ``BinaryInput`` examines.
    private static let headBytes = 1024

    /// Text that has not been passed on: the beginning of the input, or an unfinished line.
    private var pending: [UInt8] = []
    /// Nil until enough has been read to recognize it.
    private var encoding: TextEncoding?

    /// Passes complete lines to `body` as soon as they arrive, until it returns false. The last line may lack its line feed.
    static func read(_ body: ([UInt8]) throws(CommandFailure) -> Bool) throws(CommandFailure) {
        var input = LineInput()
        var failure: CommandFailure?
        var continues = true
        func accept(_ part: UnsafeRawBufferPointer) -> Bool {
            do throws(CommandFailure) {
                let lines = try input.take(part, isLast: false)
                if !lines.isEmpty { continues = try body(lines) }
            } catch {
                failure = error
                continues = false
            }
            return continues
        }

        let decompression = Decompression()
        let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: readBytes, alignment: 1)
        defer { buffer.deallocate() }
        while continues {
            let part = try readSome(into: buffer)
            do throws(Unpacker.Damage) {
                if part.isEmpty {
                    try decompression.end(output: accept)
                    break
                }
                _ = try decompression.take(part, output: accept)
            } catch {
                throw failure ?? CommandFailure(sentence: "cannot read stdin: \(error)")
            }
        }
        if let failure { throw failure }
        guard continues else { return }
        let rest = try input.take(UnsafeRawBufferPointer(start: nil, count: 0), isLast: true)
        if !rest.isEmpty { _ = try body(rest) }
    }

    /// Returns no bytes at the end of the input.
    private static func readSome(into buffer: UnsafeMutableRawBufferPointer) throws(CommandFailure) -> UnsafeRawBufferPointer {
        while true {
            let count = Glibc.read(STDIN_FILENO, buffer.baseAddress, buffer.count)
            if count >= 0 { return UnsafeRawBufferPointer(rebasing: buffer[..<count]) }
            if errno != EINTR { throw CommandFailure(sentence: "cannot read stdin: \(String(cString: strerror(errno)))") }
        }
    }

    /// Returns the lines that `part` completes.
    private mutating func take(_ part: UnsafeRawBufferPointer, isLast: Bool) throws(CommandFailure) -> [UInt8] {
        pending.append(contentsOf: part)
        let hasLineFeed = part.contains(0x0A)
        if encoding == nil && (isLast || hasLineFeed || pending.count >= Self.headBytes) { try recognizeEncoding() }
        guard let encoding else { return [] }
        let end = isLast ? pending.count : endOfLines(encoding, newBytes: part.count)
        guard pending.count - end <= Self.lineBytesMax else {
            throw CommandFailure(sentence: "cannot read stdin: a line exceeds the maximum of \(Self.lineBytesMax >> 20) MiB")
        }
        var lines: [UInt8] = []
        pending.withUnsafeBytes { encoding.decode(UnsafeRawBufferPointer(rebasing: $0[..<end]), into: &lines) }
        pending.removeSubrange(..<end)
        return lines
    }

    private mutating func recognizeEncoding() throws(CommandFailure) {
        if let binary = BinaryInput(head: pending) {
            throw CommandFailure(sentence: "stdin is not text (\(binary.format)): extract or convert it to UTF-8 first")
        }
        let mark = TextEncoding.mark(pending)
        pending.removeFirst(mark?.count ?? 0)
        encoding = mark?.encoding ?? .utf8
    }

    /// Returns the offset after the last line feed, or 0. Only the new bytes can hold one.
    private func endOfLines(_ encoding: TextEncoding, newBytes: Int) -> Int {
        let start = max(0, pending.count - newBytes)
        if encoding == .utf8 { return pending[start...].lastIndex(of: 0x0A).map { $0 + 1 } ?? 0 }
        return pending.withUnsafeBytes { bytes in
            let firstUnit = start - start % 2
            var end = 0
            while let found = encoding.lineEnd(bytes, from: max(firstUnit, end)) { end = found.next }
            return end
        }
    }
}
