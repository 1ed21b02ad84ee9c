import LogCatalog
import LogModel
import LogSegments
import ObjectStores
import ServerConfig

/// Estimates the downtime of `sigyn move` from a sample of its work. The server may be running. All calls block.
struct MoveEstimate {
    private static let probeBytesMax = 16 << 20

    let config: Config
    let clock: WallClock

    func run() throws -> String {
        let target = try SingleNodeStore(config)
        let catalog = try SQLiteCatalog.read(path: target.catalogPath)
        let objects = Dictionary(grouping: catalog.segments, by: \.objectID).values.sorted { $0[0].objectBytes < $1[0].objectBytes }
        guard let source = try target.previousPlace(), !objects.isEmpty else {
            return "no segments need to be copied: the move takes only as long as flushing the WAL and writing the catalog"
        }
        let bytes = objects.reduce(0) { $0 + $1[0].objectBytes }
        let count = min(SegmentMove.threads, objects.count)
        let sample = (0..<count).map { objects[(2 * $0 + 1) * objects.count / (2 * count)] }
        let checking = try secondsPerByte(checking: sample, in: source.objects)
        let copying = try secondsPerByte(copying: count, ofBytes: min(Self.probeBytesMax, bytes / objects.count))
        return "moving \(plural(objects.count, "object")), \(bytes >> 20) MiB, to \(target.location) would stop the server for about "
            + MoveProgress.duration(seconds: (checking + copying) * Double(bytes)) + "; nothing was moved"
    }

    private func secondsPerByte(checking sample: [[SegmentRecord]], in objects: any ObjectStore) throws -> Double {
        let start = clock.monotonic()
        // A running server may have merged them meanwhile, so only the time counts.
        _ = try OwnThread.map(sample, threads: sample.count) { try DeepCheck(objects: objects).isIntact($0) }
        return seconds(since: start) / Double(max(1, sample.reduce(0) { $0 + $1[0].objectBytes }))
    }

    /// Uploads probes once and downloads them twice, as the move does with segments. They hold no logs, in case one is left behind.
    private func secondsPerByte(copying count: Int, ofBytes bytes: Int) throws -> Double {
        let bucket = try config.uncachedSegmentStore()
        let zeros = [UInt8](repeating: 0, count: bytes)
        let start = clock.monotonic()
        _ = try OwnThread.map(Array(0..<count), threads: count) { index -> Bool in
            let name = "probe/move-\(index)"
            let writer = try bucket.overwrite(name)
            do {
                try writer.append(zeros)
                try writer.finish()
            } catch {
                writer.abandon()
                throw error
            }
            for _ in 0..<2 { _ = try bucket.open(name).checksum() }
            return true
        }
        let elapsed = seconds(since: start)
        for index in 0..<count { try bucket.delete("probe/move-\(index)") }
        return elapsed / Double(max(1, count * bytes))
    }

    private func seconds(since start: Int64) -> Double { Double(clock.monotonic() - start) / 1e9 }
}
