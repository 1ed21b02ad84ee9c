import LogModel
import LogQL
import LokiAPI

/// What a recording rule has written at past steps. The store has the values, so only what it
/// cannot tell is kept in memory.
struct WrittenSamples: Sendable {
    /// By stream, the ``RecordedSample/bits`` at one step.
    typealias Step = [Labels: UInt64]

    /// A sample is stored within this time.
    private static let storingTime: Int64 = 30 * .nanosecondsPerSecond
    private static let ownedMax = 10_000
    /// Times are rounded up to this, so that the stored state rarely changes.
    private static let ownedPrecision: Int64 = 3600 * .nanosecondsPerSecond

    /// The samples of the last evaluations, oldest first.
    private var queued: [(time: Timestamp, samples: [RecordedSample])] = []
    /// By a checksum of its labels, the time since which the rule has not written a stream. Other
    /// rules may record the same name.
    private var owned: [Int: Timestamp] = [:]

    var byteCount: Int {
        let samples = queued.reduce(0) { $0 + $1.samples.count }
        return samples * MemoryLayout<RecordedSample>.stride + 256 * owned.count
    }

    mutating func add(_ samples: [RecordedSample], at time: Timestamp) {
        queued.append((time, samples))
    }

    mutating func own(_ samples: [RecordedSample], at time: Timestamp) {
        let until = (time / Self.ownedPrecision + 1) * Self.ownedPrecision
        for sample in samples where !sample.isEnd {
            let key = Self.key(of: sample.streamLabels)
            if owned[key] != nil || owned.count < Self.ownedMax { owned[key] = until }
        }
    }

    func owns(_ stream: Labels) -> Bool { owned[Self.key(of: stream)] != nil }

    private static func key(of stream: Labels) -> Int { Int(CRC32C.checksum(stream.encoded)) }

    func write(to object: inout JSONObject) {
        object.objects("written", owned.sorted { $0.key < $1.key }) {
            $1.int("stream", $0.key)
            $1.int("until", Int($0.value))
        }
    }

    mutating func restore(_ json: JSONValue) throws(FormatError) {
        for member in try json.elements("written") {
            owned[Int(try member.required("stream", \.integer))] = try member.time("until")
        }
    }

    mutating func forgetOld(_ tick: LateTick) {
        queued.removeAll { $0.time < tick.time - Self.storingTime }
        owned = owned.filter { $0.value >= tick.time - tick.reach }
    }

    /// By sample time, what the store may still lack, including end markers.
    var unstored: [Timestamp: Step] {
        var steps: [Timestamp: Step] = [:]
        for sample in queued.lazy.flatMap(\.samples) {
            steps[sample.time, default: [:]][sample.streamLabels] = sample.bits
        }
        return steps
    }

    /// Returns the query for the stored samples of a rule at one step.
    static func query(for rule: Rule, interval: Int64) -> MetricQuery {
        let matchers = [Matcher(InternalStream.series.label, .equal, rule.name)]
        var last = RangeAggregation(
            operation: .lastOverTime,
            log: LogQuery(matchers: matchers, stages: [.logfmt(LogfmtStage())]), range: interval,
            offset: 0)
        last.unwrap = Unwrap(label: SampleLine.valueField)
        return .range(last)
    }
}
