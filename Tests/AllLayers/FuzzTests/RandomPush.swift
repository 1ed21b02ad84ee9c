import LokiAPI
import TestSupport

/// Pushes of several streams, some with the same labels, some without entries.
enum RandomPush {
    private typealias Pairs = [(String, String)]

    /// The body of `/loki/api/v1/push`.
    static func json(_ random: inout SeededRandom) -> [UInt8] {
        write(&random) { random in
            let values = entries(&random).map { line, metadata in
                var parts: [LooseJSON] = [.exact("\"\(Int64.random(in: -5...Int64.max, using: &random))\""), .text(line)]
                if !metadata.isEmpty || random.oneIn(4) { parts.append(.pairs(metadata.map { .init($0.0, .text($0.1)) })) }
                if parts.count == 3 && random.oneIn(4) { parts.append(.text(line)) }
                return LooseJSON.list(parts)
            }
            let labels = labels(&random).map { name, value in
                let word = ["5", "true", "null", "1.50"].randomElement(using: &random)!
                return LooseJSON.Member(name, random.oneIn(6) ? .exact(word) : .text(value))
            }
            return .object([.init("stream", .pairs(labels)), .init("values", random.oneIn(9) ? .exact("null") : .list(values))])
        }
    }

    /// The body of `/api/prom/push`.
    static func legacyJSON(_ random: inout SeededRandom) -> [UInt8] {
        write(&random) { random in
            let entries = entries(&random).map { line, _ in
                let time = TimeText.rfc3339(Int64.random(in: 0...Int64.max, using: &random))
                return LooseJSON.object([.init(random.oneIn(4) ? "timestamp" : "ts", .whole(time)), .init("line", .text(line))])
            }
            return .object([.init("labels", .whole(labelText(&random))), .init("entries", .list(entries))])
        }
    }

    static func protobuf(_ random: inout SeededRandom) -> [UInt8] {
        let streams = (0..<Int.random(in: 1...5, using: &random)).map { _ in
            var fields = [LooseField(1, .bytes(Array(labelText(&random).utf8)))]
            for (line, metadata) in entries(&random) {
                let time = [
                    LooseField(1, .number(UInt64.random(in: 0...9_000_000_000, using: &random))),
                    LooseField(2, .number(UInt64.random(in: 0..<1_000_000_000, using: &random))),
                ]
                let pairs = metadata.map { name, value in
                    LooseField(3, .message([LooseField(1, .bytes(Array(name.utf8))), LooseField(2, .bytes(Array(value.utf8)))]))
                }
                let bytes = random.oneIn(5) ? [0xFF, 0, 0x0A] : Array(line.utf8)
                fields.append(LooseField(2, .message([LooseField(1, .message(time)), LooseField(2, .bytes(bytes))] + pairs)))
            }
            return LooseField(1, .message(fields))
        }
        return LooseField.write(streams, &random)
    }

    private static func write(_ random: inout SeededRandom, _ stream: (inout SeededRandom) -> LooseJSON) -> [UInt8] {
        let streams = (0..<Int.random(in: 1...5, using: &random)).map { _ in stream(&random) }
        var writer = LooseWriter(random, isDamaged: random.oneIn(4))
        writer.write(.object([.init(random.oneIn(5) ? "Streams" : "streams", .list(streams))]))
        random = writer.random
        return writer.out
    }

    private static func entries(_ random: inout SeededRandom) -> [(line: String, metadata: Pairs)] {
        (0..<Int.random(in: 0...6, using: &random)).map { _ in
            let names = ["k", "a.b", "trace id", "1x", "__n__", "tab\t", "ü1", "Z_"].shuffled(using: &random)
            let metadata = names.prefix(random.oneIn(2) ? 0 : 3).map { ($0, RandomText.some(&random, max: 5)) }
            return (RandomText.some(&random, max: 30), metadata)
        }
    }

    /// Few values, so that label sets meet again.
    private static func labels(_ random: inout SeededRandom) -> Pairs {
        let names = ["app", "_x", "B2"].shuffled(using: &random).prefix(Int.random(in: 1...3, using: &random))
        return names.map { ($0, ["1", "", "say \"hi\"", "a\\b\n", "é😀"].randomElement(using: &random)!) }
    }

    private static func labelText(_ random: inout SeededRandom) -> String {
        let pairs = labels(&random).map { name, value in
            let escaped = value.map { ["\"": "\\\"", "\\": "\\\\", "\n": "\\n"][$0] ?? String($0) }.joined()
            return "\(name)=\"\(escaped)\""
        }
        return "{" + pairs.joined(separator: random.oneIn(2) ? ", " : ",") + "}"
    }
}
