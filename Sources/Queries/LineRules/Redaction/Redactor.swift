import LogModel

/// Replaces sensitive text, for the server's ingest rules and for logship (decision 0058).
///
/// It searches a text as it is and at every level of escapes. A match is replaced where it is innermost, so JSON stays valid, and so
/// does JSON inside a JSON string. All other bytes stay as they are.
public struct Redactor: Sendable {
    /// Text that was replaced, without its escapes.
    public struct Found: Hashable {
        let bytes: [UInt8]
        let preset: Preset?
    }

    /// Levels of escapes that are decoded.
    private static let depthMax = 8
    /// Each confined match starts another search of the rest of the text.
    private static let confinedMax = 64
    /// Of one text, so that looking for copies stays linear.
    private static let foundMax = 64
    /// Shorter text is a copy only where it is a whole value.
    private static let embeddedCopyBytesMin = 8
    private static let copyBytesMin = 3

    var presets: PresetSearch
    public let expression: Regex2?
    public var mask: Mask
    /// Whether labels and metadata are left as they are.
    public let isLineOnly: Bool

    public init(presets: [Preset], expression: Regex2? = nil, mask: Mask = Mask(), isLineOnly: Bool = false) {
        self.presets = PresetSearch(presets)
        self.expression = expression
        self.mask = mask
        self.isLineOnly = isLineOnly
    }

    /// A text of several lines is searched as a whole and line by line, so that joining lines hides no match.
    ///
    /// - Parameter found: gets the replaced text that only its context gives away, since a copy of it would not match.
    /// - Returns: ascending edits without overlaps.
    public func edits(in text: UnsafeRawBufferPointer, found: inout [Found]) -> [MaskedText.Edit] {
        let whole = edits(inWhole: text, found: &found)
        guard text.position(of: 0x0A, from: 0) != nil else { return whole }
        var ofLines: [MaskedText.Edit] = []
        for line in text.split(separator: 0x0A) {
            for edit in edits(inWhole: text.part(line.indices), found: &found) {
                ofLines.append(MaskedText.Edit(range: edit.range.shifted(by: line.startIndex), replacement: edit.replacement))
            }
        }
        var result = MaskedText(text: [], edits: whole)
        result.merge(ofLines)
        return result.edits
    }

    private func edits(inWhole text: UnsafeRawBufferPointer, found: inout [Found]) -> [MaskedText.Edit] {
        if presets.matchesWhole(line: text) {
            return replacing([Match(range: 0..<text.count, preset: .privateKey)], in: text, found: &found)
        }
        return hasMatch(text) ? edits(in: text, given: [], depth: 0, found: &found) : []
    }

    /// Redacts the value of a label or of metadata, by itself and as `name=value`.
    ///
    /// - Parameter copies: text that was replaced in the line.
    /// - Returns: nil if the value stays as it is.
    public func redacted(_ value: UnsafeRawBufferPointer, name: UnsafeRawBufferPointer, copies: [Found]) -> [UInt8]? {
        if JoinTag.isName(name) { return nil }
        let given = matches(of: copies, in: value) + matches(in: value, named: name)
        guard !given.isEmpty || hasMatch(value) else { return nil }
        var found: [Found] = []
        let edits = edits(in: value, given: given, depth: 0, found: &found)
        if edits.isEmpty { return nil }
        var out: [UInt8] = []
        MaskedText.append(value, with: edits, to: &out)
        return out
    }

    /// Returns the text at each level of escapes, beginning with itself.
    public static func decodings(of text: [UInt8]) -> [[UInt8]] {
        var forms = [text]
        while forms.count <= depthMax, let last = forms.last {
            let decoded = last.withUnsafeBytes { Escaping.outermost(in: $0)?.decode($0) }
            guard let decoded else { break }
            forms.append(decoded)
        }
        return forms
    }

    /// Whether the text matches at any level of escapes.
    func hasMatch(_ text: UnsafeRawBufferPointer, depth: Int = 0) -> Bool {
        var matches: [Match] = []
        guard presets.find(in: text, into: &matches) || expression != nil else { return false }
        if !matches.isEmpty || expression?.matches(text) == true { return true }
        guard depth < Self.depthMax, let escaping = Escaping.outermost(in: text) else { return false }
        return escaping.decode(text).withUnsafeBytes { hasMatch($0, depth: depth + 1) }
    }

    /// - Parameter given: matches that an outer level or the context has found.
    private func edits(in text: UnsafeRawBufferPointer, given: [Match], depth: Int, found: inout [Found]) -> [MaskedText.Edit] {
        var matches: [Match] = []
        if expression == nil && given.isEmpty && !Self.mayHaveJSON(text) && Escaping.outermost(in: text) == nil {
            presets.find(in: text, into: &matches)
            return replacing(matches, in: text, found: &found)
        }

        let layout = TextPieces(text)
        presets.find(in: text, into: &matches, layout: layout)
        matches += given.map { Match(range: layout.confined($0.range), preset: $0.preset) }
        matches += expressionMatches(in: text, layout)
        matches += matchesOfEscapedValues(in: text, layout)
        var matchesOfPiece: [Int: [Match]] = [:]
        for match in matches {
            var index = layout.index(after: match.range.lowerBound)
            while index < layout.pieces.count, case let range = layout.pieces[index].range, range.overlaps(match.range) {
                let part = match.range.clamped(to: range).shifted(by: -range.lowerBound)
                matchesOfPiece[index, default: []].append(Match(range: part, preset: match.preset))
                index += 1
            }
        }

        var result: [MaskedText.Edit] = []
        for (index, piece) in layout.pieces.enumerated() {
            let mayChange = matchesOfPiece[index] != nil || Escaping.outermost(in: text.part(piece.range)) != nil
            guard mayChange else { continue }
            for edit in edits(in: text.part(piece.range), piece.kind, matchesOfPiece[index] ?? [], depth: depth, found: &found) {
                result.append(MaskedText.Edit(range: edit.range.shifted(by: piece.range.lowerBound), replacement: edit.replacement))
            }
        }
        return result
    }

    private static func mayHaveJSON(_ text: UnsafeRawBufferPointer) -> Bool {
        text.position(of: UInt8(ascii: "\""), from: 0) != nil || text.position(of: UInt8(ascii: "["), from: 0) != nil
    }

    private func edits(
        in piece: UnsafeRawBufferPointer, _ kind: TextPieces.Kind, _ matches: [Match], depth: Int, found: inout [Found]
    ) -> [MaskedText.Edit] {
        if kind == .scalar {
            let edits = replacing(matches, in: piece, found: &found)
            if edits.isEmpty { return [] }
            var string = [UInt8(ascii: "\"")]
            MaskedText.append(piece, with: edits, to: &string)
            return [MaskedText.Edit(range: 0..<piece.count, replacement: string + [UInt8(ascii: "\"")])]
        }
        // An array of numbers is nested in a string without any escape.
        let mayBeArray = kind == .string && piece.has("[", at: 0) && !matches.isEmpty
        guard let escaping = Escaping.outermost(in: piece) ?? (mayBeArray ? .backslash : nil) else {
            return replacing(matches, in: piece, found: &found)
        }
        if depth >= Self.depthMax {
            // A part of the piece could split an escape.
            return replacing(matches.map { Match(range: 0..<piece.count, preset: $0.preset) }, in: piece, found: &found)
        }

        let decoded = DecodedText(piece, escaping)
        // An address is found again after decoding, and then without the `n` of a `\n` before it.
        let kept = matches.filter { $0.preset != .email || escaping == .color }
        let given = kept.map { Match(range: decoded.decodedRange(ofSource: $0.range), preset: $0.preset) }
        var result = MaskedText(text: [], edits: [])
        let inner = decoded.bytes.withUnsafeBytes { edits(in: $0, given: given, depth: depth + 1, found: &found) }
        result.merge(inner.map { .init(range: decoded.sourceRange(ofDecoded: $0.range), replacement: escaping.encode($0.replacement)) })
        return result.edits
    }

    /// Returns one edit for each group of overlapping matches.
    func replacing(_ matches: [Match], in text: UnsafeRawBufferPointer, found: inout [Found]) -> [MaskedText.Edit] {
        var merged: [Match] = []
        for match in matches.count > 1 ? matches.sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) : matches {
            guard let last = merged.last, match.range.lowerBound < last.range.upperBound else {
                merged.append(match)
                continue
            }
            let range = last.range.lowerBound..<max(last.range.upperBound, match.range.upperBound)
            let preset = range == last.range ? last.preset : range == match.range ? match.preset : nil
            merged[merged.count - 1] = Match(range: range, preset: preset)
        }
        var edits: [MaskedText.Edit] = []
        for match in merged {
            guard let range = mask.unmaskedPart(match.range, of: text) else { continue }
            let secret = text.part(range)
            edits.append(MaskedText.Edit(range: range, replacement: mask.replacement(of: secret, match.preset)))
            let matchesAnywhere = match.preset == .email || match.preset == .cardNumber || match.preset == .jwt
            if !matchesAnywhere && found.count < Self.foundMax { found.append(Found(bytes: Array(secret), preset: match.preset)) }
        }
        return edits
    }

    /// The groups of each match, or the whole match of an expression without groups.
    private func expressionMatches(in text: UnsafeRawBufferPointer, _ layout: TextPieces?) -> [Match] {
        guard let expression else { return [] }
        var matches: [Match] = []
        var confinedCount = 0
        var from = 0
        while from < text.count, let groups = expression.captures(text, from: from), let whole = groups[0] {
            from = max(whole.upperBound, whole.lowerBound + 1)
            for case let group? in expression.groupCount == 0 ? groups[...] : groups[1...] where !group.isEmpty {
                let range = confinedCount < Self.confinedMax ? layout?.confined(group) ?? group : group
                if range != group {
                    confinedCount += 1
                    from = min(from, range.upperBound)
                }
                matches.append(Match(range: range))
            }
        }
        return matches
    }

    /// Pieces are decoded one by one, which hides a value that only its key gives away: `"SecretAccessKey":"a\/b…"`.
    private func matchesOfEscapedValues(in text: UnsafeRawBufferPointer, _ layout: TextPieces) -> [Match] {
        var result: [Match] = []
        for (key, value) in zip(layout.pieces, layout.pieces.dropFirst()) where key.kind == .key && value.kind == .string {
            guard let escaping = Escaping.outermost(in: text.part(value.range)) else { continue }
            let decoded = DecodedText(text.part(value.range), escaping)
            var member = Array(text.part(key.range.lowerBound - 1..<value.range.lowerBound))
            let valueRange = member.count..<member.count + decoded.bytes.count
            member += decoded.bytes
            member.append(UInt8(ascii: "\""))
            for match in matches(in: member, atStartOf: valueRange) {
                let range = decoded.sourceRange(ofDecoded: match.range).shifted(by: value.range.lowerBound)
                result.append(Match(range: range, preset: match.preset))
            }
        }
        return result
    }

    private func matches(in value: UnsafeRawBufferPointer, named name: UnsafeRawBufferPointer) -> [Match] {
        let named = presetMatches(in: value, named: name)
        if expression == nil { return named }
        var pair: [UInt8] = []
        pair.reserveCapacity(name.count + 1 + value.count)
        pair += name
        pair.append(UInt8(ascii: "="))
        pair += value
        return named + matches(in: pair, atStartOf: name.count + 1..<pair.count)
    }

    private func presetMatches(in value: UnsafeRawBufferPointer, named name: UnsafeRawBufferPointer) -> [Match] {
        if presets.isEmpty { return [] }
        guard expression != nil || presets.nextCandidate(in: name, from: 0) < name.count else { return [] }
        // In quotes, all of the value belongs to the name. Its own quotes and backslashes must not end it.
        var member = Array(name) + "\":\"".utf8
        let valueRange = member.count..<member.count + value.count
        member += value.lazy.map { $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") ? UInt8(ascii: "!") : $0 }
        member.append(UInt8(ascii: "\""))
        var matches: [Match] = []
        member.withUnsafeBytes { _ = presets.find(in: $0, into: &matches, before: name.count) }
        return matches.filter { $0.range.overlaps(valueRange) }.map { $0.within(valueRange) }
    }

    /// Returns ranges within the value.
    private func matches(in pair: [UInt8], atStartOf valueRange: Range<Int>) -> [Match] {
        var matches: [Match] = []
        pair.withUnsafeBytes { text in
            presets.find(in: text, into: &matches)
            matches += expressionMatches(in: text, nil)
        }
        // Other matches are found in the value by itself.
        return matches.filter { $0.range.contains(valueRange.lowerBound) }.map { $0.within(valueRange) }
    }

    private func matches(of copies: [Found], in value: UnsafeRawBufferPointer) -> [Match] {
        var matches: [Match] = []
        for copy in copies where copy.bytes.count >= Self.copyBytesMin {
            guard copy.bytes.count >= Self.embeddedCopyBytesMin || copy.bytes.count == value.count else { continue }
            var from = 0
            while let start = Bytes.find(copy.bytes, in: value, from: from) {
                from = start + copy.bytes.count
                matches.append(Match(range: start..<from, preset: copy.preset))
            }
        }
        return matches
    }
}

extension Match {
    /// The part in this range, relative to its start.
    fileprivate func within(_ outer: Range<Int>) -> Match {
        Match(range: range.clamped(to: outer).shifted(by: -outer.lowerBound), preset: preset)
    }
}

extension Range<Int> {
    fileprivate func shifted(by offset: Int) -> Range<Int> { lowerBound + offset..<upperBound + offset }
}
