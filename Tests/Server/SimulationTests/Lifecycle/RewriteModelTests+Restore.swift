import Glibc
import LogCatalog
import LogModel
import ObjectStores
import StoreTools
import TestSupport
import Testing

@testable import LogStorage
@testable import TenantData

/// Both modes of a restore, after deletes, redactions and rules with `after`.
extension RewriteModelTests {
    enum Restore: CaseIterable {
        case recoverDisk, recoverPrefix, undoDisk, undoPrefix, undoPrefixAfterLostDisk

        var hasBucket: Bool { self != .recoverDisk && self != .undoDisk }
        var losesDisk: Bool { self != .undoDisk && self != .undoPrefix }
        var isUndo: Bool { self != .recoverDisk && self != .recoverPrefix }
    }

    private struct Saved {
        let state: CatalogState
        let objects = MemoryStore()
        let walFiles: [String]

        init(_ simulation: SimulatedStore) throws {
            let directory = DiskStore(disk: simulation.disk, root: "d")
            state = try simulation.catalog.load()
            walFiles = try directory.list("wal/").sorted()
            try copy(walFiles, from: directory, to: objects)
            try copy(simulation.namedObjects, from: simulation.objects, to: objects)
        }
    }

    @Test(arguments: Restore.allCases, SeededRandom.seeds(12, byDefault: [1, 2]))
    func `a restore does what its mode says`(restore: Restore, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let server = try Server(rules: Self.rules, bucket: restore.hasBucket ? TestBucket() : nil)
        var sent: [Entry] = []
        for _ in 0..<8 { try await step(server, &sent, &random) }
        let backup = try Saved(server.simulation)
        let before = try rowsByNumber(server)
        for _ in 0..<16 { try await step(server, &sent, &random) }
        if restore.losesDisk { try await server.simulation.flush() }
        let after = restore == .recoverDisk ? [:] : try rowsByNumber(server)

        var plan = RestorePlan(backup.state, undoing: try server.simulation.catalog.load())
        try plan.cancel(["all"])
        if restore.losesDisk { plan = try recover(server, from: backup) }
        if restore.isUndo { try undo(server, to: backup, plan, &random) }
        try server.start(rules: "")

        let rows = try rowsByNumber(server)
        if restore == .recoverPrefix {
            let returned = rows.filter { after[$0.key] == nil }
            #expect(after.allSatisfy { rows[$0.key] == $0.value })
            #expect(returned.keys.allSatisfy { before[$0] != nil })
            #expect(returned.isEmpty || !plan.lacking.isEmpty || !plan.walFiles.isEmpty)
            #expect(plan.omitsLines || before.allSatisfy { rows[$0.key] == $0.value })
        } else {
            #expect(rows == after.merging(before) { $1 })
        }
        try await server.simulation.flush()
        for _ in 0..<2 { server.work(days: 2) }
        while try server.simulation.merge() {}
        #expect(try rowsByNumber(server) == rows)
    }

    /// Lines from before and after the backup share their streams and timestamps.
    private func step(
        _ server: Server, _ sent: inout [Entry], _ random: inout SeededRandom
    ) async throws {
        let kinds = ["debug", "trace user=1", "user=2", "pin=1", "pin=2", "public"]
        let kind = kinds[.random(in: kinds.indices, using: &random)]
        switch sent.isEmpty ? 0 : Int.random(in: 0..<9, using: &random) {
        case 0...2:
            let stored = try rowsByNumber(server)
            let retries = sent.indices.filter { stored["\($0)"] != nil }.shuffled(using: &random)
            let new = (sent.count..<sent.count + .random(in: 1...12, using: &random)).map {
                Entry(
                    stream: Bool.random(using: &random) ? "a" : "b",
                    time: .random(in: 1...3, using: &random),
                    line: "\($0) \(kinds[$0 % kinds.count])")
            }
            sent += new
            let entries = new + retries.prefix(2).map { sent[$0] }
            try await server.push(entries, flushes: .random(using: &random))
        case 3: _ = try server.simulation.merge()
        case 4: try await server.redact(kind)
        case 5:
            let request = DeleteRecord(
                id: "\(random.next())", tenant: "t", query: #"{s=~".+"} |= "\#(kind)""#, start: 0,
                end: 3, created: server.simulation.time.now)
            try await server.pass.requests.add(request)
        default:
            try await server.simulation.flush()
            server.work(days: 2)
        }
    }

    private func rowsByNumber(_ server: Server) throws -> [Substring: String] {
        Dictionary(try server.rows().map { ($0.split(separator: " ")[2], $0) }) { first, second in
            Issue.record("a line is doubled: \(first), \(second)")
            return first
        }
    }

    private func recover(_ server: Server, from backup: Saved) throws -> RestorePlan {
        let time = server.simulation.time
        let bucket = server.simulation.objects as? TestBucket
        var plan = RestorePlan(backup.state, walFiles: backup.walFiles)
        if let bucket {
            try plan.adopt(from: Reconciler(bucket, after: backup.state), now: time.now)
        }
        try plan.cancel(["all"])
        plan.restartGracePeriods(now: time.now)
        let disk = SimulatedDisk()
        let directory = DiskStore(disk: disk, root: "d")
        try copy(plan.walFiles, from: backup.objects, to: directory)
        try copy(plan.lacking.map(\.objectName), from: backup.objects, to: bucket ?? directory)
        server.simulation = try SimulatedStore(
            disk: disk, catalog: MemoryCatalog(plan.catalog),
            options: server.simulation.store.options, bucket: bucket, time: time)
        return plan
    }

    /// The first attempt meets a full disk, and the third has nothing left to do.
    private func undo(
        _ server: Server, to backup: Saved, _ plan: RestorePlan, _ random: inout SeededRandom
    ) throws {
        let entries = try BackedUpEntries(
            segments: backup.state.segments, in: backup.objects, walFiles: backup.walFiles,
            in: backup.objects)
        let disk = server.simulation.disk
        for attempt in 1...3 {
            try server.simulation.kill()
            try server.start(rules: "")
            if attempt == 1 { disk.fail(at: .random(in: 0..<40, using: &random), .error(ENOSPC)) }
            let undo = Undo(in: server.simulation.store, to: entries)
            do {
                let outcome = try undo.run(requests: plan.catalog.deletes) { _ in }
                #expect(attempt < 3 || outcome == Undo.Outcome())
            } catch { if attempt > 1 { throw error } }
            disk.heal()
        }
        try server.simulation.kill()
    }
}

private func copy(_ names: [String], from source: any ObjectStore, to target: any ObjectStore)
    throws
{
    for name in Set(names) { try source.open(name).copy(to: target.write(name)) }
}
