import LogModel
import Testing

@Suite struct Base64Tests {
    @Test(
        arguments: [
            ([], ""), ([0x66], "Zg=="), ([0x66, 0x6F], "Zm8="), ([0x66, 0x6F, 0x6F], "Zm9v"), ([0xFF, 0xFE, 0xFD, 0], "//79AA=="),
        ] as [([UInt8], String)])
    func `base64 goes both ways`(bytes: [UInt8], text: String) {
        #expect(Base64.encoded(bytes) == text)
        #expect(Base64.decoded(text.utf8) == bytes)
        #expect(Base64.decoded(text.utf8.filter { $0 != UInt8(ascii: "=") }) == bytes)
    }

    @Test func `the alphabet of URLs is read, and nothing else`() {
        #expect(Base64.decoded("__79AA".utf8) == [0xFF, 0xFE, 0xFD, 0])
        for text in ["A", "Zg===", "Z=g=", "Zm9v\n", "Zm 9", "é"] { #expect(Base64.decoded(text.utf8) == nil, "\(text)") }
    }
}
