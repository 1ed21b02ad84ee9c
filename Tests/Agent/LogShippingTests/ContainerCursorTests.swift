import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

@Suite struct ContainerCursorTests {
    @Test func `every message is read once across restarts, although times go back`() throws {
        let config = try Configuration.read("targets: [{url: http://h}]\nsources: [{type: stdin, detect: false}]")
        let delivery = try Delivery([], world: Listener().world, metrics: Metrics())
        var random = SeededRandom(seed: 1)
        for _ in 0..<100 {
            let seconds = (0..<30).map { 10 + $0 / 2 + Int.random(in: 0...3, using: &random) }
            var flow = SourceFlow(config.sources[0], delivery: delivery, limits: config.batch, lineBytesMax: 100, isStopping: { false })
            var lines: [String] = []
            flow.show = { lines.append(String(decoding: $0.line, as: UTF8.self)) }
            var cursor = ContainerCursor()
            for written in (0..<8).map({ _ in Int.random(in: 1...30, using: &random) }).sorted() + [30] {
                let log = ContainerLog("id", slot: 1, at: cursor, lineBytesMax: 100)
                log.labels = [Fields(), Fields()]
                let since = Int(log.resume() / .nanosecondsPerSecond)
                // The daemon sends everything from the first message that is not before `since`.
                let response = (0..<written).drop { seconds[$0] < since }.map { "1970-01-01T00:00:\(seconds[$0])Z \($0)\n" }
                log.take(Array(response.joined().utf8), &flow)
                log.commit(Reached(position: .max))
                cursor = log.stored
            }
            #expect(lines == (0..<30).map(String.init), "\(seconds)")
        }
    }
}
