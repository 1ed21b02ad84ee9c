import LineReading
import LogModel

/// What one push may bring, under Loki's names and with Loki's defaults.
///
/// An entry beyond a default limit is repaired. Assigning a limit, even its default value, makes it reject as in Loki.
public struct PushLimits: Sendable, Equatable {
    /// The limits whose effect depends on whether they are set. The raw value is the setting's name.
    public enum Limit: String, Sendable {
        case lineSize = "max_line_size"
        case lineTruncation = "max_line_size_truncate"
        case labelCount = "max_label_names_per_series"
        case labelNameLength = "max_label_name_length"
        case labelValueLength = "max_label_value_length"
        case oldSamples = "reject_old_samples"
        case maxAge = "reject_old_samples_max_age"
        case gracePeriod = "creation_grace_period"
        case metadataSize = "max_structured_metadata_size"
        case metadataCount = "max_structured_metadata_entries_count"
    }

    private var explicit: Set<Limit> = []
    /// If false, every limit counts as set, and invalid names and types are rejected.
    public var repairEntries = true
    /// Bytes of a line; 0 is no limit.
    public var maxLineSize = 256 << 10 {
        didSet { explicit.insert(.lineSize) }
    }
    /// Cut longer lines instead of refusing them.
    public var maxLineSizeTruncate = false {
        didSet { explicit.insert(.lineTruncation) }
    }
    /// Labels of a stream, `service_name` not counted.
    public var maxLabelNamesPerSeries = 15 {
        didSet { explicit.insert(.labelCount) }
    }
    /// Bytes.
    public var maxLabelNameLength = 1024 {
        didSet { explicit.insert(.labelNameLength) }
    }
    /// Bytes.
    public var maxLabelValueLength = 2048 {
        didSet { explicit.insert(.labelValueLength) }
    }
    public var rejectOldSamples = true {
        didSet { explicit.insert(.oldSamples) }
    }
    /// Nanoseconds.
    public var rejectOldSamplesMaxAge: Int64 = 7 * 24 * 3600 * Timestamp.nanosecondsPerSecond {
        didSet { explicit.insert(.maxAge) }
    }
    /// Nanoseconds that an entry may lie in the future.
    public var creationGracePeriod: Int64 = 600 * Timestamp.nanosecondsPerSecond {
        didSet { explicit.insert(.gracePeriod) }
    }
    public var allowStructuredMetadata = true
    /// Bytes of names and values of one entry; 0 is no limit.
    public var maxStructuredMetadataSize = 64 << 10 {
        didSet { explicit.insert(.metadataSize) }
    }
    /// Pairs of one entry; 0 is no limit.
    public var maxStructuredMetadataEntriesCount = 128 {
        didSet { explicit.insert(.metadataCount) }
    }
    /// The first of these labels that a stream has becomes its `service_name`; empty: none is added.
    public var discoverServiceName = [
        "service", "app", "application", "app_name", "name", "app_kubernetes_io_name", "container", "container_name",
        "k8s_container_name", "component", "workload", "job", "k8s_job_name",
    ]
    /// Whether entries get `detected_level` as structured metadata.
    public var discoverLogLevels = true
    /// Names under which a level is looked for: in labels, metadata, JSON and logfmt keys.
    public var logLevelFields = LevelFields.standard
    /// Whether equal entries of one push are stored a nanosecond apart, instead of once.
    public var keepDuplicateEntries = true
    /// Whether the lines of a stack trace, and the parts of a long line, become one entry.
    public var joinLines = true
    /// How the documents of `_bulk` become entries.
    public var documentFields = DocumentFields.elasticCommonSchema

    public init() {}

    /// Whether the limit is unset, so that entries are not rejected for it.
    public func repairs(_ limit: Limit) -> Bool { repairEntries && !explicit.contains(limit) }

    /// Whether the maximum age of an entry is the retention period of its stream.
    public var ageFollowsRetention: Bool { repairs(.oldSamples) && repairs(.maxAge) }

    /// Whether overlong lines are cut and marked.
    public var cutsLines: Bool {
        repairEntries && maxLineSize > 0 && (maxLineSizeTruncate || repairs(.lineSize) && repairs(.lineTruncation))
    }

    /// Copies the maximum age, and whether it is set.
    public mutating func takeMaxAge(from other: PushLimits) {
        rejectOldSamplesMaxAge = other.rejectOldSamplesMaxAge
        if !other.explicit.contains(.maxAge) { explicit.remove(.maxAge) }
    }

    var metadataBytesMax: Int { maxStructuredMetadataSize > 0 ? maxStructuredMetadataSize : .max }
    var metadataPairsMax: Int { maxStructuredMetadataEntriesCount > 0 ? maxStructuredMetadataEntriesCount : .max }
}
