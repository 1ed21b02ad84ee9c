import LogModel
import LokiAPI

/// What a push body says, read by way of a tree: the decoders that work on the bytes have to find the same.
struct PlainPush: Equatable {
    struct Entry: Equatable {
        var time: Timestamp
        var line: [UInt8]
        var metadata: [String: [UInt8]] = [:]
    }

    struct Stream: Equatable {
        var labels: [String: [UInt8]]
        var entries: [Entry]
    }

    /// Streams with entries, each label set once, in the order in which they come first.
    private(set) var streams: [Stream] = []

    init() {}

    init(_ push: DecodedPush) {
        for batch in push.streams {
            let entries = batch.entries
            add(
                Self.pairs(batch.labels.pairs),
                (0..<entries.count).map { row in
                    let metadata = Array(entries.metadata[entries.metadataRange(row)]).withUnsafeBytes { Self.pairs(encoded: $0) }
                    return Entry(time: entries.timestamps[row], line: Array(entries.lines[entries.lineRange(row)]), metadata: metadata)
                })
        }
    }

    mutating func add(_ labels: [String: [UInt8]], _ entries: [Entry]) {
        if entries.isEmpty { return }
        if let same = streams.firstIndex(where: { $0.labels == labels }) {
            streams[same].entries += entries
        } else {
            streams.append(Stream(labels: labels, entries: entries))
        }
    }

    /// Nil: nothing; or what the decoder makes of the body that a plain reading does not.
    static func objection(_ push: DecodedPush, _ read: () throws(Unsure) -> PlainPush) -> String? {
        guard push.refusals.isEmpty, let plain = try? read() else { return nil }
        let found = PlainPush(push)
        return found == plain ? nil : "read as \(found), said was \(plain)"
    }

    // MARK: JSON

    static func json(_ body: [UInt8]) throws(Unsure) -> PlainPush {
        var push = PlainPush()
        let root = try PlainJSON.read(body)
        for (key, value) in try root.members where String(decoding: key, as: UTF8.self).lowercased() == "streams" {
            for stream in try value.elements {
                let isLegacy = try stream.members.contains { $0.0.elementsEqual("labels".utf8) || $0.0.elementsEqual("entries".utf8) }
                let keys = isLegacy ? ["labels", "entries"] : ["stream", "values"]
                try requireExact(keys, of: ["stream", "values", "labels", "entries"], stream)
                let labels = isLegacy ? try textLabels(stream) : try objectLabels(stream)
                var entries: [Entry] = []
                for entry in try stream.member(isLegacy ? "entries" : "values")?.elements ?? [] {
                    entries.append(isLegacy ? try legacyEntry(entry) : try self.entry(entry))
                }
                push.add(labels, entries)
            }
        }
        return push
    }

    /// The decoder also reads the other keys, and all of them in any case.
    private static func requireExact(_ exact: [String], of known: [String], _ object: PlainJSON) throws(Unsure) {
        for (key, _) in try object.members {
            let name = String(decoding: key, as: UTF8.self)
            if known.contains(name.lowercased()) && !exact.contains(name) { throw Unsure() }
        }
    }

    private static func objectLabels(_ stream: PlainJSON) throws(Unsure) -> [String: [UInt8]] {
        var labels: [String: [UInt8]] = [:]
        for (key, value) in try stream.member("stream")?.members ?? [] {
            guard let name = identifier(key[...]), name.utf8.count == key.count else { throw Unsure() }
            if case .word(let word) = value { labels[name] = Array(word.utf8) } else { labels[name] = try value.string }
        }
        return labels.filter { !$0.value.isEmpty }
    }

    private static func textLabels(_ stream: PlainJSON) throws(Unsure) -> [String: [UInt8]] {
        guard let text = try stream.member("labels") else { return [:] }
        return try labels(text: try text.string)
    }

    private static func entry(_ entry: PlainJSON) throws(Unsure) -> Entry {
        let parts = try entry.elements
        guard let first = parts.first, let time = Int64(String(decoding: try first.string, as: UTF8.self)) else { throw Unsure() }
        var read = Entry(time: time, line: parts.count > 1 ? try parts[1].string : [])
        for (key, value) in parts.count > 2 ? try parts[2].members : [] {
            if case .word(let word) = value {
                if word != "null" { try add(key, Array(word.utf8), to: &read.metadata) }
            } else {
                try add(key, try value.string, to: &read.metadata)
            }
        }
        return read
    }

    private static func legacyEntry(_ entry: PlainJSON) throws(Unsure) -> Entry {
        try requireExact(["ts", "timestamp", "line"], of: ["ts", "timestamp", "line", "structuredmetadata"], entry)
        guard let text = try entry.member("ts", "timestamp"),
            let time = TimeText.rfc3339(String(decoding: try text.string, as: UTF8.self))
        else { throw Unsure() }
        return Entry(time: time, line: try entry.member("line")?.string ?? [])
    }

    // MARK: protobuf

    static func protobuf(_ message: [UInt8]) throws(Unsure) -> PlainPush {
        var push = PlainPush()
        for message in try PlainFields(message).messages(1) {
            let stream = try PlainFields(message)
            var entries: [Entry] = []
            for message in try stream.messages(2) {
                let entry = try PlainFields(message)
                let time = try PlainFields(try entry.bytes(1))
                let (seconds, overflow) = Int64(bitPattern: try time.number(1)).multipliedReportingOverflow(by: 1_000_000_000)
                let (sum, overflow2) = seconds.addingReportingOverflow(Int64(Int32(truncatingIfNeeded: try time.number(2))))
                if overflow || overflow2 { throw Unsure() }
                var read = Entry(time: sum, line: try entry.bytes(2))
                for message in try entry.messages(3) {
                    let pair = try PlainFields(message)
                    try add(try pair.bytes(1), try pair.bytes(2), to: &read.metadata)
                }
                entries.append(read)
            }
            push.add(try labels(text: try stream.bytes(1)), entries)
        }
        return push
    }

    // MARK: names and values

    /// `{app="shop", say="\"hi\""}`, as most clients write it.
    static func labels(text: [UInt8]) throws(Unsure) -> [String: [UInt8]] {
        let escapes: [UInt8: UInt8] = [0x22: 0x22, 0x5C: 0x5C, 0x6E: 0x0A, 0x74: 0x09]
        var labels: [String: [UInt8]] = [:]
        guard text.first == UInt8(ascii: "{"), text.last == UInt8(ascii: "}"), text.count > 2 else { throw Unsure() }
        var rest = text.dropFirst().dropLast()
        while true {
            guard let name = identifier(rest), labels[name] == nil, rest.dropFirst(name.utf8.count).starts(with: "=\"".utf8) else {
                throw Unsure()
            }
            rest = rest.dropFirst(name.utf8.count + 2)
            var value: [UInt8] = []
            while let byte = rest.popFirst(), byte != UInt8(ascii: "\"") {
                if byte != UInt8(ascii: "\\") {
                    value.append(byte)
                } else {
                    guard let escape = rest.popFirst(), let known = escapes[escape] else { throw Unsure() }
                    value.append(known)
                }
            }
            if String(validating: value, as: UTF8.self) == nil { throw Unsure() }
            labels[name] = value
            if rest.isEmpty { return labels.filter { !$0.value.isEmpty } }
            guard rest.popFirst() == UInt8(ascii: ",") else { throw Unsure() }
            if rest.first == 0x20 { rest.removeFirst() }
        }
    }

    private static func identifier(_ bytes: ArraySlice<UInt8>) -> String? {
        let name = bytes.prefix { isLetterOrDigit($0) || $0 == UInt8(ascii: "_") }
        return name.isEmpty || name.first! < 0x3A ? nil : String(decoding: name, as: UTF8.self)
    }

    private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789".utf8.contains(byte)
    }

    /// Adds a pair of metadata; one without a value does not count.
    static func add(_ name: [UInt8], _ value: [UInt8], to metadata: inout [String: [UInt8]]) throws(Unsure) {
        let name = try labelName(name)
        if !value.isEmpty { metadata[name] = value }
    }

    /// The name as a label has it: `_` for what stands between letters and digits.
    static func labelName(_ name: [UInt8]) throws(Unsure) -> String {
        let isReserved = name.count > 4 && name.starts(with: "__".utf8) && name.suffix(2).elementsEqual("__".utf8)
        let core = isReserved ? name.dropFirst(2).dropLast(2) : name[...]
        let words = core.split { !isLetterOrDigit($0) }.map { String(decoding: $0, as: UTF8.self) }
        guard let first = core.first, let last = core.last, !words.isEmpty else { throw Unsure() }
        var text = (isLetterOrDigit(first) ? "" : "_") + words.joined(separator: "_") + (isLetterOrDigit(last) ? "" : "_")
        if isReserved { text = "__" + text + "__" }
        return text.utf8.first! < 0x3A ? "key_" + text : text
    }

    private static func pairs(_ labels: [Label]) -> [String: [UInt8]] {
        Dictionary(labels.map { ($0.name, Array($0.value.utf8)) }) { _, last in last }
    }

    private static func pairs(encoded: UnsafeRawBufferPointer) -> [String: [UInt8]] {
        var pairs: [String: [UInt8]] = [:]
        var reader = ByteReader(encoded)
        while let name = try? reader.bytes(count: reader.varintCount()), let value = try? reader.bytes(count: reader.varintCount()) {
            pairs[String(decoding: name, as: UTF8.self)] = Array(value)
        }
        return pairs
    }
}
