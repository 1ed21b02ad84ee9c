import LogModel

/// The times that earlier runs of `logship once` gave to a file's lines without a timestamp (docs/format/logship.md).
///
/// Such lines get the file's modification time. With this record they keep it after the file has grown, so the server deduplicates them.
struct BackfillHistory {
    struct Run: Equatable {
        /// The number of lines that the file had.
        var lines: Int
        var time: Timestamp
    }

    private(set) var runs: [Run] = []
    /// False if a release before 0.8 has read the file, whose lines must keep their times.
    private(set) var usesSecondaryTimes = true
    private let directory: String
    private let statePath: String
    private let path: String
    private let head: [UInt8]
    private let disk: any Disk

    /// - Parameters:
    ///   - path: the file's real path.
    ///   - head: its first bytes. A file that begins differently has no history.
    init(directory: String, path: String, head: [UInt8], disk: any Disk) throws {
        self.directory = directory
        self.path = path
        self.head = head
        self.disk = disk
        statePath = "\(directory)/\(Hex.text(Array(CryptoHash.sha256.digest(Array(path.utf8)).prefix(16)))).json"
        guard let bytes = try disk.readWhole(statePath) else { return }
        let remedy = "ship the file's lines without a timestamp again"
        let state = try StateFile.read(bytes, path: statePath, version: 1, remedy: remedy)
        guard let count = state["head_bytes"]?.integer, (0...Int64(head.count)).contains(count),
            state["head_crc32c"]?.integer == Int64(CRC32C.checksum(Array(head.prefix(Int(count)))))
        else { return }
        usesSecondaryTimes = state["secondary_times"] == .boolean(true)
        for run in state["runs"]?.array ?? [] {
            guard let lines = run[0]?.integer, let time = run[1]?.integer, lines > runs.last?.lines ?? 0 else {
                throw ConfigError("\(statePath) is corrupt; remove it to \(remedy)")
            }
            runs.append(Run(lines: Int(lines), time: time))
        }
    }

    /// Saves a run that has read further than the earlier ones.
    func save(_ run: Run) throws(DiskError) {
        guard run.lines > runs.last?.lines ?? 0 else { return }
        let list = (runs + [run]).map { JSONValue.array([.number("\($0.lines)"), .number("\($0.time)")]) }
        let members: [(name: String, value: JSONValue)] = [
            ("path", .text(path)), ("head_bytes", .number("\(head.count)")), ("head_crc32c", .number("\(CRC32C.checksum(head))")),
            ("runs", .array(list)), ("secondary_times", .boolean(usesSecondaryTimes)),
        ]
        try disk.makeDirectory(directory)
        try disk.writeWhole(StateFile.bytes(version: 1, members), to: statePath)
    }
}
