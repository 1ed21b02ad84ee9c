import LogModel

/// Go's strings package on bytes.
enum GoText {
    static func runeCount(_ bytes: [UInt8], from start: Int = 0) -> Int {
        var count = 0
        var at = start
        while at < bytes.count {
            at += GoRune.decode(bytes, at: at).count
            count += 1
        }
        return count
    }

    /// Byte offset behind the first `count` characters.
    static func offset(ofRune count: Int, in bytes: [UInt8]) -> Int {
        var left = count
        var at = 0
        while at < bytes.count, left > 0 {
            at += GoRune.decode(bytes, at: at).count
            left -= 1
        }
        return at
    }

    static func runes(_ bytes: [UInt8]) -> [UInt32] {
        var out: [UInt32] = []
        var at = 0
        while at < bytes.count {
            let rune = GoRune.decode(bytes, at: at)
            out.append(rune.value)
            at += rune.count
        }
        return out
    }

    static func utf8(_ runes: some Sequence<UInt32>) -> [UInt8] {
        var out: [UInt8] = []
        for rune in runes { GoRune.append(rune, to: &out) }
        return out
    }

    static func contains(_ bytes: [UInt8], _ part: [UInt8]) -> Bool {
        bytes.withUnsafeBytes { Bytes.find(part, in: $0) != nil }
    }

    static func hasSuffix(_ bytes: [UInt8], _ suffix: [UInt8]) -> Bool {
        bytes.count >= suffix.count && bytes[(bytes.count - suffix.count)...].elementsEqual(suffix)
    }

    /// strings.Replace; `limit` below 0: all. An empty `old` stands before every character and at the end.
    static func replaced(
        _ bytes: [UInt8], _ old: [UInt8], _ new: [UInt8], limit: Int, _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) -> [UInt8] {
        var out = context.buffers.takeText()
        var at = 0
        var left = limit < 0 ? Int.max : limit
        if old.isEmpty {
            while left > 0 {
                try context.spend(bytes: out.count / 64 + new.count)
                out += new
                left -= 1
                guard at < bytes.count else { break }
                let count = GoRune.decode(bytes, at: at).count
                out += bytes[at..<at + count]
                at += count
                if out.count > TemplateContext.bytesMax { try context.spend(bytes: out.count) }
            }
        } else {
            while left > 0, let hit = bytes.withUnsafeBytes({ Bytes.find(old, in: $0, from: at) }) {
                out += bytes[at..<hit]
                out += new
                at = hit + old.count
                left -= 1
                try context.spend(1)
                if out.count > TemplateContext.bytesMax { try context.spend(bytes: out.count) }
            }
        }
        out += bytes[at...]
        try context.spend(bytes: out.count)
        return context.buffers.keep(out)
    }

    /// strings.Trim and its halves: characters of `cutset` go from the ends.
    static func trimmed(_ bytes: [UInt8], cutset: [UInt8], left: Bool = true, right: Bool = true) -> ArraySlice<UInt8> {
        let set = RuneSet(cutset)
        var low = 0
        var high = bytes.count
        while left && low < high {
            let rune = GoRune.decode(bytes, at: low)
            guard set.contains(rune.value) else { break }
            low += rune.count
        }
        while right && low < high {
            var start = high - 1
            while start > low, bytes[start] & 0xC0 == 0x80, high - start < 4 { start -= 1 }
            let rune = GoRune.decode(bytes, at: start)
            let isValid = start + rune.count == high
            guard set.contains(isValid ? rune.value : GoRune.error) else { break }
            high = isValid ? start : high - 1
        }
        return bytes[low..<high]
    }

    /// strings.TrimSpace.
    static func trimmedSpace(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
        var low = 0
        while low < bytes.count {
            let rune = GoRune.decode(bytes, at: low)
            guard GoUnicode.isSpace(rune.value) else { break }
            low += rune.count
        }
        var end = low
        var at = low
        while at < bytes.count {
            let rune = GoRune.decode(bytes, at: at)
            at += rune.count
            if !GoUnicode.isSpace(rune.value) { end = at }
        }
        return bytes[low..<end]
    }
}

/// The characters of a text. It allocates only for those outside ASCII.
private struct RuneSet {
    private var ascii: UInt128 = 0
    private var others: Set<UInt32> = []

    init(_ text: [UInt8]) {
        var at = 0
        while at < text.count {
            let rune = GoRune.decode(text, at: at)
            if rune.value < 0x80 { ascii |= 1 << rune.value } else { others.insert(rune.value) }
            at += rune.count
        }
    }

    func contains(_ value: UInt32) -> Bool { value < 0x80 ? ascii >> value & 1 == 1 : others.contains(value) }
}
