import LogModel

/// A text, and the parts of it that are replaced.
public struct MaskedText {
    public struct Edit {
        public var range: Range<Int>
        public var replacement: [UInt8]

        public init(range: Range<Int>, replacement: [UInt8]) {
            self.range = range
            self.replacement = replacement
        }
    }

    public var text: [UInt8]
    /// Ascending, without overlaps.
    public var edits: [Edit]

    public init(text: [UInt8], edits: [Edit]) {
        self.text = text
        self.edits = edits
    }

    /// A value that occurs more often than this without a clear occurrence is masked.
    private static let occurrencesMax = 64

    public var masked: [UInt8] {
        var out: [UInt8] = []
        text.withUnsafeBytes { Self.append($0, with: edits, to: &out) }
        return out
    }

    static func append(_ text: UnsafeRawBufferPointer, with edits: [Edit], to out: inout [UInt8]) {
        var done = 0
        for edit in edits {
            out.append(contentsOf: text.part(done..<edit.range.lowerBound))
            out += edit.replacement
            done = edit.range.upperBound
        }
        out.append(contentsOf: text.part(done..<text.count))
    }

    /// Masks a value in the way that its place in the text is masked. Returns nil if it is not part of the text.
    ///
    /// - Parameter partialMask: replaces a part of an edit.
    public func masking(_ value: [UInt8], partialMask: [UInt8]) -> [UInt8]? {
        if let edit = edits.first(where: { $0.range.count == value.count && text[$0.range].elementsEqual(value) }) {
            return edit.replacement
        }
        return text.withUnsafeBytes { bytes in
            var result: [UInt8]?
            var from = 0
            for _ in 0..<Self.occurrencesMax {
                guard let start = Bytes.find(value, in: bytes, from: from) else { break }
                let range = start..<start + value.count
                let overlapping = edits(overlapping: range)
                // The masked text shows it anyway.
                let isVisible = overlapping.contains { $0.replacement.withUnsafeBytes { Bytes.find(value, in: $0) != nil } }
                if overlapping.isEmpty || isVisible { return value }
                if result == nil { result = masked(range, overlapping, partialMask: partialMask) }
                from = start + 1
            }
            return result
        }
    }

    /// The same edits in the decoded text.
    public func decoded(by decode: (UnsafeRawBufferPointer, inout [UInt8]) -> Void) -> MaskedText {
        var result = MaskedText(text: [], edits: [])
        text.withUnsafeBytes { bytes in
            var done = 0
            for edit in edits {
                decode(UnsafeRawBufferPointer(rebasing: bytes[done..<edit.range.lowerBound]), &result.text)
                let start = result.text.count
                decode(UnsafeRawBufferPointer(rebasing: bytes[edit.range]), &result.text)
                result.edits.append(Edit(range: start..<result.text.count, replacement: edit.replacement))
                done = edit.range.upperBound
            }
            decode(UnsafeRawBufferPointer(rebasing: bytes[done...]), &result.text)
        }
        return result
    }

    /// Adds edits. Those that overlap become one.
    public mutating func merge(_ others: [Edit]) {
        var merged: [Edit] = []
        for edit in (edits + others).sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            guard let last = merged.last, edit.range.lowerBound < last.range.upperBound else {
                merged.append(edit)
                continue
            }
            merged[merged.count - 1].range = last.range.lowerBound..<max(last.range.upperBound, edit.range.upperBound)
        }
        edits = merged
    }

    private func edits(overlapping range: Range<Int>) -> ArraySlice<Edit> {
        let first = edits.indices.partition { edits[$0].range.upperBound <= range.lowerBound }
        return edits[first...].prefix { $0.range.lowerBound < range.upperBound }
    }

    private func masked(_ range: Range<Int>, _ edits: ArraySlice<Edit>, partialMask: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        var done = range.lowerBound
        for edit in edits {
            let part = edit.range.clamped(to: range)
            out += text[done..<part.lowerBound]
            out += part == edit.range ? edit.replacement : partialMask
            done = part.upperBound
        }
        return out + text[done..<range.upperBound]
    }
}
