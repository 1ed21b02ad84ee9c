import LogModel

/// Go's regexp package over RE2. Every search is charged to the execution.
public struct GoRegexp {
    private let pattern: [UInt8]
    private let regex: Regex2

    init(_ pattern: [UInt8], _ context: inout TemplateContext) throws(TemplateFunction.Failure) {
        self.pattern = pattern
        regex = try context.regex(pattern)
    }

    /// regexp.MatchString.
    public func matches(_ text: [UInt8], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> Bool {
        try context.search(regex, textBytes: text.count) { text.withUnsafeBytes { regex.matches($0) } }
    }

    /// regexp.ReplaceAllString: `$1`, `${name}` in `replacement` are expanded if asked.
    public func replacing(
        _ text: [UInt8], with replacement: [UInt8], expands: Bool, _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) -> [UInt8] {
        let hasReferences = expands && replacement.contains(UInt8(ascii: "$"))
        var expansion: RegexReplacement?
        var out = context.buffers.takeText()
        var copied = 0
        var at = 0
        while at <= text.count {
            try context.spend(replacement.count / 32)
            var groups: [Range<Int>?] = []
            let match = try context.search(regex, textBytes: text.count - at) { () -> Range<Int>? in
                // RE2 finds a match much faster than its groups.
                guard hasReferences else { return text.withUnsafeBytes { regex.firstMatch($0, from: at) } }
                groups = text.withUnsafeBytes { regex.captures($0, from: at) } ?? []
                return groups.isEmpty ? nil : groups[0]
            }
            guard let match else { break }
            out += text[copied..<match.lowerBound]
            // Parsed at the first match, since many lines have none.
            if at == 0 && hasReferences {
                try context.spend(replacement.count / 8 + regex.groupCount / 4)
                expansion = context.buffers.replacements.value(for: pattern, replacement) {
                    RegexReplacement(replacement, groupNumbers: regex.groupNumbers)
                }
            }
            // No empty match right behind another match.
            if match.upperBound > copied || match.lowerBound == 0 {
                if let expansion {
                    text.withUnsafeBytes { expansion.append(to: &out, subject: $0, groups: groups, limit: TemplateContext.bytesMax) }
                } else {
                    out += replacement
                }
            }
            copied = match.upperBound
            let width = at < text.count ? GoRune.decode(text, at: at).count : 1
            at = max(at + width, match.upperBound)
            if out.count > TemplateContext.bytesMax { try context.spend(bytes: out.count) }
        }
        out += text[copied...]
        try context.spend(bytes: out.count)
        return context.buffers.keep(out)
    }

    /// Calls `body` with each match that does not overlap another; with all of them if `limit` is negative.
    func forEachMatch(
        in text: [UInt8], limit: Int = -1, _ context: inout TemplateContext, _ body: (Range<Int>) -> Void
    ) throws(TemplateFunction.Failure) {
        var left = limit < 0 ? Int.max : limit
        var at = 0
        var previousEnd = -1
        while at <= text.count, left > 0 {
            let match = try context.search(regex, textBytes: text.count - at) { text.withUnsafeBytes { regex.firstMatch($0, from: at) } }
            guard let match else { break }
            if !match.isEmpty || match.lowerBound != previousEnd {
                body(match)
                left -= 1
            }
            (at, previousEnd) = (match.upperBound, match.upperBound)
            if match.isEmpty { at += at < text.count ? GoRune.decode(text, at: at).count : 1 }
        }
    }
}
