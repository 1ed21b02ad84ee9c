import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogStorage

@Suite struct MovedColumnsTests {
    private static let rows = 900

    private static func value(_ kind: String, _ row: Int) -> String {
        let clock = "10:\(10 + row / 50):\(10 + row % 50).057"
        return switch kind {
        case "words": ["info", "warn", "error"][row % 3]
        case "few numbers": "\(row / 5)"
        case "integers": "\(row * 37 - 500)"
        case "digits": "00\(1000 + row)"
        case "decimals": "\(row).\(row % 13)"
        case "hex": String(0xA000_0000_0000 + row * 7919, radix: 16)
        case "shared ids": "abcdefabcdef" + String(0xA000_0000_0000 + row / 3, radix: 16)
        case "times": "2026-01-15T\(clock)Z"
        case "clock": clock
        case "address": "10.\(row % 2).\(row):u\(row * 3)"
        case "path": "/a/\(row)"
        default: kind
        }
    }

    @Test(arguments: [
        ("a", "a", "Constant"), ("a", "b", "Dictionary"), ("", "words", "Dictionary"), ("words", "words", "Dictionary"),
        ("shared ids", "shared ids", "Dictionary"), ("few numbers", "few numbers", "Integers"), ("integers", "integers", "Integers"),
        ("digits", "digits", "Digits"), ("decimals", "decimals", "Decimals"), ("hex", "hex", "Hex"), ("times", "times", "Times"),
        ("clock", "clock", "Clock"), ("address", "address", "Shape"), ("integers", "decimals", "Decimals"),
        ("address", "path", "Strings"), ("times", "clock", "Strings"),
    ])
    func `two columns become one`(first: String, second: String, form: String) throws {
        var (moved, lines, times) = (MovedRows(), [[UInt8]](), [Timestamp]())
        for kind in [first, second] {
            let rows = lines.count..<lines.count + Self.rows
            lines += rows.map { Array(#"{"v":"\#(Self.value(kind, $0))"}"#.utf8) }
            times += rows.map { 1_768_471_200_000_000_000 + Int64($0) * 1_000_000_007 }
            moved.append(0..<Self.rows, of: try ColumnSample(Array(lines[rows]), times: Array(times[rows]))?.block())
        }
        let sample = try #require(try ColumnSample(lines, times: times, moved: moved))
        #expect(sample.encoded.isMoved)
        #expect(sample.encoded.index.columns.map { "\(type(of: $0.form))" } == [form + "Form"])
        #expect(try sample.lines() == lines)
    }

    @Test(
        arguments: ["words", "integers", "digits", "decimals", "hex", "shared ids", "times", "clock", "address"], [nil, "something else"])
    func `a column with one other value is not taken`(kind: String, other: String?) throws {
        let times = (0..<Self.rows).map { Timestamp($0) }
        var texts = (0..<Self.rows).map { Self.value(kind, $0) }
        func block() throws -> ColumnBlock {
            try #require(try ColumnSample(texts.map { Array(#"{"v":"\#($0)"}"#.utf8) }, times: times)).block()
        }
        let old = try block()
        texts[500] = other ?? texts[504]
        let new = try block()
        var (moved, layout) = (MovedRows(), BlockLayout())
        moved.append(0..<Self.rows, of: old)
        let codes = moved.codes(&layout)
        let values = try moved.values(layout, codes: #require(codes), lineBytes: 1 << 20)[0]
        let verdicts = try [old, new].map { try values.stand(in: MovedValues.Source(0, of: $0), times: times) }
        #expect(verdicts == [true, false])
        withExtendedLifetime((old, new)) {}
    }
}
