import Glibc
import LogModel
import LogParsing
import LogShipping

/// An open file or pipe, whose entries are read in parts.
final class InputFile {
    typealias Consumer = (EntryCollector.Entries) throws -> Void

    struct Failure: Error {
        let sentence: String
        var isBinary = false
    }

    /// Fits the processor's cache.
    private static let readBytes = 256 << 10
    /// The first part is always parsed, for the format.
    private static let firstReadBytes = 16 << 10

    let path: String
    /// Nil for a pipe.
    let size: Int?
    var skipper: TextSkipper
    let reader: LocalReader
    private(set) var offset = 0

    private let descriptor: Int32
    private let detects: Bool
    private var hasEnded = false
    private let decompression = Decompression()
    private let collector: EntryCollector
    private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: readBytes, alignment: 64)

    init(
        _ path: String, of input: LocalInput, _ options: EntryCollector.Options,
        skipper: TextSkipper
    ) throws {
        let isNamed = path != LocalInput.standardInput
        let descriptor = isNamed ? open(path, O_RDONLY | O_CLOEXEC) : dup(STDIN_FILENO)
        var info = stat()
        guard descriptor >= 0, fstat(descriptor, &info) == 0 else { throw Self.failure(path) }
        if info.isStandardOutput { throw Self.failure(path, "it is also the output") }
        let isFile = info.type == S_IFREG
        collector = EntryCollector(options)
        do {
            reader = try LocalReader(
                path: isNamed && isFile ? path : nil,
                time: isFile && input.detects ? info.modified : WallClock.system.now(),
                detects: input.detects, take: collector.add)
        } catch { throw CommandFailure(sentence: error.message) }
        self.path = path
        self.descriptor = descriptor
        self.skipper = skipper
        size = isFile ? Int(info.st_size) : nil
        detects = input.detects
    }

    deinit {
        close(descriptor)
        buffer.deallocate()
    }

    var name: String { Self.name(path) }

    var isWhollyParsed: Bool { hasEnded && skipper.skippedBytes == 0 }

    var foreignLayout: ForeignLayout? { ForeignLayout(head: collector.head) }

    /// Whether its path names another file now, or it was emptied.
    var isRotated: Bool {
        var own = stat()
        var named = stat()
        guard fstat(descriptor, &own) == 0, stat(path, &named) == 0 else { return false }
        // Until the new file has text, its writer may still use the old one.
        return own.identity == named.identity ? own.st_size < offset : named.st_size > 0
    }

    func isReadable(withinMilliseconds timeout: Int32) -> Bool {
        var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        return size != nil || poll(&request, 1, timeout) != 0
    }

    /// Reads one part. Returns false at the end of the input.
    func read(_ consume: Consumer) throws -> Bool {
        let wanted = offset == 0 ? Self.firstReadBytes : buffer.count
        let count = Glibc.read(descriptor, buffer.baseAddress, wanted)
        if count < 0 && errno != EINTR { throw Self.failure(path) }
        if count <= 0 { return count < 0 }
        offset += count
        if detects && offset > size ?? 0 { reader.advance(to: WallClock.system.now()) }
        let part = UnsafeRawBufferPointer(rebasing: buffer[..<count])
        try unpack(consume) { _ = try decompression.take(part, output: $0) }
        return true
    }

    /// Passes on what waits for more text.
    ///
    /// - Parameter endsEntry: including the entry that further lines could continue.
    func flush(endsEntry: Bool, _ consume: Consumer) throws {
        do { try skipper.flush(to: reader) } catch { throw failure(error) }
        reader.decideFormat()
        if endsEntry { reader.endEntry() }
        try deliver(consume)
    }

    func end(_ consume: Consumer) throws {
        try unpack(consume) { try decompression.end(output: $0) }
        do {
            try skipper.flush(to: reader)
            try reader.end()
            hasEnded = true
        } catch { throw failure(error) }
        try deliver(consume)
    }

    private func unpack(
        _ consume: Consumer, _ step: ((UnsafeRawBufferPointer) -> Bool) throws -> Void
    ) throws {
        var stop: (any Error)?
        do {
            try withoutActuallyEscaping(consume) { consume in
                try step { text in
                    do { try take(text, consume) } catch { stop = error }
                    return stop == nil
                }
            }
        } catch {
            if let stop { throw stop }
            // The entries before the damage count.
            try flush(endsEntry: true, consume)
            throw Self.failure(path, "\(error)")
        }
        if let stop { throw stop }
    }

    private func take(_ text: UnsafeRawBufferPointer, _ consume: Consumer) throws {
        do { try skipper.pass(text, to: reader) } catch { throw failure(error) }
        try deliver(consume)
    }

    private func deliver(_ consume: Consumer) throws {
        // Without detection, the only metadata is `truncated`.
        if !detects && collector.hasMetadata {
            let limit = LocalReader.rawLineBytesMax >> 20
            throw Self.failure(path, "a line exceeds the maximum of \(limit) MiB")
        }
        if let entries = collector.take() { try consume(entries) }
    }

    private func failure(_ error: LocalReader.Failure) -> Failure {
        guard let format = error.binaryFormat else { return Self.failure(path, error.message) }
        let remedy = "extract or convert it to UTF-8 first"
        return Failure(
            sentence: "\(Self.name(path)) is not text (\(format)): \(remedy)", isBinary: true)
    }

    private static func failure(
        _ path: String, _ reason: String = String(cString: strerror(errno))
    ) -> Failure {
        Failure(sentence: "cannot read \(name(path)): \(reason)")
    }

    private static func name(_ path: String) -> String {
        path == LocalInput.standardInput ? "stdin" : path
    }
}
