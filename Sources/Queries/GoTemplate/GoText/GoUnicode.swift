import LogModel

/// Character classes and case as Go's unicode package has them: one character to one character.
enum GoUnicode {
    static func isSpace(_ value: UInt32) -> Bool {
        switch value {
        case 0x09...0x0D, 0x20, 0x85, 0xA0, 0x1680, 0x2000...0x200A, 0x2028, 0x2029, 0x202F, 0x205F, 0x3000: true
        default: false
        }
    }

    static func upper(_ value: UInt32) -> UInt32 {
        if value < 0x80 { return value &- 0x61 < 26 ? value - 32 : value }
        guard let scalar = Unicode.Scalar(value) else { return value }
        // Swift maps to whole strings (ß → SS); where that is longer the title form is the single character, if there is one.
        return single(scalar.properties.uppercaseMapping) ?? single(scalar.properties.titlecaseMapping) ?? value
    }

    static func title(_ value: UInt32) -> UInt32 {
        if value < 0x80 { return upper(value) }
        guard let scalar = Unicode.Scalar(value) else { return value }
        return single(scalar.properties.titlecaseMapping) ?? value
    }

    static func lower(_ value: UInt32) -> UInt32 {
        if value < 0x80 { return value &- 0x41 < 26 ? value + 32 : value }
        if value == 0x130 { return 0x69 }
        guard let scalar = Unicode.Scalar(value) else { return value }
        return single(scalar.properties.lowercaseMapping) ?? value
    }

    private static func single(_ mapping: String) -> UInt32? {
        let scalars = mapping.unicodeScalars
        guard let first = scalars.first, scalars.count == 1 else { return nil }
        return first.value
    }

    /// Appends every character of `text`, changed; invalid bytes become U+FFFD where the text is not plain ASCII, as in Go's strings.Map.
    static func map(_ text: [UInt8], into out: inout [UInt8], _ change: (UInt32) -> UInt32) {
        var at = 0
        while at < text.count {
            let rune = GoRune.decode(text, at: at)
            let changed = change(rune.value)
            if changed < 0x80 { out.append(UInt8(changed)) } else { GoRune.append(changed, to: &out) }
            at += rune.count
        }
    }

    /// Go's strings.Title.
    static func titled(_ text: [UInt8], into out: inout [UInt8]) {
        var previous: UInt32 = 0x20
        map(text, into: &out) { value in
            defer { previous = value }
            return isSeparator(previous) ? title(value) : value
        }
    }

    private static func isSeparator(_ value: UInt32) -> Bool {
        value < 0x80 ? !Bytes.isNameByte(UInt8(value)) : isSpace(value)
    }
}
