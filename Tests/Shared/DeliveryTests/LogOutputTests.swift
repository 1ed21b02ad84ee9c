import Glibc
import LogModel
import TestSupport
import Testing

@testable import Delivery

@Suite struct LogOutputTests {
    private static let patience: Int64 = Int64(Loopback.patienceSeconds) * .nanosecondsPerSecond

    /// Returns a queued output into a socket that no child process of another test inherits.
    private func connect(isBlocking: Bool = true) throws -> (output: LogOutput, reader: Int32, writer: Int32) {
        var ends: [Int32] = [-1, -1]
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0, &ends) == 0)
        if !isBlocking { _ = fcntl(ends[1], F_SETFL, O_NONBLOCK) }
        let output = LogOutput(descriptor: ends[1], bytesMax: 10_000)
        output.startQueue { "dropped \($0)\n" }
        return (output, ends[0], ends[1])
    }

    @Test(arguments: [true, false]) func `without a reader, each message is either written later or counted`(isBlocking: Bool) throws {
        let (output, reader, writer) = try connect(isBlocking: isBlocking)
        let (count, padding) = (3000, String(repeating: "x", count: 1000))
        for number in 0..<count { output.write("\(number) \(padding)\n") }
        output.write("last\n", isLast: true)
        let reading = OwnThread.Job { () throws(Never) -> [UInt8] in
            var (all, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
            while case let length = read(reader, &buffer, buffer.count), length > 0 { all += buffer.prefix(length) }
            return all
        }
        output.flush(within: Self.patience)
        shutdown(writer, Int32(SHUT_WR))
        let lines = reading.wait().split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
        for end in [reader, writer] { close(end) }
        let written = lines.filter { $0.hasSuffix(" " + padding) }.compactMap { Int($0.prefix { $0 != " " }) }
        let reported = lines.filter { $0.hasPrefix("dropped ") }.compactMap { Int($0.dropFirst("dropped ".count)) }.reduce(0, +)
        #expect(reported > 0 && reported == output.droppedCount)
        #expect(written.count + reported == count && written == written.sorted())
        #expect(lines.contains("last"))
    }

    @Test func `messages to a reader that has gone are counted`() throws {
        let (output, reader, writer) = try connect()
        shutdown(reader, Int32(SHUT_RDWR))
        for _ in 0..<3 { output.write("lost\n") }
        output.flush(within: Self.patience)
        #expect(output.droppedCount == 3)
        for end in [reader, writer] { close(end) }
    }
}
