import LineReading
import LogModel
import TestSupport
import Testing

struct HeadlineTests {
    private static let libraryFrame =
        "  File \"/venv/site-packages/web/base.py\", line 5, in run\n    view()\n"
    private static let ownFrame =
        "  File \"/srv/shop/views.py\", line 9, in price\n    return table[key]\n"

    /// In the fixture, a line `=> HEADLINE (PLACE)` precedes each entry.
    private static func examples() throws -> [(expected: String, entry: String)] {
        try #require(EntryExamples.named("headlines.txt"))
    }

    private static func traceback(libraryFrames: Int) -> String {
        let frames = String(repeating: libraryFrame, count: libraryFrames)
        return
            "ERROR failed\nTraceback (most recent call last):\n\(frames)\(ownFrame)\(frames)KeyError: 'tée'"
    }

    private static func wrapped(_ entry: String) -> String {
        let escapes: [Character: String] = ["\\": "\\\\", "\"": "\\\"", "\n": "\\n", "\t": "\\t"]
        return
            #"{"log":"\#(entry.map { escapes[$0] ?? String($0) }.joined())\n","stream":"stderr"}"#
    }

    @Test func `an entry has the same headline however it was collected`() throws {
        for (expected, entry) in try Self.examples() {
            let forms = [
                entry, entry.replacing("\n", with: "\r\n") + "\r\n", "\u{FEFF}\n\(entry) \n\n",
                "\u{1B}[31m\(entry)\u{1B}[0m",
                Self.wrapped(entry), "web-1  | " + entry.replacing("\n", with: "\nweb-1  | "),
            ]
            for form in forms { #expect(EntrySummary(form).text == expected, "\(form)") }
        }
    }

    @Test func `metadata gives the exception`() {
        var metadata = ["exception_type": "shop.Declined", "exception_message": "no card"]
        #expect(EntrySummary("cannot pay", metadata: metadata).text == "Declined: no card")
        metadata["exception_stacktrace"] = "\tat com.shop.Cart.pay(Cart.java:12)"
        let summary = EntrySummary("cannot pay", metadata: metadata)
        #expect(summary.text == "Declined: no card (shop/Cart.java:12)")
        #expect(summary.message == "cannot pay")
    }

    @Test func `a chain has a root and an outer exception`() {
        let summary = EntrySummary(
            "a.PayException: failed\n\tat a.B.pay(B.java:1)\nCaused by: java.io.IOException: closed"
        )
        #expect(summary.exception?.type == "java.io.IOException")
        #expect(summary.outer?.text == "PayException: failed")
    }

    @Test func `a frame of PHP has the function that contains its line`() throws {
        let example = try #require(Self.examples().first { $0.entry.contains("__callStatic") })
        #expect(EntrySummary(example.entry).frame?.function == #"App\Cart->pay"#)
    }

    @Test func `an outline has every line of the decoded trace`() {
        let trace = Self.traceback(libraryFrames: 1)
        let parts = TracePart.outline(of: Self.wrapped(trace))
        #expect(parts.map(\.kind) == [.text, .library, .application, .library, .exception])
        #expect(parts.map(\.text).joined(separator: "\n") == trace)
        #expect(parts.compactMap(\.frame?.source) == ["view()", "return table[key]", "view()"])
        #expect(TracePart.outline(of: "ERROR cannot pay").isEmpty)
    }

    @Test(arguments: [60, 300, 2000]) func `a shortened trace keeps its exception`(bytesMax: Int) {
        let trace = Self.traceback(libraryFrames: 500)
        for entry in [trace, Self.wrapped(trace)] {
            let short = ShortEntry.text(of: entry, bytesMax: bytesMax)
            #expect(short.hasPrefix("KeyError: 'tée' (shop/views.py:9)"))
            #expect(short.contains("return table[key]") == (bytesMax >= 300))
            #expect(short.utf8.count <= bytesMax)
        }
    }

    @Test func `another shortened entry keeps its ends and its message`() {
        let padding = String(repeating: "é", count: 500)
        #expect(ShortEntry.text(of: "fits", bytesMax: 4) == "fits")
        #expect(ShortEntry.text(of: "start \(padding) end", bytesMax: 18) == "start éé… end")
        let entry = #"{"a":"\#(padding)","msg":"cannot pay","b":"\#(padding)"}"#
        #expect(ShortEntry.text(of: entry, bytesMax: 200).hasPrefix("cannot pay\n{\"a\""))
    }

    @Test func `a repeated header may end at any byte`() {
        for length in 290...310 {
            let line = Array((String(repeating: "w", count: length) + " | text").utf8)
            let end = line.withUnsafeBytes { LinePrefix($0)?.end }
            #expect(end == (length <= 298 ? length + 3 : nil))
        }
    }

    /// Searches that start again at each repetition would make these hang.
    @Test(arguments: [
        "[", "a.BError: x ---> ", "Caused by: a.BError:\n", " at a.php:1", "at a.B.c(B.java:1)\n",
    ])
    func `a long repetition has a short headline`(piece: String) {
        let entry = String(repeating: piece, count: (256 << 10) / piece.utf8.count)
        #expect((1...500).contains(EntrySummary(entry).headline.utf8.count))
    }

    @Test(arguments: SeededRandom.seeds(10))
    func `a damaged entry has a valid headline, whatever came before`(seed: UInt64) throws {
        let entries = try Self.examples().map { Array($0.entry.utf8) }
        var random = SeededRandom(seed: seed)
        var reused = EntryReader()
        for var entry in entries {
            for _ in 0..<4 {
                let other = try #require(entries.randomElement(using: &random))
                let piece =
                    random.oneIn(4)
                    ? [UInt8.random(in: 0...255, using: &random)]
                    : other[Self.range(in: other, &random)]
                entry.replaceSubrange(Self.range(in: entry, &random), with: piece)
                var fresh = EntryReader()
                entry.withUnsafeBytes { fresh.read($0) }
                entry.withUnsafeBytes { reused.read($0) }
                #expect(EntrySummary(reused) == EntrySummary(fresh))
                let isValid = fresh.headline.withUnsafeBytes { UTF8Text.isValid($0) }
                #expect(isValid && fresh.headline.count <= 500 && !fresh.headline.contains(0x0A))
                let bytesMax = Int.random(in: 0...entry.count, using: &random)
                let short = ShortEntry.text(
                    of: String(decoding: entry, as: UTF8.self), bytesMax: bytesMax)
                #expect(short.utf8.count <= bytesMax)
            }
        }
    }

    private static func range(in bytes: [UInt8], _ random: inout SeededRandom) -> Range<Int> {
        let start = Int.random(in: 0...bytes.count, using: &random)
        let length = Int.random(in: 0...(random.oneIn(4) ? bytes.count : 8), using: &random)
        return start..<min(bytes.count, start + length)
    }
}
