import LogModel

/// `| decolorize`: takes the escape sequences of terminals out of a line.
///
///     ESC[1;31mERROR ESC[0m   →   ERROR
public enum Decolorizer {
    /// ECMA-48 control sequences and the titles of terminal windows, in the form commonly used to strip them.
    private static let sequence = try? Regex2(
        "[\\x{1B}\\x{9B}][\\[\\]()#;?]*(?:(?:(?:[a-zA-Z\\d]*(?:;[a-zA-Z\\d]*)*)?\\x{07})|"
            + "(?:(?:\\d{1,4}(?:;\\d{0,4})*)?[\\dA-PRZcf-ntqry=><~]))")

    /// Returns the first sequence at or after `start`.
    public static func nextSequence(in line: UnsafeRawBufferPointer, from start: Int) -> Range<Int>? {
        sequence?.firstMatch(line, from: start)
    }

    /// Appends `line` without its sequences to `out`.
    /// - Returns: false, with nothing appended, when the line has none.
    public static func strip(_ line: UnsafeRawBufferPointer, into out: inout [UInt8]) -> Bool {
        guard Bytes.find([0x1B], in: line) != nil || Bytes.find([0xC2, 0x9B], in: line) != nil, let sequence else { return false }
        guard var hit = sequence.firstMatch(line) else { return false }
        var at = 0
        while true {
            out.append(contentsOf: line[at..<hit.lowerBound])
            at = hit.upperBound
            guard at < line.count, let next = sequence.firstMatch(line, from: at) else { break }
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
