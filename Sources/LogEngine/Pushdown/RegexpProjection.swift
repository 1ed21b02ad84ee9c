import LogModel
import LogScan

/// For `| regexp "status=(?P<status>\\d+)"` storage writes `id=0 took=0ms status=200`: a value that cannot change the match (``RegexWays``), and
/// that no label is made of, is the same in all lines. They repeat then, and the pattern runs once for each that differs.
struct RegexpProjection: LineProjection {
    private struct Key: Hashable {
        var template: TemplateText
        var slots: [SlotBytes]
    }

    private let regex: Regex2
    private let states: RegexStates
    private let use: ParsedUse
    private let known = TemplateMemo<Key, ProjectedTemplate?>()

    private static let templateBytesMax = 2048

    init?(_ pattern: String, _ use: ParsedUse) {
        guard let regex = try? Regex2(pattern), let states = RegexStates(pattern) else { return nil }
        (self.regex, self.states, self.use) = (regex, states, use)
    }

    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate? {
        let key = Key(template: template, slots: slots())
        return known.value(key) { make(template.bytes, key.slots) }
    }

    func uses(of paths: KeyPaths) -> [KeyUse] { Array(repeating: .unknown, count: paths.count) }

    private func make(_ template: [UInt8], _ slots: [SlotBytes]) -> ProjectedTemplate? {
        guard template.count <= Self.templateBytesMax, template.allSatisfy({ $0 < 0x80 }) else { return nil }
        let passages = RegexWays(states, template: template, slots: slots).passages
        let examples = slots.map { $0.ascii[0] }
        let read = use.needed.reduce(0) { $0 | (states.groups[$1] ?? 0) }
        let kept =
            passages.allSatisfy(\.isWhole)
            ? captured(template, examples)
            : passages.indices.filter { !passages[$0].isWhole || passages[$0].states & read != 0 }.map { ProjectedTemplate.Slot($0) }
        // Lines as they are hardly repeat.
        if template.count == 1 && !kept.isEmpty { return nil }
        let texts = template.split(separator: 0, omittingEmptySubsequences: false)
        var written = [Array(texts[0])]
        for slot in slots.indices {
            if kept.contains(where: { $0.number == slot }) {
                written.append([])
            } else if !slots[slot].mayBeEmpty {
                written[written.count - 1].append(examples[slot])
            }
            written[written.count - 1] += texts[slot + 1]
        }
        return ProjectedTemplate(texts: written, slots: kept, rules: [])
    }

    /// The slots that labels are made of, where all lines match as one of them does.
    private func captured(_ template: [UInt8], _ examples: [UInt8]) -> [ProjectedTemplate.Slot] {
        let places = template.indices.filter { template[$0] == 0 }
        var line = template
        for (place, example) in zip(places, examples) { line[place] = example }
        let captures = line.withUnsafeBytes { regex.captures($0) } ?? []
        let groups = captures.indices.dropFirst().compactMap { number -> (name: String, range: Range<Int>)? in
            guard let name = regex.groupName(number), use.needed.contains(name), let range = captures[number] else { return nil }
            return (name, range)
        }
        return places.enumerated().compactMap { slot, place in
            let around = groups.filter { $0.range.contains(place) }
            guard let (name, range) = around.first else { return nil }
            if around.count > 1 || places.count(where: { range.contains($0) }) > 1 { return ProjectedTemplate.Slot(slot) }
            return use.slot(
                slot, of: name, before: Array(line[range.lowerBound..<place]), behind: Array(line[(place + 1)..<range.upperBound]))
        }
    }
}
