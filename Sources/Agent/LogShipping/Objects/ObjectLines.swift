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
    /// The times of the current file's lines that were read before, in ascending order of lines.
    var earlierRuns: ArraySlice<BackfillHistory.Run> = []
    /// `__aws_*` labels of the stream that all that follows came through.
    var envelope = Fields()
    /// Parses the lines in place of the format, for a `syslog` source.
    var syslog: SyslogMessages?
    private let options: FormatOptions
    private let lineBytesMax: Int
    private var record = Record()
    private var slot = 0
    private var parser: LineParser
    /// The time for lines that have none: of the line before, of the object's name, of the object.
    var fallback: Timestamp = 0
    private var isFallbackOfLine = false
    private var labels = Fields()
    private var origin = Fields()
    private var key = ""
    /// The labels of the object, to which those of a log group are added.
    private var objectLabels = Fields()
    /// `__aws_*` labels, for stages.
    private var internals = Fields()
    /// Whether the lines are labelled as those of a followed file are: by their source alone.
    private var isFollowedFile = false
    private var window = WriteWindow()
    /// Set if the object was recognized as a container's log or an export.
    private var exportNames: ServiceNames?
    var requests = LambdaRequests()
    /// Two log groups may have streams of one name.
    private var groupHash = 0
    /// Whether the records of a stream share a slot, so that a trace can span them.
    private var joinsRecords = false
    /// The size of the earlier records in that slot; nil if the next record begins a slot.
    private var slotOffset: Int64?

    /// The usual time for which Firehose and the producers of Kinesis buffer a record.
    private static let streamDelayNanoseconds = 5 * 60 * Timestamp.nanosecondsPerSecond

    init(_ format: FormatOptions, flow: SourceFlow, lineBytesMax: Int) {
        self.flow = flow
        options = format
        self.lineBytesMax = lineBytesMax
        parser = LineParser(format.format)
    }

    var format: LineFormat { parser.current }

    mutating func begin(key: String, time: Timestamp, origin: (name: String, value: String)?) {
        self.origin = origin.map { Fields([($0.name, $0.value)]) } ?? Fields()
        let about = ObjectKey(key)
        if slotOffset == nil { slot += 1 }
        labels = flow.baseLabels
        for label in about.labels { labels.set(label.name, label.value) }
        for (name, value) in common { labels.set(name, value) }
        fallback = about.time ?? time
        isFallbackOfLine = false
        // Only the records of a stream have no key, and `time` is their arrival.
        window.isLive = key.isEmpty
        window.start = key.isEmpty ? time.saturatingSubtract(Self.streamDelayNanoseconds) : nil
        parser = LineParser(options.format, options: options.records, lineBytesMax: lineBytesMax, key: key)
        (self.key, objectLabels, internals) = (key, labels, Fields())
        counts = Counts()
        earlierRuns = []
        isFollowedFile = false
        exportNames = nil
        requests = LambdaRequests()
    }

    /// The object is the log of one container.
    mutating func begin(container format: LineFormat) {
        parser = LineParser(format, lineBytesMax: lineBytesMax)
        exportNames = ServiceNames()
        for label in PodPath.labels(key) where labels.index(of: label.name) == nil { labels.append(label.name, label.value) }
        let isNamed = LogGroupService.namingLabels.contains { labels.index(of: $0) != nil }
        if !isNamed, let name = DockerDirectory.service(ofLog: Nearby.realpath(key)) { labels.append("service_name", name) }
    }

    /// The records of one request follow, until ``endRecords()``.
    mutating func beginRecords() { joinsRecords = flow.pipeline.detects }

    mutating func endRecords() {
        joinsRecords = false
        if slotOffset.take() != nil { flow.end(slot: slot) }
    }

    /// Replaces the labels that the key has given.
    mutating func label(asFollowedFile labels: Fields, origin: Fields) {
        objectLabels = labels
        self.labels = labels
        self.origin = origin
        isFollowedFile = true
    }

    /// - Parameter head: the first bytes after decompression.
    mutating func prepare(head: [UInt8]) {
        parser.prepare(head: head)
        labelObject()
    }

    private mutating func labelObject() {
        labels = objectLabels
        if isFollowedFile { return }
        if flow.hasStages || options.hasAWSLabels { provide(key.isEmpty ? Fields() : AWSLabels.object(key: key, format: parser.current)) }
    }

    private mutating func provide(_ own: Fields) {
        internals = own
        internals.merge(envelope)
        if options.hasAWSLabels { labels.merge(internals) }
    }

    /// Events of this log group follow. An unknown account is empty.
    mutating func begin(group: String, account: String) {
        labels = objectLabels
        groupHash = "\(account):\(group)".hashValue
        for (name, value) in [("job", "aws_cloudwatch"), ("log_group", group), ("account_id", account)] {
            if !value.isEmpty && labels.index(of: name) == nil { labels.append(name, value) }
        }
        flow.logGroupService = LogGroupService()
        provide(AWSLabels.cloudWatch(group: group, owner: account))
    }

    /// - Returns: false when the agent stops.
    mutating func give(_ line: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64) -> Bool {
        counts.lines += 1
        begin(at: start)
        record.end = end + (slotOffset ?? 0)
        record.beginsStreamRecord = joinsRecords && counts.lines == 1
        let before = record.time
        let outcome = syslog?.parse(line, from: "", into: &record) ?? parser.parse(line, into: &record)
        if outcome == .record && record.time != before {
            fallback = record.time
            isFallbackOfLine = true
            earlierRuns = []
        }
        if outcome == .record && !key.isEmpty && !record.isOfAWS && flow.pipeline.detects {
            record.isUnwrapped = exportNames != nil
            requests.add(to: &record)
        }
        hand(outcome)
        if parser.hasMore { takeHeld(at: start, all: false) }
        // Not `flow.isOver`, for which all of the flow would be copied.
        return !flow.isStopping() && !flow.batcher.isClosed
    }

    mutating func give(_ line: ExportedLine, isOfJournal: Bool) {
        counts.lines += 1
        // A position only keeps equal lines apart, and that of a download's row is not known.
        begin(at: Int64(counts.lines))
        record.take(line, isOfJournal: isOfJournal)
        if record.isUnwrapped { (fallback, isFallbackOfLine, earlierRuns) = (record.time, true, []) }
        requests.add(to: &record)
        if exportNames == nil { exportNames = ServiceNames() }
        if record.program != nil || record.labels.index(of: "container") != nil { exportNames?.addName(to: &record) }
        hand(.record)
    }

    /// One of concatenated JSON documents: a delivery of CloudWatch Logs, or a record whose position is its number.
    mutating func give(document: UnsafeRawBufferPointer) -> Bool {
        guard let delivery = LogEvents(document) else {
            if parser.current == .auto {
                parser.detect(record: document)
                labelObject()
            }
            let number = Int64(counts.lines)
            return give(document, number, number + 1)
        }
        if delivery.isControlMessage {
            counts.lines += 1
            begin(at: Int64(counts.lines))
            hand(.dropped(reason: DropReason.controlMessage.rawValue))
            return true
        }
        let objectParser = parser
        begin(group: delivery.group, account: delivery.owner)
        let requests = LambdaRequests.requests(of: delivery.events.map { (delivery.stream, $0.lambdaBoundary) })
        for (event, request) in zip(delivery.events, requests) { take(event, of: delivery.stream, in: request) }
        takeHeld(at: 0, all: true)
        parser = objectParser
        labelObject()
        return !flow.isStopping() && !flow.batcher.isClosed
    }

    /// Takes an event of CloudWatch Logs: one record, whatever it holds.
    mutating func take(_ event: LogEvents.Event, of stream: String, in request: LambdaRequests.Request) {
        counts.lines += 1
        begin(at: Int64(counts.lines))
        record.time = Timestamp(unixMilliseconds: event.milliseconds) ?? flow.world.clock.now()
        // Equal events without an ID are kept apart by their place.
        if !event.identifier.isEmpty { record.givenTime = record.time }
        var message = Array(event.message.utf8)
        if message.last == 0x0A { message.removeLast() }
        let replacesJob = objectLabels.index(of: "job") == nil
        let outcome = message.withUnsafeBytes { parser.parse(event: $0, into: &record, replacesJob: replacesJob) }
        record.sender = stream.hashValue ^ groupHash
        if case .known(let identifier) = request, !record.isOfAWS { LambdaRequests.add(identifier, to: &record) }
        // By this the event is different from every other.
        if !event.identifier.isEmpty {
            record.metadata.set("event_id", event.identifier)
            record.isIdentifiedEvent = true
            (record.origin, record.givenTime) = (Fields(), record.time)
        }
        if flow.hasStages { record.extracted.set("__aws_cloudwatch_log_stream", stream) }
        if options.labelsLogStream {
            if options.hasAWSLabels { record.labels.set("__aws_cloudwatch_log_stream", stream) }
            record.labels.set("log_stream", stream)
        } else if !stream.isEmpty {
            record.metadata.set("log_stream", stream)
        }
        hand(outcome)
    }

    /// Nothing more comes; `position` is behind the last line.
    mutating func end(at position: Int64) {
        takeHeld(at: position, all: true)
        guard joinsRecords else { return flow.end(slot: slot) }
        slotOffset = (slotOffset ?? 0) + max(position, Int64(counts.lines)) + 1
    }

    private mutating func begin(at start: Int64) {
        // Lines without a time of their own keep their order, and equal ones stay two.
        while let run = earlierRuns.first, run.lines < counts.lines { earlierRuns.removeFirst() }
        let base = earlierRuns.first?.time ?? fallback
        flow.begin(&record, labels: labels, time: base.saturatingAdd(Int64(counts.lines)), origin: origin)
        record.assumedTime = AssumedTime(record.time, isInherited: isFallbackOfLine)
        if !internals.isEmpty && !options.hasAWSLabels { record.extracted = internals }
        if window.isLive { record.window = window }
        record.isOfBatch = window.isLive
        record.slot = slot
        record.lineNumber = counts.lines
        record.start = start + (slotOffset ?? 0)
        record.end = record.start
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
        // A stream may carry equal records that no ID of their own makes the same.
        let needsOrigin = key.isEmpty && ["request_id", "trace_id", "event_id"].allSatisfy { record.metadata.index(of: $0) == nil }
        if options.origin == .auto && parser.isIdentified && !needsOrigin && !isFollowedFile { record.origin = Fields() }
        flow.take(outcome, &record, as: parser.format)
    }
}
