import Testing

@testable import LogColumns
@testable import LogStorage

@Suite struct LineBufferTests {
    /// Digits are written eight at a time where there is room for it.
    @Test(arguments: [1, 3, 8, 9, 18], [-1, 0, 7, 8]) func `digits end where the room does`(width: Int, spare: Int) {
        for number in (0...18).flatMap({ [DigitText.power($0) - 1, DigitText.power($0), .max / DigitText.power($0)] }) {
            let expected = Array(repeatElement(UInt8(ascii: "0"), count: max(0, width - "\(number)".count))) + "\(number)".utf8
            var bytes = [UInt8](repeating: 0xFF, count: 64)
            let count = bytes.withUnsafeMutableBufferPointer { bytes -> Int? in
                var out = LineBuffer(bytes.baseAddress!, capacity: expected.count + spare)
                return out.append(digits: number, width: width) ? out.count : nil
            }
            #expect(count.map { Array(bytes[..<$0]) } == (spare < 0 ? nil : expected))
            #expect(bytes[(expected.count + spare)...].allSatisfy { $0 == 0xFF })
        }
    }

    @Test(
        arguments: [
            (0, 1, "0.0"), (0, 6, "0.000000"), (40, 3, "0.040"), (1000, 3, "1.000"), (9_999_999, 1, "999999.9"), (1_234_567, 6, "1.234567"),
        ] as [(UInt64, Int, String)])
    func `a point stands among seven digits`(number: UInt64, scale: Int, text: String) {
        let written = String(unsafeUninitializedCapacity: 16) { bytes in
            var out = LineBuffer(bytes.baseAddress!, capacity: text.utf8.count)
            return out.append(sevenDigits: number, scale: scale) ? out.count : 0
        }
        #expect(written == text)
    }
}
