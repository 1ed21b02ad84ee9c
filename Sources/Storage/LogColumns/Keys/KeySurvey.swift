/// Collects the keys of a block in one pass over its lines, or its metadata.
///
/// It reads the texts instead of their columns, so no key depends on how a line was cut.
struct KeySurvey: KeyReceiver {
    /// So much text stays in the processor's cache while it is scanned.
    private static let chunkBytes = 16 << 10
    /// Random text has about as many words as bytes. They may add this share to their block.
    private static let storedBytesPerFilterByte = 12
    /// Or this share of its text, since a block that compresses well costs no less to read.
    private static let textBytesPerFilterByte = 500

    private(set) var keys: KeyBuilder
    private var words: WordCodes
    /// By kind.
    private var runs: [DistinctRuns]
    /// The keys of all shorter IDs with its prefix have been added.
    private var lastID: ShortID?
    var markers = Markers()
    private let wordBytesMax: Int

    /// - Parameter keys: those that the columns have left.
    init(_ texts: UnsafeRawBufferPointer, ends: [UInt32], storedBytes: Int, keys: KeyBuilder) {
        self.keys = keys
        let textBytes = Int(ends.last ?? 0)
        let allowance = DistinctRuns.Allowance(storedBytes: storedBytes, textBytes: textBytes)
        runs = RunKind.allCases.prefix { $0 != .longHex }.map { DistinctRuns($0, allowance) }
        wordBytesMax = max(
            storedBytes / Self.storedBytesPerFilterByte, textBytes / Self.textBytesPerFilterByte)
        words = WordCodes(textBytes: textBytes)
        var scanner = KeyScanner(capacity: Self.chunkBytes)
        var start = 0
        for end in ends {
            let text = UnsafeRawBufferPointer(rebasing: texts[start..<Int(end)])
            if !scanner.hasRoom(for: text.count) {
                examine(scanner)
                scanner.removeAll()
                if !scanner.hasRoom(for: text.count) {
                    scanner = KeyScanner(capacity: text.count + 1)
                }
            }
            scanner.append(text)
            start = Int(end)
        }
        examine(scanner)
    }

    /// Adds the runs that are worth their size, and notes what the ID index covers.
    mutating func finishIDs(_ texts: inout SegmentSummary.Texts) {
        if markers.escapesLiterals { texts.flags.insert(.escapes) }
        if !markers.hasFoldingSign { texts.flags.insert(.indexedIDs) }
        if !markers.hasFoldingSign {
            texts.flags.insert(.listedMarkers)
            texts.markers = markers.members
        }
        for distinct in runs where distinct.kind != .alphanumeric || !markers.hasFoldingSign {
            distinct.finish(&keys, &texts.runs)
        }
    }

    /// Adds the words to the Bloom filter if they are few enough.
    mutating func finishWords(_ texts: inout SegmentSummary.Texts) {
        guard !markers.hasFoldingSign, words.codes.count * KeyFilter.bitsPerKey / 8 <= wordBytesMax
        else { return }
        for code in words.codes { keys.add(WordCodes.key(of: code)) }
        texts.flags.insert(.indexedWords)
    }

    @inline(never)
    private mutating func examine(_ scanner: borrowing KeyScanner) {
        scanner.scan(into: &self)
    }

    @inline(__always)
    mutating func add(word: UnsafeRawBufferPointer) { words.insert(word) }

    mutating func add(run: UnsafeRawBufferPointer, _ kind: RunKind, isInner: Bool) {
        runs[kind.rawValue].insert(run, &keys)
    }

    mutating func add(id: ShortID, isLast: Bool) {
        keys.addID(id.key)
        if let lastID, id.prefix == lastID.prefix, id.digits <= lastID.digits { return }
        lastID = id
        for digits in ShortID.digitsMin..<id.digits { keys.addID(id.key(ofLongerThan: digits)) }
    }

    mutating func add(address: UInt64) { keys.addID(address) }
}
