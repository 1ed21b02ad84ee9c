import LineReading
import LogModel
import LogParsing
import LokiAPI
import YAMLInput
import Yams

/// A source's `detect`: finds the timestamp, level and trace ID of application logs, and joins stack traces (decision 0056).
///
/// An entry is held until the next line of its writer shows that it is complete.
struct DetectStage: Stage {
    private struct Entry {
        var record: Record
        var shape: EntryShape
        var writer: Writer
        var lines = 1
        /// The record's time before detection, while a later line may still state one.
        var sourceTime: Timestamp?
        /// Set by the first tick after its last line, so that waiting for a target does not split a stack trace.
        var idleSince: Timestamp?

        /// A joined line would lose its own priority.
        func hasPriority(of other: Record) -> Bool {
            guard let severity = other.labels.valueBytes(of: "severity") else { return true }
            return record.labels.valueBytes(of: "severity")?.elementsEqual(severity) == true
        }

        /// - Parameter text: the line without color codes.
        mutating func accept(_ line: EntryLine, _ text: [UInt8]) -> Bool {
            text.withUnsafeBytes { shape.accept(line, $0, after: record.line) }
        }
    }

    private struct Writer: Equatable {
        var sender: Int
        var isStandardError: Bool
    }

    var times = DetectedTimes()
    /// False if the source has `multiline`.
    var joinsLines = true
    var counts = DetectionCounts()
    private(set) var joinedCount = 0
    private var waitNanoseconds = Timestamp.nanosecondsPerSecond
    private var linesMax = 10_000
    /// By slot.
    private var held: [Int: [Entry]] = [:]
    private var plain: [UInt8] = []
    private var futureCount = 0
    private var hasLoggedFuture = false

    /// Lines of further writers in one slot are not joined.
    private static let writersMax = 64

    static let settings: [Setting<DetectStage>] = [
        Setting("location", as: "time zone", "Time zone of timestamps without one, such as `Europe/Berlin`.", standard: "Local") {
            (section, stage) throws(ConfigError) in
            guard let name = try section.string("location") else { return }
            stage.times.zones.location = name == "Local" ? WallClockZone() : WallClockZone(named: name)
            if stage.times.zones.location == nil { throw section.error("location", WallClockZone.unknown(name)) }
        },
        Setting("max_wait_time", .nanoseconds, \.waitNanoseconds, "Timeout after which an entry is sent without waiting for more lines."),
        Setting("max_lines", .count, \.linesMax, "Maximum lines per entry; longer entries are split."),
    ]

    init() {}

    /// Reads a source's `detect`, a boolean or a mapping. Returns nil if it is off.
    static func read(_ source: Section) throws(ConfigError) -> DetectStage? {
        guard let node = source.take("detect") else { return nil }
        var stage = DetectStage()
        guard node.mapping != nil else {
            guard let isOn = SettingText.flag(try source.text(node, source.join("detect"))) else {
                throw Section.error(node, source.join("detect"), "must be true, false or a mapping such as {location: Europe/Berlin}")
            }
            return isOn ? stage : nil
        }
        let section = try source.inner(node, "detect")
        try settings.read(section, into: &stage)
        try section.finish()
        return stage
    }

    var heldCount: Int { held.values.reduce(0) { $0 + $1.count } }

    func heldStart(_ slot: Int) -> Int64? { held[slot]?.lazy.map(\.record.start).min() }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if record.isOfAWS { return .keep }
        record.readSyslogFileHeader()
        let (line, hasColors) = examine(&record)
        let writer = Writer(sender: record.sender, isStandardError: record.labels.valueBytes(of: "stream")?.last == UInt8(ascii: "r"))
        // Taken out of the table, so that appending to a line does not copy it.
        var entries = held.removeValue(forKey: record.slot) ?? []
        defer { if !entries.isEmpty { held[record.slot] = entries } }
        // Whichever entry is sent last must advance the position past all lines so far.
        for index in entries.indices { entries[index].record.end = record.end }
        let index = entries.firstIndex { $0.writer == writer }
        if let index, hasRoom(entries[index], for: record, context), entries[index].hasPriority(of: record),
            entries[index].accept(line, hasColors ? plain : record.line)
        {
            append(record, to: &entries[index])
            applyStatementTime(to: &entries[index], context)
            return .held
        }
        let sourceTime = record.time
        begin(&record, line.header, context)
        let shape = EntryShape(line, isFramed: record.isFromSyslog)
        var entry = Entry(record: Record(), shape: shape, writer: writer, sourceTime: sourceTime)
        if let index {
            // The records trade places, with their buffers.
            swap(&entry, &entries[index])
            swap(&entries[index].record, &record)
            swap(&entry.record, &record)
            finish(&record, entry.shape, lines: entry.lines)
            return .keep
        }
        guard joinsLines, !entry.shape.isComplete, entries.count < Self.writersMax else {
            finish(&record, entry.shape, lines: 1)
            return .keep
        }
        entry.record = record
        entries.append(entry)
        return .held
    }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        reportFutureTimes(context)
        let slots = context.endedSlot.map { [$0] } ?? held.keys.sorted()
        for slot in slots {
            guard var entry = takeDue(slot, context, all: all || context.endedSlot != nil) else { continue }
            finish(&entry.record, entry.shape, lines: entry.lines)
            return (entry.record, .keep)
        }
        if let slot = context.endedSlot { times.forget(slot: slot) }
        return nil
    }

    private mutating func takeDue(_ slot: Int, _ context: StageContext, all: Bool) -> Entry? {
        guard var entries = held.removeValue(forKey: slot) else { return nil }
        defer { if !entries.isEmpty { held[slot] = entries } }
        for index in entries.indices {
            let idleSince = entries[index].idleSince ?? context.now
            entries[index].idleSince = idleSince
            // A whole file is joined in the same way however slowly it is read.
            let isOverdue = !times.isBackfill && context.now - idleSince >= waitNanoseconds
            if all || isOverdue || entries[index].shape.isComplete { return entries.remove(at: index) }
        }
        return nil
    }

    /// Reads the line without its color codes, and sets its trace ID and the fields of Lambda's lines.
    private mutating func examine(_ record: inout Record) -> (EntryLine, hasColors: Bool) {
        plain.removeAll(keepingCapacity: true)
        let hasColors = record.line.withUnsafeBytes { Decolorizer.strip($0, into: &plain) }
        return (hasColors ? plain : record.line).withUnsafeBytes { line in
            let read = EntryLine(line)
            if let range = read.header.traceID ?? TraceIDs.find(in: line), record.metadata.index(of: "trace_id") == nil {
                record.metadata.append("trace_id", UnsafeRawBufferPointer(rebasing: line[range]))
            }
            LambdaFields.add(of: line, to: &record.metadata)
            return (read, hasColors)
        }
    }

    private func hasRoom(_ entry: Entry, for record: Record, _ context: StageContext) -> Bool {
        entry.lines < linesMax && entry.record.line.count + 1 + record.line.count <= context.entryBytesMax
    }

    private mutating func append(_ record: Record, to entry: inout Entry) {
        entry.record.line.append(0x0A)
        entry.record.line += record.line
        if entry.record.metadata.index(of: "trace_id") == nil, let identifier = record.metadata.valueBytes(of: "trace_id") {
            entry.record.metadata.append("trace_id", identifier)
        }
        entry.lines += 1
        entry.idleSince = nil
        joinedCount += 1
    }

    /// Older slow query logs have a usable time only in a later line.
    private mutating func applyStatementTime(to entry: inout Entry, _ context: StageContext) {
        guard let time = entry.shape.statementTime, let sourceTime = entry.sourceTime.take() else { return }
        var header = LineHeader()
        header.time = .unix(time)
        header.level = entry.shape.level
        entry.record.time = sourceTime
        if times.apply(header, to: &entry.record, now: context.now) == .used { counts.timestamps += 1 }
    }

    private mutating func begin(_ record: inout Record, _ header: LineHeader, _ context: StageContext) {
        counts.entries += 1
        if header.syntax == .json { counts.json += 1 }
        if header.syntax == .logfmt { counts.logfmt += 1 }
        switch times.apply(header, to: &record, now: context.now) {
        case .absent: break
        case .inFuture: futureCount += 1
        case .used:
            counts.timestamps += 1
            if case .written(let time)? = header.time, !time.hasZone { counts.timestampsWithoutZone += 1 }
        }
    }

    private mutating func finish(_ record: inout Record, _ shape: EntryShape, lines: Int) {
        if lines > 1 { counts.multilineEntries += 1 }
        if record.metadata.index(of: "trace_id") != nil { counts.traceIDs += 1 }
        guard let level = shape.level ?? record.levelAboveDefaultPriority else { return }
        counts.levels += 1
        if record.metadata.index(of: "detected_level") == nil { record.metadata.append("detected_level", level.name) }
    }

    private mutating func reportFutureTimes(_ context: StageContext) {
        guard futureCount > 0 else { return }
        let labels = [("reason", "future"), ("source", context.source)]
        context.metrics?.add("logship_timestamp_failures_total", labels, exchange(&futureCount, with: 0))
        if exchange(&hasLoggedFuture, with: true) { return }
        context.say("source \(context.source): ignoring timestamps in the future; set `detect.location` or TZ to the application's zone")
    }
}
