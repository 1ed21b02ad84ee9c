import LogModel
import LogScan

/// What a ``SegmentSummary``, the ID index and the Bloom filters can be asked about a needle. It is
/// the same for all segments.
struct NeedleKeys: Equatable, Sendable, KeyReceiver {
    struct Run: Equatable, Sendable {
        var kind: RunKind
        /// At most ``RunCoverage/lengthMax``.
        var length: Int
        /// In a line, it is not a part of a longer run.
        var isBounded: Bool
        /// The same, in a line without ``Markers/endingInDigits``.
        var isBoundedUnlessEscaped = false
        var key: UInt64
        /// For some windows of the run, the keys of which a text with the run has left one.
        var pieces: [[UInt64]]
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
    static let lookupsMax = 2
    private static let wordsMax = 32
    private static let bytesOfNumbers = ByteSet("0123456789abcdef-.,: tz".utf8)

    private(set) var grams: [Gram] = []
    /// The most selective first.
    private(set) var runs: [Run] = []
    private(set) var addresses: [UInt64] = []
    private(set) var shortIDs: [ID] = []
    private(set) var words: [UInt64] = []
    var markers = Markers()
    private let isDelimited: Bool

    var isEmpty: Bool {
        grams.isEmpty && runs.isEmpty && addresses.isEmpty && shortIDs.isEmpty && words.isEmpty
            && markers.members == ByteSet()
    }

    /// - Parameter isDelimited: in a line, no letter or digit is directly before or after it.
    init(_ needle: LineNeedle, isDelimited: Bool = false) {
        let bytes = needle.bytes
        self.isDelimited = isDelimited
        for (start, bit) in GramFilter.bits(bytes[...]).enumerated() {
            let three = bytes[start..<start + 3].map(GramFilter.lowercased)
            if three.allSatisfy(Self.bytesOfNumbers.contains) { continue }
            let meetsSigns = needle.isFolded && LineNeedle(folding: three).meetsSigns
            grams.append(Gram(bytes: SIMD3(three), bit: bit, meetsSigns: meetsSigns))
        }
        var scanner = KeyScanner(capacity: bytes.count + 1)
        bytes.withUnsafeBytes { scanner.append($0) }
        scanner.scan(into: &self)
        runs.sort { ($0.length, $1.kind.rawValue) > ($1.length, $0.kind.rawValue) }
        // The digits that an ID happens to contain would only cost lookups.
        let longest = runs.first?.length ?? 0
        runs = runs.prefix(Self.lookupsMax).filter { 2 * $0.length > longest || $0.kind == .uuid }
    }

    init(_ literal: ValueLiteral) {
        self.init(literal.needle, isDelimited: literal.isDelimited)
        for place in runs.indices where runs[place].kind != .alphanumeric {
            runs[place].isBoundedUnlessEscaped = literal.hasWholeRuns
        }
    }

    mutating func add(word: UnsafeRawBufferPointer) {
        WordCodes.forEachCode(of: word[...]) { code in
            if words.count < Self.wordsMax { words.append(WordCodes.key(of: code)) }
        }
    }

    mutating func add(run: UnsafeRawBufferPointer, _ kind: RunKind, isInner: Bool) {
        if kind == .number && run.count >= RunKind.longNumber.lengthMin { return }
        if kind == .hex && run.count >= RunKind.longHex.lengthMin {
            add(run: run, .longHex, isInner: isInner)
        }
        let pieces = kind.possiblePieces(runLength: run.count).map { window in
            window.map { kind.key(UnsafeRawBufferPointer(rebasing: run[$0])) }
        }
        runs.append(
            Run(
                kind: kind, length: min(run.count, RunCoverage.lengthMax),
                isBounded: isDelimited || isInner, key: kind.key(run), pieces: pieces))
    }

    mutating func add(id: ShortID, isLast: Bool) {
        guard shortIDs.count < Self.lookupsMax else { return }
        shortIDs.append(ID(id: id, isBounded: isDelimited || !isLast))
    }

    mutating func add(address: UInt64) {
        if addresses.count < Self.lookupsMax { addresses.append(address) }
    }

    @inline(__always)
    static func isHexDigit(_ byte: UInt8) -> Bool {
        AddressKeys.isDigit(byte) || (byte | 0x20) &- UInt8(ascii: "a") < 6
    }

    static func value(ofHexDigit byte: UInt8) -> UInt8 { byte & 15 + (byte >> 6) * 9 }
}
