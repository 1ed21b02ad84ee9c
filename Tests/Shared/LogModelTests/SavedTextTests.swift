import LogModel
import Testing

@Suite struct SavedTextTests {
    private static let text = "größe: 1\nname: 日本 🙂\n"

    private static func utf16(_ text: String, isBig: Bool) -> [UInt8] {
        ("\u{FEFF}" + text).utf16.flatMap { isBig ? [UInt8($0 >> 8), UInt8($0 & 0xFF)] : [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    @Test func `UTF-8 and UTF-16 are read, with their marks taken off`() throws {
        for text in ["", "a", Self.text] {
            for bytes in [
                Array(text.utf8), [0xEF, 0xBB, 0xBF] + Array(text.utf8), Self.utf16(text, isBig: false), Self.utf16(text, isBig: true),
            ] {
                #expect(try SavedText.decode(bytes) == text)
            }
        }
    }

    @Test(
        arguments: [
            ([0x61, 0x0A, 0x67, 0x72, 0xF6, 0xDF, 0x0A], "line 2 is not valid UTF-8"),
            ([0x61, 0x00, 0x62, 0x00], "contains NUL bytes"),
            ([0xFF, 0xFE, 0x61], "is invalid UTF-16"),
            ([0xFF, 0xFE, 0x00, 0xD8, 0x61, 0x00], "is invalid UTF-16"),
        ] as [([UInt8], String)])
    func `what would come out garbled is refused`(bytes: [UInt8], words: String) {
        #expect {
            try SavedText.decode(bytes)
        } throws: { "\($0)".contains(words) }
    }
}
