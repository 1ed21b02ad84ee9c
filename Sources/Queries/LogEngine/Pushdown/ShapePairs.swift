import LineReading
import LogModel
import LogScan

/// Finds the pairs and objects of all lines of a shape in its example.
struct ShapePairs {
    private static let withoutSlash = ByteClasses(rawValue: .max).subtracting(.slash)

    private let text: [UInt8]
    private let words: KeyWords
    private let readsRequests: Bool

    init(_ text: [UInt8], labels: Set<String>) {
        self.text = text
        words = KeyWords(labels)
        readsRequests = !RequestField.all(in: labels).isEmpty
    }

    /// Adds the values of pairs, and lets `object` add those of each object. Returns the objects;
    /// nil if nothing can be said of all lines.
    func read(
        _ line: UnsafeRawBufferPointer, _ found: inout FoundValues, _ view: inout LineView,
        object: (Range<Int>, inout FoundValues, inout LineView) -> Bool
    ) -> [Range<Int>]? {
        var objects: [Range<Int>] = []
        var parts = TextParts(line)
        while let part = parts.next() {
            switch part {
            case .object(let range):
                guard object(range, &found, &view) else { return nil }
                objects.append(range)
            case .pair(let pair):
                let label = label(of: line[pair.key].buffer).flatMap {
                    found.labels.contains($0) ? $0 : nil
                }
                if parts.lastSeparator >= pair.value.lowerBound {
                    let isRead =
                        label != nil || readsRequests && Request.role(ofKey: line[pair.key]) != nil
                    let decided = pair.value.lowerBound..<parts.lastSeparator + 1
                    requireSeparators(in: decided, isRead: isRead, found, &view)
                }
                if let label, !pair.value.isEmpty { add(pair, as: label, &found, &view) }
            }
        }
        return objects
    }

    private func label(of key: UnsafeRawBufferPointer) -> String? {
        guard words.mayOccur(in: key) else { return nil }
        return String(decoding: Sanitizer.labelName(parent: nil, key: key), as: UTF8.self)
    }

    private func add(
        _ pair: TextParts.Pair, as label: String, _ found: inout FoundValues, _ view: inout LineView
    ) {
        let value = text[pair.value]
        let isWritable =
            pair.quote == nil
            ? value.allSatisfy(FoundValues.isPlain) : pair.quote == UInt8(ascii: "\"")
        if !isWritable { found.isWritable = false }
        let isVerbatim = !value.contains(UInt8(ascii: "\\"))
        found.add(found.value(label, at: pair.value, isVerbatim: isVerbatim), isJSON: false, &view)
    }

    /// Whether `,` or `&` within a word ends a value depends on the values around it: `1,000` and
    /// `/cart?a&b` are one each. Requires those values to be like the example's.
    ///
    /// - Parameter isRead: whether the value itself matters, and not only the pairs after it.
    private func requireSeparators(
        in range: Range<Int>, isRead: Bool, _ found: borrowing FoundValues, _ view: inout LineView
    ) {
        let wordEnd = text[range.upperBound...].firstIndex { $0 != 0 && $0 <= 0x20 } ?? text.count
        var needsDigits = false
        var lastAmpersand: Int?
        var first: Int?
        for place in range where text[place].isOne(of: ",;|&") {
            let next = text[(place + 1)..<wordEnd]
            let key = next.prefix { $0 != 0 && FoundValues.isPlain($0) && $0 != UInt8(ascii: ":") }
            let precedesKey = !key.isEmpty && next.dropFirst(key.count).first == UInt8(ascii: "=")
            let isAmpersand = text[place] == UInt8(ascii: "&")
            if next.isEmpty || precedesKey && !isAmpersand && key.first != UInt8(ascii: "/") {
                continue
            }
            first = first ?? place
            if precedesKey && isAmpersand { lastAmpersand = place } else { needsDigits = true }
        }
        guard let first, isRead || text[first..<wordEnd].contains(where: { $0.isOne(of: "=([{\"") })
        else { return }
        let end = needsDigits ? wordEnd : lastAmpersand ?? first
        for slot in found.slots(in: range.lowerBound..<end) {
            view.require(.classes(needsDigits ? .digit : Self.withoutSlash), of: slot)
        }
    }
}
