import LogModel
import LogParsing

/// Decodes the response of `GET /containers/ID/logs?timestamps=1` into messages.
///
/// Without a terminal each message is a frame: the stream, three zeros, and a big-endian length of four bytes. With one there are no frames.
/// A message begins with its time and a space. It ends with a line feed, unless it is a part of a line longer than 16 KiB.
struct DockerLogStream {
    struct Message {
        var isStandardError: Bool
        /// Nil if it has none.
        var time: Timestamp?
        var text: UnsafeRawBufferPointer
    }

    private var held: [UInt8] = []
    private var hasFrames: Bool?
    /// The daemon's own error, or why the response cannot be decoded.
    private(set) var failure: String?

    private static let partBytes = 16 << 10
    private static let frameBytesMax = 16 << 20

    mutating func take(_ part: [UInt8], message: (Message) -> Void) {
        guard failure == nil, let first = held.first ?? part.first else { return }
        let hasFrames = hasFrames ?? (first <= 3)
        self.hasFrames = hasFrames
        let bytes = exchange(&held, with: []) + part
        let used = bytes.withUnsafeBytes {
            hasFrames ? takeFrames($0, message) : Self.takeText($0, isStandardError: false, isComplete: false, message)
        }
        held = Array(bytes[used...])
    }

    /// The response has ended normally.
    mutating func end(message: (Message) -> Void) {
        if hasFrames == false { _ = held.withUnsafeBytes { Self.takeText($0, isStandardError: false, isComplete: true, message) } }
        held = []
    }

    private mutating func takeFrames(_ bytes: UnsafeRawBufferPointer, _ message: (Message) -> Void) -> Int {
        var at = 0
        while failure == nil, at + 8 <= bytes.count {
            let count = Int(UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: at + 4, as: UInt32.self)))
            if bytes[at] > 3 || count > Self.frameBytesMax { failure = "invalid frame header" }
            guard failure == nil, at + 8 + count <= bytes.count else { break }
            let payload = UnsafeRawBufferPointer(rebasing: bytes[at + 8..<at + 8 + count])
            if bytes[at] == 3 {
                failure = String(decoding: payload.prefix(400), as: UTF8.self)
            } else {
                _ = Self.takeText(payload, isStandardError: bytes[at] == 2, isComplete: true, message)
            }
            at += 8 + count
        }
        return at
    }

    /// Returns the number of bytes that were used.
    private static func takeText(_ bytes: UnsafeRawBufferPointer, isStandardError: Bool, isComplete: Bool, _ message: (Message) -> Void)
        -> Int
    {
        var at = 0
        while at < bytes.count {
            let (time, start) = timestamp(bytes, at: at)
            var end = bytes[start...].firstIndex(of: 0x0A).map { $0 + 1 }
            let partEnd = start + partBytes
            if partEnd < end ?? bytes.count, timestamp(bytes, at: partEnd).time != nil { end = partEnd }
            guard let end = end ?? (isComplete || bytes.count - at > frameBytesMax ? bytes.count : nil) else { break }
            message(Message(isStandardError: isStandardError, time: time, text: UnsafeRawBufferPointer(rebasing: bytes[start..<end])))
            at = end
        }
        return at
    }

    private static func timestamp(_ bytes: UnsafeRawBufferPointer, at start: Int) -> (time: Timestamp?, end: Int) {
        guard let space = bytes[start...].prefix(36).firstIndex(of: 0x20),
            let time = TimeText.iso(UnsafeRawBufferPointer(rebasing: bytes[start..<space]))
        else { return (nil, start) }
        return (time, space + 1)
    }
}
