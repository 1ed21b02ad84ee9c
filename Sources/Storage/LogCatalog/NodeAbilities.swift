import JSONCoding

/// The formats that a cluster node reads, as it announces them when it joins.
public struct NodeAbilities: Equatable, Codable, Sendable {
    /// The newest format level, which may be above this release's.
    public var format: Int
    /// The newest version of each record kind that must be understood.
    @OmitEmpty public var records: [String: Int]

    public init(format: Int = FormatLevel.initial.rawValue, records: [String: Int] = [:]) {
        self.format = format
        self.records = records
    }

    public static var current: NodeAbilities {
        let versions = RecordKind.allCases.filter(\.mustUnderstand).map {
            ($0.rawValue, $0.version)
        }
        return NodeAbilities(
            format: FormatLevel.current.rawValue,
            records: Dictionary(uniqueKeysWithValues: versions))
    }
}
