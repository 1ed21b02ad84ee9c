import LogModel

/// A log line on its way from a source to a target: what stages read and change. One value is used for line after line.
public struct Record: Sendable {
    /// Which of the source's files, connections or objects it comes from.
    public var slot = 0
    /// Distinguishes the writers that share a slot: processes, hosts, log streams.
    public var sender = 0
    /// Where the line begins in its file, and where the next one does: bytes, or a count of lines.
    public var start: Int64 = 0
    public var end: Int64 = 0
    /// Of its first line, if the input is read from its start.
    public var lineNumber = 0
    public var time: Timestamp = 0
    /// The time that the source gave it, which no other line of the source has; ``time`` may become another.
    public var givenTime: Timestamp = 0
    /// Its own time is unknown as long as ``time`` equals this one.
    public var assumedTime: AssumedTime?
    /// When it was written, if ``givenTime`` is only its read time.
    public var window = WriteWindow()
    /// Whether it is an event of CloudWatch Logs with an ID.
    public var isIdentifiedEvent = false
    /// Whether it was parsed as a syslog message.
    public var isFromSyslog = false
    /// Whether it came in a batch of a stream or of CloudWatch Logs, which may begin and end within a stack trace.
    public var isOfBatch = false
    /// Whether it is the first line of a record of Firehose, which may continue the record before.
    public var beginsStreamRecord = false
    /// Whether ``time`` is that of an export's envelope, which was written just after the line.
    public var isUnwrapped = false
    /// Whether ``time`` is from a syslog header without a zone, read as UTC.
    public var hasZonelessTime = false
    /// Whether its `severity` is one that senders give to all lines by default.
    public var hasDefaultPriority = false
    /// The machine and the program that wrote it, if its transport names them.
    public var senderHost: String?
    public var program: String?
    public var line: [UInt8] = []
    /// Whether stages see a line feed at its end, which is not sent.
    public var hasLineFeed = false
    public var labels = Fields()
    /// The labels that the source gave it. Any others may be derived from the line.
    public var givenLabels = Fields()
    /// Whether it is in one of AWS's formats.
    public var isOfAWS = false
    public var metadata = Fields()
    /// For whom it is sent; empty: for the target's own.
    public var tenant = ""
    /// The file or object it comes from: metadata, unless a label of that name says it.
    public var origin = Fields()
    /// What stages took out of the line; not sent.
    public var extracted = Fields()
    /// Whether a stage that looks up a name also finds metadata.
    public var exposesMetadata = true

    public init() {}

    /// Empties it for the next line.
    public mutating func reset(labels: Fields, time: Timestamp, origin: Fields = Fields()) {
        // Comparing a shared buffer is cheaper than retaining it again.
        if self.origin != origin { self.origin = origin }
        (sender, hasLineFeed, isOfAWS) = (0, false, false)
        exposesMetadata = true
        if !tenant.isEmpty { tenant = "" }
        self.time = time
        givenTime = time
        assumedTime = nil
        (isIdentifiedEvent, isOfBatch, beginsStreamRecord, isUnwrapped) = (false, false, false, false)
        if window != WriteWindow() { window = WriteWindow() }
        (isFromSyslog, hasZonelessTime, hasDefaultPriority) = (false, false, false)
        (senderHost, program) = (nil, nil)
        line.removeAll(keepingCapacity: true)
        if self.labels != labels { self.labels = labels }
        if givenLabels != labels { givenLabels = labels }
        metadata.removeAll()
        extracted.removeAll()
    }
}
