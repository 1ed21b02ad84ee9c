import Delivery
import LogModel
import Logging
import ObjectStores
import TestSupport
import Testing

@testable import Ruler
@testable import Rules

@Suite struct RemoteWriteSpaceTests {
    @Test func `the backlog of a receiver that is down leaves the reserve to pushes`() throws {
        let (disk, reserve) = (SimulatedDisk(), 4 << 20)
        let capacity = Monitor(reserve + (3 << 19))
        let space = { @Sendable () throws(DiskError) -> FileSystemSpace in
            var free = capacity.withLock { $0 }
            for name in try disk.list("q") { free -= try disk.open("q/" + name).size() }
            return FileSystemSpace(freeBytes: free)
        }
        let plan = DiskPlan(directory: "d", reserveBytes: reserve, space: space)
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let receiver = Receiver(name: "main", kind: .remoteWrite, url: .file("unused"))
        let channel = ReceiverChannel(receiver, ReceiverChannel.Surroundings(clock: .system, log: log))
        let writer = try RemoteWriter(channel, disk: disk, plan: plan, directory: "q", bytesMax: 1 << 30)
        var random = SeededRandom(seed: 1)
        let noise = (0..<4000).map { _ in String(random.next(), radix: 36) }.joined()
        let sample = RecordedSample(Labels([Label("__name__", noise)]), 1, 1)

        for _ in 0..<20 { try writer.add([("t", [sample])]) }
        #expect((400 << 10...512 << 10).contains(writer.queue.bytes))
        #expect(channel.status.dropped[.queueFull, default: 0] > 0)

        capacity.withLock { $0 = reserve + (350 << 10) }
        #expect(plan.makeRoom(for: .push) == nil)
        #expect((250 << 10...350 << 10).contains(writer.queue.bytes))

        capacity.withLock { $0 = 1 << 20 }
        #expect(throws: DiskError.self) { try writer.add([("t", [sample])]) }
    }
}
