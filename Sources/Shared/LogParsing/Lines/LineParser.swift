import LogModel

/// Reads the lines of one file or object: each becomes a record, or says why not. A value per file, since headers and parts are kept.
public struct LineParser: Sendable {
    public let format: LineFormat
    public let options: RecordOptions
    private var container: ContainerLines
    private var elb: LoadBalancerParser
    private var cloudFront: CloudFrontParser
    private var flowLog: FlowLogParser?
    private var realtime: CloudFrontParser?
    /// Whether the last record has an identifier, by which it differs from every other.
    public private(set) var isIdentified = false
    /// What `auto` has found out.
    private var found: LineFormat?

    /// - Parameter key: the object's key or the file's name: it tells of labels, and what `auto` should expect.
    public init(_ format: LineFormat, options: RecordOptions = RecordOptions(), lineBytesMax: Int = 256 << 10, key: String = "") {
        self.format = format
        self.options = options
        container = ContainerLines(lineBytesMax: lineBytesMax)
        elb = LoadBalancerParser(options)
        cloudFront = CloudFrontParser(options, isRealtime: false)
        if format == .auto { found = ObjectKey(key).format }
    }

    /// Where the earliest line that waits for its end begins.
    public var heldStart: Int64? { container.heldStart }

    /// Whether the last line has ended a further record: ``takeHeld(into:all:)`` gives it out.
    public var hasMore: Bool { container.hasMore }

    /// Gives out a record that has ended besides the last one; with `all` also what still waits for its end. False: there is none.
    public mutating func takeHeld(into record: inout Record, all: Bool) -> Bool { container.takeHeld(into: &record, all: all) }

    /// Reads a line into a record that is empty but for labels and a time to fall back on.
    public mutating func parse(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        let outcome = read(line, into: &record)
        record.isOfAWS = current.isOfAWS
        isIdentified = outcome == .record && hasIdentifier(record)
        // Such a record keeps its time to the nanosecond.
        if isIdentified { record.givenTime = record.time }
        if options.clientIP != .keep {
            // An address that is to be masked never leaves, whatever the line is.
            if case .unparsed = outcome { record.line = options.clientIP.masked(record.line) }
            if outcome == .record, (found ?? format) == .raw || found == nil && format == .auto {
                record.line = options.clientIP.masked(record.line)
            }
        }
        return outcome
    }

    private mutating func read(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        switch format == .auto ? decided(line) : format {
        case .raw, .auto:
            record.line.append(contentsOf: line)
            return .record
        case .cri: return container.cri(line, into: &record)
        case .docker: return container.docker(line, into: &record)
        case .syslog: return SyslogParser(usesMessageTime: true).parse(line, into: &record, now: record.time)
        case .elb: return elb.parse(line, into: &record)
        case .cloudfront: return cloudFront.parse(line, into: &record)
        case .cloudfrontRealtime:
            if realtime == nil { realtime = CloudFrontParser(options, isRealtime: true) }
            return realtime!.parse(line, into: &record)
        case .vpcFlow:
            if flowLog == nil { flowLog = FlowLogParser(options) }
            return flowLog!.parse(line, into: &record)
        case let other: return ServiceRecords(other, options).parse(line, into: &record)
        }
    }

    /// Users choose the columns of CloudFront and flow logs, and may leave out those that identify a record.
    private func hasIdentifier(_ record: Record) -> Bool {
        switch current {
        case .cloudfront, .cloudfrontRealtime: record.metadata.index(of: "request_id") != nil
        case .vpcFlow: flowLog?.hasUniqueRecords == true
        case let other: other.isOfAWS
        }
    }

    /// The configured or detected format; `auto` until it is known.
    public var current: LineFormat { found ?? format }

    /// Detects the format from the first bytes of a text.
    ///
    /// - Parameter isResumed: parsing continues in the middle, so the header is read from `head`.
    public mutating func prepare(head: [UInt8], isResumed: Bool = false) {
        head.withUnsafeBytes { head in
            var record = Record()
            for var line in head.split(separator: head.contains(0x0A) ? 0x0A : 0x0D, maxSplits: 3, omittingEmptySubsequences: false)
                .dropLast()
            {
                if line.last == 0x0D { line = line.dropLast() }
                if line.starts(with: [0xEF, 0xBB, 0xBF]) { line = line.dropFirst(3) }
                let line = UnsafeRawBufferPointer(rebasing: line)
                if format == .auto { _ = decided(line) }
                if isResumed && current.isOfAWS { _ = read(line, into: &record) }
            }
        }
    }

    /// Parses a message that may have any format, whatever the one before had, and is never a header.
    ///
    /// - Parameter replacesJob: load balancer and CloudFront records get the `job` of their format,
    ///   by which dashboards and rules select them, in place of the record's.
    public mutating func parse(event: UnsafeRawBufferPointer, into record: inout Record, replacesJob: Bool = false) -> LineOutcome {
        detect(record: event)
        let hasOwnJob = current == .elb || current == .cloudfront || current == .cloudfrontRealtime
        let replacedJob = replacesJob && hasOwnJob ? record.labels["job"] : nil
        if replacedJob != nil { record.labels.remove("job") }
        let outcome = parse(event, into: &record)
        if let replacedJob, outcome != .record { record.labels.set("job", replacedJob) }
        if outcome == .record && !record.isOfAWS { LambdaFields.add(of: event, to: &record.metadata) }
        return outcome
    }

    /// With `auto`, takes the format from a whole record, which may have several lines.
    public mutating func detect(record: UnsafeRawBufferPointer) {
        if format == .auto { found = FormatEvidence.format(ofRecord: record, fields: options.fields) ?? .raw }
    }

    /// The first line with content decides, where the key did not.
    private mutating func decided(_ line: UnsafeRawBufferPointer) -> LineFormat {
        if let found { return found }
        if line.isEmpty || line.starts(with: "#Version:".utf8) { return .raw }
        found = FormatEvidence.format(ofHeader: line) ?? FormatEvidence.format(ofRecord: line, fields: options.fields) ?? .raw
        return current
    }
}
