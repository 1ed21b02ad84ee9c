import LogModel
import LokiAPI

/// Finds a LogQL filter that passes about half of some rows. With its negation it divides any set of rows exactly.
enum RowDivider {
    private static let sampleCount = 128

    /// Nil: the rows cannot be told apart.
    static func filters(for rows: [LogRow]) -> (matching: String, negated: String)? {
        let sample = stride(from: 0, to: rows.count, by: max(1, rows.count / sampleCount)).map { rows[$0] }
        return filters(among: sample) ?? filters(among: rows)
    }

    private static func filters(among rows: [LogRow]) -> (matching: String, negated: String)? {
        let names = Set(rows.flatMap { $0.labels.pairs + $0.entry.structuredMetadata.pairs }.map(\.name))
            .filter(StreamSelector.isSelectable).sorted()
        var best: (name: String?, text: String, isRegex: Bool, smallerPart: Int)?
        for name in [nil] + names.map(Optional.init) {
            let values = rows.map { row in
                name.map { Array((row.labels[$0] ?? row.entry.structuredMetadata[$0] ?? "").utf8) } ?? row.entry.line
            }
            for candidate in candidates(values) {
                // A server replaces invalid bytes in its response, so they cannot be searched for.
                guard let text = String(validating: candidate, as: UTF8.self), !text.unicodeScalars.contains("\u{FFFD}") else { continue }
                let count = values.count { value in value.withUnsafeBytes { Bytes.find(candidate, in: $0) != nil } }
                let smallerPart = min(count, values.count - count)
                if smallerPart > best?.smallerPart ?? 0 { best = (name, text, false, smallerPart) }
            }
            if let (regex, smallerPart) = characterRange(values), smallerPart > best?.smallerPart ?? 0 {
                best = (name, regex, true, smallerPart)
            }
            if 3 * (best?.smallerPart ?? 0) >= rows.count { break }
        }
        guard let best else { return nil }
        guard let name = best.name else {
            let text = GoQuote.quoted(best.text)
            return best.isRegex ? (" |~ " + text, " !~ " + text) : (" |= " + text, " != " + text)
        }
        let pattern = GoQuote.quoted("(?s).*" + (best.isRegex ? best.text : ImportedRow.regex(best.text)) + ".*")
        return (" | \(name)=~\(pattern)", " | \(name)!~\(pattern)")
    }

    /// The range of non-ASCII characters that divides the values best. In a large alphabet, no single character is frequent enough.
    private static func characterRange(_ values: [[UInt8]]) -> (regex: String, smallerPart: Int)? {
        var occurrences: [Unicode.Scalar: Set<Int>] = [:]
        for (index, value) in values.enumerated() {
            for scalar in String(decoding: value, as: UTF8.self).unicodeScalars where !scalar.isASCII {
                occurrences[scalar, default: []].insert(index)
            }
        }
        var best: (regex: String, smallerPart: Int)?
        var (first, matching) = (Unicode.Scalar?.none, Set<Int>())
        for (scalar, indices) in occurrences.sorted(by: { $0.key < $1.key }) {
            matching.formUnion(indices)
            guard scalar != "\u{FFFD}", 2 * matching.count <= values.count else {
                (first, matching) = (nil, [])
                continue
            }
            let start = first ?? scalar
            first = start
            if matching.count > best?.smallerPart ?? 0 { best = ("[\(start)-\(scalar)]", matching.count) }
        }
        return best
    }

    /// Short texts from where the values begin to differ, and a whole value, which no shorter one contains.
    private static func candidates(_ values: [[UInt8]]) -> [[UInt8]] {
        let sorted = Set(values).sorted { $0.lexicographicallyPrecedes($1) }
        guard sorted.count > 1 else { return [] }
        var found: [[UInt8]] = []
        for index in stride(from: 1, to: sorted.count, by: max(1, sorted.count / 12)) {
            let value = sorted[index]
            for other in [sorted[0], sorted[index - 1]] {
                let common = zip(other, value).prefix { $0 == $1 }.count
                // Whole characters only.
                let end = value[(common + 1)...].firstIndex { !UTF8.isContinuation($0) } ?? value.count
                for context in [0, 1, 8] {
                    let start = value[...max(0, common - context)].lastIndex { !UTF8.isContinuation($0) } ?? 0
                    found.append(Array(value[start..<end]))
                }
            }
        }
        let byLength = sorted.sorted { $0.count < $1.count }
        return Set(found).sorted { $0.lexicographicallyPrecedes($1) } + [byLength[byLength.count / 2], byLength[byLength.count - 1]]
    }
}
