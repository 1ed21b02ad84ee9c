import LogModel

/// The timestamps of recent Firehose requests (docs/format/logship.md). A retry has the same request ID, but may have another timestamp;
/// lines without a time get the first one, so that the server deduplicates them.
struct FirehoseRequests {
    private var times: [(identifier: String, time: Timestamp)] = []
    private let path: String
    private let disk: any Disk
    private static let countMax = 500

    init(path: String, disk: any Disk) throws {
        (self.path, self.disk) = (path, disk)
        guard let bytes = try disk.readWhole(path) else { return }
        for request in try StateFile.read(bytes, path: path, version: 1, remedy: "forget recent requests")["requests"]?.array ?? [] {
            if let identifier = request[0]?.string, let time = request[1]?.integer { times.append((identifier, time)) }
        }
    }

    /// The result is on disk when this returns.
    mutating func firstTime(of identifier: String, else time: Timestamp) throws(DiskError) -> Timestamp {
        if let known = times.last(where: { $0.identifier == identifier }) { return known.time }
        let next = times.suffix(Self.countMax - 1) + [(identifier: identifier, time: time)]
        let requests = next.map { JSONValue.array([.text($0.identifier), .number("\($0.time)")]) }
        try disk.writeWhole(StateFile.bytes(version: 1, [("requests", .array(requests))]), to: path)
        times = Array(next)
        return time
    }
}
