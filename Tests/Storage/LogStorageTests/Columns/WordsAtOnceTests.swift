import Testing

@testable import LogColumns
@testable import LogScan
@testable import LogStorage

/// What looks at several bytes at once, with every byte at every place.
struct WordsAtOnceTests {
    private static let text = Array("1234567890123456789012345678".utf8)

    private static func forEachChange(in range: Range<Int>, _ body: (UnsafePointer<UInt8>, _ at: Int) -> Void) {
        for at in range {
            var changed = text
            for byte in 0...UInt8.max {
                changed[at] = byte
                body(changed, at)
            }
        }
    }

    @Test(arguments: [0, 7], 1...18) func `digits are read as they are one by one`(start: Int, count: Int) {
        let range = start..<start + count
        Self.forEachChange(in: max(0, start - 1)..<range.upperBound) { text, _ in
            #expect(DigitText.number(text, range, behind: text) == DigitText.number(text, range))
        }
    }

    @Test(arguments: 0...18) func `no difference is overlooked`(count: Int) {
        Self.forEachChange(in: 0..<count + 1) { text, at in
            let isEqual = ShortBytes.areEqual(text, Self.text, count)
            #expect(isEqual == (at == count || text[at] == Self.text[at]))
        }
    }

    @Test func `the first value and the others end their words alike`() {
        Self.forEachChange(in: 1..<Self.text.count - 1) { text, at in
            let isWord = text[at] >= 0x80 || ByteClasses.table[Int(text[at])] & ByteClasses.word != 0
            let value = Array("a.".utf8) + UnsafeBufferPointer(start: text, count: Self.text.count)
            let parts = ShapeFinder.split(SlotValues(ranges: [SlotValues.range(0, value.count)]), value)?.1
            #expect(parts?.count == (isWord ? 2 : 3))
        }
    }
}
