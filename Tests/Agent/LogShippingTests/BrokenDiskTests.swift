import Delivery
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogShipping

/// The agent's own disk fails, is full, or loses power.
@Suite struct BrokenDiskTests {
    private static let noSpace: Int32 = 28
    let disk = SimulatedDisk()

    @Test(arguments: [.error(5), .error(noSpace), .shortWrite(noSpace)] as [SimulatedDisk.Fault])
    func `what a buffer has taken is there after a power loss, whichever step fails before`(fault: SimulatedDisk.Fault) throws {
        let batches = (1...3).map { DeliveryTests.batch(["line \($0)"]) }
        var failures = 0
        for step in 0..<20 {
            let disk = SimulatedDisk()
            let buffer = try QueueFiles(BatchFormat(), on: disk, directory: "state/buffer")
            disk.fail(at: step, fault)
            for (number, batch) in batches.enumerated() {
                // As a target does: again, until it is on disk.
                while (try? buffer.write([batch], number: UInt64(number))) == nil { failures += 1 }
            }
            disk.crash()
            let again = try QueueFiles(BatchFormat(), on: disk, directory: "state/buffer")
            #expect(try again.existing().map { try again.read($0.number)?.first?.body } == batches.map(\.body), "step \(step)")
        }
        #expect(failures > 10)
    }

    @Test func `batches wait in memory while the disk is full, and none is lost`() throws {
        let (listener, opened, stored) = (Listener(disk: disk), Counter(), Counter())
        let server = PushReceiver { _, _ in PushReceiver.Answer(opened.value > 0 ? 204 : 503) }
        var options = TargetOptions(name: "t", url: server.url)
        options.backoff = .unlimited(baseSeconds: 0.001, capSeconds: 0.01)
        options.bufferFolder = "state/buffer"
        let target = try Target(options, world: listener.world, metrics: Metrics())
        disk.fail(at: 0, .error(Self.noSpace), lasting: true)
        OwnThread.start { target.run() }
        for number in 0..<3 { _ = target.offer(DeliveryTests.batch(["\(number)"]), stored: { stored.add() }) }
        try eventually { listener.said.contains { $0.contains("No space left") } }
        #expect(stored.value == 0)
        disk.heal()
        try eventually { stored.value == 3 }
        opened.add()
        target.stop(by: .max)
        _ = target.finish()
        #expect(server.stored.map(\.text) == ["0", "1", "2"] && stored.value == 3)
    }

    @Test func `a buffer leaves free space on its disk`() throws {
        let (listener, server, stored) = (Listener(disk: disk), PushReceiver { _, _ in PushReceiver.Answer(503) }, Counter())
        var options = TargetOptions(name: "t", url: server.url)
        options.bufferFolder = "state/buffer"
        let target = try Target(options, world: listener.world, metrics: Metrics())
        disk.setFree(BufferWriter.reserveBytes)
        OwnThread.start { target.run() }
        _ = target.offer(DeliveryTests.batch(["one"]), stored: { stored.add() })
        try eventually { listener.said.contains { $0.contains("no room") } }
        #expect(stored.value == 0 && disk.paths(below: "state/buffer/").isEmpty)
        disk.setFree(2 * BufferWriter.reserveBytes)
        try eventually { stored.value == 1 }
        target.stop(by: 0)
        #expect(target.finish() == 0)
    }

    @Test func `a buffer takes no more than it may`() throws {
        let (opened, stored) = (Counter(), Counter())
        let server = PushReceiver { _, _ in PushReceiver.Answer(opened.value > 0 ? 204 : 503) }
        var options = TargetOptions(name: "t", url: server.url)
        options.backoff = .unlimited(baseSeconds: 0.001, capSeconds: 0.01)
        options.bufferFolder = "state/buffer"
        options.bufferBytes = 1
        let target = try Target(options, world: Listener(disk: disk).world, metrics: Metrics())
        OwnThread.start {
            for number in 0..<5 { _ = target.offer(DeliveryTests.batch(["\(number)"]), stored: { stored.add() }) }
        }
        OwnThread.start { target.run() }
        try eventually { server.requests.count >= 5 && stored.value > 0 }
        #expect(stored.value == 1 && disk.paths(below: "state/buffer/").count == 1)
        opened.add()
        try server.wait { $0.count == 5 }
        target.stop(by: .max)
        _ = target.finish()
        #expect(server.stored.map(\.text) == ["0", "1", "2", "3", "4"])
    }

    private func config(_ server: PushReceiver, _ folder: TemporaryFolder) -> String {
        FileSourceTests.config(server, folder).replacing("state_dir: \(folder.path)/state", with: "state_dir: state")
    }

    @Test func `files wait for a full disk, and come once when there is space`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let path = folder.write("a.log", FileSourceTests.lines(0..<100))
        disk.fail(at: 0, .error(Self.noSpace), lasting: true)
        let first = try RunningAgent(config(server, folder), disk: disk)
        try eventually { first.listener.said.contains { $0.contains("No space left") } }
        #expect(server.requests.isEmpty)
        disk.heal()
        try server.wait { $0.count == 100 }
        first.stop()
        File.append(FileSourceTests.lines(100..<110), to: path)
        let second = try RunningAgent(config(server, folder), disk: disk)
        try server.wait { $0.count >= 110 }
        second.stop()
        #expect(server.stored.map(\.text) == FileSourceTests.texts(0..<110))
    }

    @Test func `after a power loss at any moment files send the same entries again`() throws {
        for seed in SeededRandom.seeds(4) {
            var random = SeededRandom(seed: seed)
            let (folder, server, disk) = (TemporaryFolder(isolated: true), PushReceiver(), SimulatedDisk())
            let path = folder.write("a.log", "")
            let hasty = config(server, folder).replacing("shutdown_timeout: 10m", with: "shutdown_timeout: 2s")
            let first = try RunningAgent(hasty, disk: disk)
            let steps = Int.random(in: 0...40, using: &random)
            for part in 0..<20 {
                File.append(FileSourceTests.lines(part * 10..<part * 10 + 10), to: path)
                random.jitter(microseconds: 0...20_000)
                // From here on nothing reaches the disk; what the agent still does, it does without.
                if part == 5 { disk.fail(at: steps, .error(5), lasting: true) }
            }
            first.stop()
            disk.crash()
            let second = try RunningAgent(config(server, folder), disk: disk)
            try eventually(context: "seed \(seed)") { Set(server.stored).count >= 200 }
            second.stop()
            let different = Set(server.stored)
            #expect(different.count == 200 && Set(different.map(\.text)).count == 200, "seed \(seed)")
        }
    }
}
