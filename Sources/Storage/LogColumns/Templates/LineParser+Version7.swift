import LogModel

/// The cut of text lines up to segment version 7, which a cluster writes until all its nodes read
/// shapes. The readers of those releases rely on it.
///
/// Values of `key=value`, quoted strings and words with a digit are slots.
extension LineParser {
    mutating func version7Text(_ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line) -> Bool {
        var at = 0
        // Each further attempt could read all of the line again.
        var mayHaveObject = cutsNestedLines
        while true {
            let found = marks.next(.slot, from: at)
            if found == marks.count { return true }
            if line[found] == UInt8(ascii: "\"") {
                if mayHaveObject && found > at && line[found &- 1] == UInt8(ascii: "{") {
                    let end = object(line, marks, from: found &- 1)
                    mayHaveObject = end != nil
                    at = end ?? found
                    continue
                }
                let end = stringEnd(line, found &+ 1, marks)
                if end < marks.count && !emit(line, found &+ 1, end) { return false }
                at = (end < marks.count ? end : found) &+ 1
                continue
            }
            if line[found] == 0 { return false }
            if line[found] <= 0x20 {
                at = found &+ 1
                continue
            }
            // The word with this digit, or before this equals sign.
            let from = marks.behindLast(.wordEnd, from: at, to: found)
            at = marks.next(.wordEnd, from: found)
            if at < marks.count && line[at] == UInt8(ascii: "=") && !Bytes.isDigit(line[from]) {
                at &+= 1
                if from < found && !value(line, marks, &at) { return false }
                continue
            }
            var end = at
            while end > from &+ 1
                && (line[end &- 1] == UInt8(ascii: ":") || line[end &- 1] == UInt8(ascii: "."))
            { end &-= 1 }
            guard emit(line, from, numberEnd(line, from, end)) else { return false }
        }
    }

    /// What stands behind `key=`.
    @inline(__always)
    private mutating func value(
        _ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, _ at: inout Int
    ) -> Bool {
        if at < marks.count && line[at] == UInt8(ascii: "\"") { return true }
        let from = at
        at = marks.next(.space, from: at)
        if at > from, line[from] == UInt8(ascii: "'") || marks.next(.wordEnd, from: from) < at {
            return punctuatedValue(line, marks, from, &at)
        }
        return emit(line, from, numberEnd(line, from, at))
    }

    /// A value that is in single quotes, is an object, or ends before the word does.
    ///
    /// - Parameter at: the end of the word; it becomes the place where cutting continues.
    @inline(never)
    private mutating func punctuatedValue(
        _ line: UnsafePointer<UInt8>, _ marks: ByteMarks.Line, _ from: Int, _ at: inout Int
    ) -> Bool {
        func isOne(of bytes: StaticString, at place: Int) -> Bool {
            UnsafeBufferPointer(start: bytes.utf8Start, count: bytes.utf8CodeUnitCount).contains(
                line[place])
        }
        if isOne(of: "'", at: from),
            let end = (from + 1..<marks.next(.inString, from: from)).first(where: {
                isOne(of: "'", at: $0)
            })
        {
            at = end + 1
            return emit(line, from + 1, end)
        }
        if isOne(of: "{", at: from) && at > from + 1 && isOne(of: "\"", at: from + 1) {
            at = from
            return true
        }
        var end = at
        // The next pair may follow in the same word.
        if let sign = (from..<at).first(where: { isOne(of: "=", at: $0) }) {
            let key = marks.behindLast(.wordEnd, from: from, to: sign)
            if key > from && key < sign && isOne(of: ",;|([{", at: key - 1)
                && !Bytes.isDigit(line[key])
            {
                at = key
                end = key - 1
            }
        }
        return emit(line, from, numberEnd(line, from, Self.valueEnd(line, from, end)))
    }
}
