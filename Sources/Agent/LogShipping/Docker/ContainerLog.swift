import LogModel
import LogParsing

/// A position in a container's log. The API can only resume at a time, and several messages may have one.
struct ContainerCursor: Equatable {
    /// The latest time so far, and how many messages had it.
    var time: Timestamp = 0
    var count: Int64 = 0
    /// Messages with an earlier time since the first of those. Docker stamps stdout and stderr on separate threads.
    var earlier: Int64 = 0
    /// The number of messages so far.
    var position: Int64 = 0
    var place: LinePlaces.Place?

    mutating func advance(to next: Timestamp) {
        position += 1
        if next > time {
            (time, count, earlier) = (next, 1, 0)
        } else if next == time {
            count += 1
        } else {
            earlier += 1
        }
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
    /// The messages that a new response may still repeat.
    private var repeated: (count: Int64, earlier: Int64)?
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
        (stream, repeated) = (DockerLogStream(), (read.count, read.earlier))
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

    /// `since` only selects the first message of a response. All that follow it are sent, whatever their time.
    private func isRepeated(_ time: Timestamp) -> Bool {
        guard let left = repeated else { return false }
        let isBeforeCursor = time < read.time && left.count == read.count
        if isBeforeCursor { return true }
        if time == read.time && left.count > 0 {
            repeated = (left.count - 1, left.earlier)
        } else if time < read.time && left.earlier > 0 {
            repeated = (left.count, left.earlier - 1)
        } else {
            // A state file of an earlier release has no count of earlier messages, so equal ones may still follow.
            if time > read.time || left.count == 0 { repeated = nil }
            return false
        }
        return true
    }

    private func take(_ message: DockerLogStream.Message, _ flow: inout SourceFlow) {
        let time = message.time ?? read.time
        if isRepeated(time) { return }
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
        flow.begin(&record, labels: Fields(), time: read.time, origin: flow.mayChangeTimes ? origin : Fields())
        (record.slot, record.start, record.end) = (slot, read.position, read.position)
    }

    private func give(_ flow: inout SourceFlow) {
        let index = record.labels.valueBytes(of: "stream")?.last == UInt8(ascii: "r") ? 1 : 0
        (record.givenTime, record.sender, record.labels) = (record.time, index, labels[index] ?? Fields())
        record.givenLabels = record.labels
        flow.take(
            labels[index] == nil ? .dropped(reason: DropReason.relabel.rawValue) : .record, &record, as: .docker, heldStart: lines.heldStart
        )
    }
}
