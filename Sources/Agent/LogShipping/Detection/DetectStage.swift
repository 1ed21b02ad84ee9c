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

        /// - Parameter text: the line without color codes.
        mutating func accept(
            _ line: EntryLine, _ text: UnsafeRawBufferPointer, _ marks: LineMarks, of next: borrowing Record, bytesMax: Int
        ) -> Bool {
            guard record.line.count + 1 + next.line.count <= bytesMax else { return false }
            // A joined line would lose its own priority.
            if let severity = next.labels.valueBytes(of: "severity"), record.labels.valueBytes(of: "severity") != severity { return false }
            shape.isFramed = next.isFromSyslog || next.beginsStreamRecord
            return shape.accept(line, text, marks, after: record.line)
        }

        mutating func isInterrupted(by line: EntryLine, _ text: UnsafeRawBufferPointer) -> Bool {
            shape.isInterrupted(by: line, text, after: record.line)
        }

        /// Begins the writer's next entry. The records trade places, with their buffers.
        mutating func trade(for next: inout Record, shape: EntryShape, sourceTime: Timestamp) {
            swap(&record, &next)
            self.shape = shape
            self.sourceTime = sourceTime
            lines = 1
            idleSince = nil
        }
    }

    private struct Writer: Equatable {
        var sender: Int
        var isStandardError: Bool
    }

    var times = DetectedTimes()
    /// False if the source has `multiline`.
    var joinsLines = true
    /// Whether the source has no setting `detect`.
    var isDefault = false
    var counts = DetectionCounts()
    private(set) var joinedCount = 0
    private var waitNanoseconds = Timestamp.nanosecondsPerSecond
    private var linesMax = 10_000
    private var held = SlotTable<[Entry]>()
    private var reader = EntryLineReader()
    private var futureCount = 0
    private var hasLoggedFuture = false

    /// A further writer in one slot ends the entry that has waited longest.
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

    var heldCount: Int { held.slots.reduce(0) { $0 + (held[$1]?.count ?? 0) } }

    func heldStart(_ slot: Int) -> Int64? {
        guard let entries = held[slot] else { return nil }
        // By index, since a copy of an entry retains all of its buffers.
        return entries.indices.reduce(Int64.max) { min($0, entries[$1].record.start) }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        if record.isOfAWS || isDefault && context.predatesDefaults(record) { return .keep }
        if exchange(&record.hasLineFeed, with: false) && record.line.last == 0x0A { record.line.removeLast() }
        record.readSyslogFileHeader()
        let writer = Writer(sender: record.sender, isStandardError: record.labels.valueBytes(of: "stream")?.last == UInt8(ascii: "r"))
        // Taken out of the table, so that appending to a line does not copy it.
        var entries = held[record.slot].take() ?? []
        defer { if !entries.isEmpty { held[record.slot] = entries } }
        // Whichever entry is sent last must advance the position past all lines so far.
        for index in entries.indices { entries[index].record.end = record.end }
        let index = entries.indices.first { entries[$0].writer == writer }
        var metadata = exchange(&record.metadata, with: Fields())
        var isInterruption = false
        // Nil if the line continues its writer's entry.
        let beginning = record.line.withUnsafeBytes { bytes in
            reader.read(bytes) { [linesMax] line, text, marks -> (header: LineHeader, shape: EntryShape)? in
                Self.addFields(of: text, marks, traceID: line.header.traceID, to: &metadata)
                if let index { isInterruption = entries[index].isInterrupted(by: line, text) }
                if let index, !isInterruption, entries[index].lines < linesMax,
                    entries[index].accept(line, text, marks, of: record, bytesMax: context.entryBytesMax)
                {
                    return nil
                }
                return (line.header, record.isOfBatch ? EntryShape(line, inBatch: text, isFirst: index == nil) : EntryShape(line))
            }
        }
        record.metadata = exchange(&metadata, with: Fields())
        guard let (header, shape) = beginning else {
            guard let index else { preconditionFailure("only a held entry accepts a line") }
            append(record, to: &entries[index])
            applyStatementTime(to: &entries[index], context)
            return .held
        }
        let sourceTime = record.time
        begin(&record, header, context)
        if isInterruption {
            finish(&record, level: shape.level)
            return .keep
        }
        let oldest = entries.count < Self.writersMax ? nil : entries.indices.min { entries[$0].record.start < entries[$1].record.start }
        if let index = index ?? oldest {
            finish(&entries[index])
            entries[index].writer = writer
            entries[index].trade(for: &record, shape: shape, sourceTime: sourceTime)
            return .keep
        }
        guard joinsLines, !shape.isComplete else {
            finish(&record, level: shape.level)
            return .keep
        }
        entries.append(Entry(record: record, shape: shape, writer: writer, sourceTime: sourceTime))
        return .held
    }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        reportFutureTimes(context)
        let slots = context.endedSlot.map { [$0] } ?? held.slots.sorted()
        for slot in slots {
            guard var entry = takeDue(slot, context, all: all || context.endedSlot != nil) else { continue }
            if entry.record.isOfBatch, entry.shape.isUnfinished(entry.record.line), entry.record.metadata.index(of: "error_group") == nil {
                entry.record.metadata.append(TraceFragment.unfinishedLabel.name, TraceFragment.unfinishedLabel.value)
            }
            finish(&entry)
            return (entry.record, .keep)
        }
        if let slot = context.endedSlot { times.forget(slot: slot) }
        return nil
    }

    private mutating func takeDue(_ slot: Int, _ context: StageContext, all: Bool) -> Entry? {
        guard var entries = held[slot].take() else { return nil }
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

    /// Sets the trace ID of a line without color codes, and the fields of Lambda's lines.
    @inline(__always)
    private static func addFields(
        of line: UnsafeRawBufferPointer, _ marks: LineMarks, traceID stated: Range<Int>?, to metadata: inout Fields
    ) {
        if let range = stated ?? (marks.mayHaveTraceID ? TraceIDs.find(in: line) : nil), metadata.index(of: "trace_id") == nil {
            metadata.append("trace_id", line[range].buffer)
        }
        LambdaFields.add(of: line, to: &metadata)
    }

    private mutating func append(_ record: Record, to entry: inout Entry) {
        entry.record.line.append(0x0A)
        entry.record.line += record.line
        if entry.record.metadata.index(of: "trace_id") == nil, let identifier = record.metadata.valueBytes(of: "trace_id") {
            entry.record.metadata.append("trace_id", identifier)
        }
        if record.metadata.index(of: "truncated") != nil { entry.record.metadata.set("truncated", "true") }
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

    private mutating func finish(_ entry: inout Entry) {
        if entry.lines > 1 { counts.multilineEntries += 1 }
        if entry.shape.isFragment { for label in TraceFragment.labels { entry.record.metadata.set(label.name, label.value) } }
        finish(&entry.record, level: entry.shape.level)
    }

    private mutating func finish(_ record: inout Record, level: LogLevel?) {
        if record.metadata.index(of: "trace_id") != nil { counts.traceIDs += 1 }
        guard let level = level ?? record.levelAboveDefaultPriority else { return }
        counts.levels += 1
        // A level from the configuration takes precedence.
        if isDefault && (record.labels.index(of: "level") ?? record.metadata.index(of: "level")) != nil { return }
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
