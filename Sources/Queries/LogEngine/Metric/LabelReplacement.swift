import LogModel
import LogQL

/// `label_replace(v, "dst", "$1-x", "src", "(.*)")`.
enum LabelReplacement {
    static func run(_ replace: LabelReplace, _ series: [StepSeries], _ context: QueryContext) throws(QueryError) -> [StepSeries] {
        let regex: Regex2
        do throws(RegexError) { regex = try Regex2("^(?:" + replace.regex + ")$", dotMatchesNewline: true) } catch {
            throw QueryError(.badRequest, "parse error : invalid regex in label_replace: \(error.reason)")
        }
        let template = Array(replace.replacement.utf8)
        var (results, reserved) = (series, 0)
        // The caller reserves what is kept.
        defer { context.release(reserved) }
        for index in results.indices {
            try context.check()
            let source = Array((results[index].labels[replace.source] ?? "").utf8)
            guard let groups = source.withUnsafeBytes({ regex.captures($0) }) else { continue }
            var length = 0
            source.withUnsafeBytes { forEachPart(template, groups, $0, regex) { length += $0.count } }
            let kept = results[index].labels.memoryBytes + length
            // The value is copied three times on its way into the labels.
            try context.reserve(kept + 3 * length)
            let text = String(decoding: source.withUnsafeBytes { expand(template, groups, $0, regex) }, as: UTF8.self)
            results[index].labels[replace.destination] = text.isEmpty ? nil : text
            context.release(3 * length)
            reserved += kept
        }
        return results
    }

    /// Go's Regexp.Expand: `$1`, `${1}`, `${name}`, `$$`; the longest name of letters, digits and `_` counts.
    static func expand(_ template: [UInt8], _ groups: [Range<Int>?], _ source: UnsafeRawBufferPointer, _ regex: Regex2) -> [UInt8] {
        var out: [UInt8] = []
        forEachPart(template, groups, source, regex) { out.append(contentsOf: $0) }
        return out
    }

    private static func forEachPart(
        _ template: [UInt8], _ groups: [Range<Int>?], _ source: UnsafeRawBufferPointer, _ regex: Regex2,
        _ body: (UnsafeRawBufferPointer) -> Void
    ) {
        func literal(_ at: Int) { template[at...at].withUnsafeBytes(body) }
        var at = 0
        while at < template.count {
            guard template[at] == UInt8(ascii: "$"), at + 1 < template.count else {
                literal(at)
                at += 1
                continue
            }
            if template[at + 1] == UInt8(ascii: "$") {
                literal(at)
                at += 2
                continue
            }
            let isBraced = template[at + 1] == UInt8(ascii: "{")
            let start = at + (isBraced ? 2 : 1)
            var end = start
            while end < template.count, isNameByte(template[end]) { end += 1 }
            let isClosed = !isBraced || (end < template.count && template[end] == UInt8(ascii: "}"))
            guard end > start, isClosed else {
                literal(at)
                at += 1
                continue
            }
            let name = String(decoding: template[start..<end], as: UTF8.self)
            if let number = Int(name) {
                if number < groups.count, let range = groups[number] { body(UnsafeRawBufferPointer(rebasing: source[range])) }
            } else if let number = (1..<max(1, groups.count)).first(where: { regex.groupName($0) == name }), let range = groups[number] {
                body(UnsafeRawBufferPointer(rebasing: source[range]))
            }
            at = isBraced ? end + 1 : end
        }
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
            UInt8(ascii: "_"):
            true
        default: false
        }
    }
}
