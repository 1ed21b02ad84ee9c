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
    /// The conjunct of the predicate that decides the filters, if there is one.
    private let conjunct: Int?
    /// Nil if values must stay whole.
    private var excerpts: TemplateMemo<RegexStates.States, RegexpExcerpt?>?

    /// Each alternative is followed through every template.
    private static let alternativesMax = 16

    init?(_ filter: LineFilter) {
        self.init([filter], conjunct: nil)
        if alternatives.count == 1 { excerpts = TemplateMemo() }
    }

    /// For the patterns of a `search`.
    init?(_ filters: [LineFilter], conjunct: Int?) {
        self.conjunct = conjunct
        for filter in filters {
            for operand in filter.alternatives {
                guard alternatives.count < Self.alternativesMax, let alternative = Self.alternative(filter.operation, operand) else {
                    return nil
                }
                alternatives.append(alternative)
            }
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
        var deciding = Set<Int>()
        var excerpt: (_ slot: Int) -> RegexpExcerpt? = { _ in nil }
        for alternative in alternatives {
            switch alternative {
            case .regex(let states):
                guard let ways = RegexWays(states, template: template, slots: slots) else {
                    if conjunct == nil { return nil }
                    deciding.formUnion(slots.indices)
                    continue
                }
                deciding.formUnion(ways.decidingSlots)
                guard let excerpts, !deciding.isEmpty else { continue }
                let entering = ways.passages.bySlot.map(\.entering)
                excerpt = { slot in excerpts.value(entering[slot]) { RegexpExcerpt(states, entering: entering[slot], read: 0) } }
            case .address(let separator): deciding.formUnion(Self.addressSlots(template, slots, separator))
            case .literals(let literals): deciding.formUnion(Self.patternSlots(template, slots, literals))
            }
        }
        var fates = SlotFates()
        for number in deciding {
            var slot = ProjectedTemplate.Slot(number, isDistinguishing: conjunct == nil, conjuncts: conjunct.map { [$0] } ?? [])
            slot.excerpt = excerpt(number)
            fates.keep(slot)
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
