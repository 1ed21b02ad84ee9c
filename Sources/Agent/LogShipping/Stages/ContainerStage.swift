import LogModel
import LogParsing

/// `cri` and `docker`: a source's `format` as a stage, with Promtail's extracted values. A line in another format is left unchanged.
struct ContainerStage: Stage {
    /// A file with partial lines.
    private struct Partial {
        var lines: ContainerLines
        var touchedAt: Timestamp
        /// Has the labels for a line whose end never arrives.
        var record: Record
    }

    let format: LineFormat
    var keepsAttributes = true
    var keepsLineFeed = false
    private var partials: [Int: Partial] = [:]
    private var scratch: [UInt8] = []
    private(set) var joinedCount = 0
    private static let waitNanoseconds = 5 * Timestamp.nanosecondsPerSecond

    init(_ format: LineFormat) { self.format = format }

    static let cri = StageType(
        "cri", "Parses CRI lines like `format: cri`, and extracts `content`, `stream`, `flags` and `time`.", ContainerStage(.cri),
        ["max_partial_lines", "max_partial_line_size", "max_partial_line_size_truncate"].map { name in
            Setting(name, as: "", "Ignored: `line_bytes_max` limits joined lines.") { (section, _) throws(ConfigError) in
                _ = try section.string(name)
            }
        })
    static let docker = StageType(
        "docker", "Parses Docker's JSON lines like `format: docker`, and extracts `output`, `stream` and `timestamp`.",
        ContainerStage(.docker),
        [
            Setting("attrs", .flag, \.keepsAttributes, "The labels and variables of `--log-opt` become metadata."),
            Setting(
                "keep_line_feed", .flag, \.keepsLineFeed, "Later stages see the message's line feed, as in Promtail. It is never sent."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let before = partials.isEmpty ? nil : partials.removeValue(forKey: record.slot)
        var lines = before?.lines ?? ContainerLines(lineBytesMax: context.lineBytesMax, isStage: true)
        let (joined, metadata) = (lines.joinedCount, keepsAttributes ? nil : record.metadata)
        swap(&scratch, &record.line)
        record.line.removeAll(keepingCapacity: true)
        let outcome = scratch.withUnsafeBytes { format == .cri ? lines.cri($0, into: &record) : lines.docker($0, into: &record) }
        joinedCount += lines.joinedCount - joined
        if outcome == .held {
            partials[record.slot] = Partial(lines: lines, touchedAt: context.now, record: record)
            return .held
        }
        if let before, lines.heldStart != nil {
            partials[record.slot] = Partial(lines: lines, touchedAt: before.touchedAt, record: before.record)
        }
        guard outcome == .record else { return .keep }
        if let metadata { record.metadata = metadata }
        if keepsLineFeed {
            record.line.append(0x0A)
            record.hasLineFeed = true
        }
        extractLine(&record)
        return .keep
    }

    private func extractLine(_ record: inout Record) { record.extracted.set(format == .cri ? "content" : "output", record.line) }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        let ready = partials.filter { all || $0.value.lines.hasMore || context.now - $0.value.touchedAt >= Self.waitNanoseconds }
        guard let slot = ready.keys.min(), var partial = partials.removeValue(forKey: slot) else { return nil }
        var record = partial.record
        guard partial.lines.takeHeld(into: &record, all: true) else { return nil }
        if partial.lines.heldStart != nil { partials[slot] = partial }
        extractLine(&record)
        return (record, .keep)
    }

    func heldStart(_ slot: Int) -> Int64? { partials.isEmpty ? nil : partials[slot]?.lines.heldStart }

    var heldCount: Int { partials.values.reduce(0) { $0 + $1.lines.heldCount } }
}
