import LogModel
import LokiAPI

/// What the protobuf message of an OTLP logs request says (docs/reference/http-api.md, `POST /otlp/v1/logs`), by the default rules for attributes.
enum PlainOTLP {
    static func push(_ message: [UInt8], now: Timestamp) throws(Unsure) -> PlainPush {
        var push = PlainPush()
        for message in try PlainFields(message).messages(1) {
            let resource = try PlainFields(message)
            var labels: [String: [UInt8]] = [:]
            var ofResource: [String: [UInt8]] = [:]
            for (key, name, value) in try attributes(try PlainFields(try resource.bytes(1)), 1) {
                if OTLPConfig.defaultIndexLabels.contains(where: { Array($0.utf8) == key }) {
                    let label = try PlainPush.labelName(name)
                    guard String(validating: value, as: UTF8.self) != nil, labels[label] == nil else { throw Unsure() }
                    labels[label] = value
                } else {
                    try PlainPush.add(name, value, to: &ofResource)
                }
            }
            var entries: [PlainPush.Entry] = []
            for message in try resource.messages(2) {
                let scopeLogs = try PlainFields(message)
                let scope = try PlainFields(try scopeLogs.bytes(1))
                var ofScope = ofResource
                for (_, name, value) in try attributes(scope, 3) {
                    if name.starts(with: "scope".utf8) { throw Unsure() }
                    try PlainPush.add(name, value, to: &ofScope)
                }
                try PlainPush.add(Array("scope_name".utf8), try scope.bytes(1), to: &ofScope)
                try PlainPush.add(Array("scope_version".utf8), try scope.bytes(2), to: &ofScope)
                try add("scope_dropped_attributes_count", scope.number(4), to: &ofScope)
                for record in try scopeLogs.messages(2) {
                    entries.append(try entry(try PlainFields(record), now: now, metadata: ofScope))
                }
            }
            push.add(labels.filter { !$0.value.isEmpty }, entries)
        }
        return push
    }

    private static func entry(_ record: PlainFields, now: Timestamp, metadata: [String: [UInt8]]) throws(Unsure) -> PlainPush.Entry {
        let (time, observed) = (try record.number(1), try record.number(11))
        let stamp = time != 0 ? time : observed
        let line = try PlainValue(try record.bytes(5)).text
        var entry = PlainPush.Entry(time: stamp == 0 ? now : Timestamp(clamping: stamp), line: line, metadata: metadata)
        for (_, name, value) in try attributes(record, 6) { try PlainPush.add(name, value, to: &entry.metadata) }
        if time != 0 { add("observed_timestamp", observed, to: &entry.metadata) }
        let severity = Int32(truncatingIfNeeded: try record.number(2))
        if severity != 0 { entry.metadata["severity_number"] = Array("\(severity)".utf8) }
        try PlainPush.add(Array("severity_text".utf8), try record.bytes(3), to: &entry.metadata)
        try add("dropped_attributes_count", record.number(7), to: &entry.metadata)
        try add("flags", record.number(8), to: &entry.metadata)
        for (name, id) in [("trace_id", try record.bytes(9)), ("span_id", try record.bytes(10))] where id.contains(where: { $0 != 0 }) {
            entry.metadata[name] = Array(id.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined().utf8)
        }
        try PlainPush.add(Array("event_name".utf8), try record.bytes(12), to: &entry.metadata)
        return entry
    }

    /// 0 stands for a number that is not set.
    private static func add(_ name: String, _ number: UInt64, to metadata: inout [String: [UInt8]]) {
        if number != 0 { metadata[name] = Array("\(Int64(clamping: number))".utf8) }
    }

    private typealias Attribute = (key: [UInt8], name: [UInt8], value: [UInt8])

    /// Keys, names and texts; a map is as many pairs as it has values, with names of their own.
    private static func attributes(_ message: PlainFields, _ field: UInt64) throws(Unsure) -> [Attribute] {
        var found: [Attribute] = []
        for message in try message.messages(field) {
            let pair = try PlainFields(message)
            let key = try pair.bytes(1)
            for (name, value) in try PlainValue(try pair.bytes(2)).flat(below: key) { found.append((key, name, value.text)) }
        }
        return found
    }
}

/// The message `AnyValue` as a tree.
indirect enum PlainValue {
    case none
    case string([UInt8])
    case bytes([UInt8])
    /// A number or boolean as JSON writes it.
    case word(String)
    case array([PlainValue])
    case map([(key: [UInt8], value: PlainValue)])

    init(_ message: [UInt8], depth: Int = 0) throws(Unsure) {
        let fields = try PlainFields(message)
        let known = fields.all.map(\.number).filter { (1...7).contains($0) }
        guard known.count <= 1, depth < 20 else { throw Unsure() }
        switch known.first {
        case nil: self = .none
        case 1: self = .string(try fields.bytes(1))
        case 2: self = .word(try fields.number(2) == 0 ? "false" : "true")
        case 3: self = .word("\(Int64(bitPattern: try fields.number(3)))")
        case 4:
            let value = Double(bitPattern: try fields.number(4))
            // Others are written in more than one way.
            guard abs(value) < 1e6, value * 8 == (value * 8).rounded(), value.sign == .plus || value != 0 else { throw Unsure() }
            self = .word(value == value.rounded() ? "\(Int(value))" : "\(value)")
        case 5:
            var values: [PlainValue] = []
            for message in try PlainFields(try fields.bytes(5)).messages(1) { values.append(try PlainValue(message, depth: depth + 1)) }
            self = .array(values)
        case 6:
            var pairs: [(key: [UInt8], value: PlainValue)] = []
            for message in try PlainFields(try fields.bytes(6)).messages(1) {
                let pair = try PlainFields(message)
                pairs.append((try pair.bytes(1), try PlainValue(try pair.bytes(2), depth: depth + 1)))
            }
            self = .map(pairs)
        case 7: self = .bytes(try fields.bytes(7))
        case .some: throw Unsure()
        }
    }

    func flat(below name: [UInt8]) -> [(name: [UInt8], value: PlainValue)] {
        guard case .map(let pairs) = self else { return [(name, self)] }
        return pairs.flatMap { $0.value.flat(below: name + [UInt8(ascii: "_")] + $0.key) }
    }

    /// As a line or as a value of metadata.
    var text: [UInt8] {
        switch self {
        case .none: []
        case .string(let text): text
        case .bytes(let bytes): Self.base64(bytes)
        case .word, .array, .map: json
        }
    }

    private var json: [UInt8] {
        switch self {
        case .none: Array("null".utf8)
        case .word(let word): Array(word.utf8)
        case .string(let text): Self.quoted(text)
        case .bytes(let bytes): Self.quoted(Self.base64(bytes))
        case .array(let values): Self.list(values.map(\.json), "[", "]")
        case .map(let pairs): Self.list(pairs.map { Self.quoted($0.key) + ":".utf8 + $0.value.json }, "{", "}")
        }
    }

    private static func list(_ parts: [[UInt8]], _ open: String, _ close: String) -> [UInt8] {
        Array(open.utf8) + parts.joined(separator: ",".utf8) + Array(close.utf8)
    }

    private static func quoted(_ text: [UInt8]) -> [UInt8] {
        let escapes: [UInt8: String] = [0x22: "\\\"", 0x5C: "\\\\", 0x0A: "\\n", 0x0D: "\\r", 0x09: "\\t"]
        let inner = text.flatMap { byte -> [UInt8] in
            if let escape = escapes[byte] { return Array(escape.utf8) }
            return byte < 0x20 ? Array(((byte < 16 ? "\\u000" : "\\u00") + String(byte, radix: 16)).utf8) : [byte]
        }
        return [0x22] + inner + [0x22]
    }

    private static func base64(_ bytes: [UInt8]) -> [UInt8] {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
        var bits = bytes.flatMap { byte in (0..<8).map { byte >> (7 - $0) & 1 } }
        while bits.count % 6 != 0 { bits.append(0) }
        var text = stride(from: 0, to: bits.count, by: 6).map { alphabet[bits[$0..<$0 + 6].reduce(0) { $0 * 2 + Int($1) }] }
        while text.count % 4 != 0 { text.append(UInt8(ascii: "=")) }
        return text
    }
}
