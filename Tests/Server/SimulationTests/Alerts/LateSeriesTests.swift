import LogModel
import TestSupport
import Testing

@testable import Rules

/// Recording rules over late lines, and the rules that read their series.
@Suite struct LateSeriesTests {
    private typealias Service = UndecidedWorld.Service

    private static let lines = #"sum by (service_name) (count_over_time({job="app"} [2m]))"#
    private static let errors =
        #"sum by (service_name) (count_over_time({job="app"} |= "502" [2m]))"#
    private static let recordErrors = "rules:\n- {record: errors, expr: '\(errors)'}\n"
    private static let recordAll = """
        \(recordErrors)- {record: total, expr: 'sum(\(lines)) or vector(0)'}
        - {record: few, expr: '\(lines) < 6'}

        """

    private static func failing(_ minutes: Range<Int>) -> @Sendable (Int) -> UndecidedWorld.Mood {
        { minutes.contains($0) ? .failing : .healthy }
    }

    @Test(arguments: SeededRandom.seeds(8, byDefault: [1, 2]))
    func `late lines and restarts give the stored series of a punctual run`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
        var services = ["a", "b"].map { name in
            let first = number(2...15)
            let minutes = first..<first + number(1...6)
            let mood: UndecidedWorld.Mood = number(0...2) == 0 ? .dead : .failing
            return Service(name: name, mood: { minutes.contains($0) ? mood : .healthy })
        }
        let punctual = try UndecidedWorld(Self.recordAll, services)
        try await punctual.pass(until: 25)
        #expect(punctual.revisionCount == 0)

        for index in services.indices {
            services[index].lateness = max(0, number(-4...6))
            services[index].isMeasured = number(0...1) == 0
            let first = number(2...15)
            services[index].agentOutage = first..<first + number(0...8)
        }
        let world = try UndecidedWorld(Self.recordAll, services)
        while world.now < 35 {
            try await world.pass(until: world.now + number(3...12))
            try world.restart()
        }
        #expect(world.series(until: 25) == punctual.series(until: 25))
        for samples in world.recorded.values {
            #expect(zip(samples, samples.dropFirst()).allSatisfy { $0.time < $1.time })
        }
    }

    @Test func `lines that arrive just before a restart revise only their samples`() async throws {
        let world = try UndecidedWorld(Self.recordErrors, [Service(name: "a")])
        try await world.pass(until: 10)
        world.push(4..<5, of: Service(name: "a", mood: { _ in .failing }))
        for minute in [12, 14] {
            try world.restart()
            try await world.pass(until: minute)
        }
        #expect(Array(world.series(until: 14).values) == [["5: 3.0", "6: 3.0", "7: end"]])
        #expect(world.revisionCount == 3)
    }

    @Test(arguments: [true, false])
    func `neither a delete request nor an edit changes earlier samples`(isEdit: Bool) async throws {
        let world = try UndecidedWorld(Self.recordAll, [Service(name: "a")])
        try await world.pass(until: 10)
        let before = world.series(until: 10)
        if isEdit {
            try world.edit(Self.recordAll.replacing("[2m]", with: "[3m]"))
        } else {
            world.deleteLines()
        }
        try world.restart()
        try await world.pass(until: 14)
        #expect(!before.isEmpty && world.series(until: 10) == before)
    }

    @Test func `a rule over a recorded series waits for its late source`() async throws {
        let rules = """
            \(Self.recordErrors)- {record: lines, expr: '\(Self.lines)'}
            - {alert: Errors, expr: 'max_over_time({__metric__="errors"} | logfmt | unwrap value [2m]) > 4'}
            - {alert: Absent, expr: 'absent_over_time({__metric__="lines"} [2m])', for: 2m}
            """
        let service = Service(name: "a", lateness: 8, mood: Self.failing(10..<20))
        let world = try UndecidedWorld(rules, [service])
        try await world.pass(until: 40)
        #expect(world.incidents.map(\.name) == ["Errors a 12"])
        #expect(world.incidents.allSatisfy { $0.closedAt ?? 0 > 28 })
    }
}
