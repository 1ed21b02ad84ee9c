import TestSupport
import Testing

@testable import LogParsing

@Suite struct LineCutterTests {
    static func cut(_ bytes: [UInt8], encoding: TextEncoding = .utf8, max: Int = 1000, parts: [Int]) -> [(String, Int64, Int64)] {
        var cutter = LineCutter(encoding: encoding, lineBytesMax: max)
        var found: [(String, Int64, Int64)] = []
        func line(_ bytes: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64) -> Bool {
            var text: [UInt8] = []
            encoding.decode(bytes, into: &text)
            found.append((String(decoding: text, as: UTF8.self), start, end))
            return true
        }
        var at = 0
        for count in parts + [bytes.count] {
            let end = min(at + count, bytes.count)
            Array(bytes[at..<end]).withUnsafeBytes { _ = cutter.take($0, line: line) }
            at = end
        }
        cutter.flush(line: line)
        return found
    }

    @Test(arguments: SeededRandom.seeds(30))
    func `parts of any size give the same lines`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let text = Array("one\r\ntwo\n\nfour with more\nlast".utf8)
        let parts = (0..<20).map { _ in Int.random(in: 0...4, using: &random) }
        let lines = Self.cut(text, parts: parts)
        #expect(lines.map(\.0) == ["one", "two", "", "four with more", "last"])
        #expect(lines.map(\.1) == [0, 5, 9, 10, 25])
        #expect(lines.map(\.2) == [5, 9, 10, 25, 29])
    }

    @Test(arguments: [TextEncoding.utf16LittleEndian, .utf16BigEndian], 0..<8)
    func `wide text is cut at its own line feeds`(encoding: TextEncoding, first: Int) {
        // U+0A0A holds two bytes that look like line feeds.
        let text = "a\u{0A0A}b\r\nZoë\n"
        let bytes = text.utf16.flatMap { unit -> [UInt8] in
            let (high, low) = (UInt8(unit >> 8), UInt8(unit & 0xFF))
            return encoding == .utf16LittleEndian ? [low, high] : [high, low]
        }
        let lines = Self.cut(bytes, encoding: encoding, parts: [first, 3])
        #expect(lines.map(\.0) == ["a\u{0A0A}b", "Zoë"])
        #expect(lines.last?.2 == Int64(bytes.count))
    }

    @Test func `of a long line the start is kept, and positions stay exact`() {
        let lines = Self.cut(Array((String(repeating: "x", count: 5000) + "\nshort\n").utf8), max: 10, parts: [100, 100])
        #expect(lines.map(\.0) == ["xxxxxxxxxx", "short"])
        #expect(lines.map(\.1) == [0, 5001])
    }

    @Test func `a hole before a line is no text, and counts`() {
        let lines = Self.cut([UInt8](repeating: 0, count: 20) + Array("first\nsecond\n".utf8), max: 10, parts: [7, 7])
        #expect(lines.map(\.0) == ["first", "second"])
        #expect(lines.map(\.1) == [0, 26])
    }

    @Test(
        arguments: [
            ([0xEF, 0xBB, 0xBF] + Array("one\n".utf8), nil), ([0xFF, 0xFE, 0x6F, 0, 0x6E, 0, 0x65, 0, 0x0A, 0], nil),
            (Array("one\n".utf8), nil),
            ([0x6F, 0, 0x6E, 0, 0x65, 0, 0x0A, 0], .utf16LittleEndian),
        ] as [([UInt8], TextEncoding?)])
    func `the first bytes say how a text is encoded, however they come`(bytes: [UInt8], encoding: TextEncoding?) {
        for size in 1...bytes.count {
            var lines = TextLines(encoding: encoding, lineBytesMax: 100)
            var found: [String] = []
            for start in stride(from: 0, to: bytes.count, by: size) {
                Array(bytes[start..<min(start + size, bytes.count)]).withUnsafeBytes { part in
                    _ = lines.take(part) { line, _, _ in
                        found.append(String(decoding: line, as: UTF8.self))
                        return true
                    }
                }
            }
            #expect(found == ["one"] && lines.position == Int64(bytes.count) && lines.pendingBytes == 0, "parts of \(size)")
        }
    }

    @Test func `latin-1 becomes UTF-8`() {
        #expect(Self.cut([0x5A, 0x6F, 0xEB, 0x0A], encoding: .latin1, parts: []).map(\.0) == ["Zoë"])
    }
}
