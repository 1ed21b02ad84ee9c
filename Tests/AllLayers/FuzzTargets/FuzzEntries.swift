import LogModel
import LokiAPI

/// Log entries in a text format that is easy to mutate: one line per entry, with an optional header that ends at the first space.
///
///     @t=1787000000000000000,n=40,d=1000,job=api,+trace=a# took=#ms
///
/// `t` is the timestamp in nanoseconds, `n` repeats the entry, and `d` is the distance between entries in nanoseconds. `+name` is
/// structured metadata, and any other name a stream label. `#` in the line and in metadata is replaced with a number that varies by entry.
enum FuzzEntries {
    /// The time of the first entry, unless its header sets one.
    static let start: Timestamp = now - 1800 * .nanosecondsPerSecond
    static let now = PushOracle.now
    private static let countMax = 400

    struct Entry {
        var labels = Labels([Label("app", "fuzz")])
        var time: Timestamp
        var line: [UInt8]
        var metadata: [Label] = []
    }

    static func read(_ text: [UInt8]) -> [Entry] {
        var entries: [Entry] = []
        var time = start
        for line in text.split(separator: 0x0A) {
            var entry = Entry(time: time, line: Array(line))
            var (count, distance) = (1, Timestamp.nanosecondsPerSecond)
            if line.first == UInt8(ascii: "@") {
                let header = line.prefix { $0 != 0x20 }
                entry.line = Array(line.dropFirst(header.count + 1))
                for pair in header.dropFirst().split(separator: UInt8(ascii: ",")) {
                    let parts = pair.split(separator: UInt8(ascii: "="), maxSplits: 1).map { String(decoding: $0, as: UTF8.self) }
                    guard parts.count == 2 else { continue }
                    switch parts[0] {
                    case "t": time = Int64(parts[1]) ?? time
                    case "n": count = Int(parts[1]) ?? count
                    case "d": distance = Int64(parts[1]) ?? distance
                    case let name where name.hasPrefix("+"): entry.metadata.append(Label(String(name.dropFirst()), parts[1]))
                    case let name: entry.labels[name] = parts[1]
                    }
                }
            }
            for _ in 0..<max(0, min(count, countMax - entries.count)) {
                let number = Array("\(entries.count * 7 % 61)".utf8)
                func filled(_ text: some Sequence<UInt8>) -> [UInt8] { text.flatMap { $0 == UInt8(ascii: "#") ? number : [$0] } }
                let metadata = entry.metadata.map { Label($0.name, String(decoding: filled($0.value.utf8), as: UTF8.self)) }
                entries.append(Entry(labels: entry.labels, time: time, line: filled(entry.line), metadata: metadata))
                time &+= distance
            }
        }
        return entries
    }

    /// Encodes entries as a push request, and returns what decoding and validation accept. Entries of any age are accepted.
    static func pushed(_ entries: some Sequence<Entry>, asJSON: Bool) -> PushedEntries {
        var streams: [StreamBatch] = []
        for entry in entries {
            if streams.last?.labels != entry.labels { streams.append(StreamBatch(labels: entry.labels)) }
            entry.line.withUnsafeBytes { line in
                MetadataCodec.encode(entry.metadata).withUnsafeBytes {
                    streams[streams.count - 1].entries.append(time: entry.time, line: line, metadata: $0)
                }
            }
        }
        let (body, type) =
            asJSON ? (PushBody.json(streams), "application/json") : (Snappy.encode(ProtobufMessage.push(streams)), "application/x-protobuf")
        guard var push = try? PushRequest.decode(body: body, contentType: type, contentEncoding: nil) else { return PushedEntries() }
        var limits = PushLimits()
        (limits.rejectOldSamples, limits.creationGracePeriod) = (false, .max)
        _ = PushValidator(limits).validate(&push, now: now)
        return push.entries
    }
}
