import LineReading
import LogModel
import TestSupport
import Testing

@Suite struct StartPhraseTests {
    private static let phrases = [
        "listening on :8", "listening at /", "starting server", "startup complete",
        "booting sidekiq",
        "application in production environment", "ready to accept", "ready to handle",
        "start worker processes", "ready version=", "server started", "server running",
        "server is running", "application started", "running on http",
    ]

    private func occurs(in line: String) -> Bool {
        Array(line.utf8).withUnsafeBytes(StartPhrase.occurs)
    }

    @Test(arguments: [
        ("Started ShopApplication in 2.41 seconds", true), ("Starting shop v1.4.2", true),
        ("starting shop version 12.0", true), ("Starting Shop 3.1 using Java", true),
        (#"Started GET "/" for 10.0.0.1"#, false), ("starting job 17", false),
        ("started  in 3", false), ("starting ", false), ("", false),
        (#""GET /?q=listening on HTTP/1.1" 200"#, false),
        ("[GIN-debug] Listening and serving HTTP on :8080", true),
        ("user 5 is listening on spotify", false),
        ("Is the server running on that host?", false),
    ])
    func `a start is told from other lines with its words`(line: String, isStart: Bool) {
        #expect(occurs(in: line) == isStart)
    }

    @Test(arguments: SeededRandom.seeds(3))
    func `a phrase is found at any place and in any case, and no part of it is`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        for phrase in Self.phrases {
            for padding in 0..<20 {
                let letters = phrase.map { random.oneIn(2) ? $0.uppercased() : String($0) }
                let before = String(repeating: "-", count: padding)
                #expect(occurs(in: before + letters.joined()), "\(phrase) at \(padding)")
                #expect(!occurs(in: before + letters.dropLast().joined()))
                #expect(!occurs(in: before + letters.dropFirst().joined()))
            }
        }
    }
}
