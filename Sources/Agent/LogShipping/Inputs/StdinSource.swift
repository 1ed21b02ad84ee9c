import Glibc
import LogModel
import LogParsing

/// Reads lines of standard input up to its end. They cannot be asked for again, so the disk buffer keeps them.
final class StdinSource: Source {
    /// The line that has not ended yet, which survives a reload.
    private final class Input: SharedResource, @unchecked Sendable {
        // Sendable: one source's thread uses it at a time; the next starts after that has ended.
        var text: TextLines
        var parser: LineParser
        var lastTime: Timestamp = 0
        var writes = WriteObserver()
        var window = WriteWindow()

        init(_ text: TextLines, _ parser: LineParser) { (self.text, self.parser) = (text, parser) }
        func close() {}
    }

    private let descriptor: Int32
    private var flow: SourceFlow
    private let world: World
    private let input: Input
    private let configuredParser: LineParser
    private let isReloading: @Sendable () -> Bool
    private var record = Record()

    init(_ format: FormatOptions, _ place: SourcePlace, descriptor: Int32 = 0) throws {
        self.descriptor = descriptor
        flow = place.flow
        world = flow.world
        isReloading = place.isReloading
        let parser = LineParser(format.format, options: format.records, lineBytesMax: place.lineBytesMax)
        configuredParser = parser
        input = try place.resources.claim("standard input") {
            Input(TextLines(encoding: format.encoding, lineBytesMax: place.lineBytesMax + 1), parser)
        }
    }

    /// Reads until the end, or until the agent stops.
    func run() {
        if input.parser.format != configuredParser.format || input.parser.options != configuredParser.options {
            takeHeld(all: true)
            input.parser = configuredParser
        }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        var hasEnded = false
        if hasRunningWriter { input.writes.sawEnd(at: world.clock.now()) }
        while !flow.isOver {
            var polled = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            if poll(&polled, 1, 0) == 0 { input.writes.sawEnd(at: world.clock.now()) }
            if poll(&polled, 1, 200) > 0 {
                let count = read(descriptor, &buffer, buffer.count)
                if count < 0 && errno == EINTR { continue }
                hasEnded = count <= 0
                if hasEnded { break }
                buffer.withUnsafeBytes { bytes in
                    let part = UnsafeRawBufferPointer(rebasing: bytes[..<count])
                    input.window = flow.observe(part, as: input.parser.current, isFirst: input.text.position == 0, by: &input.writes)
                    _ = input.text.take(part) { line, start, end in
                        give(line, start, end)
                        return true
                    }
                }
            }
            flow.tick()
        }
        if hasEnded || !isReloading() {
            input.text.flush { line, start, end in
                give(line, start, end)
                return true
            }
            takeHeld(all: true)
        }
        flow.finish()
    }

    /// Whether the input is a pipe from a program that has not ended.
    private var hasRunningWriter: Bool {
        var info = stat()
        var hangUp = pollfd(fd: descriptor, events: 0, revents: 0)
        return fstat(descriptor, &info) == 0 && info.st_mode & S_IFMT == S_IFIFO && poll(&hangUp, 1, 0) == 0
    }

    private func takeHeld(all: Bool) {
        let position = record.end
        begin(position)
        while input.parser.takeHeld(into: &record, all: all) {
            flow.take(.record, &record, as: input.parser.format)
            begin(position)
        }
    }

    private func begin(_ start: Int64) {
        input.lastTime = max(world.clock.now(), input.lastTime + 1)
        flow.begin(&record, labels: flow.baseLabels, time: input.lastTime)
        record.window = input.window
        record.start = start
        record.end = start
    }

    private func give(_ line: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64) {
        begin(start)
        record.end = end
        let outcome = input.parser.parse(line, into: &record)
        flow.take(outcome, &record, as: input.parser.format)
        if input.parser.hasMore { takeHeld(all: false) }
    }
}
