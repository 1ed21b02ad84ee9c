import LineReading
import LogModel

/// Puts the parts of container log lines together: one value per file. Parts are joined per stream, stdout and stderr apart, and within one
/// run of a container only.
public struct ContainerLines: Sendable {
    private struct Part: Sendable {
        var stream: [UInt8]
        var line: [UInt8] = []
        var time: Timestamp?
        var start: Int64
        /// Of the last part.
        var lastTime: Timestamp?
        /// What follows later is no part of this line, but of another run of the container.
        var patience: Int64

        func goesOn(at time: Timestamp?) -> Bool {
            guard let time, let lastTime else { return true }
            return time.saturatingSubtract(lastTime) <= patience
        }
    }

    /// Parts that wait for their end.
    private var parts: [Part] = []
    /// Records that no end will follow: the last words of a run.
    private var ready: [Part] = []
    private let lineBytesMax: Int

    private let isStage: Bool
    /// Parts that were appended to an earlier part so far.
    public private(set) var joinedCount = 0

    /// - Parameter isStage: extracts Promtail's values, and does not mark a line in another format with `parse_error`.
    public init(lineBytesMax: Int, isStage: Bool = false) { (self.lineBytesMax, self.isStage) = (lineBytesMax, isStage) }

    /// Returns the format of a runtime's line, which may be cut off.
    public static func format(of line: UnsafeRawBufferPointer) -> LineFormat? {
        var (lines, record) = (ContainerLines(lineBytesMax: line.count), Record())
        if !line.has("{") {
            if case .unparsed = lines.cri(line, into: &record) { return nil }
            return .cri
        }
        // Fluent Bit's records begin alike, and have further fields.
        var (members, names) = (JSONFields(line), Set<String>())
        while let member = members.next() { names.insert(member.key) }
        guard members.isComplete else { return line.has(#"{"log":""#) && line.count > 8 << 10 ? .docker : nil }
        if case .unparsed = lines.docker(line, into: &record) { return nil }
        return names.subtracting(["attrs"]) == ["log", "stream", "time"] ? .docker : nil
    }

    public var heldCount: Int { parts.count + ready.count }

    /// Where the earliest part that waits for its end begins.
    public var heldStart: Int64? { parts.isEmpty && ready.isEmpty ? nil : (parts + ready).map(\.start).min() }

    /// Whether a record is ready besides the one that was given out.
    public var hasMore: Bool { !ready.isEmpty }

    /// Gives out a record that is ready, or one that still waits for its end; false when there is none.
    public mutating func takeHeld(into record: inout Record, all: Bool) -> Bool {
        guard let part = !ready.isEmpty ? ready.removeFirst() : all && !parts.isEmpty ? parts.removeFirst() : nil else { return false }
        record.line.append(contentsOf: part.line)
        record.start = part.start
        if let time = part.time { record.time = time }
        record.labels.set("stream", part.stream)
        return true
    }

    /// Kubernetes' format: `2026-07-01T10:00:00.123456789Z stdout F hello`; tags apart by colons, the first is `P` for a part or `F` for
    /// the end of a line.
    public mutating func cri(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        guard let first = line.firstIndex(of: 0x20), let second = line[(first + 1)...].firstIndex(of: 0x20),
            let time = TimeText.iso(UnsafeRawBufferPointer(rebasing: line[..<first]))
        else { return unparsed(line, "not CRI: expected time, stream, tags and message separated by spaces", &record) }
        let stream = UnsafeRawBufferPointer(rebasing: line[first + 1..<second])
        let rest = line[(second + 1)...]
        let tagsEnd = rest.firstIndex(of: 0x20) ?? line.count
        guard Self.isStream(stream), tagsEnd > second + 1 else {
            return unparsed(line, "not CRI: expected the stream stdout or stderr", &record)
        }
        let isPart = line[second + 1] == UInt8(ascii: "P")
        // Older runtimes write no tags, so this may be the first word of the message.
        guard isPart || line[second + 1] == UInt8(ascii: "F"), tagsEnd == second + 2 || line[second + 2] == UInt8(ascii: ":") else {
            return unparsed(line, "not CRI: the stream is not followed by the tag P or F", &record)
        }
        if isStage {
            record.extracted.set("time", line[..<first])
            record.extracted.set("stream", stream)
            record.extracted.set("flags", line[second + 1..<tagsEnd])
        }
        let text = UnsafeRawBufferPointer(rebasing: line[min(tagsEnd + 1, line.count)...])
        return join(stream, text, time, endsLine: !isPart, patience: text.count < 8 << 10 ? Self.second : 60 * Self.second, into: &record)
    }

    /// Docker's json-file: `{"log":"hello\n","stream":"stdout","time":"2026-07-01T10:00:00.123Z"}`; a part is one without `\n`.
    public mutating func docker(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        var log: [UInt8]?
        var stream: [UInt8] = []
        var timeText: [UInt8] = []
        var attributes = Fields()
        var members = JSONFields(line)
        while let member = members.next() {
            switch member.key {
            case "log": log = member.text
            case "stream": stream = member.text ?? []
            case "time": timeText = member.text ?? []
            case "attrs":
                var inner = JSONFields(UnsafeRawBufferPointer(rebasing: line[member.range]))
                while let pair = inner.next() { if let text = pair.text { attributes.set(LabelName.sanitized(pair.key), text) } }
            default: break
            }
        }
        guard members.isComplete, let log, stream.withUnsafeBytes({ Self.isStream($0) }) else {
            return unparsed(line, "not Docker's json-file: expected an object with log, stream and time", &record)
        }
        if isStage {
            record.extracted.set("stream", stream)
            record.extracted.set("timestamp", timeText)
        }
        let time = timeText.withUnsafeBytes { TimeText.iso($0) }
        let outcome = stream.withUnsafeBytes { stream in log.withUnsafeBytes { docker(message: $0, stream, time, into: &record) } }
        if outcome == .record { record.metadata.merge(attributes) }
        return outcome
    }

    /// One of Docker's messages, from a file or the Engine API.
    public mutating func docker(
        message: UnsafeRawBufferPointer, _ stream: UnsafeRawBufferPointer, _ time: Timestamp?, into record: inout Record
    ) -> LineOutcome {
        let endsLine = message.last == 0x0A
        let text = UnsafeRawBufferPointer(rebasing: message.dropLast(endsLine ? 1 : 0))
        // Docker cuts at 16 KiB. What is shorter and has no line feed is all that the container said.
        let patience = text.count < 16 << 10 ? Self.second / 200 : 60 * Self.second
        return join(stream, text, time, endsLine: endsLine, patience: patience, into: &record)
    }

    private static let second = Timestamp.nanosecondsPerSecond

    private mutating func join(
        _ stream: UnsafeRawBufferPointer, _ text: UnsafeRawBufferPointer, _ time: Timestamp?, endsLine: Bool, patience: Int64,
        into record: inout Record
    ) -> LineOutcome {
        var held = parts.firstIndex { $0.stream.elementsEqual(stream) }
        if let index = held, !parts[index].goesOn(at: time) {
            ready.append(parts.remove(at: index))
            held = nil
        }
        if held != nil { joinedCount += 1 }
        if !endsLine {
            let index = held ?? parts.count
            if held == nil { parts.append(Part(stream: Array(stream), time: time, start: record.start, patience: patience)) }
            parts[index].lastTime = time
            parts[index].patience = patience
            parts[index].line.append(contentsOf: text.prefix(max(0, lineBytesMax + 1 - parts[index].line.count)))
            return .held
        }
        var first = time
        if let held {
            let part = parts.remove(at: held)
            record.line.append(contentsOf: part.line)
            record.start = part.start
            first = part.time
        }
        record.line.append(contentsOf: text)
        if let first { record.time = first }
        record.labels.set("stream", stream)
        return .record
    }

    private func unparsed(_ line: UnsafeRawBufferPointer, _ reason: String, _ record: inout Record) -> LineOutcome {
        record.line.append(contentsOf: line)
        if !isStage { record.metadata.append("parse_error", reason) }
        return .unparsed(reason: reason)
    }

    private static func isStream(_ bytes: UnsafeRawBufferPointer) -> Bool {
        bytes.elementsEqual("stdout".utf8) || bytes.elementsEqual("stderr".utf8)
    }
}
