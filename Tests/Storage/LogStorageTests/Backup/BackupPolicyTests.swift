import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogStorage
@testable import StoreTools

/// Which backups a new one deletes.
@Suite struct BackupPolicyTests {
    private let folder = TemporaryFolder()
    private var repository: BackupRepository {
        BackupRepository(directory: folder.path + "/backup")
    }

    private func backUp(_ policy: BackupPolicy, as name: String) throws -> Backup.Outcome {
        let backup = Backup(of: BackupSource(directory: folder.path + "/data"), into: repository)
        return try backup.run(policy, now: 0) { _ in name }.outcome
    }

    /// Makes a backup look like one of a release before 0.8.0.
    private func removeOrigin(of name: String) throws {
        var manifest = try repository.load(name).manifest
        manifest.origin = nil
        try repository.put(manifest.bytes, as: repository.path(name, BackupRepository.manifestFile))
    }

    @Test(.slow, arguments: SeededRandom.seeds(3))
    func `backups by hand never change which scheduled ones are kept`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        try StoreTests.open(folder).close()
        let origins: [BackupOrigin] = [
            .schedule, .schedule, .command(keep: nil), .command(keep: 1), .command(keep: 4),
        ]
        var scheduled: [String] = []
        for number in 100..<125 {
            var policy = BackupPolicy(try #require(origins.randomElement(using: &random)))
            policy.scheduleKeep = 3
            policy.sharesLocationWithSchedule = Bool.random(using: &random)
            _ = try backUp(policy, as: "\(number)")
            if policy.origin == .schedule { scheduled.append("\(number)") }
            let names = try repository.names().complete
            #expect(names.filter(scheduled.contains) == scheduled.suffix(3))
            #expect(names.last == "\(number)" && names.count <= 3 + 4 + 3)
        }
    }

    @Test(
        arguments: [
            (count: 1, keep: nil, hasSchedule: false, left: 0), (3, nil, false, 3),
            (3, 2, false, 1),
            (1, nil, true, 1), (3, 1, true, 3),
        ] as [(Int, Int?, Bool, Int)])
    func `a command deletes an earlier release's backups only if it may have made them`(
        count: Int, keep: Int?, hasSchedule: Bool, left: Int
    ) throws {
        try StoreTests.open(folder).close()
        for number in 1...count {
            _ = try backUp(BackupPolicy(.command(keep: 9)), as: "\(number)")
            try removeOrigin(of: "\(number)")
        }
        var policy = BackupPolicy(.command(keep: keep))
        policy.sharesLocationWithSchedule = hasSchedule
        _ = try backUp(policy, as: "9")
        #expect(try repository.names().complete.count == left + 1)
    }

    @Test func `a segment that the store shares with a backup frees no space`() async throws {
        let store = try StoreTests.open(folder)
        var random = SeededRandom(seed: 1)
        var entries = EntryColumns()
        for time in 0..<5 {
            let words = (0..<100).map { _ in String(random.next() as UInt64, radix: 36) }
            entries.append(time: Int64(time), line: words.joined())
        }
        try await store.append(
            [StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: "t")
        try await store.flush()
        try store.close()
        _ = try backUp(BackupPolicy(.command(keep: 9)), as: "1")
        let segment = try #require(try repository.store.list("segments/").first)
        #expect(BackupRepository.bytesFreed(by: repository.location + "/" + segment) == 0)
        try SystemDisk().remove(folder.path + "/data/" + segment)
        #expect(BackupRepository.bytesFreed(by: repository.location + "/" + segment) > 0)
    }
}
