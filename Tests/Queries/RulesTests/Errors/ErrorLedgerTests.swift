import LogEngine
import LogModel
import TestSupport
import Testing

@testable import Rules

@Suite struct ErrorLedgerTests {
    private let store = ErrorSimulation()

    private func key(_ number: Int) -> ErrorKey { ErrorSimulation.key(number) }

    @Test(arguments: SeededRandom.seeds(40))
    func `each error that arrives is announced once, and none that was stored before`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        func push() -> ErrorKey {
            let environment = Bool.random(using: &random) ? "staging" : ""
            let key = ErrorSimulation.key(
                .random(in: 0..<40, using: &random), environment: environment)
            let age = Bool.random(using: &random) ? 0 : Int.random(in: -600...9000, using: &random)
            store.push(key, minutesAgo: age)
            return key
        }
        let known = Set((0..<10).map { _ in push() })
        var told = try await store.evaluate()
        var arrived: Set<ErrorKey> = []
        for step in 0..<200 {
            switch Int.random(in: 0..<12, using: &random) {
            case 0: store.flush()
            case 1: try store.restart()
            case 2: store.hasTime.toggle()
            case 3: store.now += Int64.random(in: 0...600, using: &random) * ErrorSimulation.minute
            case 4: store.erasures = "\(step)"
            case 5...7: told += try await store.evaluate()
            default: arrived.insert(push())
            }
        }
        store.hasTime = true
        told += try await store.run(minutes: 62).joined()
        #expect(told.map(\.sighting.latest.key).sorted() == arrived.subtracting(known).sorted())
    }

    @Test(arguments: SeededRandom.seeds(150))
    func `masks, deletes, undos and clock steps neither swallow nor repeat an error`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        // The variant that an error had when it was pushed.
        func origin(_ key: ErrorKey) -> String {
            key.fingerprint == "f" ? key.variant : key.fingerprint
        }
        for number in 0..<5 { store.push(key(number), minutesAgo: 1000 * number) }
        let known = Set(store.lines.map(\.key.variant))
        var told = try await store.evaluate().map { origin($0.sighting.latest.key) }
        var backup = store.lines
        var arrived: Set<String> = []
        // After a delete, or a mask of all that was announced, the original would be new by right.
        var retired: Set<ErrorKey> = []
        // Since the last complete reading. A restart may repeat an error of several lines whose
        // mask the rule has not learned yet (decision 0079).
        var recent = (masked: Set<String>(), hasRestarted: false)
        var repeatable: Set<String> = []
        for _ in 0..<150 {
            let key = key(.random(in: 0..<30, using: &random))
            let isSettled = known.contains(key.variant) || told.contains(key.variant)
            switch Int.random(in: 0..<20, using: &random) {
            case 0: store.flush()
            case 1:
                try store.restart()
                recent.hasRestarted = true
            case 2: store.hasTime.toggle()
            case 3:
                store.now += Int64.random(in: -2000...2000, using: &random) * ErrorSimulation.minute
            case 4, 5:
                if !isSettled { retired.insert(key) }
                if store.lines.count(where: { origin($0.key) == key.variant }) > 1 {
                    recent.masked.insert(key.variant)
                }
                store.redact(isPending: .random(using: &random)) { $0.key == key }
            case 6 where isSettled:
                retired.insert(key)
                store.delete { origin($0.key) == key.variant }
            case 7:
                try store.undo(to: backup)
                recent.hasRestarted = true
            case 8...12:
                told += try await store.evaluate().map { origin($0.sighting.latest.key) }
                if store.hasTime { recent = ([], false) }
                guard Int.random(in: 0..<4, using: &random) == 0 else { break }
                // A line that is restored before the rule has seen it counts as history.
                backup = store.lines.filter { known.union(told).contains(origin($0.key)) }
            case 13... where !retired.contains(key):
                store.push(key, minutesAgo: .random(in: -5...9000, using: &random))
                arrived.insert(key.variant)
            default: break
            }
            if recent.hasRestarted { repeatable.formUnion(recent.masked) }
        }
        store.hasTime = true
        told += try await store.run(minutes: 62).joined().map { origin($0.sighting.latest.key) }
        let new = arrived.subtracting(known)
        #expect(new.isSubset(of: told))
        #expect(
            told.filter { !repeatable.contains($0) }.sorted()
                == new.subtracting(repeatable).sorted())
    }

    @Test(arguments: [false, true])
    func `a mask of one line announces nothing, and a late error beside it is announced`(
        isPending: Bool
    ) async throws {
        for age in [30, 20, 10] { store.push(key(1), minutesAgo: age) }
        try await store.evaluate()
        store.push(key(2), minutesAgo: 25)
        store.redact(isPending: isPending) { $0.number == 2 }
        let told = try await store.run(minutes: 3).joined().map(\.sighting.latest.key)
        #expect(told == [key(2)])
    }

    @Test func `an undo announces no error that the rule has never seen`() async throws {
        for number in 1...3 { store.push(key(number), minutesAgo: 1440 * number) }
        let backup = store.lines
        store.delete { _ in true }
        try await store.evaluate()
        store.push(key(4), minutesAgo: 2000)
        try store.undo(to: backup)
        store.push(key(5), minutesAgo: 3000)
        store.hasTime = false
        let told = try await store.run(minutes: 20).joined().map(\.sighting.latest.key)
        #expect(told.sorted() == [key(4), key(5)].sorted())
    }

    @Test func `deleted lines that are imported again announce nothing`() async throws {
        for number in 1...2 { store.push(key(number), minutesAgo: 60) }
        try await store.evaluate()
        let deleted = store.lines
        store.delete { _ in true }
        try await store.evaluate()
        #expect(store.ledger?.records.isEmpty == true)
        store.lines = [deleted[0]]
        store.push(key(2))
        try store.restart()
        #expect(try await store.evaluate().map(\.sighting.latest.key) == [key(2)])
    }

    @Test func `an upgrade from 0.7.0 announces only what has arrived`() async throws {
        for number in 1...3 { store.push(key(number), minutesAgo: 10) }
        store.redact { $0.number == 1 }
        try await store.evaluate()
        store.push(key(2))
        store.push(key(4), minutesAgo: 20)
        try store.upgrade()
        let told = try await store.run(minutes: 3).joined().map(\.sighting.latest.key)
        #expect(told == [key(4)])
    }

    @Test func `a clock that was a year ahead delays no digest`() async throws {
        try await store.evaluate()
        store.now += 365 * UTCDay.nanoseconds
        store.push(key(0))
        try await store.evaluate()
        store.now -= 365 * UTCDay.nanoseconds
        let digests = try await store.run(minutes: 5) { store.push(key($0 + 1)) }
        #expect(digests.count == 5)
    }

    @Test(.slow) func `an error that follows a flood is announced at once`() async throws {
        try await store.evaluate()
        for number in 100..<12_000 { store.push(key(number), count: 2) }
        try await store.evaluate()
        store.push(key(1))
        #expect(try await store.evaluate().contains { $0.sighting.latest.key == key(1) })
    }

    @Test(arguments: [3, 300]) func `a restart reads only the days that have changed`(days: Int)
        async throws
    {
        for day in 1...days { store.push(key(day), minutesAgo: day * 1440) }
        store.flush()
        try await store.evaluate()
        store.push(key(0), minutesAgo: 2 * 1440)
        store.flush()
        try store.restart()
        store.linesRead = 0
        #expect(try await store.evaluate().count == 1)
        #expect(store.linesRead == 2)
    }

    @Test func `what arrives while a large store is learned is announced afterwards`() async throws
    {
        for day in 1...5 { store.push(key(day), minutesAgo: day * 1440) }
        store.flush()
        store.hasTime = false
        try await store.evaluate()
        store.push(key(5))
        store.push(key(6))
        store.push(key(7), minutesAgo: 7000)
        try await store.evaluate()
        try store.restart()
        let told = try await store.run(minutes: 20).joined().map(\.sighting.latest.key)
        #expect(told.sorted() == [key(6), key(7)].sorted())
    }

    @Test func `separate bugs do not wait, even after an outage`() async throws {
        try await store.evaluate()
        for number in 100..<130 { store.push(key(number)) }
        #expect(try await store.evaluate().count == 30)
        let digests = try await store.run(minutes: 13) { store.push(key($0)) }
        #expect(digests.count == 13)
    }

    @Test func `a trickle is batched, and does not delay an outage`() async throws {
        try await store.evaluate()
        let digests = try await store.run(minutes: 120) { minute in
            for number in 0..<3 { store.push(key(3 * minute + number)) }
        }
        #expect(digests.count <= 12)
        store.push(key(1000), count: 5)
        #expect(try await store.evaluate().count + digests.joined().count == 361)
    }

    @Test func `an ever-changing message floods neither the chat nor the records`() async throws {
        try await store.evaluate()
        let digests = try await store.run(minutes: 200) { minute in
            var changing = key(0)
            changing.variant = "0123456789a\(10_000 + minute)"
            store.push(changing)
        }
        #expect(digests.count <= 6)
        #expect(try #require(store.ledger).records.count <= 16)
    }

    @Test func `an import makes one digest`() async throws {
        try await store.evaluate()
        let digests = try await store.run(minutes: 12) { minute in
            guard minute < 10 else { return }
            store.push(key(minute), minutesAgo: 9000 - 600 * minute)
            store.push(key(100), minutesAgo: 8700 - 600 * minute)
        }
        #expect(digests.map(\.count) == [11])
    }

    @Test func `evicted errors are not announced when their lines are read again`() async throws {
        for number in 0..<2100 { store.push(key(number)) }
        try await store.evaluate()
        #expect(store.ledger?.records.count == ErrorLedger.recordsPerSourceMax)
        try store.restart()
        #expect(try await store.evaluate().isEmpty)
    }

    @Test func `a record goes within a day of its last line`() async throws {
        store.push(key(1), minutesAgo: 10)
        store.push(key(2), minutesAgo: 10)
        try await store.evaluate()
        store.lines.removeFirst()
        store.now += UTCDay.nanoseconds
        try await store.evaluate()
        #expect(store.ledger?.records.map(\.id.variant) == [key(2).variant])
    }

    @Test(arguments: [false, true])
    func `an age rule neither announces nor forgets the errors that it masks`(restarts: Bool)
        async throws
    {
        store.push(key(1), minutesAgo: 2000)
        try await store.evaluate()
        store.maskedBefore = store.now - UTCDay.nanoseconds
        store.push(key(2), minutesAgo: 2000)
        store.mask { _ in true }
        if restarts { try store.restart() }
        let told = try await store.run(minutes: 2).joined().map(\.sighting.latest.key)
        #expect(told == [ErrorSimulation.masked(key(2))])
        store.now += UTCDay.nanoseconds
        try await store.evaluate()
        store.push(key(1))
        #expect(try await store.evaluate().isEmpty)
    }

    @Test func `each resolution has one return`() async throws {
        store.push(key(1))
        try await store.evaluate()
        for _ in 0..<2 {
            store.resolutions[key(1)] = store.now
            let digests = try await store.run(minutes: 3) { _ in store.push(key(1)) }
            #expect(digests.joined().map(\.kind) == [.returned])
        }
    }

    @Test(arguments: [(4, 2, 30), (10, 1, 10), (10, 20, 120), (90, 0, 5)])
    func `a surge is announced once`(normalMinutes: Int, usual: Int, surging: Int) async throws {
        try await store.evaluate()
        store.push(key(1))
        let digests = try await store.run(minutes: normalMinutes + 75) {
            store.push(key(1), count: $0 < normalMinutes ? usual : surging)
        }
        #expect(digests.joined().map(\.kind) == [.new, .surging])
    }

    @Test func `a new error that stays frequent is no surge`() async throws {
        try await store.evaluate()
        let digests = try await store.run(minutes: 40) {
            store.push(key(1), count: $0 == 0 ? 1 : 100)
        }
        #expect(digests.joined().map(\.kind) == [.new])
    }

    @Test(arguments: [60, 1380, 1440, 1500, 3 * 1440 + 400, 7 * 1440])
    func `a job that fails as usual is no surge`(periodMinutes: Int) async throws {
        store.push(key(1), count: 100, minutesAgo: periodMinutes)
        try await store.evaluate()
        store.push(key(1), count: 150)
        #expect(try await store.evaluate().isEmpty)
        store.push(key(1), count: 1000)
        #expect(try await store.evaluate().map(\.kind) == [.surging])
    }
}
