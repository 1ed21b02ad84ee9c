import LogModel
import LokiAPI
import SigynAPI

/// The responses of `patterns`, `detected_fields` and `detected_field`, from Sigyn or Loki, which
/// both omit empty members.
struct DrilldownListing: APIResponse {
    struct Pattern: Codable {
        let pattern: String
        let level: String?
        let ambiguous: Bool?
        let exclusions: [String]?
        let stages: [String]?
        /// Pairs of Unix seconds and a count.
        let samples: [[Int]]?
    }

    struct Field: Codable {
        let label: String?
        let type: String?
        let cardinality: Int?
        let parsers: [String]?
        let jsonPath: [String]?
    }

    let data: [Pattern]?
    let sampledLines: Int?
    let fields: [Field]?
    let values: [String]?
}

extension DrilldownResponses.Pattern {
    /// Returns nil if a sample is not a pair.
    init?(_ read: DrilldownListing.Pattern) {
        let samples = read.samples ?? []
        guard samples.allSatisfy({ $0.count == 2 }) else { return nil }
        self.init(
            text: read.pattern, level: read.level ?? "",
            times: samples.map { Int64($0[0]).saturatingMultiply(by: .nanosecondsPerSecond) },
            counts: samples.map { $0[1] },
            exclusions: read.ambiguous == true ? nil : read.exclusions ?? [],
            stages: read.stages ?? [])
    }
}

extension DrilldownResponses.Field {
    init(_ read: DrilldownListing.Field) {
        self.init(
            label: read.label ?? "", type: read.type ?? "", cardinality: read.cardinality ?? 0,
            parsers: read.parsers, jsonPath: read.jsonPath ?? [])
    }
}
