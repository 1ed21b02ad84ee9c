import LogModel
import LogScan
import TestSupport
import Testing

@testable import LogColumns

/// The summary against a search of the lines themselves.
@Suite struct SummaryTests {
    /// Blocks with their summary and an exact ID index.
    private struct Segment {
        var lines: [[[UInt8]]] = []
        private var builder = SummaryBuilder()
        private var ids: [UInt64: [Int]] = [:]
        private var bloomFilters: [UInt8] = []

        /// - Parameter isMoved: the block is made of the columns of another, as in a merge.
        mutating func add(_ texts: [String], isMoved: Bool = false) throws {
            let block = texts.map { Array($0.utf8) }
            let times = block.indices.map { 1_768_471_200_000_000_000 + Int64($0) * 1_000_000 }
            let ends = block.reduce(into: [UInt32]()) { $0.append(($0.last ?? 0) + UInt32($1.count)) }
            var moved = MovedRows()
            if isMoved { moved.append(block.indices, of: try ColumnSample(block, times: times)?.block()) }
            let encoder = ColumnBlockEncoder(zstd: Zstd(), level: 1)
            let encoded = try #require(
                encoder.encode(moved, lineBytes: block.joined().count, times: times)
                    ?? encoder.encode(lines: Array(block.joined()), ends: ends, times: times))
            builder.add(
                lines: encoded, metadata: nil, sets: try MetadataSurvey(ByteTexts(), codes: [], areColumns: false))
            for id in encoded.ids { ids[id, default: []].append(lines.count) }
            bloomFilters += encoded.keys
            lines.append(block)
        }

        /// The summary as a reader has it.
        func search() throws -> SummarySearch {
            var bytes: [UInt8] = []
            builder.finish(segmentBytes: .max).encode(&bytes)
            let summary = try bytes.withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                return try SegmentSummary.decode(&reader, blocks: lines.count, keyBytes: bloomFilters.count)
            }
            return SummarySearch(summary, blocksWithID: { ids[$0] ?? [] }, bloomFilters: { bloomFilters })
        }
    }

    private static func candidates(_ needle: LineNeedle, _ search: SummarySearch, blocks: Int) throws -> [Int] {
        var request = ScanRequest(matching: try LabelMatching([]), time: .all)
        request.predicate = RowPredicate([LineCondition(.needle(needle), isExact: true)])
        return try SummaryProbe(request).map { try search.candidates(for: $0, among: Array(0..<blocks)) } ?? Array(0..<blocks)
    }

    private static func text(_ count: Int, of alphabet: String, _ random: inout SeededRandom) -> String {
        String((0..<count).compactMap { _ in alphabet.randomElement(using: &random) })
    }

    private static let kinds = 21

    private static func value(_ kind: Int, _ random: inout SeededRandom) -> String {
        func hex(_ count: Int) -> String { text(count, of: "0123456789abcdef", &random) }
        func octet() -> Int { Int.random(in: 0...255, using: &random) }
        switch kind {
        case 0: return hex(32)
        case 1: return hex(16).uppercased()
        case 2: return [8, 4, 4, 4, 12].map(hex).joined(separator: "-")
        case 3: return "\(octet()).\(octet()).\(octet()).\(octet())"
        case 4: return "\(octet()).\(octet())"
        case 5: return "\(Int.random(in: 1_000_000_000_000...9_000_000_000_000_000, using: &random))"
        case 6: return text(Int.random(in: 0...9, using: &random), of: "segfault kS\u{17F}\u{212A}", &random)
        case 7: return hex(Int.random(in: 1...40, using: &random))
        case 8: return text(130, of: "ABCDEFGHJKLMNPQRSTabcdefghijkmnpqrst0123456789+/", &random)
        case 9: return ["cafe0123456789abcdef01", "10.0.0.1", "up"][Int.random(in: 0...2, using: &random)]
        case 10: return "\(octet())ms"
        case 11: return "u\(Int.random(in: 0...9_999_999, using: &random))"
        case 12:
            return ["ORD-", "task_", "tas\u{212A}", "-"][Int.random(in: 0...3, using: &random)] + text(octet() % 22, of: "01", &random)
        case 13: return "\(Int.random(in: -99_999...99_999, using: &random))"
        case 14: return ["Deadlock", "deadbeef", "restarted", "re\u{17F}tarted", ""][Int.random(in: 0...4, using: &random)]
        case 15: return "unhandled\(octet() * 100)exception"
        case 16: return text(Int.random(in: 15...40, using: &random), of: "0123456789ABCDEFGHJKMSabcxyz", &random)
        case 17: return hex([12, 16, 17, 32, 33, 64, 253, 254, 255, 300][octet() % 10])
        case 18: return [#"a\u00E9\/b"#, "\u{1B}[0mİx", #"\\U0130\s"#, "ann_b@example", #"\ſ"#][octet() % 5]
        case 19: return "req-" + value(2, &random).uppercased()
        default: return text(Int.random(in: 0...14, using: &random), of: "0123..", &random)
        }
    }

    /// Lines of one form, whose constant texts often touch the values.
    private static func block(_ random: inout SeededRandom) -> [String] {
        let glue = ["", "", "", "", "abc", "seg", "9", ".", "1.", ".7.7", "0123456789abcdef0123", "-", ":80", "\u{17F}", "user_", "x12"]
        let keys = ["id", "peer", "k1.2.3.4", "deadbeefdeadbeef", "faulty", "x", "v20431"]
        let fields = keys.shuffled(using: &random).prefix(3).map { key in
            let around = (0..<2).map { _ in glue[Int.random(in: glue.indices, using: &random)] }
            return (key: key, around: around, kind: Int.random(in: 0..<kinds, using: &random), isConstant: random.oneIn(6))
        }
        let (syntax, seed) = (Int.random(in: 0..<5, using: &random), random.next())
        return (0..<(random.oneIn(6) ? 300 : 30)).map { row in
            var pairs = fields.map { field in
                var same = SeededRandom(seed: seed)
                let value = field.isConstant ? value(field.kind, &same) : value(field.kind, &random)
                return (key: field.key, value: field.around[0] + value + field.around[1])
            }
            // Keys that differ from line to line leave no template.
            if syntax == 0 { pairs.append(("extra\(row % 29)", "v")) }
            switch syntax {
            case 0, 1: return "{" + pairs.map { "\"\($0.key)\":\"\($0.value)\"" }.joined(separator: ",") + "}"
            case 2: return pairs.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
            case 3: return "{" + pairs.map { "\"\($0.key)\":X\($0.value)" }.joined(separator: ",") + "}"
            default: return "from " + pairs.map(\.value).joined(separator: " and ") + ". Done"
            }
        }
    }

    @Test(arguments: ["trace=T span=S", "order abcN of T and span S", #"{"id":N,"trace":"T","span":"S"}"#, #"msg="N S in T""#])
    func `an ID or a long number rules out other blocks, also beside wider IDs`(shape: String) throws {
        var random = SeededRandom(seed: 1)
        var segment = Segment()
        var needles: [String] = []
        for _ in 0..<8 {
            try segment.add(
                (0..<200).map { _ in
                    let (trace, span) = (Self.value(0, &random), Self.text(16, of: "0123456789abcdef", &random))
                    let number = Self.value(5, &random)
                    needles = [span, String(trace.dropFirst(5).prefix(16)), number, String(number.suffix(12))]
                    return shape.replacing("T", with: trace).replacing("S", with: span).replacing("N", with: number)
                })
        }
        let wanted = needles.prefix(shape.contains("N") ? 4 : 2)
        for needle in wanted {
            #expect(try Self.candidates(LineNeedle(Array(needle.utf8)), try segment.search(), blocks: 8) == [7], "\(needle)")
        }
    }

    @Test(arguments: SeededRandom.seeds(80)) func `no block is ruled out for a part of one of its lines`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var segment = Segment()
        for _ in 0..<2 {
            // A block can afford all keys of few distinct lines.
            let lines = Self.block(&random)
            let repeated = (0..<600).map { lines[$0 % 2] }
            try segment.add(random.oneIn(3) ? repeated : lines, isMoved: random.oneIn(2))
        }
        let search = try segment.search()
        for (number, lines) in segment.lines.enumerated() {
            for _ in 0..<150 {
                let line = lines[Int.random(in: lines.indices, using: &random)]
                let start = Int.random(in: line.indices, using: &random)
                let part = Array(line[start...].prefix(Int.random(in: 1...(random.oneIn(4) ? 300 : 40), using: &random)))
                let text = String(decoding: part, as: UTF8.self)
                let ascii = text.unicodeScalars.map { $0 == "\u{17F}" ? "s" : $0 == "\u{212A}" ? "k" : String($0) }.joined()
                let isFolded = ascii.utf8.allSatisfy { $0 < 0x80 } && random.oneIn(3)
                let needle = isFolded ? LineNeedle(folding: Array(ascii.utf8)) : LineNeedle(part)
                let found = try Self.candidates(needle, search, blocks: segment.lines.count)
                #expect(found.contains(number), "seed \(seed): \(text) in \(String(decoding: line, as: UTF8.self))")
            }
        }
    }

    @Test(arguments: ["[req-@]", "GET /v2/@?a=1", #"{"id":"@"}"#, "\u{1B}[1m@\u{1B}[0m", "@"])
    func `an ID of any kind leaves only its block, in either case and beside a digest`(shape: String) throws {
        var random = SeededRandom(seed: 1)
        var segment = Segment()
        var ids: [String] = []
        for block in 0..<4 {
            let xray = "1-69682e00-" + Self.value(0, &random).prefix(24)
            let ulid = "01J" + Self.text(23, of: "0123456789ABCDEFGHJKMNPQRSTVWXYZ", &random)
            let sequential = "0000000\(block)-0000-1000-8000-000000000000"
            ids = [Self.value(2, &random).uppercased(), sequential, Self.value(0, &random), xray, ulid, "4815\(block)623"]
            let digest = Self.value(0, &random) + Self.value(0, &random)
            try segment.add((0..<1200).map { shape.replacing("@", with: ids[$0 % ids.count]) + " " + digest }, isMoved: block == 3)
        }
        for id in ids { #expect(try Self.candidates(LineNeedle(folding: Array(id.utf8)), segment.search(), blocks: 4) == [3], "\(id)") }
    }

    @Test func `a trace ID leaves only its block among many digests, also as a part of one`() throws {
        var random = SeededRandom(seed: 1)
        var segment = Segment()
        var rows: [[String]] = []
        for _ in 0..<3 {
            rows = (0..<100).map { _ in (0..<3).map { _ in Self.value(0, &random) } }
            try segment.add(rows.map { "trace=\($0[0]) digest=\($0[1])\($0[2])" })
        }
        let digest = Array((rows[7][1] + rows[7][2]).utf8)
        for id in [Array(rows[7][0].utf8), digest] + (0...32).map({ Array(digest[$0..<$0 + 32]) }) {
            #expect(try Self.candidates(LineNeedle(id), segment.search(), blocks: 3) == [2])
        }
    }

    @Test func `other spellings and names with an underscore leave only their blocks`() throws {
        let texts = ["İ", "\u{1B}", #"\u0130"#, #"\u003c"#, #"\/"#, "order_id", "ann@ex"]
        var segment = Segment()
        for text in texts { try segment.add((0..<200).map { "line \($0) has \(text) in it" }) }
        for (number, text) in texts.enumerated() {
            #expect(try Self.candidates(LineNeedle(Array(text.utf8)), segment.search(), blocks: texts.count) == [number], "\(text)")
        }
    }

    @Test func `a short ID leaves the blocks with it or with a longer one`() throws {
        var segment = Segment()
        let planted = ["u1178815", "u11788150", "xu117881599", "u117881", "u1178816", "v1178815"]
        for (number, id) in planted.enumerated() {
            let ids = (0..<100).map { $0 == 50 ? id : "u\(2_000_000 + 977 * $0)" }
            try segment.add(ids.map { number.isMultiple(of: 2) ? #"{"user":"\#($0)"}"# : "User \($0) took 3ms" }, isMoved: number >= 4)
        }
        let search = try segment.search()
        func blocks(_ text: String) throws -> [Int] { try Self.candidates(LineNeedle(folding: Array(text.utf8)), search, blocks: 6) }
        #expect(try blocks("U1178815") == [0, 1, 2])
        #expect(try blocks("u1178815\"") == [0])
        #expect(try blocks("u117881") == [0, 1, 2, 3, 4])
        #expect(try blocks("u7654321") == [2])
        #expect(try blocks("v7654321") == [])
    }

    @Test func `a word is ruled out although the block has all of its trigrams`() throws {
        var random = SeededRandom(seed: 1)
        var segment = Segment()
        for message in ["start carving a vat, observation → done", "starvation"] {
            try segment.add((0..<200).map { _ in #"{"trace":"\#(Self.value(0, &random))","msg":"\#(message)"}"# })
        }
        #expect(try Self.candidates(LineNeedle(folding: Array("starvation".utf8)), segment.search(), blocks: 2) == [1])
    }

    @Test func `an address has its key wherever it stands in a text`() {
        func keys(_ text: String) -> [UInt64] { NeedleKeys(LineNeedle(Array(text.utf8))).addresses }
        let expected = keys("1.2.3.4")
        #expect(expected.count == 1)
        for before in 0..<100 {
            for after in 0..<20 {
                #expect(keys(String(repeating: "x", count: before) + "1.2.3.4" + String(repeating: "7", count: after)) == expected)
            }
        }
    }

    @Test func `an ID, an address and an absent word leave only the blocks that hold them`() throws {
        var random = SeededRandom(seed: 1)
        var segment = Segment()
        var wanted: [[String]] = []
        for number in 0..<6 {
            let rows = (0..<100).map { _ in [0, 2, 3].map { Self.value($0, &random) } }
            wanted.append(rows[50])
            let lines = rows.map { row in
                number.isMultiple(of: 2)
                    ? #"{"trace":"\#(row[0])","request":"\#(row[1])","peer":"\#(row[2])"}"#
                    : #"msg="retry of \#(row[0]) \#(String(repeating: "again ", count: row[2].count % 3))for \#(row[2]):443" took=3ms"#
            }
            try segment.add(lines, isMoved: number >= 4)
        }
        let search = try segment.search()
        func blocks(_ text: String) throws -> [Int] { try Self.candidates(LineNeedle(Array(text.utf8)), search, blocks: 6) }
        for (number, values) in wanted.enumerated() {
            #expect(try blocks(values[0]) == [number] && blocks(values[2]) == [number])
        }
        for absent in ["segfault", "198.51.100.77", Self.value(0, &random)] { #expect(try blocks(absent) == [], "\(absent)") }
    }
}
