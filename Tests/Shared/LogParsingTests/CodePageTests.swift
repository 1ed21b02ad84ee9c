import Testing

@testable import LogParsing

@Suite struct CodePageTests {
    @Test(
        arguments: [
            ("windows-1252", [0x80, 0x20, 0xFC], "€ ü"), ("cp932", [0x93, 0xFA, 0x96, 0x7B, 0x5C], "日本\\"),
            ("gbk", [0xD6, 0xD0, 0xCE, 0xC4], "中文"), ("big5", [0xA4, 0xA4, 0xA4, 0xE5], "中文"), ("euc-kr", [0xC7, 0xD1, 0xB1, 0xDB], "한글"),
            // Bytes that stand for nothing, a character that is torn off.
            ("windows-1252", [0x61, 0x81, 0x62], "a\u{FFFD}b"), ("cp932", [0x61, 0x93], "a\u{FFFD}"),
        ] as [(String, [UInt8], String)])
    func `a code page becomes UTF-8, line by line`(name: String, bytes: [UInt8], text: String) throws {
        let encoding = try #require(TextEncoding(name))
        let lines = LineCutterTests.cut(bytes + [0x0D, 0x0A] + bytes + [0x0A], encoding: encoding, parts: [1, 2, 1])
        #expect(lines.map(\.0) == [text, text])
        #expect(lines.last?.2 == Int64(2 * bytes.count + 3))
    }

    /// Lines could not be cut in these.
    @Test(arguments: ["klingon", "utf-32", "ebcdic-us", ""]) func `what is no code page is refused`(name: String) {
        #expect(TextEncoding(name) == nil)
    }
}
