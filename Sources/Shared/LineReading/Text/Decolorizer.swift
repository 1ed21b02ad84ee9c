import LogModel

/// `| decolorize`: takes the escape sequences of terminals out of a line.
///
///     ESC[1;31mERROR ESC[0m   →   ERROR
public enum Decolorizer {
    /// ECMA-48 control sequences and the titles of terminal windows, in the form commonly used to strip them.
    static let sequence = try? Regex2(
        "[\\x{1B}\\x{9B}][\\[\\]()#;?]*(?:(?:(?:[a-zA-Z\\d]*(?:;[a-zA-Z\\d]*)*)?\\x{07})|"
            + "(?:(?:\\d{1,4}(?:;\\d{0,4})*)?[\\dA-PRZcf-ntqry=><~]))")

    /// Returns the first sequence at or after `start`.
    public static func nextSequence(in line: UnsafeRawBufferPointer, from start: Int) -> Range<Int>? {
        guard start < line.count, let first = line[start...].firstIndex(where: { $0 == 0x1B || $0 == 0x9B }) else { return nil }
        if let end = colorEnd(in: line, from: first) { return first..<end }
        // 0x9B is the second byte of a CSI.
        return sequence?.firstMatch(line, from: line[first] == 0x9B ? max(start, first - 1) : first)
    }

    /// The end of `ESC[1;31m`, as nearly all sequences are spelled; nil where only the regular expression can tell.
    private static func colorEnd(in line: UnsafeRawBufferPointer, from start: Int) -> Int? {
        let semicolon = UInt8(ascii: ";")
        guard line[start] == 0x1B, start + 2 < line.count, line[start + 1] == UInt8(ascii: "["), line[start + 2] != semicolon else {
            return nil
        }
        var digits = 0
        for at in start + 2..<line.count {
            if line[at] == UInt8(ascii: "m") {
                // With a BEL after the next word, all of it is a window title.
                let next = line[at...].first { !Bytes.isNameByte($0) && $0 != semicolon }
                return next == 0x07 ? nil : at + 1
            }
            digits = line[at] == semicolon ? 0 : digits + 1
            guard line[at] == semicolon || Bytes.isDigit(line[at]) && digits <= 4 else { return nil }
        }
        return nil
    }

    /// Appends `line` without its sequences to `out`.
    /// - Returns: false, with nothing appended, when the line has none.
    public static func strip(_ line: UnsafeRawBufferPointer, into out: inout [UInt8]) -> Bool {
        guard Bytes.find([0x1B], in: line) != nil || Bytes.find([0xC2, 0x9B], in: line) != nil else { return false }
        guard var hit = nextSequence(in: line, from: 0) else { return false }
        var at = 0
        while true {
            out.append(contentsOf: line[at..<hit.lowerBound])
            at = hit.upperBound
            guard at < line.count, let next = nextSequence(in: line, from: at) else { break }
            hit = next
        }
        out.append(contentsOf: line[at..<line.count])
        return true
    }

    /// Appends `line` without its sequences to `text`. One between two word bytes becomes a space, so that no new word arises.
    public static func strip(_ line: UnsafeRawBufferPointer, into text: inout [UInt8], separating isWordByte: (UInt8) -> Bool) {
        var at = 0
        while at < line.count {
            let sequence = nextSequence(in: line, from: at) ?? line.count..<line.count
            if at < sequence.lowerBound, let last = text.last, isWordByte(last), isWordByte(line[at]) { text.append(UInt8(ascii: " ")) }
            text.append(contentsOf: line[at..<sequence.lowerBound])
            at = sequence.upperBound
        }
    }
}
