import Glibc

/// Finds where the values of one JSON object, or of one text of ``MetadataText``, begin and end.
struct FieldScan {
    let lines: UnsafePointer<UInt8>
    let end: Int

    private static var quote: UInt8 { UInt8(ascii: "\"") }

    @inline(__always)
    private static func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 || byte == 10 || byte == 13 }

    @inline(__always)
    func find(_ byte: UInt8, from: Int) -> Int? {
        // Most keys and values are shorter than a call takes.
        let near = min(end, from &+ 12)
        var at = from
        while at < near {
            if lines[at] == byte { return at }
            at &+= 1
        }
        guard at < end, let found = memchr(lines + at, Int32(byte), end &- at) else { return nil }
        return UnsafeRawPointer(found) - UnsafeRawPointer(lines)
    }

    @inline(__always)
    private func token(from: Int) -> Int {
        var at = from
        while at < end && Self.isSpace(lines[at]) { at &+= 1 }
        return at
    }

    /// `end` if no value follows.
    @inline(__always)
    func metadataValueStart(from: Int) -> Int? { from == end ? end : find(MetadataText.nameEnd, from: from).map { $0 &+ 1 } }

    /// Skips keys and braces without validating them. `end` if no key follows.
    @inline(__always)
    func jsonValueStart(from: Int) -> Int? {
        var at = from
        while true {
            guard let open = find(Self.quote, from: at) else { return end }
            guard let close = find(Self.quote, from: open &+ 1) else { return nil }
            at = token(from: token(from: close &+ 1) &+ 1)
            guard at < end else { return nil }
            if lines[at] == Self.quote { return at &+ 1 }
            guard lines[at] == UInt8(ascii: "{") else { return at }
            let inner = token(from: at &+ 1)
            if inner < end && lines[inner] == UInt8(ascii: "}") { return at }
        }
    }

    /// Whether it begins as a JSON number does, and has only the characters of one.
    @inline(__always)
    static func isNumber(_ word: UnsafeBufferPointer<UInt8>) -> Bool {
        guard let first = word.first, first &- 48 < 10 || first == UInt8(ascii: "-") else { return false }
        return word.allSatisfy { $0 &- 48 < 10 || $0 &- 45 < 2 || $0 | 0x20 == UInt8(ascii: "e") || $0 == UInt8(ascii: "+") }
    }

    /// Before the closing quote of a string. Nil: the value is malformed.
    @inline(__always)
    func jsonValueEnd(from: Int, _ isQuoted: Bool) -> Int? {
        if isQuoted { return stringEnd(from: from) }
        guard from < end else { return nil }
        if lines[from] == UInt8(ascii: "[") || lines[from] == UInt8(ascii: "{") { return containerEnd(from: from) }
        var at = from
        while at < end && lines[at] != UInt8(ascii: ",") && lines[at] != UInt8(ascii: "}") && !Self.isSpace(lines[at]) { at &+= 1 }
        let word = UnsafeBufferPointer(start: lines + from, count: at &- from)
        if Self.isNumber(word) { return at }
        return word.elementsEqual("true".utf8) || word.elementsEqual("false".utf8) || word.elementsEqual("null".utf8) ? at : nil
    }

    @inline(__always)
    private func stringEnd(from: Int) -> Int? {
        var at = from
        while let close = find(Self.quote, from: at) {
            var escapes = close
            while escapes > from && lines[escapes &- 1] == UInt8(ascii: "\\") { escapes &-= 1 }
            if (close &- escapes) & 1 == 0 { return close }
            at = close &+ 1
        }
        return nil
    }

    /// Brackets and braces must each be balanced, as a parser may count either kind alone.
    private func containerEnd(from: Int) -> Int? {
        var (at, brackets, braces) = (from, 0, 0)
        while at < end {
            switch lines[at] {
            case Self.quote:
                guard let close = stringEnd(from: at &+ 1) else { return nil }
                at = close
            case UInt8(ascii: "["): brackets += 1
            case UInt8(ascii: "{"): braces += 1
            case UInt8(ascii: "]"), UInt8(ascii: "}"):
                if lines[at] == UInt8(ascii: "]") { brackets -= 1 } else { braces -= 1 }
                if braces < 0 { return nil }
                if brackets <= 0 { return brackets == 0 && braces == 0 ? at &+ 1 : nil }
            default: break
            }
            at &+= 1
        }
        return nil
    }

    /// Validates the text between two values.
    ///
    /// - Parameter parents: the keys of the objects around the value before; nil at the start of the line.
    /// - Returns: the keys around the next value and its own, which is nil where the text ends the line; nil if the text is malformed.
    static func jsonStep(_ text: [UInt8], in parents: [[UInt8]]?) -> (parents: [[UInt8]], key: [UInt8]?)? {
        var (rest, open) = (text[...], parents ?? [])
        func take(_ sign: Unicode.Scalar) -> Bool {
            let next = rest.drop(while: isSpace)
            guard next.first == UInt8(ascii: sign) else { return false }
            rest = next.dropFirst()
            return true
        }
        if parents == nil {
            guard rest.popFirst() == UInt8(ascii: "{") else { return nil }
        } else {
            while take("}") {
                if open.popLast() == nil { return rest.allSatisfy(isSpace) ? ([], nil) : nil }
            }
            guard take(",") else { return nil }
        }
        while take("\"") {
            let key = Array(rest.prefix { $0 != quote })
            rest = rest.dropFirst(key.count)
            guard !key.contains(UInt8(ascii: "\\")), take("\""), take(":") else { return nil }
            guard take("{") else { return (take("\"") ? rest.isEmpty : rest.allSatisfy(isSpace)) ? (open, key) : nil }
            open.append(key)
        }
        return nil
    }
}
