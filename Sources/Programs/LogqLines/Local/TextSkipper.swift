import LogModel
import LogParsing
import LogScan
import LogShipping

/// Passes on only the text around possible matches, since searching bytes costs far less than
/// parsing them. It cuts where an entry certainly begins, or else far from any hit (decision 0097).
struct TextSkipper {
    private typealias Text = UnsafeRawBufferPointer

    /// Shorter text with a hit is parsed whole.
    private static let pieceBytesMin = 8 << 10
    /// The search for a boundary ends after so many lines.
    private static let probesMax = 100
    /// No entry is longer.
    private static let reachBytes = ShipConfig().lineBytesMax
    /// More context might not be within that reach.
    private static let distantMarginMax = 20

    /// The entries that are kept on both sides of skipped text.
    var margin = 0
    var countsLines = false
    /// Text without boundaries is skipped too, so an entry may miss the time of an earlier one.
    var skipsUnstampedText = false
    /// No text counts as a match.
    var skipsAll = false
    private(set) var skippedBytes = 0

    private let factors: LineFactors
    /// Whether the factors may be in the ID of Lambda's request, which a line's text may lack.
    private let maySeekRequest: Bool
    private var pending: [UInt8] = []
    /// Whether the next text begins at a boundary.
    private var isAligned = false
    /// Whether the next text follows skipped text that has no boundary.
    private var isTorn = false

    /// - Parameter factors: what every matching entry holds.
    init(_ factors: LineFactors) {
        self.factors = factors.inFiles
        maySeekRequest = factors.needles.contains { needle in
            needle.bytes.allSatisfy { Hex.value($0) != nil || $0 == UInt8(ascii: "-") }
                || needle.bytes.firstRange(of: "request_id".utf8) != nil
        }
    }

    mutating func pass(
        _ part: UnsafeRawBufferPointer, to reader: LocalReader
    ) throws(LocalReader.Failure) {
        let isSelective = factors != .anything || skipsAll
        if isSelective { reader.preview(part) }
        guard isSelective, reader.isVerbatim, !(maySeekRequest && reader.hasLambdaRequests) else {
            return try parse(part, reader)
        }
        guard let first = boundary(in: part, after: 0, reader),
            let last = boundary(in: part, before: part.count, reader)
        else { return try passUnstamped(part, reader) }
        let seam = pending + part[..<first]
        try seam.withBytes { (seam) throws(LocalReader.Failure) in
            if isAligned { try sift(seam, reader) } else { try reader.take(seam) }
        }
        try sift(Text(rebasing: part[first..<last]), reader)
        pending = Array(Text(rebasing: part[last...]))
        isAligned = true
        isTorn = false
    }

    /// Passes on the text that waits for the next boundary.
    mutating func flush(to reader: LocalReader) throws(LocalReader.Failure) {
        isAligned = false
        isTorn = false
        if pending.isEmpty { return }
        try exchange(&pending, with: []).withBytes(reader.take)
    }

    private mutating func parse(_ text: Text, _ reader: LocalReader) throws(LocalReader.Failure) {
        try flush(to: reader)
        try reader.take(text)
    }

    /// Skips the middle of a long text without a hit. Its start may continue a match, and its end
    /// may begin one, before which detection has to find the entries again.
    private mutating func passUnstamped(
        _ part: Text, _ reader: LocalReader
    ) throws(LocalReader.Failure) {
        guard skipsUnstampedText, margin <= Self.distantMarginMax else {
            return try parse(part, reader)
        }
        isAligned = false
        pending.append(contentsOf: part)
        guard pending.count >= 6 * Self.reachBytes else { return }
        var held = exchange(&pending, with: [])
        let passed = try held.withBytes { (text) throws(LocalReader.Failure) -> Int in
            guard skipsAll || !LineSearch.holds(factors, text),
                let start = isTorn
                    ? 0 : text.index(of: 0x0A, from: Self.reachBytes)?.advanced(by: 1),
                let end = text.dropLast(2 * Self.reachBytes).lastIndex(of: 0x0A), start < end
            else {
                try parse(text, reader)
                return text.count
            }
            try reader.take(Text(rebasing: text[..<start]))
            leaveOut(Text(rebasing: text[start...end]), reader)
            isTorn = true
            return end + 1
        }
        held.removeSubrange(..<passed)
        pending = held
    }

    private mutating func leaveOut(_ text: Text, _ reader: LocalReader) {
        reader.skip(text, lines: countsLines ? Self.lineCount(text) : 0)
        skippedBytes += text.count
    }

    /// - Parameter text: from one boundary to another.
    private mutating func sift(_ text: Text, _ reader: LocalReader) throws(LocalReader.Failure) {
        if skipsAll || !LineSearch.holds(factors, text) { return try skip(text, reader) }
        guard text.count > Self.pieceBytesMin,
            let middle = boundary(in: text, after: text.count / 2, reader)
        else { return try reader.take(text) }
        try sift(Text(rebasing: text[..<middle]), reader)
        try sift(Text(rebasing: text[middle...]), reader)
    }

    private mutating func skip(_ text: Text, _ reader: LocalReader) throws(LocalReader.Failure) {
        var gap = text.indices
        for _ in 0..<margin {
            guard let start = boundary(in: text, after: gap.lowerBound, reader),
                let end = boundary(in: text, before: gap.upperBound, reader), start < end
            else { return try reader.take(text) }
            gap = start..<end
        }
        try reader.take(Text(rebasing: text[..<gap.lowerBound]))
        leaveOut(Text(rebasing: text[gap]), reader)
        try reader.take(Text(rebasing: text[gap.upperBound...]))
    }

    private func boundary(in text: Text, after offset: Int, _ reader: LocalReader) -> Int? {
        guard var first = text.index(of: 0x0A, from: offset),
            var second = text.index(of: 0x0A, from: first + 1)
        else { return nil }
        for _ in 0..<Self.probesMax {
            guard let third = text.index(of: 0x0A, from: second + 1) else { break }
            if reader.isBoundary(line(text, second, third), after: line(text, first, second)) {
                return second + 1
            }
            (first, second) = (second, third)
        }
        return nil
    }

    private func boundary(in text: Text, before offset: Int, _ reader: LocalReader) -> Int? {
        guard var third = text[..<offset].lastIndex(of: 0x0A),
            var second = text[..<third].lastIndex(of: 0x0A)
        else { return nil }
        for _ in 0..<Self.probesMax {
            guard let first = text[..<second].lastIndex(of: 0x0A) else { break }
            if reader.isBoundary(line(text, second, third), after: line(text, first, second)) {
                return second + 1
            }
            (second, third) = (first, second)
        }
        return nil
    }

    /// The line between two line feeds.
    private func line(_ text: Text, _ before: Int, _ after: Int) -> Text {
        Text(rebasing: text[(before + 1)..<(text[after - 1] == 0x0D ? after - 1 : after)])
    }

    private static func lineCount(_ text: Text) -> Int {
        var count = 0
        var offset = 0
        while let end = text.index(of: 0x0A, from: offset) {
            count += 1
            offset = end + 1
        }
        return count
    }
}
