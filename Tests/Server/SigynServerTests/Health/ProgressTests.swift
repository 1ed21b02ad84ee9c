import LogModel
import LokiAPI
import Rules
import Testing

@testable import SigynServer

/// Two nodes of a cluster. Times are seconds from an arbitrary start.
private struct World {
    var nodes = [ProgressTable(), ProgressTable()]
    var client: Int64 = 1
    private var streams: Set<Labels> = []

    static func time(_ seconds: Int) -> Timestamp {
        Int64(1_700_000_000 + seconds) * .nanosecondsPerSecond
    }

    static func seconds(_ time: Timestamp) -> Int {
        Int((time - self.time(0)) / .nanosecondsPerSecond)
    }

    /// The digits of a name tell the streams of a service apart.
    static func labels(_ name: String) -> Labels {
        Labels([Label("name", name), Label("service_name", name.filter(\.isLetter))])
    }

    /// The push has one line at the start of the range, and `count` lines at its end.
    mutating func push(
        _ name: String, _ lines: ClosedRange<Int>? = nil, count: Int = 1, at now: Int, node: Int = 0
    ) {
        let lines = lines ?? now...now
        let times = TimeRange(
            start: Self.time(lines.lowerBound), end: Self.time(lines.upperBound) + 1)
        streams.insert(Self.labels(name))
        var ages = LineAges()
        ages.add(Self.time(now) - times.start)
        for _ in 0..<count { ages.add(Self.time(now) - Self.time(lines.upperBound)) }
        let pushed = (StreamKey(Self.labels(name)), times, ages)
        nodes[node].store([pushed], from: client, tenant: "a", at: Self.time(now))
    }

    mutating func reject(_ name: String, _ reason: RejectionReason, at now: Int) {
        nodes[0].reject(
            [Self.labels(name)], for: reason, from: client, tenant: "a", at: Self.time(now))
    }

    mutating func restart(_ down: ClosedRange<Int>) throws {
        let (start, end) = (Self.time(down.lowerBound), Self.time(down.upperBound))
        let saved = nodes[0].checkpoint(at: start)
        nodes[0] = ProgressTable()
        for (tenant, progress) in saved {
            let read = try TenantProgress(JSONValue(parsing: progress.json.text))
            #expect(read == progress)
            nodes[0].restore(read, tenant: tenant)
        }
        nodes[0].outages.record(Outage(cause: .downtime, start: start, end: end))
    }

    func evidence(at now: Int) -> SourceEvidence {
        func assessment(_ keys: [StreamKey]?) -> ProgressAssessment {
            var sum = TenantProgress()
            for node in nodes { sum.merge(node.progress(of: "a", keys: keys)) }
            let range = 120 * Timestamp.nanosecondsPerSecond
            return ProgressAssessment(
                sum, windows: .init(shortest: range, lookback: range), now: Self.time(now))
        }
        if assessment(nil).timeOfInterest == nil { return assessment(nil).evidence(for: []) }
        let all = Array(streams.union(nodes[0].progress(of: "a").unstored))
        return assessment(all.map { StreamKey($0) }).evidence(for: all)
    }

    /// Until when the streams with a backlog are complete.
    func owed(at now: Int) -> [String: Int] {
        let pairs = evidence(at: now).backlogs.map {
            ($0.stream?["name"] ?? "any", Self.seconds($0.completeUntil))
        }
        return Dictionary(pairs, uniquingKeysWith: min)
    }

    func werePunctual(_ name: String, since: Int) -> Bool {
        let keys = [StreamKey(Self.labels(name))]
        var sum = TenantProgress()
        for node in nodes { sum.merge(node.progress(of: "a", keys: keys)) }
        return sum.werePunctual(keys, since: Self.time(since))
    }

    func lateness(at now: Int) -> [Int64] {
        evidence(at: now).late.map { $0.lateness / .nanosecondsPerSecond }
    }
}

@Suite struct ProgressTests {
    private var world = World()

    @Test mutating func `one late line on any node makes only its stream unpunctual`() {
        for now in [0, 100, 200] {
            for name in ["shop", "cart"] { world.push(name, at: now) }
        }
        world.push("shop", 50...150, count: 100, at: 150, node: 1)
        #expect(!world.werePunctual("shop", since: 140) && world.werePunctual("shop", since: 300))
        #expect(world.werePunctual("cart", since: 140))
        #expect(!world.werePunctual("unknown", since: 140))
    }

    @Test mutating func `each stream owes its lines until it has caught up`() throws {
        for name in ["shop1", "shop2", "dead"] { world.push(name, at: 0) }
        #expect(world.evidence(at: 5) == SourceEvidence())
        try world.restart(10...610)
        #expect(world.owed(at: 611) == ["shop1": 8, "shop2": 8, "dead": 8])
        world.push("shop1", 10...300, at: 620)
        #expect(world.owed(at: 621)["shop1"] == 300)
        world.push("shop1", 300...622, at: 622)
        #expect(world.owed(at: 623) == ["shop2": 8, "dead": 8])
        #expect(world.lateness(at: 623).isEmpty)
        #expect(world.owed(at: 900) == ["dead": 8])
        #expect(world.owed(at: 1000).isEmpty)
    }

    @Test mutating func `a second restart forgets no backlog`() throws {
        world.push("shop", at: 0)
        try world.restart(10...610)
        try world.restart(620...621)
        #expect(world.owed(at: 800) == ["shop": 8])
    }

    @Test mutating func `a backlog is owed for as long as it drains`() throws {
        try world.restart(0...3000)
        for step in 0..<600 { world.push("shop", step * 4...step * 4 + 4, at: 3000 + 2 * step) }
        #expect(world.owed(at: 4200) == ["shop": 2400])
        #expect(world.lateness(at: 4200).isEmpty)
    }

    @Test mutating func `a client may send current lines before its backlog`() throws {
        try world.restart(0...200)
        world.push("shop", at: 201)
        #expect(world.evidence(at: 202).holes.count == 1)
        world.push("shop", 0...90, at: 203)
        #expect(world.owed(at: 204) == ["shop": 90])
        world.push("shop", 90...200, at: 230, node: 1)
        #expect(world.owed(at: 231).isEmpty)
        #expect(world.evidence(at: 231).holes.isEmpty)
    }

    @Test mutating func `a push that has hung does not vouch for the time before it`() throws {
        try world.restart(0...200)
        world.push("shop", 150...150, at: 200)
        #expect(world.evidence(at: 201).holes.count == 1)
    }

    @Test(arguments: [RejectionReason.quota, .unavailable, .blocked, .rateLimited, .overloaded])
    mutating func `lasting rejections concern all streams`(reason: RejectionReason) {
        for name in ["shop", "cart"] { world.push(name, at: 0) }
        for now in [10, 11, 13, 17, 25, 41] { world.reject("shop", reason, at: now) }
        #expect(world.owed(at: 60) == ["any": 8])
        world.push("shop", 10...70, at: 70, node: reason == .quota ? 1 : 0)
        #expect(world.owed(at: 71) == ["cart": 8])
    }

    @Test(arguments: [0, 1])
    mutating func `a rejection whose retry is stored is no gap`(node: Int) {
        world.push("shop", at: 0)
        for now in stride(from: 10, to: 100, by: 5) {
            world.reject("batch", .rateLimited, at: now)
            #expect(Array(world.owed(at: now).keys) == ["batch"])
            world.push("batch", now...now, at: now + 1, node: node)
            #expect(world.owed(at: now + 2).isEmpty)
        }
    }

    @Test mutating func `a limit on streams concerns only those that wait behind it`() {
        world.push("elsewhere", at: 0)
        world.client = 2
        world.push("queued", at: 0)
        for now in 10...100 {
            world.reject("new", .streamLimit, at: now)
            if now < 50 { world.push("shop", at: now) }
            world.reject("shop", .lineTooLong, at: now)
        }
        #expect(world.owed(at: 101) == ["new": 8, "queued": 8])
    }

    @Test(arguments: [(1, 480), (300, 40), (60, 900)])
    mutating func `lateness is measured, and survives a restart`(pause: Int, delay: Int) throws {
        for now in stride(from: 0, through: 1800, by: pause) {
            world.push("cdn", now - delay - pause...now - delay, at: now)
            if now > 0 { #expect(world.lateness(at: now) == [Int64(pause + delay)]) }
        }
        try world.restart(1801...4000)
        #expect(world.lateness(at: 4001) == [Int64(pause + delay)])
        #expect(world.lateness(at: 6000).isEmpty)
    }

    @Test mutating func `a straggler or a backfill does not make a stream late`() {
        for now in 0..<600 {
            world.push("shop", (now % 400 == 1 ? now - 900 : now)...now, at: now)
            if now < 50 { world.push("old", now * 60 - 9000...now * 60 - 8940, at: now) }
            #expect(world.lateness(at: now).isEmpty)
        }
    }

    @Test(arguments: [(20, []), (2, [600])] as [(Int, [Int64])])
    mutating func `regular old lines make a stream late only if they are a tenth`(
        count: Int, lateness: [Int64]
    ) {
        for now in 0..<600 {
            world.push("shop", (now % 2 == 0 ? now - 600 : now)...now, count: count, at: now)
        }
        #expect(world.lateness(at: 600) == lateness)
    }

    @Test mutating func `a corrected clock ends lateness`() {
        for now in 0..<1000 { world.push("shop", now - 90...now - 90, at: now) }
        #expect(world.lateness(at: 1000) == [90])
        for now in 1000..<1130 { world.push("shop", at: now) }
        #expect(world.lateness(at: 1130).isEmpty)
    }

    @Test(arguments: [70, 540, 40_000_000])
    mutating func `nothing is owed after the server's clock was ahead`(lead: Int) {
        for now in [0, 1, lead + 2, lead + 4, lead + 6, 7, 8] {
            world.nodes[0].noteAwake(at: World.time(now))
            world.push("shop", now % lead...now % lead, at: now)
        }
        #expect(world.evidence(at: 9) == SourceEvidence())
    }

    @Test mutating func `a peer whose clock is ahead makes no rule wait`() {
        world.nodes[1].noteAwake(at: World.time(0))
        world.nodes[1].noteAwake(at: World.time(540))
        for now in 0..<30 { world.push("shop", now...now, at: now + 540, node: 1) }
        #expect(world.evidence(at: 30) == SourceEvidence())
    }

    @Test mutating func `streams are bounded, expire, and are saved without labels`() {
        for number in 0..<12_000 {
            world.push("pod\(number)", -60...0, at: 0)
            world.reject("new\(number)", .streamLimit, at: 0)
        }
        let keys = (0..<12_000).map { StreamKey(World.labels("pod\($0)")) }
        #expect(world.nodes[0].progress(of: "a", keys: keys).streams.count == 9000)
        let saved = world.nodes[0].checkpoint(at: World.time(1))["a"]
        #expect(saved?.streams.count == 200)
        #expect(saved?.unstored == [])
        let later = world.nodes[0].checkpoint(at: World.time(20_000))["a"]
        #expect(later == nil)
    }
}
