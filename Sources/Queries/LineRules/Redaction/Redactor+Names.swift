import LogModel

extension Redactor {
    /// Redacts the name of a label or of metadata, which may come from a key of a document. Only presets apply.
    ///
    /// - Parameter position: of the pair among its neighbours. It is appended while the result `isTaken`.
    /// - Returns: a valid name, or nil if the name stays as it is.
    public func redacted(name: UnsafeRawBufferPointer, position: Int, isTaken: (String) -> Bool) -> String? {
        var matches: [Match] = []
        presets.find(in: name, into: &matches)
        var found: [Found] = []
        let edits = replacing(matches, in: name, found: &found)
        if edits.isEmpty { return nil }
        var masked: [UInt8] = []
        MaskedText.append(name, with: edits, to: &masked)
        var words = masked.split { !$0.isAlphanumeric }.map { String(decoding: $0, as: UTF8.self) }
        if words.first?.utf8.first?.isLetter != true { words.insert("key", at: 0) }
        var result = words.joined(separator: "_")
        while isTaken(result) { result += "_\(position)" }
        return result
    }

    /// Returns nil if no name changes.
    func redactingNames(of pairs: Labels) -> Labels? {
        var names: [Int: String] = [:]
        var taken: Set<String>?
        var index = 0
        // swift-format-ignore: ReplaceForEachWithForLoop
        pairs.forEach { name, _ in
            names[index] = redacted(name: name, position: index) { candidate in
                if taken == nil { taken = Set(pairs.pairs.map(\.name)) }
                return taken?.insert(candidate).inserted == false
            }
            index += 1
        }
        if names.isEmpty { return nil }
        let renamed = pairs.pairs.enumerated().map { Label(names[$0] ?? $1.name, $1.value) }
        return Labels(sortedUnchecked: renamed.sorted { Labels.bytesLess($0.name, $1.name) })
    }
}
