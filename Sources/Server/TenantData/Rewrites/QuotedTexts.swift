import IngestRules
import LineRules
import LogEngine
import LogModel
import LogScan
import LokiAPI

/// Finds the texts that a pattern masks in lines, and that results of rules may quote. Blocks.
struct QuotedTexts {
    static let countMax = 200
    /// A shorter text is in unrelated alerts by chance.
    static let textBytesMin = 4
    private static let embeddedBytesMin = 8
    /// That of an alert's summary.
    private static let textBytesMax = 4096
    private static let slotCount = 1 << 22

    private(set) var texts = Set<String>()
    /// A Bloom filter of the words of the results' labels and summaries.
    private var hasWord: [Bool] = []

    var isFull: Bool { texts.count > Self.countMax }
    var hasWords: Bool { !hasWord.isEmpty }

    /// Returns whether a text could be part of a longer word by chance.
    static func isShortWord(_ text: String) -> Bool {
        text.utf8.count < embeddedBytesMin && text.utf8.allSatisfy(Bytes.isNameByte)
    }

    init(_ history: Tombstone, in snapshot: any LogSnapshot) throws {
        try history.forEachEntries(in: snapshot, within: .all) { entries in
            add(entries.streams.map(\.labels), texts: [])
            for row in 0..<entries.count {
                let line = Array(entries.columns.lines[entries.columns.lineRange(row)])
                addWords(of: Self.summary(of: line))
            }
            return true
        }
    }

    /// Returns the summary in a line of the alert history.
    static func summary(of line: [UInt8]) -> String {
        json(line)?["summary"]?.string ?? String(decoding: line, as: UTF8.self)
    }

    mutating func add(_ results: [Labels], texts: [String]) {
        let ruleNames = ["alertname"] + InternalStream.allCases.map(\.label)
        let labels = results.flatMap(\.pairs).filter { !ruleNames.contains($0.name) }
        for text in labels.map(\.value) + texts { addWords(of: text) }
    }

    mutating func find(
        _ redaction: Redaction, in lines: OwnLines, of snapshot: any LogSnapshot,
        isStopping: () -> Bool
    ) throws {
        let redactor = redaction.redactor
        try lines.forEachPart(in: snapshot, within: redaction.rewrite.time, isStopping: isStopping)
        {
            entries in
            Regex2.allowingSlowMatches { search(entries.columns, redactor) }
            return !isFull
        }
    }

    private mutating func search(_ columns: EntryColumns, _ redactor: Redactor) {
        for row in 0..<columns.count {
            _ = search(Array(columns.lines[columns.lineRange(row)]), redactor)
            if redactor.isLineOnly { continue }
            for pair in columns.metadata(ofRow: row).pairs
            where redactor.masks(pair.name, pair.value) {
                let value = Array(pair.value.utf8)
                // Then its name has given it away.
                if !search(value, redactor) { add(value[...], redactor.mask) }
            }
        }
    }

    /// Returns whether the text has a match.
    private mutating func search(_ text: [UInt8], _ redactor: Redactor) -> Bool {
        var found: [Redactor.Found] = []
        let ranges = text.withUnsafeBytes { redactor.edits(in: $0, found: &found) }.map(\.range)
        for range in ranges {
            add(text[range], redactor.mask)
            // An alert usually quotes the whole word of which a part is masked.
            let before = text[..<range.lowerBound].reversed().prefix(while: Bytes.isNameByte).count
            let after = text[range.upperBound...].prefix(while: Bytes.isNameByte).count
            add(text[range.lowerBound - before..<range.upperBound + after], redactor.mask)
        }
        return !ranges.isEmpty
    }

    private mutating func add(_ bytes: ArraySlice<UInt8>, _ mask: Mask) {
        let quote = [UInt8(ascii: "\"")]
        let decoded = Self.json(quote + Array(bytes) + quote)?.string
        let replacement = String(decoding: mask.text, as: UTF8.self)
        for case let text? in [String(decoding: bytes, as: UTF8.self), decoded] where !isFull {
            guard (Self.textBytesMin...Self.textBytesMax).contains(text.utf8.count),
                Self.slots(of: text).allSatisfy({ hasWord[$0] }), !replacement.contains(text)
            else { continue }
            texts.insert(text)
        }
    }

    private mutating func addWords(of text: String) {
        if hasWord.isEmpty { hasWord = Array(repeating: false, count: Self.slotCount) }
        for slot in Self.slots(of: text) { hasWord[slot] = true }
    }

    private static func slots(of text: String) -> [Int] {
        Array(text.utf8).split { !Bytes.isNameByte($0) }.flatMap { word in
            let hash = word.withUnsafeBytes { KeyedHash.stable($0, seed: 0) }
            return [hash, hash >> 21, hash >> 42].map { Int($0 % UInt64(slotCount)) }
        }
    }

    private static func json(_ bytes: [UInt8]) -> JSONValue? {
        do { return try JSONValue(parsing: bytes) } catch { return nil }
    }
}
