import LogModel
import LogQL
import LogScan

/// The label filters that storage can check against structured metadata: those on a label that no earlier stage changes.
enum MetadataConditions {
    static func make(_ steps: [PipelinePlan.Step]) -> [MetadataFilter] {
        var (filters, added, changed) = ([MetadataFilter](), NameSet([]), NameSet([]))
        for step in steps {
            for filter in step.conjuncts {
                guard let name = filter.storedName, !changed.contains(name) else { continue }
                if let made = make(filter, name, mayBeParsed: added.contains(name)) { filters.append(made) }
            }
            if let stage = step.stage as? ValueSetStage, stage.label.isStoredName, !changed.contains(stage.label) {
                filters.append(make(stage, mayBeParsed: added.contains(stage.label)))
            }
            (added, changed) = (added.union(step.effects.adds), changed.union(step.effects.changes))
        }
        return filters
    }

    private static func make(_ stage: ValueSetStage, mayBeParsed: Bool) -> MetadataFilter {
        var filter = MetadataFilter(name: stage.label) { [set = stage.set] bytes in
            guard let bytes else { return mayBeParsed }
            // Bytes that are not UTF-8 are U+FFFD in labels.
            return set.contains(bytes) || bytes.contains { $0 >= 0x80 }
        }
        let values = stage.set.indexedValues
        if values.allSatisfy({ $0.allSatisfy { $0 < 0x80 } }) { filter.alternatives = values }
        return filter
    }

    private static func make(_ filter: LabelFilter, _ name: String, mayBeParsed: Bool) -> MetadataFilter? {
        var names = RowNames()
        guard let test = try? LabelTest(filter, names: &names) else { return nil }
        var value: [UInt8]?
        if case .string(let matcher) = filter, matcher.operation == .equal, !matcher.value.isEmpty, !matcher.value.contains("\u{FFFD}") {
            value = Array(matcher.value.utf8)
        }
        var made = MetadataFilter(name: name, value: value) { bytes in
            guard let bytes else { return mayBeParsed || test.verdict(nil) != .fails }
            if bytes.allSatisfy({ $0 < 0x80 }) { return test.verdict(bytes) != .fails }
            // Bytes that are not UTF-8 are U+FFFD in labels.
            return Array(String(decoding: bytes, as: UTF8.self).utf8).withUnsafeBytes { test.verdict($0) != .fails }
        }
        if value == nil { made.alternatives = filter.listedValues }
        return made
    }
}

extension LabelFilter {
    /// The only label that the filter reads, unless the pipeline gives that name: to errors, or to a value whose own name is taken.
    var storedName: String? {
        let names = Set(names)
        guard names.count == 1, let name = names.first, name.isStoredName else { return nil }
        return name
    }
}
