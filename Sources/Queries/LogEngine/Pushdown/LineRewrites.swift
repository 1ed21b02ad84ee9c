import GoTemplate
import LineReading
import LogModel
import LogQL
import LogScan

/// The line that a stage sees, for all lines of a template.
struct LineView {
    /// With a zero byte for each slot.
    private(set) var text: [UInt8]
    /// The slots of the stored template that it has.
    private(set) var slots: Range<Int>
    /// Whether it is the content of a JSON string, so that its slots hold escaped values.
    private(set) var isNested = false
    /// Whether it is a stored shape, so that no slot holds structure.
    private(set) var isShape: Bool
    /// What the slots of the stored template must be like for all that was found out to be true.
    private(set) var rules: [SlotRule]
    private var exceptions: [LineFactors] = []
    /// The labels that were parsed before the line became this one, and the stored slots that they are made of.
    var earlierLabels: Set<String> = []
    var earlierSlots: [Int] = []

    init(_ template: [UInt8], isShape: Bool = false) {
        self.isShape = isShape
        text = template
        slots = 0..<template.count { $0 == 0 }
        rules = Array(repeating: .anything, count: slots.count)
    }

    /// Nothing is known of stored lines in which these hold.
    var unless: LineFactors? { exceptions.isEmpty ? nil : .some(exceptions) }

    /// - Parameter slot: of the view.
    mutating func require(_ rule: SlotRule, of slot: Int) {
        // Storage would test the values with their escapes.
        if isNested, case .each = rule { require(.unescaped(orEmpty: true), of: slot) }
        let stored = slots.lowerBound + slot
        switch (rules[stored], rule) {
        case (_, .anything): return
        case (.anything, _): rules[stored] = rule
        case (let earlier, _): rules[stored] = .both(earlier, rule)
        }
        // An escape may be a space.
        if isNested, case .word = rule { require(.unescaped(orEmpty: true), of: slot) }
    }

    /// Excludes lines whose view holds the factors, whose needles have no byte with a short escape.
    mutating func exclude(_ factors: LineFactors) {
        exceptions.append(factors)
        if isNested { exceptions.append(.needle(ValueLiteral.escape)) }
    }

    /// Becomes the content of one of its JSON strings. Returns false if that cannot be decoded.
    mutating func enter(_ string: Range<Int>) -> Bool {
        var decoded: [UInt8] = []
        let count = text[string].count { $0 == 0 }
        guard text.withUnsafeBytes({ JSONEscapes.decode($0, string, into: &decoded) }), decoded.count(where: { $0 == 0 }) == count else {
            return false
        }
        let first = slots.lowerBound + text[..<string.lowerBound].count { $0 == 0 }
        (text, slots, isNested) = (decoded, first..<first + count, true)
        isShape = false
        // Storage has checked the escapes only of a string that it has cut into several parts.
        if text == [0] { require(.unescaped(orEmpty: true), of: 0) }
        return true
    }

    /// Becomes the shape without its colors. Returns false if that depends on the slots.
    mutating func removeColors() -> Bool {
        guard let stripped = ShapeExample.withoutColors(text) else { return false }
        text = stripped
        return true
    }

    /// Returns false if the result depends on the slots.
    mutating func format(as field: WholeField) -> Bool {
        guard let written = field.written(of: text) else { return false }
        text = written
        return true
    }
}

/// The stages that replace the line before it is parsed or searched, followed through templates: `decolorize`, `unpack`, and
/// `json | line_format "{{.log}}"`.
struct LineRewrites: Sendable {
    private enum Rewrite {
        case decolorize
        case unpack(TemplateReader)
        case field(WholeField, TemplateReader)
    }

    private var rewrites: [Rewrite] = []
    /// The steps that read the line as it is after all rewrites.
    private(set) var readers: [PipelinePlan.Step] = []
    /// The label that becomes the line.
    private(set) var source: String?
    /// The labels that the steps read for anything else.
    private(set) var otherReads: NameSet = []

    /// Nil if a step writes the line in another way, or the steps read more than one version of it. The last step counts as a reader.
    init?(_ steps: some BidirectionalCollection<PipelinePlan.Step>) {
        var changed: NameSet = []
        for (number, step) in steps.enumerated() {
            switch step.stage.lineage {
            case .unknown: return nil
            case .decolorized: rewrites.append(.decolorize)
            case .parsed where step.effects.writesLine && number < steps.count - 1:
                guard readers.isEmpty, case .unpack = step.syntax, let reader = TemplateReader(step.syntax) else { return nil }
                rewrites.append(.unpack(reader))
            case .line(let output):
                guard let field = WholeField(output), !changed.contains(field.label), !nests, readers.count == 1,
                    case .json = readers[0].syntax, let reader = TemplateReader(readers[0].syntax)
                else { return nil }
                rewrites.append(.field(field, reader))
                (readers, source) = ([], field.label)
                continue
            case .parsed, .unchanged, .labels: if step.effects.readsLine { readers.append(step) }
            }
            changed = changed.union(step.effects.changes)
            otherReads = otherReads.union(step.effects.reads)
        }
    }

    var isEmpty: Bool { rewrites.isEmpty }

    /// Whether the line may become a part of the stored one.
    var nests: Bool { rewrites.contains { if case .decolorize = $0 { false } else { true } } }

    /// Whether the stored line spells out every word of the rewritten one. Removing a color can join two words.
    var keepsWords: Bool { !rewrites.contains { if case .decolorize = $0 { true } else { false } } }

    /// - Parameter labels: those to look for in the line before it is rewritten.
    /// - Returns: nil if nothing can be said of all lines of the template.
    func view(of template: TemplateText, labels: Set<String>) -> LineView? {
        var view = LineView(template.bytes, isShape: template.isShape)
        for rewrite in rewrites {
            switch rewrite {
            case .decolorize: view.exclude(Self.colorSequences)
            case .unpack where view.text.first != UInt8(ascii: "{"):
                // The line stays, with an error.
                if view.text.first == 0 { view.require(.plain(orEmpty: false), of: 0) }
            case .unpack(let reader):
                guard let reading = reader.read(view.text, labels, isWritten: true) else { return nil }
                view.take(reading.values, rules: reading.rules)
                if let entry = reading.entry, !view.enter(entry) { return nil }
            case .field(let field, let reader):
                let label = field.label
                guard view.text.first == UInt8(ascii: "{"), let reading = reader.read(view.text, labels.union([label]), isWritten: true),
                    let line = reading.values.first(where: { $0.label == label }), line.isQuoted
                else { return nil }
                view.take(reading.values.filter { $0.label != label }, rules: reading.rules)
                // An expression sets its label even if the line has no such path.
                view.earlierLabels.formUnion(reader.expressionLabels.filter { $0 != label && labels.contains($0) })
                guard view.enter(line.range), view.format(as: field) else { return nil }
            }
        }
        return view
    }

    /// ESC and CSI.
    private static let colorSequences = LineFactors.some([.needle(LineNeedle([0x1B])), .needle(LineNeedle([0xC2, 0x9B]))])

    /// What the rewrites make of the value at a path of a JSON line without a template.
    func use(ofKey path: [[UInt8]]) -> KeyUse {
        if source != nil { return .unknown }
        return nests && path.first?.elementsEqual("_entry".utf8) == true ? .unknown : .unread
    }
}

extension LineView {
    fileprivate mutating func take(_ values: [TemplateReader.Value], rules: [SlotRule]) {
        for (slot, rule) in rules.enumerated() { require(rule, of: slot) }
        for value in values {
            earlierLabels.insert(value.label)
            earlierSlots += value.slots.map { slots.lowerBound + $0 }
        }
    }
}
