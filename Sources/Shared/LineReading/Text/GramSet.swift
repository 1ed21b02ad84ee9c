import CShims

/// Finds, in one pass over a line, where one of several sequences of four bytes may begin.
///
/// It also reports other places, the more the less alike the sequences of a group are.
struct GramSet: Sendable {
    private static let gramBytes = 4
    private static let groupsMax = 8
    private static let tableBytes = 16

    private let tables: [UInt8]

    /// - Parameter groups: of sequences. A `?` in one stands for any byte, and a `#` for any digit.
    init(_ groups: [[String]]) {
        precondition(groups.count <= Self.groupsMax)
        var tables = [UInt8](repeating: 0, count: 2 * Self.gramBytes * Self.tableBytes)
        for (number, group) in groups.enumerated() {
            for gram in group {
                precondition(gram.utf8.count == Self.gramBytes)
                for (place, character) in gram.utf8.enumerated() {
                    for byte in Self.bytes(for: character) {
                        tables[2 * place * Self.tableBytes + Int(byte & 15)] |= 1 << number
                        tables[(2 * place + 1) * Self.tableBytes + Int(byte >> 4)] |= 1 << number
                    }
                }
            }
        }
        self.tables = tables
    }

    private static func bytes(for character: UInt8) -> ClosedRange<UInt8> {
        switch Unicode.Scalar(character) {
        case "?": 0...255
        case "#": UInt8(ascii: "0")...UInt8(ascii: "9")
        default: character...character
        }
    }

    /// Returns whether the test holds for one of the places. They are visited in their order.
    @inline(__always)
    func occurs(in line: UnsafeRawBufferPointer, where test: (_ start: Int) -> Bool) -> Bool {
        var start = -1
        repeat {
            start = shim_find_gram(line.baseAddress, line.count, start &+ 1, tables)
        } while start >= 0 && !test(start)
        return start >= 0
    }
}
