import LogModel
import LogParsing

/// What becomes of the lines of an object, one after another: each is parsed and handed to the source's flow.
struct ObjectLines {
    /// What became of them.
    struct Counts: Equatable {
        var lines = 0
        var records = 0
        var unparsed = 0
        var dropped: [String: Int] = [:]
        /// Of the object as it lies there.
        var bytes: Int64 = 0

        mutating func add(_ outcome: LineOutcome) {
            switch outcome {
            case .record: records += 1
            case .unparsed:
                records += 1
                unparsed += 1
            case .dropped(let reason): dropped[reason, default: 0] += 1
            case .held: break
            }
        }
    }

    /// Labels of all that follows.
    var common: [(String, String)] = []
    var flow: SourceFlow
    var counts = Counts()
    private let format: FormatOptions
    private let lineBytesMax: Int
    private var record = Record()
    private var slot = 0
    private var parser: LineParser
    /// The time for lines that have none: of the line before, of the object's name, of the object.
    private var fallback: Timestamp = 0
    private var labels = Fields()
    private var origin = Fields()

    init(_ format: FormatOptions, flow: SourceFlow, lineBytesMax: Int) {
        self.flow = flow
        self.format = format
        self.lineBytesMax = lineBytesMax
        parser = LineParser(format.format)
    }

    /// Whether the object is one list, whose elements are the records.
    var isList: Bool { parser.isList }

    mutating func begin(key: String, time: Timestamp, origin: (name: String, value: String)?) {
        self.origin = origin.map { Fields([($0.name, $0.value)]) } ?? Fields()
        let about = ObjectKey(key)
        slot += 1
        labels = flow.baseLabels
        for label in about.labels { labels.set(label.name, label.value) }
        for (name, value) in common { labels.set(name, value) }
        fallback = about.time ?? time
        parser = LineParser(format.format, options: format.records, lineBytesMax: lineBytesMax, key: key)
        counts = Counts()
    }

    /// Adds labels that the configuration does not have; one without a value is none.
    mutating func setLabels(_ pairs: [(String, String)]) {
        for (name, value) in pairs where !value.isEmpty && labels.index(of: name) == nil { labels.set(name, value) }
    }

    /// - Returns: false when the agent stops.
    mutating func give(_ line: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64) -> Bool {
        counts.lines += 1
        begin(at: start)
        record.end = end
        let before = record.time
        let outcome = parser.parse(line, into: &record)
        if outcome == .record && record.time != before { fallback = record.time }
        hand(outcome)
        if parser.hasMore { takeHeld(at: start, all: false) }
        // Not `flow.isOver`, for which all of the flow would be copied.
        return !flow.isStopping() && !flow.batcher.isClosed
    }

    /// An element of a list: its place is its number.
    mutating func give(element: UnsafeRawBufferPointer) -> Bool {
        let number = Int64(counts.lines)
        return give(element, number, number + 1)
    }

    /// Takes an event of CloudWatch Logs: one record, whatever it holds.
    mutating func take(_ event: LogEvents.Event, of stream: String) {
        counts.lines += 1
        begin(at: Int64(counts.lines))
        record.time = Timestamp(unixMilliseconds: event.milliseconds) ?? flow.world.clock.now()
        record.givenTime = record.time
        var message = Array(event.message.utf8)
        if message.last == 0x0A { message.removeLast() }
        let outcome = message.withUnsafeBytes { parser.parse($0, into: &record) }
        // By these the event is different from every other.
        if !event.identifier.isEmpty { record.metadata.set("event_id", event.identifier) }
        if format.labelsLogStream {
            record.labels.set("log_stream", stream)
        } else if !stream.isEmpty {
            record.metadata.set("log_stream", stream)
        }
        hand(outcome)
    }

    /// Nothing more comes; `position` is behind the last line.
    mutating func end(at position: Int64) {
        takeHeld(at: position, all: true)
        flow.end(slot: slot)
    }

    private mutating func begin(at start: Int64) {
        // Lines without a time of their own keep their order, and equal ones stay two.
        flow.begin(&record, labels: labels, time: fallback.saturatingAdd(Int64(counts.lines)), origin: origin)
        record.slot = slot
        record.start = start
        record.end = start
    }

    private mutating func takeHeld(at start: Int64, all: Bool) {
        begin(at: start)
        while parser.takeHeld(into: &record, all: all) {
            hand(.record)
            begin(at: start)
        }
    }

    private mutating func hand(_ outcome: LineOutcome) {
        counts.add(outcome)
        if format.origin == .auto && parser.isOfAWS { record.origin = Fields() }
        flow.take(outcome, &record, as: parser.format)
    }
}
