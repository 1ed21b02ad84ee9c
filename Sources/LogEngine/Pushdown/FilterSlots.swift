import LineStages
import LogQL
import LogScan

/// The slots that decide whether a line filter finds something in a line.
struct FilterSlots: SlotAnalysis {
    private enum Alternative {
        case regex(RegexStates)
        /// Every address has this byte.
        case address(separator: UInt8)
        /// Those of a `|>` pattern.
        case literals([[UInt8]])
    }

    private var alternatives: [Alternative] = []

    /// Each alternative is followed through every template.
    private static let alternativesMax = 16

    init?(_ filter: LineFilter) {
        guard filter.alternatives.count <= Self.alternativesMax else { return nil }
        for operand in filter.alternatives {
            guard let alternative = Self.alternative(filter.operation, operand) else { return nil }
            alternatives.append(alternative)
        }
    }

    private static func alternative(_ operation: LineFilter.Operation, _ operand: LineFilter.Operand) -> Alternative? {
        func characters(_ bytes: [UInt8]) -> RegexNode { .concatenation(bytes.map { .literal([$0], folds: false) }) }
        switch (operand, operation) {
        case (.ip(let text), _): return IPPattern(parsing: text).map { .address(separator: UInt8(ascii: $0.isVersion4 ? "." : ":")) }
        case (.text(let bytes), .contains), (.text(let bytes), .notContains): return RegexStates(characters(bytes)).map(Alternative.regex)
        case (.text(let bytes), .matches), (.text(let bytes), .notMatches):
            return RegexStates(String(decoding: bytes, as: UTF8.self)).map(Alternative.regex)
        case (.text(let bytes), .pattern), (.text(let bytes), .notPattern):
            var literals: [[UInt8]] = []
            for case .literal(let literal) in PatternText(parsing: bytes).parts { literals.append(literal) }
            return literals.count <= alternativesMax && literals.allSatisfy(PatternSlots.canFollow) ? .literals(literals) : nil
        }
    }

    func fates(in template: [UInt8], _ slots: [SlotBytes], use: ParsedUse?) -> SlotFates? {
        var fates = SlotFates()
        for alternative in alternatives {
            switch alternative {
            case .regex(let states):
                guard let ways = RegexWays(states, template: template, slots: slots) else { return nil }
                fates.keep(ways.decidingSlots)
            case .address(let separator): fates.keep(Self.addressSlots(template, slots, separator))
            case .literals(let literals): fates.keep(Self.patternSlots(template, slots, literals))
            }
        }
        return fates
    }

    /// A pattern depends only on where its literals occur, and on whether any text is between them.
    private static func patternSlots(_ template: [UInt8], _ slots: [SlotBytes], _ literals: [[UInt8]]) -> [Int] {
        let places = template.indices.filter { template[$0] == 0 }
        return slots.indices.filter { slot in
            slots[slot].mayBeEmpty || literals.contains { PatternSlots.mayOverlap($0, slots[slot], at: places[slot], in: template[...]) }
        }
    }

    /// No address reaches across text that is no part of one. Between two such bytes, there is none unless there may be a separator.
    private static func addressSlots(_ template: [UInt8], _ slots: [SlotBytes], _ separator: UInt8) -> [Int] {
        var (kept, next) = ([Int](), 0)
        for run in template.split(whereSeparator: { $0 != 0 && !AddressScanner.belongs($0, version4: false) }) {
            let inRun = next..<next + run.count { $0 == 0 }
            if run.contains(separator) || slots[inRun].contains(where: { $0.admits(separator) }) { kept += inRun }
            next = inRun.upperBound
        }
        return kept
    }
}
