import LogModel
import LogParsing

/// One step of a pipeline. Each pipeline has its own copy, used by one thread.
protocol Stage: Sendable {
    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict
    /// The next record that this stage held for too long; nil: none. Called until it answers nil.
    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)?
    /// Where the earliest line that this stage holds of a slot begins.
    func heldStart(_ slot: Int) -> Int64?
    /// Records that it holds now.
    var heldCount: Int { get }
    /// Lines that it has appended to other records so far.
    var joinedCount: Int { get }
}

extension Stage {
    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? { nil }
    func heldStart(_ slot: Int) -> Int64? { nil }
    var heldCount: Int { 0 }
    var joinedCount: Int { 0 }
}

/// What becomes of a record.
enum Verdict: Equatable {
    case keep
    /// Counted under the reason.
    case drop(reason: String)
    /// The stage keeps it for later.
    case held
}

/// What stages need beside the record.
struct StageContext: Sendable {
    var now: Timestamp
    var random: @Sendable () -> Double
    /// Waits until there may be room again; only the stage `limit` uses it.
    var pause: @Sendable (Double) -> Void
    var metrics: Metrics?
    var lineBytesMax = 256 << 10
    /// Logs a message for the operator.
    var say: @Sendable (String) -> Void = { _ in }
    /// The source's name.
    var source = ""
    /// Longer entries are truncated after the stages.
    var entryBytesMax = 256 << 10
    /// A slot that gets no more lines, so that its held records are due.
    var endedSlot: Int?
    /// Whether the source knows when each line was written or sent.
    var hasSourceTimes = false
    /// By slot, the ``TimeMarks/earlierEnd`` of a file that has one.
    var earlierEnds: [Int: Int64] = [:]

    /// Whether a release before 0.9.0 may have sent the record. With today's defaults it would be another entry, and be stored twice.
    func predatesDefaults(_ record: borrowing Record) -> Bool {
        !earlierEnds.isEmpty && record.start < earlierEnds[record.slot] ?? 0
    }
}
