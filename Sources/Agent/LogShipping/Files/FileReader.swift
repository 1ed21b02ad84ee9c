import Glibc
import LogModel
import LogParsing

/// Reads open files, plain or compressed, and passes their lines to the source's flow.
final class FileReader {
    /// Why a file cannot be read further.
    enum Event {
        /// A compressed file has ended or is corrupt, or the file is not text.
        case finished
        case truncated
        /// It was empty when it was opened, and its first bytes are those of a compressed file.
        case compressed
    }

    struct Reading {
        var partCount = 0
        /// When the file's first bytes were read, if they were among the parts.
        var firstBytesAt: Timestamp?
        var event: Event?
    }

    /// Larger turns save little, and delay the other files.
    private static let partsPerTurn = 4
    private static let partBytes = 256 << 10
    private static let packedPartBytes = 64 << 10

    var flow: SourceFlow
    /// Separate from `flow`, which is being modified while it hands out a batch.
    private let clock: WallClock
    private let hasEncoding: Bool
    private let access: FileAccess
    private var record = Record()
    private var buffer = [UInt8](repeating: 0, count: FileReader.partBytes)

    /// - Parameter hasEncoding: an encoding is configured, so no file counts as binary.
    init(_ flow: SourceFlow, hasEncoding: Bool, access: FileAccess) {
        self.flow = flow
        self.hasEncoding = hasEncoding
        self.access = access
        clock = flow.world.clock
    }

    private var now: Timestamp { clock.now() }

    /// Reports a file that is not text, and counts it as one rejected record.
    func rejectsAsBinary(head: [UInt8], path: String) -> Bool {
        guard !hasEncoding, let binary = BinaryInput(head: head) else { return false }
        if !access.hasReported(path) { flow.reject() }
        access.report(path, "\(binary)")
        return true
    }

    /// Reads a few parts of a file.
    func read(_ file: TailedFile) -> Reading {
        var reading = Reading()
        while reading.partCount < Self.partsPerTurn, reading.event == nil, !flow.isOver, !file.isClosed {
            let before = (position: file.text.position, pendingBytes: file.text.pendingBytes)
            let count = file.isPacked ? readPackedPart(file, &reading) : readPart(file, &reading)
            if count == 0 {
                file.isReady = false
                break
            }
            file.lastByteAt = now
            if file.text.position != before.position || before.pendingBytes == 0 { file.lineBegunAt = now }
            reading.partCount += 1
        }
        return reading
    }

    /// Ends an incomplete line, and remembers the place: after a restart it ends there again.
    func cut(_ file: TailedFile) {
        file.marks.cut(at: file.text.position + Int64(file.text.pendingBytes))
        endLine(of: file)
    }

    private func readPart(_ file: TailedFile, _ reading: inout Reading) -> Int {
        let before = file.last.count
        var room = Int64(buffer.count - before)
        let known = file.marks.known(at: file.readOffset)
        if let known { room = min(room, known) }
        let readAt = now
        let got = pread(file.descriptor, &buffer, Int(room) + before, off_t(file.readOffset) - off_t(before))
        file.readFailure = got < 0 ? FileFailure(code: errno) : nil
        if let failure = file.readFailure {
            access.report(file.path, "cannot be read: \(failure.text)")
            return 0
        }
        // What was read last must still stand there: else somebody has emptied the file, and perhaps filled it again.
        guard got >= before, buffer[..<before].elementsEqual(file.last) else {
            reading.event = .truncated
            return 0
        }
        let count = got - before
        defer { if count < room { file.writes.sawEnd(at: readAt) } }
        if count == 0 { return 0 }
        if count == room, let info = file.info() { file.sizeSeen = max(file.sizeSeen, Int64(info.st_size)) }
        if file.readOffset == 0 && Packing(buffer[..<got]) != nil {
            reading.event = .compressed
            return 0
        }
        if file.readOffset == 0 {
            let head = Array(buffer[..<min(got, FileIdentity.headBytesMax)])
            if rejectsAsBinary(head: head, path: file.path) {
                reading.event = .finished
                return 0
            }
            reading.firstBytesAt = now
            // It may have been truncated and written again since it was opened.
            file.identity.setHead(head)
            file.parser.prepare(head: head)
        }
        if known == nil { buffer.withUnsafeBytes { mark($0[before..<got], of: file) } }
        file.readOffset += Int64(count)
        file.last = Array(buffer[max(0, got - FileTail.bytesMax)..<got])
        if file.identity.headCount < FileIdentity.headBytesMax { file.identity.grow(file.descriptor, to: file.readOffset) }
        buffer.withUnsafeBytes { take(UnsafeRawBufferPointer(rebasing: $0[before..<got]), of: file) }
        if file.marks.isCut(file.readOffset) { endLine(of: file) }
        return count
    }

    /// Records when bytes that are read for the first time were read and written.
    private func mark(_ part: Slice<UnsafeRawBufferPointer>, of file: TailedFile) {
        let start = file.readOffset
        let lines = UnsafeRawBufferPointer(rebasing: file.text.pendingBytes > 0 ? part.drop { $0 != 0x0A } : part)
        let window = flow.observe(lines, as: file.parser.current, isFirst: start == 0, by: &file.writes)
        file.marks.append(start: start, end: start + Int64(part.count), time: now, window: window)
    }

    private func readPackedPart(_ file: TailedFile, _ reading: inout Reading) -> Int {
        guard let unpacker = file.unpacker else { return 0 }
        let packed = file.bytes(Self.packedPartBytes, at: file.readOffset)
        guard !packed.isEmpty else {
            // All was read, and no member is open: done.
            if unpacker.isBetweenMembers && file.readOffset > 0 { reading.event = .finished }
            return 0
        }
        file.readOffset += Int64(packed.count)
        do throws(Unpacker.Damage) {
            _ = try packed.withBytes { (bytes) throws(Unpacker.Damage) -> Bool in
                try unpacker.take(bytes) { part in
                    let skipped = min(file.skip, Int64(part.count))
                    file.skip -= skipped
                    let rest = UnsafeRawBufferPointer(rebasing: part[Int(skipped)...])
                    if rest.isEmpty { return true }
                    let start = file.text.position + Int64(file.text.pendingBytes)
                    if file.marks.known(at: start) == nil {
                        file.marks.append(start: start, end: start + Int64(rest.count), time: now, window: file.writes.next)
                    }
                    take(rest, of: file)
                    return true
                }
            }
        } catch {
            access.report(file.path, "\(error); the rest of the file is skipped")
            flow.gaps.record(
                Gap(
                    cause: .corrupt, subject: file.path, error: "\(file.path) is corrupt, so its rest is skipped", remedy: "Check the file",
                    size: max(0, Int64(file.info()?.st_size ?? 0) - file.readOffset) + Int64(packed.count), unit: .bytes, isExact: false))
            reading.event = .finished
        }
        return packed.count
    }

    private func take(_ part: UnsafeRawBufferPointer, of file: TailedFile) {
        Self.take(part, of: file, &file.text, &file.parser, &flow, &record)
    }

    /// What it changes comes in once for a part: to look it up for each line costs as much as some lines do.
    private static func take(
        _ part: UnsafeRawBufferPointer, of file: TailedFile, _ text: inout TextLines, _ parser: inout LineParser, _ flow: inout SourceFlow,
        _ record: inout Record
    ) {
        text.take(part) { line, start, end in
            give(line, start, end, file, &parser, &flow, &record)
            return true
        }
    }

    /// Ends a line, and a record of parts, that nothing has ended.
    private func endLine(of file: TailedFile) {
        file.text.flush { line, start, end in
            Self.give(line, start, end, file, &file.parser, &flow, &record)
            return true
        }
        Self.begin(file, at: file.text.position, flow, &record)
        while file.parser.takeHeld(into: &record, all: true) {
            flow.take(.record, &record, as: file.parser.format, heldStart: file.parser.heldStart)
            Self.begin(file, at: file.text.position, flow, &record)
        }
    }

    private static func begin(_ file: TailedFile, at start: Int64, _ flow: borrowing SourceFlow, _ record: inout Record) {
        flow.begin(
            &record, labels: file.labels, time: file.marks.time(of: start) ?? flow.world.clock.now(),
            origin: flow.hasStages ? file.origin : Fields())
        if flow.mayChangeTimes, let window = file.marks.window(of: start) { record.window = window }
        record.slot = file.slot
        record.start = start
        record.end = start
    }

    private static func give(
        _ line: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64, _ file: TailedFile, _ parser: inout LineParser,
        _ flow: inout SourceFlow, _ record: inout Record
    ) {
        begin(file, at: start, flow, &record)
        record.end = end
        let outcome = parser.parse(line, into: &record)
        flow.take(outcome, &record, as: parser.format, heldStart: parser.heldStart)
        while parser.hasMore {
            begin(file, at: start, flow, &record)
            record.end = end
            guard parser.takeHeld(into: &record, all: false) else { break }
            flow.take(.record, &record, as: parser.format, heldStart: parser.heldStart)
        }
    }
}
