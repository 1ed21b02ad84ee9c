import LogParsing

/// `labeldrop: [filename]` removes labels, `labelallow: [app, level]` all but those.
struct LabelDropStage: Stage {
    var names: Set<String>
    var keepsThem: Bool

    static let dropping = StageType(
        "labeldrop", "Removes labels: `[filename]`.", names: { LabelDropStage(names: Set($0), keepsThem: false) })
    static let allowing = StageType(
        "labelallow", "Removes all labels except these: `[app, level]`.", names: { LabelDropStage(names: Set($0), keepsThem: true) })

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let all = (0..<record.labels.count).map { record.labels.name($0) }
        for name in all where names.contains(name) != keepsThem {
            // Later stages can still name it.
            if record.extracted.index(of: name) == nil, let value = record.labels.valueBytes(of: name) {
                record.extracted.append(name, value)
            }
            record.labels.remove(name)
        }
        return .keep
    }
}
