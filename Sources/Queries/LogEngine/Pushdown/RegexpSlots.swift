import LogModel
import LogScan

/// The slots that can change the match of a `regexp` stage (``RegexWays``), and those that its labels are made of.
struct RegexpSlots: SlotAnalysis {
    private let regex: Regex2
    private let states: RegexStates
    private let labels: Set<String>
    private let excerpts = TemplateMemo<RegexStates.States, RegexpExcerpt?>()

    init?(_ pattern: String, labels: Set<String>) {
        guard let regex = try? Regex2(pattern), let states = RegexStates(pattern) else { return nil }
        (self.regex, self.states, self.labels) = (regex, states, labels)
    }

    func fates(in template: [UInt8], _ slots: [SlotBytes], use: ParsedUse?) -> SlotFates? {
        guard let (passages, span) = RegexWays(states, template: template, slots: slots)?.passages else { return nil }
        var fates = SlotFates()
        fates.coarseSlots = passages.indices.filter { !passages[$0].isWhole }
        // Without assertions, the text around the possible matches cannot change them.
        if !states.hasAssertions { fates.span = span }
        if let use, fates.coarseSlots.isEmpty {
            keepCaptured(template, slots.map(\.example), use, in: &fates)
        } else {
            let read = labels.reduce(0) { $0 | (states.groups[$1] ?? 0) }
            for (number, passage) in passages.enumerated() where !passage.isWhole || passage.states & read != 0 {
                var slot = ProjectedTemplate.Slot(number)
                if !passage.isWhole {
                    slot.excerpt = excerpts.value(passage.entering) { RegexpExcerpt(states, entering: passage.entering, read: read) }
                }
                fates.keep(slot)
            }
        }
        return fates
    }

    /// Keeps the slots that labels are made of, where all lines match as one of them does.
    private func keepCaptured(_ template: [UInt8], _ examples: [UInt8], _ use: ParsedUse, in fates: inout SlotFates) {
        let places = template.indices.filter { template[$0] == 0 }
        var line = template
        for (place, example) in zip(places, examples) { line[place] = example }
        let captures = line.withUnsafeBytes { regex.captures($0) } ?? []
        for number in captures.indices.dropFirst() {
            guard let name = regex.groupName(number), labels.contains(name), let range = captures[number] else { continue }
            fates.keep(use.slots(from: places.count { $0 < range.lowerBound }, of: name, value: template[range]))
        }
    }
}
