import LogModel

/// When each group of errors has occurred in each stream of a segment (docs/format/error-index.md).
public struct ErrorIndex: Sendable, Equatable {
    public struct Group: Sendable, Equatable {
        public var fingerprint: String
        public var title: String

        public init(fingerprint: String, title: String) {
            self.fingerprint = fingerprint
            self.title = title
        }
    }

    public struct Entry: Sendable, Equatable {
        public var stream: Int
        /// Indexes into `groups` and `versions`.
        public var group: Int
        public var version: Int
        public var variant: UInt64
        /// Ascending, and not empty.
        public var times: ArraySlice<Timestamp>

        public init(
            stream: Int, group: Int, version: Int, variant: UInt64, times: ArraySlice<Timestamp>
        ) {
            self.stream = stream
            self.group = group
            self.version = version
            self.variant = variant
            self.times = times
        }

        /// The value of `error_variant`.
        public var variantDigits: String {
            withUnsafeBytes(of: variant.bigEndian) { Hex.text(Array($0)) }
        }
    }

    /// A segment whose index would take more memory has none.
    public static let memoryBytesMax = 32 << 20

    public var groups: [Group] = []
    /// Of the application; empty for lines that name none.
    public var versions: [String] = []
    public var entries: [Entry] = []

    public init() {}

    public var memoryBytes: Int {
        let groupBytes: Int = groups.reduce(0) { $0 + 128 + $1.title.utf8.count }
        let entryBytes: Int = entries.reduce(0) { $0 + 96 + 8 * $1.times.count }
        return 96 * versions.count + groupBytes + entryBytes
    }

    /// - Parameter choose: returns the new number of a stream and the time that is kept of it; nil
    ///   drops the stream.
    public func selecting(
        _ choose: (_ stream: Int) -> (stream: Int, time: TimeRange)?
    ) -> ErrorIndex {
        var selected = self
        selected.entries = entries.compactMap { entry in
            guard let (stream, time) = choose(entry.stream) else { return nil }
            let times = entry.times[entry.times.partition { $0 < time.start }...]
            var kept = entry
            kept.stream = stream
            kept.times = times[..<times.partition { $0 < time.end }]
            return kept.times.isEmpty ? nil : kept
        }
        return selected
    }
}

/// Collects errors, in any order.
public struct ErrorIndexBuilder: Sendable {
    private struct Key: Hashable {
        var stream: Int
        var group: Int
        var version: Int
        var variant: UInt64
    }

    private var index = ErrorIndex()
    private var fingerprints = NumberedTexts()
    private var versions = NumberedTexts()
    private var times: [Key: [Timestamp]] = [:]
    /// As ``ErrorIndex/memoryBytes``, without the versions.
    public private(set) var memoryBytes = 0

    public init() {}

    public mutating func group(fingerprint: UnsafeRawBufferPointer, title: () -> String) -> Int {
        let (number, isNew) = fingerprints.number(of: fingerprint)
        guard isNew else { return number }
        index.groups.append(
            ErrorIndex.Group(
                fingerprint: String(decoding: fingerprint, as: UTF8.self), title: title()))
        memoryBytes += 128 + index.groups[number].title.utf8.count
        return number
    }

    public mutating func version(_ text: UnsafeRawBufferPointer) -> Int {
        let number = versions.number(ofRepeating: text)
        if number == index.versions.count {
            index.versions.append(String(decoding: text, as: UTF8.self))
        }
        return number
    }

    public mutating func add(
        _ time: Timestamp, stream: Int, group: Int, version: Int, variant: UInt64
    ) {
        let count = times.count
        let key = Key(stream: stream, group: group, version: version, variant: variant)
        times[key, default: []].append(time)
        memoryBytes += 8 + 96 * (times.count - count)
    }

    public mutating func add(_ other: ErrorIndex) {
        let groups = other.groups.map { known in
            Array(known.fingerprint.utf8).withUnsafeBytes { group(fingerprint: $0) { known.title } }
        }
        let versions = other.versions.map { Array($0.utf8).withUnsafeBytes { version($0) } }
        for entry in other.entries {
            for time in entry.times {
                add(
                    time, stream: entry.stream, group: groups[entry.group],
                    version: versions[entry.version], variant: entry.variant)
            }
        }
    }

    public func finish() -> ErrorIndex {
        var finished = index
        finished.entries = times.map {
            ErrorIndex.Entry(
                stream: $0.stream, group: $0.group, version: $0.version, variant: $0.variant,
                times: $1.sorted()[...])
        }
        finished.entries.sort {
            ($0.stream, $0.group, $0.version, $0.variant) < (
                $1.stream, $1.group, $1.version, $1.variant
            )
        }
        return finished
    }
}
