import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import LogWAL

@Suite struct StalledPushTests {
    /// Each write waits for a permit.
    private final class GatedBucket: DeletableStore {
        let objects = MemoryStore()
        let gate = Monitor((begun: 0, permitted: 0))

        func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
            gate.change { $0.begun += 1 }
            _ = gate.wait { $0.permitted >= $0.begun ? true : nil }
            return try objects.write(name)
        }
        func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader { try objects.open(name) }
        func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] { try objects.list(prefix, after: name) }
        func delete(_ name: String) throws(ObjectStoreError) { try objects.delete(name) }

        func awaitWrite(_ number: Int) { _ = gate.wait { $0.begun >= number ? true : nil } }
        func permit(_ count: Int) { gate.change { $0.permitted = count } }
    }

    private let bucket = GatedBucket()
    private let node: SimulatedStore
    private let responses = Monitor<[String]>([])

    init() throws {
        let cluster = ManualCluster()
        let catalog = try cluster.openCatalog()
        try catalog.begin(about: "test")
        node = try SimulatedStore(catalog: catalog, bucket: cluster.bucket, time: cluster.time, neighbours: Neighbours(logs: bucket))
    }

    private func push(_ line: String) {
        var entries = EntryColumns()
        entries.append(time: 1, line: line)
        let pushed = PushedEntries([StreamBatch(labels: Labels([Label("s", "a")]), entries: entries)])
        let append = LogCommitter.Append(record: WALRecord(tenant: "t", entries: pushed).encoded(), tenant: "t", entries: pushed) {
            [responses] failure in responses.change { $0.append(line + (failure == nil ? " stored" : " rejected")) }
        }
        #expect(node.store.committer.enqueue(append) == nil)
    }

    private func responses(after nanoseconds: Int64) -> [String] {
        node.turn(nanoseconds)
        node.store.cluster.rejectStalledPushes()
        return responses.withLock { $0 }
    }

    @Test func `pushes behind a write that hangs are rejected once, and a retry doubles nothing`() throws {
        push("written")
        bucket.awaitWrite(1)
        push("queued")
        #expect(responses(after: LogCommitter.stallMax - 1) == [])
        push("late")
        #expect(responses(after: 1) == ["written rejected", "queued rejected"])
        push("written")
        bucket.permit(.max)
        #expect(responses.wait { $0.count >= 4 ? Array($0.dropFirst(2)) : nil } == ["late stored", "written stored"])
        #expect(try node.lines() == ["late", "written"])
    }

    @Test func `a push keeps waiting while slow writes succeed`() {
        push("first")
        bucket.awaitWrite(1)
        push("second")
        #expect(responses(after: LogCommitter.stallMax - 1) == [])
        bucket.permit(1)
        bucket.awaitWrite(2)
        #expect(responses(after: LogCommitter.stallMax - 1) == ["first stored"])
        bucket.permit(.max)
        #expect(responses.wait { $0.count == 2 ? $0.last : nil } == "second stored")
    }
}
