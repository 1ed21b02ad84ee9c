import LogModel
import LogParsing

/// Stages in a row.
struct Pipeline: Sendable {
    private var stages: [any Stage]

    /// Whether it has other stages than a source's detection.
    let hasConfiguredStages: Bool
    let detects: Bool

    init(_ stages: [any Stage]) {
        self.stages = stages
        detects = stages.contains { $0 is DetectStage }
        hasConfiguredStages = stages.contains { !($0 is DetectStage) }
    }

    /// Returns nil if the source has no detection.
    mutating func withDetection<Result>(_ body: (inout DetectStage) -> Result) -> Result? {
        for index in stages.indices {
            guard var stage = stages[index] as? DetectStage else { continue }
            defer { stages[index] = stage }
            return body(&stage)
        }
        return nil
    }

    /// Whether it has a stage of that type, also within `match`.
    func contains<Wanted: Stage>(_ type: Wanted.Type) -> Bool {
        stages.contains { $0 is Wanted || ($0 as? MatchStage)?.stages.contains(type) == true }
    }

    /// Its `redact` stages for a second pass, each within its `match`.
    var repeatedRedactions: Pipeline {
        Pipeline(
            stages.compactMap { stage -> (any Stage)? in
                if var redact = stage as? RedactStage {
                    redact.isRepeated = true
                    return redact
                }
                guard var match = stage as? MatchStage else { return nil }
                match.stages = match.stages.repeatedRedactions
                return match.stages.isEmpty ? nil : match
            })
    }

    var isEmpty: Bool { stages.isEmpty }

    /// Whether labels can decide if a line is dropped, masked or sent for another tenant.
    var isConditional: Bool { stages.contains { $0 is MatchStage || $0 is DropStage || $0 is RelabelStage || $0 is TenantStage } }

    /// Runs a record through the stages from `first` on.
    mutating func run(_ record: inout Record, _ context: StageContext, from first: Int = 0) -> Verdict {
        for index in first..<stages.count {
            let verdict = stages[index].run(&record, context)
            guard case .keep = verdict else { return verdict }
        }
        return .keep
    }

    /// Returns the next record that a stage has held for too long, or at all, after the stages that follow it.
    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        for index in stages.indices {
            while var (record, verdict) = stages[index].due(context, all: all) {
                if verdict == .keep { verdict = run(&record, context, from: index + 1) }
                if verdict != .held { return (record, verdict) }
            }
        }
        return nil
    }

    func heldStart(_ slot: Int) -> Int64? {
        var first: Int64?
        for stage in stages { if let start = stage.heldStart(slot) { first = min(first ?? start, start) } }
        return first
    }

    var heldCount: Int { stages.reduce(0) { $0 + $1.heldCount } }
    var joinedCount: Int { stages.reduce(0) { $0 + $1.joinedCount } }
}
