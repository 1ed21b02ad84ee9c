import LogModel

extension TemplateFunction {
    /// Sprig's functions on strings, regular expressions and paths that LogQL lacks.
    static let sprigText: [String: TemplateFunction] = [
        "toString": TemplateFunction([.any]) { values, context throws(Failure) in .text(try GoFormat.plain(values[0], &context)) },
        "cat": joining { $0 },
        "quote": joining { GoQuote.quoted(bytes: $0) },
        "squote": joining { [UInt8(ascii: "'")] + $0 + [UInt8(ascii: "'")] },
        "nospace": map { GoText.utf8(GoText.runes($0).filter { !GoUnicode.isSpace($0) }) },
        "abbrev": TemplateFunction([.int, .string]) { values, context throws(Failure) in
            let (width, text) = (count(values[0]), bytes(values[1]))
            return width < 4 || text.count <= width ? values[1] : .text(try context.copy(text.prefix(width - 3)) + "...".utf8)
        },
        "plural": TemplateFunction([.string, .string, .int]) { values, _ throws(Failure) in values[count(values[2]) == 1 ? 0 : 1] },
        "splitList": TemplateFunction([.string, .string]) { values, context throws(Failure) in
            stringList(try split(bytes(values[1]), at: bytes(values[0]), limit: -1, &context))
        },
        "split": TemplateFunction([.string, .string]) { values, context throws(Failure) in
            numbered(try split(bytes(values[1]), at: bytes(values[0]), limit: -1, &context))
        },
        "splitn": TemplateFunction([.string, .int, .string]) { values, context throws(Failure) in
            numbered(try split(bytes(values[2]), at: bytes(values[0]), limit: count(values[1]), &context))
        },
        "regexMatch": withPattern([.string, .string]) { regex, values, context throws(Failure) in
            .bool(try regex.matches(bytes(values[1]), &context))
        },
        "regexFind": withPattern([.string, .string]) { regex, values, context throws(Failure) in
            .text(try matches(of: regex, in: bytes(values[1]), limit: 1, &context).first ?? [])
        },
        "regexFindAll": withPattern([.string, .string, .int]) { regex, values, context throws(Failure) in
            stringList(try matches(of: regex, in: bytes(values[1]), limit: count(values[2]), &context))
        },
        "regexSplit": withPattern([.string, .string, .int]) { regex, values, context throws(Failure) in
            stringList(try split(bytes(values[1]), at: regex, limit: count(values[2]), &context))
        },
        "regexQuoteMeta": map { $0.flatMap { #"\.+*?()|[]{}^$"#.utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] } },
        "base": map { path in
            path.split(separator: slash).last.map(Array.init) ?? [path.isEmpty ? dot : slash]
        },
        "dir": map { cleaned($0.prefix($0.lastIndex(of: slash).map { $0 + 1 } ?? 0)) },
        "clean": map { cleaned($0[...]) },
        "ext": map { path in
            guard let start = path.lastIndex(where: { $0 == dot || $0 == slash }), path[start] == dot else { return [] }
            return Array(path[start...])
        },
        "isAbs": TemplateFunction([.string]) { values, _ throws(Failure) in .bool(bytes(values[0]).first == slash) },
    ]

    private static let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))

    static func stringList(_ strings: [[UInt8]]) -> TemplateValue {
        .list(TemplateList(typeName: "[]string", count: strings.count) { .text(strings[$0]) })
    }

    /// Returns a map with the keys `_0`, `_1` and so on.
    private static func numbered(_ strings: [[UInt8]]) -> TemplateValue {
        .map(unsorted: Dictionary(uniqueKeysWithValues: strings.enumerated().map { (Array("_\($0)".utf8), .text($1)) }))
    }

    /// Prints the values that are not nil.
    static func printed(_ values: some Sequence<TemplateValue>, _ context: inout TemplateContext) throws(Failure) -> [[UInt8]] {
        var strings: [[UInt8]] = []
        for value in values {
            if case .null = value { try context.spend(1) } else { strings.append(try GoFormat.plain(value, &context)) }
        }
        return strings
    }

    static func joined(_ strings: [[UInt8]], separator: [UInt8], _ context: inout TemplateContext) throws(Failure) -> TemplateValue {
        try context.spend(bytes: strings.reduce(max(0, strings.count - 1) * separator.count) { $0 + $1.count })
        return .text(Array(strings.joined(separator: separator)))
    }

    /// Returns a function that prints and changes each argument, and joins them with spaces.
    private static func joining(_ change: @escaping @Sendable ([UInt8]) -> [UInt8]) -> TemplateFunction {
        TemplateFunction([], rest: .any) { values, context throws(Failure) in
            try joined(try printed(values, &context).map(change), separator: [0x20], &context)
        }
    }

    /// Go's strings.SplitN. An empty separator splits into characters.
    private static func split(_ text: [UInt8], at separator: [UInt8], limit: Int, _ context: inout TemplateContext) throws(Failure)
        -> [[UInt8]]
    {
        guard limit != 0, !text.isEmpty || !separator.isEmpty else { return [] }
        var parts: [[UInt8]] = []
        var start = 0
        while parts.count + 1 != limit {
            try context.spend(2)
            let end = text.withUnsafeBytes {
                separator.isEmpty ? start + GoRune.decode($0, at: start).count : Bytes.find(separator, in: $0, from: start)
            }
            guard let end, end < text.count else { break }
            parts.append(try context.copy(text[start..<end]))
            start = end + separator.count
        }
        return parts + [try context.copy(text[start...])]
    }

    /// Go's Regexp.Split: an empty match at either end of the text splits nothing off.
    private static func split(_ text: [UInt8], at regex: GoRegexp, limit: Int, _ context: inout TemplateContext) throws(Failure)
        -> [[UInt8]]
    {
        guard limit != 0 else { return [] }
        var parts: [[UInt8]] = []
        var start = 0
        try context.spend(bytes: text.count)
        try regex.forEachMatch(in: text, limit: limit, &context) { match in
            guard parts.count + 1 != limit, match.upperBound > 0, match.lowerBound < text.count else { return }
            parts.append(Array(text[start..<match.lowerBound]))
            start = match.upperBound
        }
        return parts + [Array(text[start...])]
    }

    private static func matches(of regex: GoRegexp, in text: [UInt8], limit: Int, _ context: inout TemplateContext) throws(Failure)
        -> [[UInt8]]
    {
        var matches: [[UInt8]] = []
        try context.spend(bytes: text.count)
        try regex.forEachMatch(in: text, limit: limit, &context) { matches.append(Array(text[$0])) }
        return matches
    }

    /// Go's path.Clean.
    private static func cleaned(_ path: ArraySlice<UInt8>) -> [UInt8] {
        let isAbsolute = path.first == slash
        var names: [ArraySlice<UInt8>] = []
        for name in path.split(separator: slash) where name != [dot] {
            if name == [dot, dot], let last = names.last, last != name {
                names.removeLast()
            } else if name != [dot, dot] || !isAbsolute {
                names.append(name)
            }
        }
        let joined = Array(names.joined(separator: [slash]))
        return isAbsolute ? [slash] + joined : joined.isEmpty ? [dot] : joined
    }
}
