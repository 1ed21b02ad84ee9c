import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import TestSupport
import Testing

@testable import SigynServer

extension StatsTests {
    @Test func `cached steps equal uncached ones, also in ranges that hold no whole step`()
        async throws
    {
        var random = SeededRandom(seed: 1)
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let lines = (0..<Self.seconds).map { Line(second: $0, using: &random) }
        await push(lines.enumerated().map { $1.stream(number: $0) }, harness)
        try await harness.services.store.flush()
        for round in 0..<48 {
            let step = [60, 120, 180][round % 3]
            // Coarse times let later ranges meet the cached parts of earlier ones.
            let first = 15 * Int.random(in: 0..<20, using: &random)
            let length = 15 * Int.random(in: 1...2 * step / 15, using: &random)
            let comparison = round % 4 == 0 ? " | compare 75s" : ""
            let query = "| stats count(), max(n) by time(\(step)s)" + comparison
            let range = "start=\(Self.start + first)&end=\(Self.start + first + length)"
            let target = "/sigyn/api/v1/stats?\(range)&query=\(URLEscape.escaped(query))"
            func rows(plain: String) async throws -> JSONValue? {
                let response = await harness.send(.get, target, headers: ["X-Sigyn-Plain": plain])
                return try JSONValue(parsing: response.text)["rows"]
            }
            let selected = lines.filter { (first..<first + length).contains($0.second) }
            let steps = Dictionary(grouping: selected) { (Self.start + $0.second) / step }
            let expected = steps.sorted { $0.key < $1.key }.map { Double($0.value.count) }
            let uncached = try await rows(plain: "1")
            let counts = (uncached?[0]?["points"]?.array ?? []).compactMap { numbers($0)[1] }
            #expect(counts.filter { $0 > 0 } == expected, "\(target)")
            // The second request fills the cache, and the third reads it.
            for _ in 0..<3 { #expect(try await rows(plain: "0") == uncached, "\(target)") }
        }
    }
}
