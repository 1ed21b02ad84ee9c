import LogModel

/// The words that the lines of an entry repeat from its first line, apart from their clock.
///
/// It needs no knowledge of the collector or logger that has written them:
///
///     10:00:00,120 ERROR [stderr] (task-1) java.io.IOException: closed
///     10:00:00,121 ERROR [stderr] (task-1) ⇥at shop.Cart.total(Cart.java:12)
public struct RepeatedPrefix: Sendable {
    /// Where the application's text begins, in the first line as in the others.
    public let end: Int

    private static let bytesMax = 300
    /// The prefix of a whole entry is sought in this many lines.
    private static let linesMax = 12

    /// Returns nil if the lines do not begin with the same word.
    public init?(_ line: UnsafeRawBufferPointer, repeating first: UnsafeRawBufferPointer) {
        let count = Self.commonCount(line, first)
        // A blank line may have lost the space after its prefix.
        if count == line.count && first.has(" ", at: count) && count > 0 {
            end = count + 1
            return
        }
        guard let space = line[..<count].lastIndex(of: 0x20), line[0] > 0x20 else { return nil }
        end = space + 1
    }

    /// Returns nil unless a frame of the entry has such a prefix.
    public init?(ofEntry entry: LineText) {
        var rest = entry
        guard let first = rest.popLine()?.buffer else { return nil }
        for _ in 0..<Self.linesMax {
            guard let line = rest.popLine()?.buffer else { return nil }
            // Sidekiq logs a message of several lines, and then its frames.
            guard let prefix = RepeatedPrefix(line, repeating: first) else { continue }
            if TraceLine(line[...].dropFirst(prefix.end).buffer) == .frame {
                self = prefix
                return
            }
        }
        return nil
    }

    /// Returns the text behind the prefix, or nil if the line lacks it.
    public func body(of line: UnsafeRawBufferPointer, first: UnsafeRawBufferPointer) -> LineText? {
        let count = Self.commonCount(line, first)
        guard count >= end || count == line.count && count == end - 1 else { return nil }
        return line[...].dropFirst(end)
    }

    /// The number of leading bytes that are equal, or are digits of a clock in both lines.
    private static func commonCount(
        _ line: UnsafeRawBufferPointer, _ first: UnsafeRawBufferPointer
    ) -> Int {
        let limit = min(line.count, first.count, bytesMax)
        var isInClock = false
        for at in 0..<limit {
            let byte = line[at]
            if isInClock {
                isInClock = Bytes.isDigit(byte) || byte.isOne(of: ":.,")
            } else {
                isInClock =
                    Bytes.isDigit(byte) && line.has(":", at: at + 2) && line.has(":", at: at + 5)
            }
            let isClockDigit = isInClock && Bytes.isDigit(byte) && Bytes.isDigit(first[at])
            if byte != first[at] && !isClockDigit || byte == 0x0A { return at }
        }
        return limit
    }
}
