/// A group of errors. docs/reference/http-api.md describes the members.
public struct ListedError: Codable, Sendable {
    public var service = ""
    public var fingerprint = ""
    public var variant = ""
    public var folded = 0
    public var title = ""
    public var term = ""
    public var state = ""
    public var muted = false
    @Nullable public var resolved: WireTime?
    public var count = 0
    public var trend: [Int] = []
    public var firstSeen = WireTime(0)
    public var firstVersion = ""
    public var lastSeen = WireTime(0)
    public var lastVersion = ""
    public var environments: [String] = []
    public var newIn: [String] = []
    public var headline = ""
    public var template = ""
    public var exception = ""
    public var message = ""
    public var file = ""
    @Nullable public var line: Int?
    public var function = ""
    public var place = ""
    public var example = ""

    public init() {}
}

/// The response of `/sigyn/api/v1/errors`.
public struct ErrorList: APIResponse {
    public var groups: [ListedError] = []
    public var total = 0
    public var services: [String] = []
    /// The number of groups, by state.
    public var counts: [String: Int] = [:]
    public var warnings: [String] = []

    public init() {}
}

/// The response of `/sigyn/api/v1/errors/group`.
public struct ErrorGroupReport: APIResponse {
    public struct Affected: Codable, Sendable {
        public var field = ""
        public var lines = 0
        public var isSample = false
        public var distinct = 0
        /// The most frequent first.
        public var values: [Value] = []

        public init() {}
    }

    public struct Value: Codable, Sendable {
        public var value: String
        public var count: Int

        public init(_ value: String, count: Int) {
            self.value = value
            self.count = count
        }
    }

    public var group = ListedError()
    public var start = WireTime(0)
    public var end = WireTime(0)
    public var query = ""
    public var variants: [ListedError] = []
    /// By kind, such as `hosts`.
    public var affected: [String: Affected] = [:]
    public var warnings: [String] = []

    public init() {}
}

/// The part of the response of `/sigyn/api/v1/errors/occurrence` that logq reads.
public struct ErrorTrace: APIResponse {
    private struct Entry: Codable {
        let line: String
        let reading: Reading?
    }

    private struct Reading: Codable {
        let trace: [Part]?
    }

    private struct Part: Codable {
        let text: String
    }

    private let entry: Entry

    /// Decoded, if the trace is in a field or in metadata.
    public var text: String {
        let parts = entry.reading?.trace?.map(\.text) ?? []
        return parts.isEmpty ? entry.line : parts.joined(separator: "\n")
    }
}
