import LogCatalog
import LogModel
import Synchronization
import TestSupport
import Testing

@testable import SharedCatalog

@Suite struct JournalCatalogTests {
    private static func segment(_ id: UInt64, _ tenant: String = "t") -> SegmentRecord {
        SegmentRecord(
            id: id, tenant: tenant, order: id, level: 0, firstTime: Int64(id) * 10, lastTime: Int64(id) * 10 + 9, rows: 7, streams: 2,
            rawBytes: 900,
            storedBytes: 300, tailOffset: 200, place: id.isMultiple(of: 3) ? .init(object: id - 1, offset: 64, objectBytes: 700) : nil)
    }

    private static func change(
        adding: [UInt64] = [], removing: [UInt64] = [], log: UInt64? = nil, edit: (inout CatalogChange) -> Void = { _ in }
    ) -> CatalogChange {
        var change = CatalogChange(adding: adding.map { segment($0) }, removing: removing, flushedLog: log)
        edit(&change)
        return change
    }

    /// A server on a disk of its own, which remembers its numbers.
    private final class Server {
        var numbers: [UInt64] = []
        var catalog: JournalCatalog?

        @discardableResult
        func start(_ place: (journal: any Journal, bytes: any NamedBytes)) throws -> JournalCatalog {
            let opened = try JournalCatalog.open(place.journal, place.bytes, clock: .system)
            var numbers = numbers
            try opened.begin(about: "test", continuing: numbers) { numbers = $0 }
            self.numbers = numbers
            catalog = opened
            return opened
        }
    }

    @Test(.needs(.servers), arguments: Places.allCases)
    func `a conditional change of a rule group is refused after another node's change, and can be repeated`(place: Places) throws {
        let place = try place.make()
        let first = try Server().start(place)
        let second = try Server().start(place)
        let key = RuleGroupRecord.Key(tenant: "t", namespace: "n", name: "g")
        func change(from old: String, to new: String) -> RuleChange {
            var change = RuleChange()
            change.putting = [RuleGroupRecord(key, body: new, changed: 1)]
            change.expecting[key] = old
            return change
        }
        #expect(first.commit(change(from: "", to: "a")) == .done)
        #expect(first.commit(change(from: "", to: "a")) == .done)
        #expect(second.commit(change(from: "", to: "b")) == .refused(.changedConcurrently))
        #expect(second.commit(change(from: "a", to: "b")) == .done)
        #expect(try first.rules().groups.map(\.body) == ["b"])
    }

    @Test(.needs(.servers), arguments: Places.allCases)
    func `what is committed is there for the next server, whole or not at all`(place: Places) throws {
        let place = try place.make()
        let server = Server()
        let catalog = try server.start(place)
        #expect(
            try catalog.load()
                == {
                    var state = CatalogState()
                    (state.nextSegment, state.number, state.node, state.nextNode) = (100_000_001, 1, 1, 2)
                    return state
                }())
        #expect(catalog.commit(Self.change(adding: [1, 2, 3], log: 5)) == .done)
        #expect(catalog.commit(Self.change(adding: [4], removing: [1, 2])) == .done)
        let deletion = DeleteRecord(id: "d", tenant: "t", query: "{a=\"ü\"}", start: 1, end: 2, created: 3)
        #expect(
            catalog.commit(
                Self.change {
                    $0.puttingDeletes = [deletion]
                    $0.seeking = [9]
                }) == .done)
        for wrong in [Self.change(adding: [5], removing: [1]), Self.change(adding: [6, 4])] {
            guard case .refused = catalog.commit(wrong) else {
                Issue.record("it does not fit")
                continue
            }
        }
        var rules = RuleChange()
        let key = RuleGroupRecord.Key(tenant: "t", namespace: "n", name: "g")
        rules.putting = [RuleGroupRecord(key, body: "name: g\n", changed: 4)]
        rules.remembering[key] = "{}"
        #expect(catalog.commit(rules) == .done)

        let again = try server.start(place)
        let state = try again.load()
        #expect(state.segments == [Self.segment(3), Self.segment(4)])
        #expect(state.deletes == [deletion] && state.flushedLog == 5 && state.sought == [9] && state.nextSegment == 200_000_001)
        #expect(
            try again.rules()
                == {
                    var state = RuleState()
                    state.groups = rules.putting
                    state.memories = rules.remembering
                    return state
                }())
        // The former run is over.
        guard case .refused = catalog.commit(Self.change(adding: [7])) else {
            Issue.record("a run that is over changes nothing")
            return
        }
        #expect(try again.load().segments.count == 2)
    }

    @Test(.needs(.servers), arguments: Places.allCases)
    func `servers know each other, and how far their logs are`(place: Places) throws {
        let place = try place.make()
        let (first, second) = (Server(), Server())
        let catalog = try first.start(place)
        #expect(catalog.commit(Self.change(adding: [1], log: 3)) == .done)
        let other = try JournalCatalog.open(place.journal, place.bytes, clock: .system)
        try other.begin(about: "other", address: "10.0.0.2:3101")
        var state = try other.load()
        // What lies in the bucket without a name is judged by how far logs were: a new one does not begin anew.
        #expect(state.flushedLog == 3 && state.segments.count == 1 && state.node == 2)
        #expect(state.others == [OtherServer(node: 1, address: "", flushedLog: 3, keepsLog: true)])
        #expect(try other.load(after: state.number) == nil)
        #expect(catalog.commit(Self.change(adding: [2], log: 7)) == .done)
        #expect(try other.load(after: state.number)?.others.map(\.flushedLog) == [7])
        // On its own disk a server goes on, with its log.
        #expect(try first.start(place).load().flushedLog == 7)
        state = try other.load()
        #expect(state.others.map(\.node) == [3])
        // The log of a server that is dead, taken over: by one, and once.
        var change = Self.change(adding: [200_000_001])
        change.takenLog = .init(of: 3, from: 7, to: 9)
        #expect(other.commit(change) == .done)
        #expect(try change.isIn(other.load()) && other.load().others.isEmpty)
        change.adding[0].id += 1
        guard case .refused = other.commit(change) else {
            Issue.record("it is over already")
            return
        }
        #expect(try first.catalog?.load().node == 0)
        // A lost disk.
        try second.start(place)
        try other.forget(second.numbers[0])
        #expect(try other.load().others.isEmpty)
        try other.end()
    }

    @Test(.needs(.servers), arguments: Places.allCases)
    func `signs of life are kept, the last of each`(place: Places) throws {
        let (journal, _) = try place.make()
        for (node, text) in [(1, "a"), (2, "b"), (1, "c"), (12, "d")] { try journal.beat(UInt64(node), text) }
        #expect(try journal.beats() == [1: "c", 2: "b", 12: "d"])
        try journal.forgetBeat(of: 2)
        #expect(try journal.beats() == [1: "c", 12: "d"])
        #expect(try journal.entries(behind: 0).isEmpty)
    }

    /// Against the catalog of tests: uploads that fail, answers that are lost, objects that stay empty.
    @Test(.slow, arguments: SeededRandom.seeds(12, byDefault: [1, 2]))
    func `whatever happens to calls, all know the same`(seed: UInt64) throws {
        struct Luck { var random: SeededRandom, isOn = false }
        let luck = Mutex(Luck(random: SeededRandom(seed: seed)))
        let bytes = MemoryBytes { name in
            luck.withLock { luck in
                guard luck.isOn, luck.random.oneIn(6) else { return nil }
                // Only an entry can be empty: everything else is written again, or checked.
                let isEntry = name.hasPrefix("catalog/journal/")
                return [.fails, .answerIsLost, isEntry ? .leavesNothing : .fails].randomElement(using: &luck.random)
            }
        }
        let place = (journal: BucketJournal(bytes), bytes: bytes)
        let server = Server()
        var catalog = try server.start(place)
        let oracle = MemoryCatalog()
        var random = SeededRandom(seed: seed &+ 1000)
        var log: UInt64 = 0
        for step in 1...1500 {
            luck.withLock { $0.isOn = true }
            let known = try oracle.load().segments.map(\.id)
            var change = CatalogChange()
            if known.count < 5 || random.oneIn(2) {
                log += 1
                change = Self.change(adding: [UInt64(step) * 4, UInt64(step) * 4 + 1], log: log)
            } else {
                change = Self.change(adding: [UInt64(step) * 4], removing: Array(known.shuffled(using: &random).prefix(3)))
            }
            // Larger than what a table takes.
            if random.oneIn(100) { change.adding[0].tenant = String(repeating: "x", count: 150_000) }
            var isThere = false
            switch catalog.commit(change) {
            case .done: isThere = true
            case .refused: break
            case .unknown:
                while true {
                    guard let state = try? catalog.load() else { continue }
                    isThere = change.isIn(state)
                    break
                }
            }
            if isThere { #expect(oracle.commit(change) == .done, "seed \(seed), step \(step)") }
            if random.oneIn(300) {
                luck.withLock { $0.isOn = false }
                catalog = try server.start(place)
            }
        }
        luck.withLock { $0.isOn = false }
        let expected = try oracle.load()
        let known = try catalog.load()
        catalog = try server.start(place)
        for state in [known, try catalog.load()] {
            #expect(state.segments == expected.segments && state.flushedLog == expected.flushedLog, "seed \(seed)")
        }
        // What nobody needs is gone, whatever had failed before.
        for id in 1...1100 { #expect(catalog.commit(Self.change(adding: [UInt64(id) * 100_000])) == .done) }
        #expect(try bytes.list("catalog/journal/").count < 1100, "seed \(seed)")
        #expect(try bytes.list("catalog/checkpoints/").count == 2, "seed \(seed)")
    }

    @Test(.needs(.servers), arguments: Places.allCases)
    func `who has slept while entries were removed reads the newest state`(place: Places) throws {
        let place = try place.make()
        let catalog = try JournalCatalog.open(place.journal, place.bytes, clock: .system, checkpointsEvery: 8)
        try catalog.begin(about: "test")
        let sleeper = try JournalCatalog.open(place.journal, place.bytes, clock: .system)
        let number = sleeper.state.number
        #expect(try sleeper.load(after: number) == nil)
        for id in 1...30 { #expect(catalog.commit(Self.change(adding: [UInt64(id)])) == .done) }
        #expect(try place.journal.entries(behind: number).isEmpty)
        #expect(try sleeper.load().segments.count == 30)
        #expect(catalog.commit(Self.change(adding: [31])) == .done)
        #expect(try sleeper.load().segments.count == 31)
    }

    @Test func `a move that was cut off is made again, and takes nobody else's place`() throws {
        let bytes = MemoryBytes()
        let journal = BucketJournal(bytes)
        func move(_ ids: ClosedRange<UInt64>) throws {
            var state = CatalogState()
            state.segments = SegmentIndex(ids.map { Self.segment($0) })
            try JournalCatalog.found(journal, bytes, clock: .system, with: JournalState(state, rules: RuleState()))
        }
        try move(1...3)
        try move(1...3)
        #expect(throws: CatalogError.self) { try move(1...4) }
        let catalog = try JournalCatalog.open(journal, bytes, clock: .system)
        #expect(try catalog.load().segments.count == 3)
        try catalog.closeForGood()
        try move(1...4)
        try move(1...4)
        #expect(try JournalCatalog.open(journal, bytes, clock: .system).load().segments.count == 4)
    }

    @Test func `parts of a catalog are no catalog`() throws {
        let bytes = MemoryBytes()
        let place = (journal: BucketJournal(bytes), bytes: bytes)
        try Server().start(place)
        try bytes.delete("catalog/pointer.json")
        let refusal = #expect(throws: CatalogError.self) { try Server().start(place) }
        #expect(refusal?.kind == .corrupt && refusal?.message.contains("lost its pointer") == true)
    }

    @Test func `an entry reads back as it was, and a later version is refused`() throws {
        var entry = JournalEntry(id: 0xFFFF_0000_0000_0001, at: "2026-11-26T11:00:03Z", what: "say \"ü\"\n")
        (entry.node, entry.sequence, entry.end, entry.isClosing) = (12, 340, 11, true)
        entry.begin = .init(node: 15, about: "host (1.0)", address: "10.0.0.1:3101", keepsLog: true, continues: 14)
        entry.log = .init(of: 12, from: 2981, to: .max)
        (entry.adding, entry.removing, entry.seeking) = ([Self.segment(9), Self.segment(10)], [1, .max], [3])
        entry.puttingDeletes = [DeleteRecord(id: "d", tenant: "t", query: "{}", start: .min, end: .max, created: 0, state: .processed)]
        entry.removingDeletes = ["e"]
        let key = RuleGroupRecord.Key(tenant: "t", namespace: "n", name: "g")
        entry.rules.putting = [RuleGroupRecord(key, body: "b", changed: 1)]
        (entry.rules.removing, entry.rules.remembering) = ([key], [key: "m"])
        #expect(try JournalEntry(parsing: entry.text, number: 1) == entry)
        for cut in 0..<entry.text.count {
            let error = #expect(throws: CatalogError.self) { try JournalEntry(parsing: Array(entry.text[..<cut]), number: 1) }
            #expect(error?.kind == .corrupt)
        }
        let later = ChecksummedJSON.encode(.members([("v", .number("\(FormatLevel.current.rawValue + 1)"))]))
        let error = #expect(throws: CatalogError.self) { try JournalEntry(parsing: later, number: 1) }
        #expect(error?.kind == .incompatible)
    }

    @Test func `a state reads back as it was, and damage is seen`() throws {
        var catalog = CatalogState()
        catalog.segments = SegmentIndex((1...50).map { Self.segment($0) })
        catalog.sought = [77]
        var state = JournalState(catalog, rules: RuleState())
        state.number = 4608
        state.nodes[12] = .init(sequence: 3, log: 4, address: "c:1", keepsLog: true, about: "a", since: "b")
        let packed = try Checkpoint.encode(state)
        #expect(try Checkpoint.decode(packed, Checkpoint.name(4608)) == state)
        for at in packed.indices.dropFirst(10) {
            var damaged = packed
            damaged[at] ^= 0x10
            #expect((try? Checkpoint.decode(damaged, Checkpoint.name(4608))) ?? state == state, "byte \(at)")
        }
    }
}
