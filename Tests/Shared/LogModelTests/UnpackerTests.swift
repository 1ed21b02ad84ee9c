import TestSupport
import Testing

@testable import LogModel

@Suite struct UnpackerTests {
    private static func packed(_ packing: Packing) throws -> [UInt8] { try #require(PackedText.bytes[packing.rawValue]) }

    private static func unpack(_ bytes: [UInt8], _ packing: Packing, part: Int) throws -> String {
        let unpacker = Unpacker(packing, partBytes: 7)
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: part) {
            _ = try Array(bytes[start..<min(start + part, bytes.count)]).withUnsafeBytes { bytes in
                try unpacker.take(bytes) {
                    text.append(contentsOf: $0)
                    return true
                }
            }
        }
        try unpacker.end()
        return String(decoding: text, as: UTF8.self)
    }

    @Test(arguments: Packing.allCases, [1, 2, 3, 17, 1000])
    func `members one after another make one text`(packing: Packing, part: Int) throws {
        let one = try Self.packed(packing)
        #expect(Packing(one) == packing)
        #expect(try Self.unpack(one + one + [0, 0, 0, 0], packing, part: part) == PackedText.text + PackedText.text)
    }

    @Test(arguments: Packing.allCases) func `a cut anywhere is seen`(packing: Packing) throws {
        let bytes = try Self.packed(packing)
        for count in 1..<bytes.count {
            #expect(throws: Unpacker.Damage.self, "\(count)") { try Self.unpack(Array(bytes[..<count]), packing, part: 8) }
        }
    }

    @Test(arguments: Packing.allCases) func `a flipped bit is an error, or changes nothing`(packing: Packing) throws {
        let bytes = try Self.packed(packing)
        // Of gzip's head nothing is checked.
        for at in (packing == .gzip ? 10 : 0)..<bytes.count {
            var damaged = bytes
            damaged[at] ^= 1
            let text = try? Self.unpack(damaged, packing, part: 8)
            #expect(text == nil || text == PackedText.text, "byte \(at)")
        }
    }

    @Test(arguments: [("BZh9 is a line", false), ("BZh", true), ("B", true), ("Bus", false), ("", true), ("(x", false), ("(", true)])
    func `few bytes may still become a packed file`(head: String, may: Bool) {
        #expect(Packing.mayBegin(Array(head.utf8)) == may)
        #expect(Packing(head.utf8) == nil)
    }
}
