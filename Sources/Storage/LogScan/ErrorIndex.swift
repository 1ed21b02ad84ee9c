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

    /// What the errors of one entry have in common.
    public struct Kind: Sendable, Equatable {
        public var stream: Int
        /// Indexes into `groups`.
        public var group: Int
        /// Index into `texts`: the application's version, and `detected_level`. Both may be empty.
        public var version: Int
        public var level: Int
        public var variant: UInt64

        public init(stream: Int, group: Int, version: Int, level: Int, variant: UInt64) {
            self.stream = stream
            self.group = group
            self.version = version
            self.level = level
            self.variant = variant
        }

        /// The value of `error_variant`.
        public var variantDigits: String {
            withUnsafeBytes(of: variant.bigEndian) { Hex.text(Array($0)) }
        }
    }

    /// Occurrences whose times are left out. They lie in the same step as `time`.
    public struct Omission: Sendable, Equatable {
        public let time: Timestamp
        public let count: Int
    }

    public struct Entry: Sendable, Equatable {
        public var kind: Kind
        /// Ascending, and not empty.
        public var times: ArraySlice<Timestamp>
        /// Only with ``ScanHints/errorStepEnd``.
        public var omitted: [Omission] = []

        public init(_ kind: Kind, times: ArraySlice<Timestamp>) {
            self.kind = kind
            self.times = times
        }

        public var stream: Int { kind.stream }

        /// Visits all occurrences, some of one step at a time.
        @inlinable
        public func forEachCount(
            stepEnd: (Timestamp) -> Timestamp, _ body: (Timestamp, _ count: Int) -> Void
        ) {
            times.forEachStep(stepEnd) { body($0[0], $0.count) }
            for omission in omitted { body(omission.time, omission.count) }
        }
    }

    public static let levelName = "detected_level"
    /// A segment whose index would take more memory has none. A small server has a lower limit.
    public static let memoryBytesMax = 48 << 20

    public var groups: [Group] = []
    public var texts: [String] = []
    public var entries: [Entry] = []

    public init() {}

    public var memoryBytes: Int {
        let groupBytes: Int = groups.reduce(0) { $0 + 128 + $1.title.utf8.count }
        let entryBytes: Int = entries.reduce(0) { $0 + 96 + 8 * $1.times.count }
        let textBytes: Int = texts.reduce(0) { $0 + 96 + $1.utf8.count }
        return textBytes + groupBytes + entryBytes
    }

    /// - Parameter choose: returns the new number of a stream and the time that is kept of it; nil
    ///   drops the stream.
    public func selecting(
        _ choose: (_ stream: Int) -> (stream: Int, time: TimeRange)?
    ) -> ErrorIndex {
        var selected = self
        selected.entries = entries.compactMap { entry in
            guard let (stream, time) = choose(entry.stream) else { return nil }
            var kept = entry
            kept.kind.stream = stream
            kept.times = entry.times.within(time)
            return kept.times.isEmpty ? nil : kept
        }
        return selected
    }
}

extension ArraySlice<Timestamp> {
    /// Divides the ascending times into steps.
    ///
    /// - Parameter stepEnd: returns the last time of a time's step.
    @inlinable
    func forEachStep(
        _ stepEnd: (Timestamp) -> Timestamp, _ body: (UnsafeBufferPointer<Timestamp>) -> Void
    ) {
        withUnsafeBufferPointer { times in
            var start = 0
            while start < times.count {
                let last = stepEnd(times[start])
                var end = times.count
                if times[end - 1] > last { end = times[(start + 1)...].partition { $0 <= last } }
                body(UnsafeBufferPointer(rebasing: times[start..<end]))
                start = end
            }
        }
    }

    /// Returns those of the ascending times that lie in a range.
    public func within(_ time: TimeRange) -> ArraySlice<Timestamp> {
        guard let first, let last, first < time.start || last >= time.end else { return self }
        let rest = self[partition { $0 < time.start }...]
        return rest[..<rest.partition { $0 < time.end }]
    }
}
