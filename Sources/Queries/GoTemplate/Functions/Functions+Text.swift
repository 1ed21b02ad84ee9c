import LogModel

extension TemplateFunction {
    /// Reads an argument that was checked to be a text.
    public static func bytes(_ value: TemplateValue) -> [UInt8] {
        if case .text(let bytes) = value { return bytes }
        return []
    }

    /// The same as a `String`.
    public static func string(_ value: TemplateValue) -> String { String(decoding: bytes(value), as: UTF8.self) }

    /// Reads an argument that was checked to be an int.
    static func count(_ value: TemplateValue) -> Int {
        if case .integer(let value, _) = value { return Int(value) }
        return 0
    }

    /// Returns a function from one string to another of about the same length or less.
    public static func map(_ change: @escaping @Sendable ([UInt8]) -> [UInt8]) -> TemplateFunction {
        TemplateFunction([.string]) { values, context throws(Failure) in
            let text = bytes(values[0])
            try context.spend(bytes: text.count)
            return .text(change(text))
        }
    }

    /// The same for a function that writes into a reused buffer.
    private static func rewrite(_ write: @escaping @Sendable ([UInt8], inout [UInt8]) -> Void) -> TemplateFunction {
        TemplateFunction([.string]) { values, context throws(Failure) in
            let text = bytes(values[0])
            try context.spend(bytes: text.count)
            return .text(context.text { write(text, &$0) })
        }
    }

    /// Returns a function of two strings that gives a part of one of them.
    private static func trimming(_ part: @escaping @Sendable ([UInt8], [UInt8]) -> ArraySlice<UInt8>) -> TemplateFunction {
        TemplateFunction([.string, .string]) { values, context throws(Failure) in
            try context.spend(bytes: bytes(values[0]).count + bytes(values[1]).count)
            return .text(context.text { $0.append(contentsOf: part(bytes(values[0]), bytes(values[1]))) })
        }
    }

    /// Returns a function that pads or cuts a string to a number of characters.
    private static func align(left isLeft: Bool) -> TemplateFunction {
        TemplateFunction([.int, .string]) { values, context throws(Failure) in
            let width = count(values[0])
            let text = bytes(values[1])
            try context.spend(text.count / TemplateContext.bytesPerStep)
            let length = GoText.runeCount(text)
            if width < 0 || width == length { return values[1] }
            try context.spend(bytes: width)
            var out = context.buffers.takeText()
            if width > length {
                out.append(contentsOf: text)
                out.insert(contentsOf: [UInt8](repeating: 0x20, count: width - length), at: isLeft ? text.count : 0)
            } else {
                var at = isLeft ? 0 : GoText.offset(ofRune: length - width, in: text)
                for _ in 0..<width {
                    let rune = GoRune.decode(text, at: at)
                    GoRune.append(rune.value, to: &out)
                    at += rune.count
                }
            }
            return .text(context.buffers.keep(out))
        }
    }

    private static func test(_ holds: @escaping @Sendable ([UInt8], [UInt8]) -> Bool) -> TemplateFunction {
        TemplateFunction([.string, .string]) { values, _ throws(Failure) in .bool(holds(bytes(values[0]), bytes(values[1]))) }
    }

    public static let lower = rewrite { GoUnicode.map($0, into: &$1, GoUnicode.lower) }
    public static let upper = rewrite { GoUnicode.map($0, into: &$1, GoUnicode.upper) }
    public static let title = rewrite { GoUnicode.titled($0, into: &$1) }

    /// Functions on texts. The capitalised ones take the text first, the others last.
    static let text: [String: TemplateFunction] = [
        "ToLower": lower, "ToUpper": upper, "lower": lower, "upper": upper, "title": title,
        "TrimSpace": rewrite { $1.append(contentsOf: GoText.trimmedSpace($0)) },
        "trim": rewrite { $1.append(contentsOf: GoText.trimmedSpace($0)) },
        "Trim": trimming { GoText.trimmed($0, cutset: $1) },
        "TrimLeft": trimming { GoText.trimmed($0, cutset: $1, right: false) },
        "TrimRight": trimming { GoText.trimmed($0, cutset: $1, left: false) },
        "TrimPrefix": trimming { $0.starts(with: $1) ? $0.dropFirst($1.count) : $0[...] },
        "TrimSuffix": trimming { GoText.hasSuffix($0, $1) ? $0.dropLast($1.count) : $0[...] },
        "trimAll": trimming { GoText.trimmed($1, cutset: $0) },
        "trimPrefix": trimming { $1.starts(with: $0) ? $1.dropFirst($0.count) : $1[...] },
        "trimSuffix": trimming { GoText.hasSuffix($1, $0) ? $1.dropLast($0.count) : $1[...] },
        "contains": test { GoText.contains($1, $0) },
        "hasPrefix": test { $1.starts(with: $0) },
        "hasSuffix": test { GoText.hasSuffix($1, $0) },
        "Replace": TemplateFunction([.string, .string, .string, .int]) { values, context throws(Failure) in
            .text(try GoText.replaced(bytes(values[0]), bytes(values[1]), bytes(values[2]), limit: count(values[3]), &context))
        },
        "replace": TemplateFunction([.string, .string, .string]) { values, context throws(Failure) in
            .text(try GoText.replaced(bytes(values[2]), bytes(values[0]), bytes(values[1]), limit: -1, &context))
        },
        "trunc": TemplateFunction([.int, .string]) { values, context throws(Failure) in
            let (wanted, text) = (count(values[0]), bytes(values[1]))
            if wanted < 0 { return .text(try context.copy(text.suffix(Int(clamping: wanted.magnitude)))) }
            return .text(try context.copy(text.prefix(wanted)))
        },
        "substr": TemplateFunction([.int, .int, .string]) { values, context throws(Failure) in
            let (start, end, text) = (count(values[0]), count(values[1]), bytes(values[2]))
            if start < 0 {
                guard end >= 0 else { throw Failure("runtime error: slice bounds out of range [:\(end)]") }
                guard end <= text.count else {
                    throw Failure("runtime error: slice bounds out of range [:\(end)] with length \(text.count)")
                }
                return .text(try context.copy(text.prefix(end)))
            }
            if end < 0 || end > text.count {
                guard start <= text.count else { throw Failure("runtime error: slice bounds out of range [\(start):\(text.count)]") }
                return .text(try context.copy(text.dropFirst(start)))
            }
            guard start <= end else { throw Failure("runtime error: slice bounds out of range [\(start):\(end)]") }
            return .text(try context.copy(text[start..<end]))
        },
        "alignLeft": align(left: true),
        "alignRight": align(left: false),
        "indent": TemplateFunction([.int, .string]) { values, context throws(Failure) in .text(try indented(values, &context)) },
        "nindent": TemplateFunction([.int, .string]) { values, context throws(Failure) in .text([0x0A] + (try indented(values, &context)))
        },
        "repeat": TemplateFunction([.int, .string]) { values, context throws(Failure) in
            let (times, text) = (count(values[0]), bytes(values[1]))
            guard times >= 0 else { throw Failure("strings: negative Repeat count") }
            let (size, overflow) = times.multipliedReportingOverflow(by: text.count)
            try context.spend(bytes: overflow ? Int.max : size)
            guard !text.isEmpty else { return .text([]) }
            var out: [UInt8] = []
            out.reserveCapacity(size)
            for _ in 0..<times { out += text }
            return .text(out)
        },
        "regexReplaceAll": withPattern([.string, .string, .string]) { regex, values, context throws(Failure) in
            .text(try regex.replacing(bytes(values[1]), with: bytes(values[2]), expands: true, &context))
        },
        "regexReplaceAllLiteral": withPattern([.string, .string, .string]) { regex, values, context throws(Failure) in
            .text(try regex.replacing(bytes(values[1]), with: bytes(values[2]), expands: false, &context))
        },
        "count": withPattern([.string, .string]) { regex, values, context throws(Failure) in
            var count = 0
            try regex.forEachMatch(in: bytes(values[1]), &context) { _ in count += 1 }
            return .int(count)
        },
        "__line__": TemplateFunction([]) { _, context throws(Failure) in .text(context.buffers.line) },
    ]

    private static func indented(_ values: [TemplateValue], _ context: inout TemplateContext) throws(Failure) -> [UInt8] {
        let spaces = count(values[0])
        guard spaces >= 0 else { throw Failure("strings: negative Repeat count") }
        try context.spend(bytes: spaces)
        let pad = [UInt8](repeating: 0x20, count: spaces)
        return pad + (try GoText.replaced(bytes(values[1]), [0x0A], [0x0A] + pad, limit: -1, &context))
    }
}
