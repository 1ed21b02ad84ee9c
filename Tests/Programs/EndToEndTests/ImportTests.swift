import APIClient
import LogModel
import LokiAPI
import TestSupport
import Testing

extension EndToEnd {
    /// `sigyn import`, out of a server that answers as Loki does.
    @Suite struct ImportTests {
        private static let second = Timestamp.nanosecondsPerSecond

        /// Streams with and without the usual labels, metadata, equal lines, and many lines of one nanosecond.
        private static func streams(from start: Timestamp) -> [StreamBatch] {
            var shop = StreamBatch(labels: Labels([Label("job", "shop"), Label("pod", "a")]))
            var other = StreamBatch(labels: Labels([Label("job", "shop"), Label("pod", "b")]))
            var bare = StreamBatch(labels: Labels([Label("pod", "a")]))
            for number in 0..<130 {
                let time = start + Int64(number) * 1800 * second
                shop.entries.append(time: time, line: "größe \(number) \"x\"\n\tat y", metadata: [Label("trace_id", "t\(number)")])
                other.entries.append(time: time, line: "the same", metadata: number % 2 == 0 ? [] : [Label("user", "u")])
                bare.entries.append(time: time + 1, line: "")
            }
            for number in 0..<400 { shop.entries.append(time: start + 7 * second, line: "at once \(number)") }
            for number in 0..<60 { bare.entries.append(time: start + 7 * second, line: String(repeating: "ä", count: number)) }
            return [shop, other, bare]
        }

        private static func rows(_ streams: [StreamBatch]) throws -> [String] {
            try streams.flatMap { stream in
                try (0..<stream.entries.count).map { row in
                    let entries = stream.entries
                    let line = String(decoding: entries.lines[entries.lineRange(row)], as: UTF8.self)
                    let metadata = try entries.metadata.withUnsafeBytes { bytes in
                        try MetadataCodec.decode(UnsafeRawBufferPointer(rebasing: bytes[entries.metadataRange(row)]))
                    }
                    return "\(entries.timestamps[row]) \(stream.labels) \(line) \(Labels(metadata))"
                }
            }.sorted()
        }

        private static func stored(_ server: ServerProcess, _ range: TimeRange) throws -> [String] {
            let client = try LokiClient(server.url)
            let answers = try [#"{job=~".+"}"#, #"{job="",pod=~".+"}"#].map {
                try client.queryRange($0, start: range.start, end: range.end, limit: 5000, categorizeLabels: true).result
            }
            return try answers.flatMap { answer -> [String] in
                guard case .streams(let streams) = answer else { throw UnexpectedCase() }
                return streams.flatMap { stream in
                    stream.entries.map {
                        "\($0.time) \(stream.labels) \(String(decoding: $0.line, as: UTF8.self)) \($0.structuredMetadata)"
                    }
                }
            }.sorted()
        }

        @Test func `every line arrives as it is, once, also when the import was refused on its way`() throws {
            let folder = TemporaryFolder()
            let plain = "limits: {discover_service_name: [], discover_log_levels: false, "
            // Fewer lines at a time than some nanoseconds have.
            let old = ServerProcess(
                in: folder, data: "old", configuration: plain + "reject_old_samples: false, max_entries_limit_per_query: 50}")
            try old.start()
            let start = WallClock.system.now() - 10 * 86_400 * Self.second
            let streams = Self.streams(from: start)
            try LokiClient(old.url).push(streams)

            func run(_ new: ServerProcess) throws -> ChildProcess {
                let process = try ChildProcess(
                    Programs.sigyn,
                    [
                        "import", "--from", old.url, "--to", "http://user:planted@127.0.0.1:\(new.port)", "--since", "20d", "--batch", "50",
                        "--rate", "0", "--state", "\(folder.path)/state",
                    ], output: "\(folder.path)/import.out", error: "\(folder.path)/import.err")
                return process
            }
            // Lines of the first days are too old for a server as it comes.
            let strict = ServerProcess(in: folder, data: "strict", configuration: plain + "reject_old_samples_max_age: 1d}")
            try strict.start()
            let refused = try run(strict)
            #expect(refused.wait() == .status(1))
            #expect(refused.error.contains("reject_old_samples: false"), "\(refused.error)")
            let known = try #require(textOfFile("\(folder.path)/state"))
            #expect(known.contains("labels job pod") && !known.contains("planted"), "\(known)")

            let new = ServerProcess(in: folder, data: "new", configuration: plain + "reject_old_samples: false}")
            try new.start()
            // The state belongs to the way it was made for.
            let foreign = try run(new)
            #expect(foreign.wait() == .status(1))
            #expect(foreign.error.contains("another import"), "\(foreign.error)")
            _ = folder.write("state", known.replacing("********@127.0.0.1:\(strict.port)", with: "********@127.0.0.1:\(new.port)"))
            let done = try run(new)
            #expect(done.wait() == .status(0), "\(done.error)")
            #expect(done.output.hasPrefix("pushed "), "\(done.output)")
            #expect(textOfFile("\(folder.path)/state") == nil)
            #expect(try Self.stored(new, TimeRange(start: start, end: start + 20 * 86_400 * Self.second)) == Self.rows(streams))
        }
    }
}
