import TestSupport

/// Composed lines of several shapes: logfmt, JSON, free text, with case, accents, escape codes and bytes that are no text.
enum RandomLines {
    static let words = [
        "timeout", "Timeout", "REFUSED", "refused", "error", "ERROR", "ok", "cart", "checkout", "user", "café", "ſtore", "\u{212A}ey",
        "10.0.0.7",
        "fe80::1", "a.b", "[x]", "", "0", "42", "3.5s", "12KB", "x=1", "level=warn", "\u{1B}[31mred\u{1B}[0m", "aaa", "aab", "end", "超时",
    ]

    static func word(_ random: inout SeededRandom) -> String { words.randomElement(using: &random)! }

    static func line(_ random: inout SeededRandom) -> [UInt8] {
        switch Int.random(in: 0..<8, using: &random) {
        case 6: return pairs(&random).map { "\($0.0)=\($0.1)" }.joined(separator: " ").bytes
        case 7: return ("{" + pairs(&random).map { #""\#($0.0)":"\#($0.1)""# }.joined(separator: ",") + (random.oneIn(5) ? "" : "}")).bytes
        case 0:
            return Array(
                #"{"level":"\#(word(&random))","code":\#(Int.random(in: 0...600, using: &random)),"took":"\#(word(&random))"}"#.utf8)
        case 1:
            return Array(
                "level=\(word(&random)) code=\(Int.random(in: 0...600, using: &random)) took=\(word(&random)) msg=\"\(word(&random))\"".utf8
            )
        case 2: return (0..<Int.random(in: 0...12, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
        default: return Array((0..<Int.random(in: 0...7, using: &random)).map { _ in word(&random) }.joined(separator: " ").utf8)
        }
    }

    /// Few names, so that they come again and clash with those of streams; values that are numbers, sizes or durations, or nearly.
    private static func pairs(_ random: inout SeededRandom) -> [(String, String)] {
        (0..<Int.random(in: 1...6, using: &random)).map { _ in
            (
                ["level", "code", "app", "app_extracted", "level_extracted", "trace", "took"].randomElement(using: &random)!,
                ["1_000", "1e400", "7", "-3", "oops", "4ms", "2KB", "", "5m", "0x10"].randomElement(using: &random)!
            )
        }
    }

    /// Streams with entries whose times ascend; `unique`: no two entries of all have the same time.
    static func snapshot(_ random: inout SeededRandom, unique: Bool) -> MemorySnapshot {
        var time: Int64 = 0
        var streams: [([String: String], [MemorySnapshot.Entry])] = []
        for number in 0..<Int.random(in: 1...4, using: &random) {
            var entries: [MemorySnapshot.Entry] = []
            for _ in 0..<Int.random(in: 0...80, using: &random) {
                // Times of the streams interleave: each has its own rest modulo 8.
                time =
                    unique
                    ? (time / 8 + Int64.random(in: 1...3, using: &random)) * 8 + Int64(number) : Int64.random(in: 0...300, using: &random)
                let metadata = random.oneIn(3) ? ["trace": "\(Int.random(in: 0...3, using: &random))"] : [:]
                entries.append(MemorySnapshot.Entry(time * 1_000_000, line(&random), metadata))
            }
            if unique { time = Int64.random(in: 0...20, using: &random) }
            var labels = ["app": ["a", "b", "c", "d"][number]]
            if random.oneIn(2) { labels["level"] = word(&random).isEmpty ? "none" : "some" }
            streams.append((labels, entries))
        }
        return MemorySnapshot(streams, rowsPerUnit: Int.random(in: 1...50, using: &random), sources: Int.random(in: 1...3, using: &random))
    }
}

extension String {
    fileprivate var bytes: [UInt8] { Array(utf8) }
}
