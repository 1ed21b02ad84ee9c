import GoTemplate
import LogModel
import LogScan

/// Where one of some literals must be at a point of the pipeline, for the row to pass a later filter.
struct LiteralOrigins {
    private(set) var isLine: Bool
    private(set) var labels: Set<String>
    /// Whether the literals may be in another case there.
    private(set) var isRecased = false
    /// They ignore case, which only admits more.
    private let needles: [LineNeedle]
    private let literalBytes: Set<UInt8>

    /// Whether the ends of a text may be part of a literal.
    private struct Ends {
        var first = true
        var last = true
        var mayBeEmpty = true
    }

    /// - Parameter literals: ASCII.
    init(of literals: [[UInt8]], isLine: Bool, labels: Set<String>) {
        self.isLine = isLine
        self.labels = labels
        needles = literals.map { LineNeedle(folding: $0) }
        literalBytes = Set(needles.flatMap(\.bytes))
    }

    /// Moves to the point before the step. Returns false if the step may make a literal of other text.
    ///
    /// The line and the labels stay origins when they are overwritten, because they keep their values where a format fails.
    mutating func trace(through step: PipelinePlan.Step) -> Bool {
        switch step.stage.lineage {
        case .unknown: return false
        case .unchanged: return true
        case .parsed:
            guard step.effects.adds.overlaps(NameSet(labels)) || step.effects.writesLine && isLine else { return true }
            isLine = true
            return ParsedField.Spelling(step.syntax) != nil
        // Removing a color can join two words.
        case .decolorized: return !isLine
        case .line(let output): return !isLine || output.flatMap { trace($0) } != nil
        case .labels(let formats):
            // A format may read what an earlier one of the same stage has set.
            for (name, output) in formats.reversed() where labels.contains(name) {
                guard let output, trace(output) != nil else { return false }
            }
            return true
        }
    }

    /// Adds what the output copies. Returns nil if it may hold a literal that none of that does.
    private mutating func trace(_ output: TemplateOutput) -> Ends? {
        switch output {
        case .text(let bytes):
            if bytes.withUnsafeBytes({ text in needles.contains { LineSearch.holds(.needle($0), text) } }) { return nil }
            return Ends(first: bytes.first.map(isInLiteral) ?? false, last: bytes.last.map(isInLiteral) ?? false, mayBeEmpty: bytes.isEmpty)
        case .field(let name):
            labels.insert(name)
            return Ends()
        case .line:
            isLine = true
            return Ends()
        case .time(let layout):
            // Other letters of a layout become the names of months, days and zones.
            let hasNames = layout.contains { Self.isLetter($0) && !"TZ".utf8.contains($0) }
            let hasOtherLetters = needles.allSatisfy { $0.bytes.contains { Self.isLetter($0) && !"tz".utf8.contains($0) } }
            return hasOtherLetters && !hasNames ? Ends() : nil
        case .sequence(let parts): return trace(sequence: parts)
        case .trimmed(let inner), .withoutSuffix(_, let inner), .excerpt(let inner): return trace(inner).map { _ in Ends() }
        case .recased(let inner):
            isRecased = true
            return trace(inner)
        case .choice(_, let one, let other):
            guard let one = trace(one), let other = trace(other) else { return nil }
            return Ends(first: one.first || other.first, last: one.last || other.last, mayBeEmpty: one.mayBeEmpty || other.mayBeEmpty)
        }
    }

    private mutating func trace(sequence parts: [TemplateOutput]) -> Ends? {
        var all = Ends(first: false, last: false)
        for part in parts {
            // A literal could lie across the two.
            guard let next = trace(part), !(all.last && next.first) else { return nil }
            all.first = all.first || all.mayBeEmpty && next.first
            all.last = next.last || next.mayBeEmpty && all.last
            all.mayBeEmpty = all.mayBeEmpty && next.mayBeEmpty
        }
        return all
    }

    private func isInLiteral(_ byte: UInt8) -> Bool { literalBytes.contains(Self.isLetter(byte) ? byte | 0x20 : byte) }

    private static func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- UInt8(ascii: "a") < 26 }
}
