import LogModel
import LogParsing

/// A position in a container's log. The API can only resume at a time, and several messages may have one.
struct ContainerCursor: Equatable {
    /// The latest time so far, and how many messages had it.
    var time: Timestamp = 0
    var count: Int64 = 0
    /// The number of messages so far.
    var position: Int64 = 0
    var place: LinePlaces.Place?

    mutating func advance(to next: Timestamp) {
        position += 1
        if next > time { (time, count) = (next, 1) } else if next == time { count += 1 }
    }
}

/// Turns the messages of one container into records, each exactly once however often the connection is renewed.
final class ContainerLog {
    let slot: Int
    /// Of standard output and standard error; nil if the rules drop that stream.
    var labels: [Fields?] = [nil, nil]
    private(set) var stored: ContainerCursor
    private var read: ContainerCursor
    /// The times of the messages between the two cursors.
    private var unstored: [Timestamp] = []
    /// Messages with the cursor's time that a new response repeats.
    private var repeated: Int64?
    private var stream = DockerLogStream()
    private var lines: ContainerLines
    private var record = Record()
    private var scratch: [UInt8] = []
    /// A stage may give equal lines of two containers the same time.
    private let origin: Fields
    private static let streamNames = [Array("stdout".utf8), Array("stderr".utf8)]

    init(_ identifier: String, slot: Int, at cursor: ContainerCursor, lineBytesMax: Int) {
        (self.slot, stored, read) = (slot, cursor, cursor)
        lines = ContainerLines(lineBytesMax: lineBytesMax)
        origin = Fields([("container_id", String(identifier.prefix(12)))])
    }

    var holdsText: Bool { lines.heldStart != nil }
    var isStored: Bool { unstored.isEmpty }
    var failure: String? { stream.failure }

    /// Prepares for a new response, and returns the time at which it must begin.
    func resume() -> Timestamp {
        (stream, repeated) = (DockerLogStream(), read.count)
        return read.time
    }

    func take(_ part: [UInt8], _ flow: inout SourceFlow) { stream.take(part) { take($0, &flow) } }

    func end(_ flow: inout SourceFlow) { stream.end { take($0, &flow) } }

    func commit(_ reached: Reached) {
        let count = min(unstored.count, Int(max(0, reached.position - stored.position)))
        for time in unstored.prefix(count) { stored.advance(to: time) }
        unstored.removeFirst(count)
        stored.place = reached.place
    }

    private func take(_ message: DockerLogStream.Message, _ flow: inout SourceFlow) {
        let time = message.time ?? read.time
        if let left = repeated {
            repeated = time < read.time ? left : time == read.time && left > 0 ? left - 1 : nil
            if repeated != nil { return }
        }
        // Equal messages with one time stay distinct.
        let unique = time.saturatingAdd(time == read.time ? read.count : 0)
        begin(flow)
        read.advance(to: time)
        unstored.append(time)
        record.end = read.position
        scratch.replaceSubrange(0..., with: message.text)
        // A terminal ends lines with CR LF.
        if scratch.suffix(2) == [0x0D, 0x0A] { scratch.remove(at: scratch.count - 2) }
        let outcome = Self.streamNames[message.isStandardError ? 1 : 0].withUnsafeBytes { name in
            scratch.withUnsafeBytes { lines.docker(message: $0, name, unique, into: &record) }
        }
        if outcome == .record { give(&flow) }
        if lines.hasMore { flush(&flow, all: false) }
    }

    /// Gives out partial lines whose end will not come.
    func flush(_ flow: inout SourceFlow, all: Bool) {
        begin(flow)
        while lines.takeHeld(into: &record, all: all) {
            give(&flow)
            begin(flow)
        }
    }

    private func begin(_ flow: SourceFlow) {
        flow.begin(&record, labels: Fields(), time: read.time, origin: flow.hasStages ? origin : Fields())
        (record.slot, record.start, record.end) = (slot, read.position, read.position)
    }

    private func give(_ flow: inout SourceFlow) {
        let index = record.labels.valueBytes(of: "stream")?.last == UInt8(ascii: "r") ? 1 : 0
        (record.givenTime, record.sender, record.labels) = (record.time, index, labels[index] ?? Fields())
        flow.take(
            labels[index] == nil ? .dropped(reason: DropReason.relabel.rawValue) : .record, &record, as: .docker, heldStart: lines.heldStart
        )
    }
}
