import JSONCoding

/// The responses of `patterns`, `detected_fields` and `detected_field`, from Sigyn or Loki, which
/// both omit empty members.
public struct DrilldownListing: APIResponse {
    public struct Pattern: Codable, Sendable {
        public let pattern: String
        @OmitEmpty public var level: String
        /// Whether too many exclusions would be needed to select its lines.
        @OmitEmpty public var ambiguous: Bool
        @OmitEmpty public var exclusions: [String]
        @OmitEmpty public var stages: [String]
        /// Pairs of Unix seconds and a count.
        @OmitEmpty public var samples: [[Int]]

        public var count: Int { samples.reduce(0) { $0 &+ ($1.last ?? 0) } }
    }

    public struct Field: Codable, Sendable {
        @OmitEmpty public var label: String
        @OmitEmpty public var type: String
        @OmitEmpty public var cardinality: Int
        /// Nil for metadata.
        public var parsers: [String]?
        @OmitEmpty public var jsonPath: [String]

        public var source: String { parsers?.joined(separator: ",") ?? "metadata" }
    }

    @OmitEmpty public var data: [Pattern]
    public let sampledLines: Int?
    @OmitEmpty public var fields: [Field]
    @OmitEmpty public var values: [String]
}
