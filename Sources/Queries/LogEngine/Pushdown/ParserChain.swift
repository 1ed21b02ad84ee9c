import LogQL
import LogScan

/// Where the parsers of a pipeline find some labels in the lines of a template.
///
/// One parser reads the template's format. Of the others it is shown that they add nothing: `json` fails at the first byte of a line that is
/// not JSON, and `logfmt` finds a label only in a line that holds its key and `=`. So `| json | logfmt` costs what one parser does.
final class ParserChain: Sendable {
    struct Reading {
        /// Nil: no parser reads this format.
        var reader: TemplateReader?
        var view: LineView
        /// Their slots are numbered as in the stored template.
        var values: [TemplateReader.Value] = []
        var requiredSlots: [Int] = []

        /// Nil unless each value is one slot.
        var fields: [TemplateReader.Field]? {
            let fields = values.compactMap(\.field)
            return fields.count == values.count ? fields : nil
        }
    }

    let rewrites: LineRewrites
    private let readers: [TemplateReader]
    private let labels: Set<String>
    /// Labels that a stage between two parsers may remove, so that the later one can set them again.
    private let unsettled: NameSet
    private let keyUses = KeyUseMemo()

    let hasLogfmt: Bool
    /// Nil unless `autoparse` reads the stored line.
    let shapes: WantedFields?
    var setsMissingLabels: Bool { readers.contains(where: \.hasExpressions) }
    /// Whether a line without the labels may get an error.
    var mayFail: Bool { readers.contains { $0.format == .json || $0.readsEveryWord } }
    var readsRequests: Bool { readers.first?.format == .auto }

    /// What a line has in which the parsers find one of the labels; nil if that is not known.
    var cues: FieldCues? {
        guard rewrites.isEmpty, !setsMissingLabels, readers.first?.format != .pattern else { return nil }
        // The key `a_extracted` has the words of `a`.
        let names = labels.subtracting(labels.map { $0 + "_extracted" }).sorted()
        let all = names.compactMap { FieldCues.ofKey($0, readsRequests: readsRequests) }
        return all.count == names.count ? .any(all) : nil
    }

    /// For a filter on `label` after these steps. Nil if no parser can set it, or one cannot be analyzed.
    convenience init?(_ steps: ArraySlice<PipelinePlan.Step>, finding label: String) {
        guard let last = steps.lastIndex(where: { $0.effects.adds.contains(label) }),
            let rewrites = LineRewrites(steps[...last].filter { !$0.isLineFilter }), rewrites.source != label
        else { return nil }
        self.init(rewrites.readers.filter { $0.effects.adds.contains(label) }, of: steps[...last], after: rewrites, labels: [label])
    }

    /// - Parameter parsers: those of the steps that read the rewritten line.
    init?(_ parsers: [PipelinePlan.Step], of steps: ArraySlice<PipelinePlan.Step>, after rewrites: LineRewrites, labels: Set<String>) {
        let merged = Self.merged(parsers.map(\.syntax))
        readers = merged.compactMap { TemplateReader($0) }
        // The readers do not know of ``LabelNameTable/keepsNamedLetters``.
        guard readers.count == merged.count, labels.allSatisfy({ $0.utf8.allSatisfy { $0 < 0x80 } }) else { return nil }
        let formats = readers.map(\.format)
        guard formats.count <= 1 || formats == [.json, .logfmt] || formats == [.logfmt, .json] else { return nil }
        // A label that the first parser sets to the empty value is not left to the second.
        if formats.count == 2 && readers[0].hasExpressions && formats[0] == .logfmt { return nil }
        (self.rewrites, self.labels, hasLogfmt) = (rewrites, labels, formats.contains(.logfmt) || formats == [.auto])
        shapes = formats == [.auto] && rewrites.isEmpty ? WantedFields(labels) : nil
        unsettled = steps.drop { $0.syntax.parserName == nil }.reduce([]) { $0.union($1.effects.changes) }
    }

    /// A repeated parser reads what one does, and `| json a | json b` what `| json a, b` does.
    private static func merged(_ parsers: [Stage]) -> [Stage] {
        parsers.reduce(into: []) { merged, parser in
            if parser == merged.last { return }
            guard case .json(let later) = parser, case .json(let earlier)? = merged.last, !earlier.isEmpty, !later.isEmpty else {
                return merged.append(parser)
            }
            merged[merged.count - 1] = .json(earlier + later)
        }
    }

    /// - Parameter isWritten: the values become a line of their own.
    /// - Returns: nil if nothing can be said of all lines of the template.
    func read(_ template: TemplateText, isWritten: Bool) -> Reading? {
        guard let view = rewrites.view(of: template, labels: labels) else { return nil }
        let isJSON = view.text.first == UInt8(ascii: "{")
        let primary = readers.firstIndex { $0.format == .pattern || $0.format == .auto || ($0.format == .json) == isJSON }
        var reading = Reading(view: view)
        if let primary {
            guard let found = readers[primary].read(view.text, isShape: view.isShape, labels, isWritten: isWritten) else { return nil }
            reading.requiredSlots = found.requiredSlots.map { $0 + view.slots.lowerBound }
            reading.reader = found.writer ?? readers[primary]
            if let unless = found.unless { reading.view.exclude(unless) }
            reading.values = found.values.map { $0.shifted(by: view.slots.lowerBound) }
            for (slot, rule) in found.rules.enumerated() { reading.view.require(rule, of: slot) }
        }
        for (index, other) in readers.enumerated() where index != primary {
            if other.format == .json {
                guard let first = view.text.first, first == 0 || first > 32 && !"[\"".utf8.contains(first) else { return nil }
                if first == 0 { reading.view.require(.plain(orEmpty: false), of: 0) }
            } else {
                if other.readsEveryWord { return nil }
                // The first value of a label stays; `null` is none.
                let settled = index > primary ?? .max ? reading.values.filter { $0.isQuoted && !unsettled.contains($0.label) } : []
                if let keys = other.logfmtKeys(of: labels.subtracting(settled.map(\.label))) { reading.view.exclude(keys) }
            }
        }
        return reading
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { keyUses.uses(of: paths, use(ofKey:)) }

    private func use(ofKey path: [[UInt8]]) -> KeyUse {
        if readers.first?.format == .pattern || readers.contains(where: \.readsEveryWord) { return .unknown }
        return max(rewrites.use(ofKey: path), readers.first { $0.format != .logfmt }?.use(ofKey: path, labels) ?? .unread)
    }
}
