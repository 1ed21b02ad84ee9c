import LineReading
import LogModel

/// Holds a decoded push against the limits: takes out what may not be stored, adds `service_name` and `detected_level`.
///
///     var push = try PushRequest.decode(…)
///     let verdict = validator.validate(&push, now: clock.now())
///     // store push.streams, then answer verdict.error or 204
public struct PushValidator: Sendable {
    public let limits: PushLimits
    private let levels: LevelMetadata?
    /// The retention period of a stream; 0 keeps it forever.
    private let retention: @Sendable (Labels) -> Int64

    /// What a look at the limits has found.
    private struct Findings {
        var reasons: RefusalReasons
        var check: EntryCheck
        /// Those whose labels are valid, with `service_name`.
        var streams: [PushedEntries.Stream] = []
        /// The entries of the others.
        var refusedLines = 0

        var isWhole: Bool { refusedLines == 0 && check.bad.isEmpty && !check.mustCut }
    }

    public init(_ limits: PushLimits, retention: @escaping @Sendable (Labels) -> Int64 = { _ in 0 }) {
        self.limits = limits
        self.retention = retention
        levels =
            limits.discoverLogLevels && limits.allowStructuredMetadata ? LevelMetadata(LevelDetector(fields: limits.logLevelFields)) : nil
    }

    /// Nil unless it detects levels.
    public var levelFields: LevelFields? { levels?.detector.fields }

    /// Repairs what the limits allow, and validates the result. A push that needs no repair is read once.
    ///
    /// - Throws: 413 or 429 if the repaired push needs too much memory.
    public func repairAndValidate(_ push: inout DecodedPush, now: Timestamp, context: RepairContext) throws(APIError) -> PushVerdict {
        var findings = inspect(push, now: now)
        if limits.repairEntries && (!findings.isWhole || findings.check.hasUnusableTime) {
            try repairTimes(of: &push, now: now, context: context)
            try PushRepair.apply(to: &push, entries: withDerivedFields(push.entries), limits: limits, context: context)
            findings = inspect(push, now: now)
        }
        return apply(findings, to: &push)
    }

    /// Removes bad entries and streams from `push` and tells why; what stays is to be stored.
    public func validate(_ push: inout DecodedPush, now: Timestamp) -> PushVerdict {
        apply(inspect(push, now: now), to: &push)
    }

    private func inspect(_ push: DecodedPush, now: Timestamp) -> Findings {
        var findings = Findings(reasons: RefusalReasons(push), check: EntryCheck(limits, now: now, retention: retention))
        findings.streams.reserveCapacity(push.entries.streams.count)
        for var stream in push.entries.streams {
            if let labels = withServiceName(stream.labels) { stream = PushedEntries.Stream(labels: labels, rows: stream.rows) }
            if let (reason, text) = limits.rejection(of: stream.labels) {
                findings.reasons.add(reason, rows: stream.rows, of: stream.labels, text)
                findings.refusedLines += stream.rows.count
            } else {
                findings.check.look(at: push.entries.columns, stream, &findings.reasons)
                findings.streams.append(stream)
            }
        }
        return findings
    }

    private func apply(_ findings: Findings, to push: inout DecodedPush) -> PushVerdict {
        let (reasons, check, streams) = (findings.reasons, findings.check, findings.streams)
        var verdict = PushVerdict()
        push.refusals = []
        push.refusedEntries = 0
        verdict.refusedLines = findings.refusedLines + check.bad.count
        push.rejections = reasons.rejections
        push.items?.group(by: streams, except: check.bad)
        push.entries =
            findings.isWhole
            ? PushedEntries(streams: streams, columns: push.entries.columns, packed: push.entries.packed)
            : check.passed(of: push.entries.columns, streams)
        verdict.lines = push.entries.count
        verdict.bytes = push.entries.byteCount
        levels?.add(to: &push.entries)
        separateDuplicates(in: &push)
        if let text = reasons.text { verdict.error = APIError(400, text) }
        return verdict
    }

    /// Moves equal entries apart if the protocol or the limits keep them. Entries with an ID stay
    /// in place, so that their retry counts once in any batch.
    public func separateDuplicates(in push: inout DecodedPush) {
        guard limits.keepDuplicateEntries || push.keepsDuplicates else { return }
        let columns = push.entries.columns
        let name = push.identifierName
        let times = push.entries.timesSeparatingDuplicates { row in
            !name.isEmpty && columns.metadataValue(name, of: row) != nil
        }
        if let times { push.entries.setTimestamps(times) }
    }

    /// The same streams and rows with `service_name` and `detected_level`, as queries will see them.
    public func withDerivedFields(_ entries: PushedEntries) -> PushedEntries {
        let streams = entries.streams.map { PushedEntries.Stream(labels: withServiceName($0.labels) ?? $0.labels, rows: $0.rows) }
        var derived = PushedEntries(streams: streams, columns: entries.columns)
        levels?.add(to: &derived)
        return derived
    }

    /// With the first of the configured labels as `service_name`, or `unknown_service`; nil: the labels stay as they are.
    public func withServiceName(_ labels: Labels) -> Labels? {
        if limits.discoverServiceName.isEmpty || labels.has("service_name") { return nil }
        var named = labels
        named["service_name"] = limits.discoverServiceName.first { labels.has($0) }.flatMap { labels[$0] } ?? "unknown_service"
        return named
    }
}

extension PushLimits {
    func rejection(of labels: Labels) -> (RejectionReason, String)? {
        if labels.isEmpty { return (.missingLabels, "error at least one label pair is required per stream") }
        let count = labels.count - (labels.has("service_name") ? 1 : 0)
        if count > maxLabelNamesPerSeries {
            return (.tooManyLabels, "entry for stream '\(labels)' has \(count) label names; limit \(maxLabelNamesPerSeries)")
        }
        var rejection: (RejectionReason, String)?
        labels.forEach { name, value in
            if rejection != nil { return }
            if name.count > maxLabelNameLength {
                rejection = (.labelNameTooLong, "stream '\(labels)' has label name too long: '\(String(decoding: name, as: UTF8.self))'")
            } else if value.count > maxLabelValueLength {
                rejection = (.labelValueTooLong, "stream '\(labels)' has label value too long: '\(String(decoding: value, as: UTF8.self))'")
            }
        }
        return rejection
    }
}
