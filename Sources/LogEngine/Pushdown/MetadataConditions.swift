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

    /// The names whose values matter to the steps in another way than by passing the filters that storage decides exactly.
    static func namesReadBesidesFilters(_ steps: [PipelinePlan.Step]) -> NameSet {
        var names = NameSet([])
        for step in steps {
            names = names.union(step.effects.changes)
            if step.conjuncts.isEmpty { names = names.union(step.effects.reads) }
            for filter in step.conjuncts where filter.storedName == nil || !filter.comparesOnlyTexts {
                names = names.union(NameSet(filter.names))
            }
        }
        return names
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

    fileprivate var comparesOnlyTexts: Bool { leaves.allSatisfy { if case .string = $0 { true } else { false } } }
}
