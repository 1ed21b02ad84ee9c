import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogColumns
@testable import LogScan
@testable import LogSegments
@testable import LogStorage

/// Each form of a column: chosen for the values it is made for, true to every byte, and never a trap on damage.
@Suite struct ColumnFormTests {
    /// What the values are called, and the values of 40 rows, the time of row n being 2026-01-15T00:00:00Z and n seconds.
    struct Kind: CustomTestStringConvertible, Sendable {
        var form: String
        var value: @Sendable (Int) -> String

        var testDescription: String { form + " " + value(7) }
    }

    static let kinds: [Kind] = [
        Kind(form: "constant") { _ in "7" },
        Kind(form: "strings") { String(repeating: ["q", "wy", "z"][$0 % 3], count: $0 + 1) },
        Kind(form: "dictionary") { ["GET /1", "", "PUT /2"][$0 % 3] },
        Kind(form: "integers") { "\(($0 - 20) * 1_000_003)" },
        Kind(form: "integers") { "\($0 == 0 ? "-999999999999999999" : "\($0)")" },
        Kind(form: "digits") { "00\($0 + 10)" },
        Kind(form: "decimals") { "\($0 - 20).\($0 % 7)0\($0)" },
        Kind(form: "hex") { n in String(0x1234_5678_9ABC_DEF0 &+ UInt64(n) &* 0x1111_1111_1111, radix: 16) },
        Kind(form: "hex") { n in "A" + String(0x9ABC_DEF0 &+ UInt64(n) &* 0x1111_111, radix: 16).uppercased() },
        Kind(form: "times") { "2026-01-15T00:00:\($0 < 10 ? "0" : "")\($0).25Z" },
        Kind(form: "times") { "2026-01-15T00:01:\($0 < 10 ? "0" : "")\($0)" },
        Kind(form: "clock") { "23:59:\(59 - $0).000" },
        Kind(form: "shape") { "10.\($0).0.\($0 * 5):\(80 + $0 * 1000)" },
        Kind(form: "shape") { "user\($0 + 1000)x" },
        // What only looks like a number.
        Kind(form: "strings") { ["01", "+1", "-0", "1.", ".5", "1e3", "0x1F", "-0.0"][$0 % 8] + String(repeating: "z", count: $0) },
    ]

    private static func sample(_ kind: Kind) throws -> ColumnSample {
        let start: Timestamp = 1_768_435_200_000_000_000
        return try #require(
            try ColumnSample(
                (0..<40).map { Array("v=\"\(kind.value($0))\" end".utf8) }, times: (0..<40).map { start + Int64($0) * 1_000_000_000 }))
    }

    /// `integers` of an ``IntegersForm``.
    private static func name(_ column: Column) -> String {
        String(describing: type(of: column.form)).replacing("Form", with: "").lowercased()
    }

    @Test func `forms stand at their numbers`() {
        for (place, form) in ColumnForms.all.enumerated() { #expect(Int(form.number) == place) }
    }

    @Test func `ids kept once are no dictionary before version 4`() throws {
        let ids = (0..<300).map { String(0x9E37_79B9_7F4A_7C15 &* UInt64($0 + 1) | 1 << 63, radix: 16) + "0000" }
        let sample = try #require(try ColumnSample((0..<1200).map { Array("id=\(ids[$0 / 4]) x".utf8) }, times: Array(0..<1200)))
        var bytes: [UInt8] = []
        sample.encoded.index.columns[0].encode(&bytes)
        func read(_ version: UInt32) throws -> Column {
            try bytes.withBytes { (bytes) throws(FormatError) in
                var reader = ByteReader(bytes)
                return try Column.decode(&reader, Column.Head(version: version, count: 1200))
            }
        }
        #expect(try read(4).form is DictionaryForm)
        #expect(throws: FormatError.self) { try read(3) }
    }

    @Test(arguments: kinds) func `values choose their form and come back`(kind: Kind) throws {
        let sample = try Self.sample(kind)
        #expect(sample.encoded.index.columns.map(Self.name) == [kind.form])
        #expect(try sample.lines() == (0..<40).map { Array("v=\"\(kind.value($0))\" end".utf8) })
        let stamp = sample.encoded.index.columns[0].stamp
        #expect(stamp.shortest <= (0..<40).map { kind.value($0).utf8.count }.min()!)
        #expect(stamp.longest >= (0..<40).map { kind.value($0).utf8.count }.max()!)
        #expect((0..<40).allSatisfy { kind.value($0).utf8.allSatisfy { stamp.classes.admits($0, folded: false) } })
    }

    @Test(arguments: kinds) func `a damaged index or frame is an error or other lines, never a trap`(kind: Kind) throws {
        Self.damage(try Self.sample(kind))
    }

    private static func damage(_ sample: ColumnSample) {
        var head: [UInt8] = []
        sample.encoded.index.encode(&head)
        for at in 0..<head.count {
            #expect(throws: FormatError.self, "cut to \(at)") {
                try Self.lines(sample, head: Array(head[..<at]), stored: sample.encoded.stored)
            }
            for bit in 0..<8 {
                var damaged = head
                damaged[at] ^= 1 << UInt8(bit)
                _ = try? Self.lines(sample, head: damaged, stored: sample.encoded.stored)
            }
        }
        for at in sample.encoded.stored.indices {
            #expect(throws: FormatError.self) { try Self.lines(sample, head: head, stored: Array(sample.encoded.stored[..<at])) }
            var damaged = sample.encoded.stored
            damaged[at] ^= 0x41
            _ = try? Self.lines(sample, head: head, stored: damaged)
        }
    }

    /// All lines, and what a search makes of them.
    private static func lines(_ sample: ColumnSample, head: [UInt8], stored: [UInt8]) throws -> [UInt8] {
        let templates = sample.index.templates
        let index = try head.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(bytes)
            let index = try BlockIndex.decode(
                &reader, rows: sample.times.count, known: sample.table, filterBytes: sample.filters.count, version: SegmentFormat.version
            )
            guard reader.atEnd else { throw FormatError(.invalid("bytes behind the index"), at: reader.offset) }
            return index
        }
        let known = ColumnIndex(templates: templates, block: index)
        let needle = LineNeedle(folding: Array("1A".utf8))
        _ = try known.proof(0, filters: sample.filters)?.ruledOut(by: [LineCondition(.needle(needle), isExact: true)])
        let block = try ColumnBlock(
            index, templates: templates, frames: ColumnSample.frames(index, stored: stored, sample.zstd), times: sample.times)
        var batch = LogBatch()
        batch.timestamps = sample.times
        var request = ScanRequest(matching: try LabelMatching([]), time: .all)
        request.predicate = RowPredicate([LineCondition(.needle(needle), isExact: true)])
        var search = ColumnSearch(block: block, filters: sample.filters, lineBytes: sample.lineBytes, map: known.map)
        try search.apply(request, .none, to: &batch)
        var lines: [UInt8] = []
        var ends: [UInt32] = []
        try block.render(nil, bytesMax: sample.lineBytes, into: &lines, ends: &ends)
        return lines
    }

    @Test func `ids that rows share are kept once, by their digits`() throws {
        // 300 ids, each of four rows.
        let ids = (0..<300).map { number in
            (1...3).map { String(0x9E37_79B9_7F4A_7C15 &* UInt64(number * 3 + $0) | 1 << 63, radix: 16) }.joined()
        }
        let lines = (0..<1200).map { Array("trace=\(ids[$0 / 4]) end".utf8) }
        let sample = try #require(try ColumnSample(lines, times: Array(0..<1200)))
        #expect(sample.encoded.index.columns.map(Self.name) == ["dictionary"] && sample.encoded.stored.count < 300 * 24 + 600)
        #expect(try sample.lines() == lines)
    }

    /// JSON objects whose keys are optional and in any order.
    static func irregular(_ random: inout SeededRandom, count: Int) -> [[UInt8]] {
        (0..<count).map { row in
            let pairs = (0..<8).filter { _ in !random.oneIn(3) }.map { key in
                key == 7
                    ? #""in":{"n":\#(row),"list":[1,"]"]}"#
                    : key % 2 == 0 ? #""k\#(key)":"A1\"\#(row % 5)""# : #""k\#(key)": \#(row * key)"#
            }
            return Array(("{" + pairs.shuffled(using: &random).joined(separator: ",") + (row % 17 == 0 ? "" : "}")).utf8)
        }
    }

    @Test func `irregular JSON gets a column for each key, and damage to it never traps`() throws {
        var random = SeededRandom(seed: 1)
        let lines = Self.irregular(&random, count: 60)
        let sample = try #require(try ColumnSample(lines, times: Array(0..<60)))
        let form = try #require(sample.encoded.index.columns.lazy.compactMap { $0.form as? FieldsForm }.first)
        #expect(form.fields.indices.map { KeyPaths(encoded: form.paths)[$0] }.contains([Array("in".utf8), Array("n".utf8)]))
        #expect(try sample.lines() == lines)
        Self.damage(sample)
    }

    @Test(arguments: [(1, 6000), (30, 200)])
    func `long keys are not repeated for each member below them`(depth: Int, keyBytes: Int) throws {
        var random = SeededRandom(seed: 1)
        let opening = String(repeating: "{\"\(String(repeating: "p", count: keyBytes))\":", count: depth)
        let members = (0..<600).map { "\"k\($0)\":1" }.joined(separator: ",")
        let long = Array((opening + "{" + members + String(repeating: "}", count: depth + 1)).utf8)
        let lines = Self.irregular(&random, count: 600) + Array(repeating: long, count: 5)
        let sample = try #require(try ColumnSample(lines, times: Array(0..<605)))
        let form = try #require(sample.encoded.index.columns.lazy.compactMap { $0.form as? FieldsForm }.first)
        #expect(form.paths.bytes.count < long.count)
        #expect(try sample.lines() == lines)
    }

    @Test func `a word among base64 values is ruled out without reading them`() throws {
        var random = SeededRandom(seed: 1)
        let alphabet = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+/".utf8)
        var lines = (0..<40).map { _ in Array("data=\"".utf8) + (0..<2000).map { _ in alphabet.randomElement(using: &random)! } + [34] }
        lines[7].insert(contentsOf: "deadbeefcafe".utf8, at: 900)
        let sample = try #require(try ColumnSample(lines, times: Array(0..<40)))
        #expect(sample.encoded.index.columns.map(Self.name) == ["blobs"] && sample.filters.count < 2000)
        #expect(try sample.lines() == lines)
        func isRuledOut(_ text: some Sequence<UInt8>) throws -> Bool {
            try sample.index.proof(0, filters: sample.filters)?.ruledOut(by: [
                LineCondition(.needle(LineNeedle(Array(text))), isExact: true)
            ]) != nil
        }
        #expect(try isRuledOut("connectionrefused".utf8) && !isRuledOut("deadbeefcafe".utf8))
        for start in stride(from: 0, to: 1900, by: 7) { #expect(try !isRuledOut(lines[start % 40][start..<start + 40])) }
    }

    @Test func `long lines and odd ones share a block`() throws {
        var random = SeededRandom(seed: 1)
        let long = (0..<256 << 10).map { _ in UInt8.random(in: 0...255, using: &random) }
        let lines = (0..<30).map { number in
            number % 10 == 3 ? long : number % 7 == 0 ? [] : number % 5 == 0 ? [0, 13, 10] : Array("n=\(number) of 30".utf8)
        }
        let sample = try #require(try ColumnSample(lines, times: Array(0..<30)))
        #expect(try sample.lines() == lines)
    }

    @Test func `a segment of columns is covered by checksums`() throws {
        var options = StorageOptions()
        options.segments.blockEncoding = .columns
        let entries = EntrySamples.columns(
            (0..<24).map { (Int64($0), "took=\($0 * 37)ms for user=\($0 % 3) at 10.0.0.\($0) id=\(1_000_003 * $0)") })
        let (store, record) = try SegmentTests.segment([(Labels([Label("app", "a")]), entries)], options: options.segments)
        let expected = try SegmentTests.rows(store, record.objectName)
        #expect(try expected == entries.rows(Labels([Label("app", "a")])))
        let bytes = try store.open(record.objectName).read(0..<record.storedBytes)
        #expect(try SegmentReader(store, name: record.objectName, scratch: Scratch()).directory.blocks[0][.lines].codec == .columns)
        for offset in bytes.indices {
            var damaged = bytes
            damaged[offset] ^= 1 << UInt8(offset % 8)
            let (store, name) = try SegmentTests.put(damaged)
            #expect(throws: StorageError.self, "byte \(offset)") { try SegmentTests.rows(store, name) }
            let (short, shortName) = try SegmentTests.put(Array(bytes[..<offset]))
            #expect(throws: StorageError.self, "cut to \(offset)") { try SegmentTests.rows(short, shortName) }
        }
    }
}
