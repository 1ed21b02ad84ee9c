import Glibc
import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

/// Equal lines of one second are different lines, and a line that is read twice is one.
@Suite struct LinePlacesTests {
    static let second = Timestamp.nanosecondsPerSecond

    @Test func `the first line has its own time, the next ones are later by their distance`() {
        var places = LinePlaces()
        #expect([0, 15, 30].map { places.time(Self.second, 1, at: $0) } == [Self.second, Self.second + 15, Self.second + 30])
        #expect(places.time(2 * Self.second, 1, at: 45) == 2 * Self.second)
        // Back in time: neither of the others.
        #expect(places.time(Self.second, 1, at: 60) == Self.second + 61)
        // Another file has its own.
        #expect(places.time(Self.second, 2, at: 60) == Self.second)
        #expect(places.settle(1, at: 75) == LinePlaces.Place(start: 45, time: 2 * Self.second))
    }

    @Test(arguments: SeededRandom.seeds(50))
    func `wherever reading begins again, each line has the time it had`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var now: Timestamp = 0
        let lines = (0..<100).map { number in
            now += Int.random(in: 0..<4, using: &random) == 0 ? Self.second : 0
            let isLate = Int.random(in: 0..<10, using: &random) == 0
            return (start: Int64(number) * 20, time: now - (isLate ? Self.second : 0))
        }
        var places = LinePlaces()
        let first = lines.map { places.time($0.time, 1, at: $0.start) }
        #expect(Set(first).count == 100, "seed \(seed)")
        for stop in lines.indices {
            var before = LinePlaces()
            for line in lines[..<stop] { _ = before.time(line.time, 1, at: line.start) }
            var again = LinePlaces()
            again.begin(1, at: before.settle(1, at: lines[stop].start))
            #expect(lines[stop...].map { again.time($0.time, 1, at: $0.start) } == Array(first[stop...]), "seed \(seed), line \(stop)")
        }
    }

    @Test func `equal lines of one second and of several files all arrive, also after a restart`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let lines = String(repeating: "10:00:01 retry\n", count: 3)
        for name in ["a.log", "b.log"] { folder.write(name, lines) }
        let config = FileSourceTests.config(server, folder).replacing(
            "poll: 10ms",
            with: """
                poll: 10ms
                    stages:
                      - regex: {expression: '^(?P<t>\\S+)'}
                      - timestamp: {source: t, format: '15:04:05'}
                      - labeldrop: [filename]
                      - static_labels: {app: x}
                """)
        let first = try RunningAgent(config)
        try server.wait { $0.count == 6 }
        first.stop()
        File.append(lines, to: "\(folder.path)/a.log")
        let second = try RunningAgent(config)
        try server.wait { $0.count == 9 }
        second.stop()
        #expect(server.stored.count == 9 && Set(server.stored).count == 9)
    }

    @Test(arguments: [false, true]) func `equal lines of one second stay apart across rotations`(restarts: Bool) throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let stages = "    stages: [{regex: {expression: '^(?P<t>\\S+)'}}, {timestamp: {source: t, format: RFC3339}}]"
        let config = FileSourceTests.config(server, folder, stages).replacing("*.log*", with: "a.log")
        var agent = try RunningAgent(config)
        for round in 1...3 {
            if restarts { agent.stop() }
            rename("\(folder.path)/a.log", "\(folder.path)/a.log.\(round)")
            folder.write("a.log", String(repeating: "2026-07-01T10:00:01Z retry\n", count: 3))
            if restarts { agent = try RunningAgent(config) }
            try server.wait { $0.count == 3 * round }
        }
        agent.stop()
        let times = server.stored.map(\.time)
        #expect(Set(times).count == 9 && times == times.sorted() && Set(times.map { $0 / Self.second }).count == 1, "\(times)")
    }

    @Test func `lines of objects and files name their origin, where nothing else tells them apart`() throws {
        let (folder, server) = (TemporaryFolder(isolated: true), PushReceiver())
        let delivery = try Delivery([TargetOptions(name: "t", url: server.url)], world: Listener().world, metrics: Metrics())
        delivery.start()
        let backfill = Backfill(ShipConfig(), source: .backfill(), delivery: delivery)
        for name in ["1.log", "2.log"] {
            let path = folder.write(name, "job started\njob done\n")
            var times = [timespec(tv_sec: 1_782_900_000, tv_nsec: 0), timespec(tv_sec: 1_782_900_000, tv_nsec: 0)]
            utimensat(AT_FDCWD, path, &times, 0)
            for _ in 0..<2 { #expect(backfill.read(path) { _, _ in }.records == 2) }
        }
        #expect(backfill.finish())
        _ = delivery.stop(by: .max)
        #expect(server.stored.count == 8 && Set(server.stored).count == 4)
    }
}
