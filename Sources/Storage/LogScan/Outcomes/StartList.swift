import LogModel

/// The lines with which services have reported a start (docs/format/outcome-summary.md).
public struct StartList: Sendable, Equatable {
    public struct Start: Sendable, Equatable {
        public var stream: Int
        public var time: Timestamp
        /// Indexes into `texts`. The version may be empty.
        public var headline: Int
        public var version: Int

        public init(stream: Int, time: Timestamp, headline: Int, version: Int) {
            self.stream = stream
            self.time = time
            self.headline = headline
            self.version = version
        }
    }

    public var starts: [Start] = []
    public var texts: [String] = []

    public init() {}

    public var memoryBytes: Int {
        texts.reduce(starts.count * MemoryLayout<Start>.stride) { $0 + 48 + $1.utf8.count }
    }

    /// - Parameter choose: returns the new number of a stream and its time; nil drops the stream.
    public func selecting(
        _ choose: (_ stream: Int) -> (stream: Int, time: TimeRange)?
    ) -> StartList {
        var selected = self
        selected.starts = starts.compactMap { start in
            guard let (stream, time) = choose(start.stream), time.contains(start.time) else {
                return nil
            }
            return Start(
                stream: stream, time: start.time, headline: start.headline, version: start.version)
        }
        return selected
    }
}

/// Collects starts in any order, and keeps the first few of each stream and minute. The result
/// does not depend on how the lines were divided into segments.
public struct StartListBuilder: Sendable {
    private typealias Start = StartList.Start

    private struct StreamMinute: Hashable {
        let stream: Int
        let minute: Int64

        init(_ stream: Int, _ time: Timestamp) {
            self.stream = stream
            minute = time / MinuteSlot.minute
        }
    }

    public static let startsPerMinuteMax = 8

    public private(set) var memoryBytes = 0
    /// Each list ascends.
    private var minutes: [StreamMinute: [Start]] = [:]
    private var texts: [String] = []
    private var numbers: [String: Int] = [:]

    public init() {}

    /// False if a start at this time would not be kept.
    public func hasRoom(in stream: Int, at time: Timestamp) -> Bool {
        guard let kept = minutes[StreamMinute(stream, time)] else { return true }
        return kept.count < Self.startsPerMinuteMax || time <= kept[kept.count - 1].time
    }

    public mutating func add(stream: Int, time: Timestamp, headline: String, version: String) {
        add(
            Start(
                stream: stream, time: time, headline: number(of: headline),
                version: number(of: version)))
    }

    public mutating func add(_ other: StartList) {
        if other.starts.isEmpty { return }
        let own = other.texts.map { number(of: $0) }
        for var start in other.starts {
            (start.headline, start.version) = (own[start.headline], own[start.version])
            add(start)
        }
    }

    /// Returns the starts by stream and time, with only the texts that they use.
    public func finish() -> StartList {
        var list = StartList()
        var used = [Int?](repeating: nil, count: texts.count)
        func keep(_ text: Int) -> Int {
            if let number = used[text] { return number }
            used[text] = list.texts.count
            list.texts.append(texts[text])
            return list.texts.count - 1
        }
        for var start in minutes.values.joined().sorted(by: isBefore) {
            (start.headline, start.version) = (keep(start.headline), keep(start.version))
            list.starts.append(start)
        }
        return list
    }

    private mutating func add(_ start: Start) {
        let key = StreamMinute(start.stream, start.time)
        var kept = minutes.removeValue(forKey: key) ?? []
        kept.insert(start, at: kept.partition { isBefore($0, start) })
        if kept.count > Self.startsPerMinuteMax {
            kept.removeLast()
        } else {
            memoryBytes += (kept.count == 1 ? 96 : 0) + MemoryLayout<Start>.stride
        }
        minutes[key] = kept
    }

    private func isBefore(_ left: Start, _ right: Start) -> Bool {
        if left.stream != right.stream { return left.stream < right.stream }
        if left.time != right.time { return left.time < right.time }
        return (texts[left.headline], texts[left.version])
            < (texts[right.headline], texts[right.version])
    }

    private mutating func number(of text: String) -> Int {
        if let known = numbers[text] { return known }
        numbers[text] = texts.count
        texts.append(text)
        memoryBytes += 96 + text.utf8.count
        return texts.count - 1
    }
}
