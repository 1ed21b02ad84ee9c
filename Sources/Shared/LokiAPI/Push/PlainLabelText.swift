import LogModel

/// The label text that nearly every client sends: names differ, values are printable ASCII without quotes or backslashes.
///
///     {app="shop", env="prod"}
///
/// It goes from bytes to labels without a text in between; ``LabelText`` reads all others, and says what is wrong with them.
enum PlainLabelText {
    private typealias Pair = (name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer)

    private static let pairsMax = 32

    /// Nil: it is not as plain as that.
    static func labels(_ text: UnsafeRawBufferPointer) -> Labels? {
        withUnsafeTemporaryAllocation(of: Pair.self, capacity: pairsMax) { pairs in
            guard let count = read(text, into: pairs) else { return nil }
            var labels = Labels(reserving: text.count)
            for (name, value) in pairs[..<count] { labels.append(name: name, value: value) }
            return labels
        }
    }

    /// Stores the pairs sorted by name, and returns their number.
    private static func read(_ text: UnsafeRawBufferPointer, into pairs: UnsafeMutableBufferPointer<Pair>) -> Int? {
        guard text.count > 2, text[0] == UInt8(ascii: "{") else { return nil }
        var at = 1
        for count in pairs.indices {
            let nameStart = at
            guard at < text.count, LabelName.canStart(text[at]) else { return nil }
            while at < text.count, LabelName.canContinue(text[at]) { at += 1 }
            let name = UnsafeRawBufferPointer(rebasing: text[nameStart..<at])
            guard at + 2 < text.count, text[at] == UInt8(ascii: "="), text[at + 1] == UInt8(ascii: "\"") else { return nil }
            at += 2
            let valueStart = at
            while at < text.count, text[at] != UInt8(ascii: "\"") {
                guard text[at] >= 0x20, text[at] < 0x7F, text[at] != UInt8(ascii: "\\") else { return nil }
                at += 1
            }
            // An empty value is no label.
            guard at > valueStart, at + 1 < text.count else { return nil }
            var place = count
            while place > 0, case let order = ByteOrder.compare(name, pairs[place - 1].name), order <= 0 {
                if order == 0 { return nil }
                pairs.initializeElement(at: place, to: pairs[place - 1])
                place -= 1
            }
            pairs.initializeElement(at: place, to: (name, UnsafeRawBufferPointer(rebasing: text[valueStart..<at])))
            at += 1
            if text[at] == UInt8(ascii: "}") { return at + 1 == text.count ? count + 1 : nil }
            guard text[at] == UInt8(ascii: ",") else { return nil }
            at += 1
            if at < text.count, text[at] == UInt8(ascii: " ") { at += 1 }
        }
        return nil
    }
}
