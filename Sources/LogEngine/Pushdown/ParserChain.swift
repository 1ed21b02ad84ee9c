import LogQL
import LogScan

/// Where the parsers of a pipeline find some labels in the lines of a template.
///
/// One parser reads the template's format. Of the others it is shown that they add nothing: `json` fails at the first byte of a line that is
/// not JSON, and `logfmt` finds a label only in a line that holds its key and `=`. So `| json | logfmt` costs what one parser does.
struct ParserChain: Sendable {
    struct Reading {
        /// Nil: no parser reads this format.
        var reader: TemplateReader?
        var fields: [TemplateReader.Field] = []
        var rules: [SlotRule]
        /// The reading does not apply to a line in which these hold.
        var unless: LineFactors?
    }

    private let readers: [TemplateReader]
    private let labels: Set<String>
    /// Labels that a stage between two parsers may remove, so that the later one can set them again.
    private let unsettled: NameSet
    private let keyUses = KeyUseMemo()

    let hasLogfmt: Bool
    var setsMissingLabels: Bool { readers.contains(where: \.hasExpressions) }

    /// For a filter on `label` after these steps. Nil if no parser can set it, or one cannot be analyzed.
    init?(_ steps: ArraySlice<PipelinePlan.Step>, finding label: String) {
        guard let last = steps.lastIndex(where: { $0.effects.adds.contains(label) }) else { return nil }
        self.init(steps[...last], [label]) { $0.effects.adds.contains(label) }
    }

    /// For replacing each line with one from which the steps make the same `labels` and errors.
    init?(_ steps: ArraySlice<PipelinePlan.Step>, replacing labels: Set<String>) { self.init(steps, labels, \.effects.readsLine) }

    private init?(_ steps: ArraySlice<PipelinePlan.Step>, _ labels: Set<String>, _ matters: (PipelinePlan.Step) -> Bool) {
        let parsers = Self.merged(steps.filter(matters).map(\.syntax))
        readers = parsers.compactMap { TemplateReader($0) }
        guard readers.count == parsers.count, !steps.dropLast().contains(where: \.effects.writesLine) else { return nil }
        let formats = readers.map(\.format)
        guard formats.count == 1 || formats == [.json, .logfmt] || formats == [.logfmt, .json] else { return nil }
        // A label that the first parser sets to the empty value is not left to the second.
        if formats.count == 2 && readers[0].hasExpressions && formats[0] == .logfmt { return nil }
        (self.labels, hasLogfmt) = (labels, formats.contains(.logfmt))
        unsettled = steps.drop { !matters($0) }.reduce([]) { $0.union($1.effects.changes) }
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

    /// - Parameter isWritten: the fields become a line of their own.
    /// - Returns: nil if nothing can be said of all lines of the template.
    func read(_ template: [UInt8], isWritten: Bool) -> Reading? {
        let isJSON = template.first == UInt8(ascii: "{")
        let primary = readers.firstIndex { $0.format == .pattern || ($0.format == .json) == isJSON }
        var reading = Reading(rules: Array(repeating: .anything, count: template.count { $0 == 0 }))
        if let primary {
            guard let (fields, rules) = readers[primary].read(template, labels, isWritten: isWritten) else { return nil }
            reading = Reading(reader: readers[primary], fields: fields, rules: rules)
        }
        for (index, other) in readers.enumerated() where index != primary {
            if other.format == .json {
                guard let first = template.first, first == 0 || first > 32 && !"[\"".utf8.contains(first) else { return nil }
                if first == 0 { reading.rules[0] = .plain(orEmpty: false) }
            } else {
                // The first value of a label stays; `null` is none.
                let settled = index > primary ?? .max ? reading.fields.filter { $0.isQuoted && !unsettled.contains($0.label) } : []
                reading.unless = other.logfmtKeys(of: labels.subtracting(settled.map(\.label)))
            }
        }
        return reading
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { keyUses.uses(of: paths, use(ofKey:)) }

    private func use(ofKey path: [[UInt8]]) -> KeyUse {
        if readers[0].format == .pattern { return .unknown }
        return readers.first { $0.format == .json }?.use(ofKey: path, labels) ?? .unread
    }
}
