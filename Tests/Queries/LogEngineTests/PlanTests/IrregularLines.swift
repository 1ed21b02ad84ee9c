import LogModel
import TestSupport

/// JSON without a common template: optional, reordered, nested and repeated keys, and now and then a malformed line.
enum IrregularLines {
    static func line(_ random: inout SeededRandom, keys: Int, isTame: Bool) -> String {
        func value() -> String {
            let isOdd = !isTame && random.oneIn(15)
            if random.oneIn(2) { return (isOdd ? StoredColumnsTests.scalars : ["500", "404", "200", "12"]).randomElement(using: &random)! }
            return "\"" + (isOdd ? StoredColumnsTests.texts : ["500", "error", "ok", "3.5s"]).randomElement(using: &random)! + "\""
        }
        var pairs = ["status", "level", "took", "ok", "a_b"].filter { _ in !random.oneIn(3) }.map { "\"\($0)\":\(value())" }
        if random.oneIn(2) { pairs.append(#""a":{"\#(["b", "status", "c-d"].randomElement(using: &random)!)":\#(value()),"e":{}}"#) }
        if !isTame && random.oneIn(20) { pairs.append(#""status" : \#(value())"#) }
        if !isTame && random.oneIn(20) { pairs.append(#""msg":"x status=404 level=error y""#) }
        pairs += (0..<keys).filter { _ in !random.oneIn(4) }.map { "\"k\($0)\":\(random.next() % 9)" }
        let line = "{" + pairs.shuffled(using: &random).joined(separator: ",") + "}"
        return !isTame && random.oneIn(40) ? String(line.dropLast(Int.random(in: 1...9, using: &random))) : line
    }

    /// Two streams with distinct timestamps below 400 ms; some rows have metadata with varying names.
    static func batches(_ random: inout SeededRandom) -> [StreamBatch] {
        let (keys, isTame, hasMetadata) = ([0, 6, 6, 150].randomElement(using: &random)!, random.oneIn(3), random.oneIn(2))
        return (0..<2).map { number in
            var entries = EntryColumns()
            for row in 0..<(keys > 100 ? 40 : 190) {
                let names = hasMetadata ? ["m1", "m2", "m3", "m4", "m5", "m6", "trace"].filter { _ in random.oneIn(2) } : []
                let metadata = (names + (hasMetadata && !isTame && random.oneIn(30) ? ["status"] : [])).sorted()
                entries.append(
                    time: Int64(row * 2 + number) * 1_000_000, line: line(&random, keys: keys, isTame: isTame),
                    metadata: metadata.map { Label($0, "\(random.next() % 3)") })
            }
            return StreamBatch(labels: Labels([Label("app", "\(number)")]), entries: entries)
        }
    }
}
