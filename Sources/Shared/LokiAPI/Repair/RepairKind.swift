/// What the intake has changed in an entry, so that it can be stored (decision 0112).
public enum RepairKind: String, CaseIterable, Sendable {
    /// The entry's JSON had a wrong type.
    case format
    case labelName = "label_name"
    /// Labels were moved to metadata, or the stream had none.
    case labels
    case line
    case metadata
    /// Two metadata names became equal when they were normalized.
    case metadataName = "metadata_name"
    case time
    case zone
}

/// The numbers of repaired entries.
public typealias RepairCounts = [RepairKind: Int]
