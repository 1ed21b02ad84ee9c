import LogModel
import LogParsing

/// `multiline`: joins lines up to the next that begins a block.
///
///     - multiline: {firstline: '^\d{4}-', max_wait_time: 3s, max_lines: 128}
///
/// Each file, sender and label set has its own block: lines of stdout and stderr do not mix.
struct MultilineStage: Stage {
    private struct Block {
        var record: Record
        var lines: Int
        var touchedAt: Timestamp
    }

    private struct Key: Hashable {
        var slot: Int
        var sender: Int
        var labels: Labels
    }

    var firstLine: Regex2?
    var waitNanoseconds: Int64 = 3_000_000_000
    var linesMax = 128
    private var blocks: [Key: Block] = [:]
    private(set) var joinedCount = 0
    var heldCount: Int { blocks.count }

    static let type = StageType(
        "multiline", "Joins continuation lines, such as a stack trace, into one entry.", MultilineStage(),
        [
            Setting("firstline", .pattern, \.firstLine, "Matches the first line of an entry. Required."),
            Setting(
                "max_wait_time", .nanoseconds, \.waitNanoseconds, "Timeout after which an entry is sent without waiting for more lines."),
            Setting("max_lines", .count, \.linesMax, "Maximum lines per entry; longer entries are split."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.firstLine == nil { throw section.error("firstline", "is missing") }
        stage.linesMax = max(1, stage.linesMax)
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let firstLine else { return .keep }
        let key = Key(slot: record.slot, sender: record.sender, labels: record.labels.labels)
        let begins = record.line.withUnsafeBytes { firstLine.matches($0) }
        guard !begins, blocks[key] != nil, blocks[key]!.lines < linesMax else {
            let before = blocks.removeValue(forKey: key)
            // A line that begins no block, with none before it, goes on as it is.
            if before == nil && !begins { return .keep }
            blocks[key] = Block(record: record, lines: 1, touchedAt: context.now)
            guard let before else { return .held }
            record = before.record
            return .keep
        }
        if !record.hasLineFeed || blocks[key]!.record.line.last != 0x0A { blocks[key]!.record.line.append(0x0A) }
        blocks[key]!.record.line.append(contentsOf: record.line)
        blocks[key]!.record.end = record.end
        blocks[key]!.lines += 1
        joinedCount += 1
        blocks[key]!.touchedAt = context.now
        return .held
    }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        let ready = blocks.filter { all || $0.key.slot == context.endedSlot || context.now - $0.value.touchedAt >= waitNanoseconds }
        guard let first = ready.min(by: { ($0.key.slot, $0.value.record.start) < ($1.key.slot, $1.value.record.start) }) else { return nil }
        return blocks.removeValue(forKey: first.key).map { ($0.record, .keep) }
    }

    func heldStart(_ slot: Int) -> Int64? {
        if blocks.isEmpty { return nil }
        return blocks.filter { $0.key.slot == slot }.map(\.value.record.start).min()
    }
}
