import LogModel

/// The labels with which a pushed stream is stored, and the way back from its stored rows.
public struct StoredLabels: Sendable {
    public let labels: Labels
    /// The labels that a repair moves to metadata.
    private let moved: [Label]

    public init(of pushed: Labels, validator: PushValidator, context: RepairContext) {
        let named = validator.withServiceName(pushed) ?? pushed
        let limits = validator.limits
        let repaired =
            limits.repairEntries && limits.rejection(of: named) != nil
            ? LabelRepair(limits: limits, selected: context.selectedLabels()).repaired(named) : nil
        labels = repaired?.kept ?? named
        moved = repaired?.moved ?? []
    }

    /// Returns stored rows as they were before the repair of their labels.
    public func unrepaired(_ rows: EntryColumns) -> EntryColumns {
        if moved.isEmpty { return rows }
        var result = EntryColumns()
        for row in 0..<rows.count {
            var metadata = rows.metadata(ofRow: row)
            // Another pushed stream may have other values for these labels.
            if moved.allSatisfy({ metadata[$0.name] == $0.value }) {
                for pair in moved { metadata[pair.name] = nil }
                let kinds = (metadata[RepairMark.kindsName] ?? "").split(separator: ",")
                let others = kinds.filter { $0 != RepairKind.labels.rawValue }
                metadata[RepairMark.kindsName] =
                    others.isEmpty ? nil : others.joined(separator: ",")
            }
            let line = rows.lines[rows.lineRange(row)]
            result.append(time: rows.timestamps[row], line: line, metadata: metadata)
        }
        return result
    }
}
