import LogModel
import LogScan

/// What a ``SegmentSummary``, the ID index and the Bloom filters can be asked about a needle. It is the same for all segments.
struct NeedleKeys: Equatable, Sendable {
    /// A long run of hexadecimal digits in the needle.
    struct HexRun: Equatable, Sendable {
        var length: Int
        var isDecimal: Bool
        /// In a line, it is not a part of a longer run.
        var isBounded: Bool
        var id: UInt64
        var words: [UInt64]
        /// For some windows of the run, the keys of which a text with the run has left one.
        var pieces: [[UInt64]]

        var piecesFlag: SegmentSummary.Texts.Flags { isDecimal ? .indexedNumbers : .indexedHex }
    }

    /// Three lowercased bytes that no number, time or hexadecimal value holds.
    struct Gram: Equatable, Sendable {
        var bytes: SIMD3<UInt8>
        var bit: Int
        /// A line may have a longer character in the place of one.
        var meetsSigns: Bool
    }

    struct ID: Equatable, Sendable {
        var id: ShortID
        /// In a line, it has no further digit.
        var isBounded: Bool
    }

    /// More add little, and each costs a read.
    private static let lookupsMax = 2
    private static let wordsMax = 32
    private static let bytesOfNumbers = ByteSet("0123456789abcdef-.,: tz".utf8)

    private(set) var grams: [Gram] = []
    private(set) var hexRuns: [HexRun] = []
    private(set) var addresses: [UInt64] = []
    private(set) var shortIDs: [ID] = []
    private(set) var words: [UInt64] = []

    var isEmpty: Bool { grams.isEmpty && hexRuns.isEmpty && addresses.isEmpty && shortIDs.isEmpty && words.isEmpty }

    /// - Parameter isDelimited: in a line, no letter or digit is directly before or after it.
    init(_ needle: LineNeedle, isDelimited: Bool = false) {
        let bytes = needle.bytes
        for (at, bit) in GramFilter.bits(bytes[...]).enumerated() {
            let three = bytes[at..<at + 3].map(GramFilter.lowercased)
            if three.allSatisfy(Self.bytesOfNumbers.contains) { continue }
            grams.append(Gram(bytes: SIMD3(three), bit: bit, meetsSigns: needle.isFolded && LineNeedle(folding: three).meetsSigns))
        }
        let runs = bytes.split { !Self.isHexDigit($0) }.filter { $0.count >= SegmentFormat.idDigitsMin }
        for run in runs.sorted(by: { $0.count > $1.count }).prefix(Self.lookupsMax) {
            guard let id = KeyFilter.hash(digits: run) else { continue }
            let isBounded = isDelimited || run.startIndex > 0 && run.endIndex < bytes.count
            let isDecimal = run.allSatisfy(AddressKeys.isDigit)
            let pieces = (isDecimal ? DigitPieces.decimal : .hex).keys(ofNeedle: run)
            hexRuns.append(
                HexRun(length: run.count, isDecimal: isDecimal, isBounded: isBounded, id: id, words: KeyFilter.words(run), pieces: pieces))
        }
        bytes.withUnsafeBufferPointer { bytes in
            AddressKeys.forEach(in: bytes) { if addresses.count < Self.lookupsMax { addresses.append($0) } }
            Tokens.scan(bytes) { code in
                if words.count < Self.wordsMax { words.append(Tokens.key(ofWord: code)) }
            } id: { id, end in
                if shortIDs.count < Self.lookupsMax { shortIDs.append(ID(id: id, isBounded: isDelimited || end < bytes.count)) }
            }
        }
    }

    @inline(__always)
    static func isHexDigit(_ byte: UInt8) -> Bool { AddressKeys.isDigit(byte) || (byte | 0x20) &- UInt8(ascii: "a") < 6 }
}
