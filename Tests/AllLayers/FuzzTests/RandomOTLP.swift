import TestSupport

/// A message of an OTLP logs request in both of its forms: members of a JSON object, and fields that say the same.
struct RandomOTLP {
    private(set) var fields: [LooseField] = []
    private var members: [LooseJSON.Member] = []

    var json: LooseJSON { .object(members) }

    static func request(_ random: inout SeededRandom) -> RandomOTLP {
        var request = RandomOTLP()
        request.add("resourceLogs", 1, (0..<Int.random(in: 0...3, using: &random)).map { _ in resource(&random) })
        return request
    }

    private mutating func add(_ name: String, _ json: LooseJSON, _ number: UInt64, _ value: LooseField.Value) {
        members.append(.init(name, json))
        fields.append(LooseField(number, value))
    }

    private mutating func add(_ name: String, _ number: UInt64, text: String) { add(name, .text(text), number, .bytes(Array(text.utf8))) }

    private mutating func add(_ name: String, _ number: UInt64, _ inner: RandomOTLP) {
        add(name, inner.json, number, .message(inner.fields))
    }

    private mutating func add(_ name: String, _ number: UInt64, _ elements: [RandomOTLP]) {
        members.append(.init(name, .list(elements.map(\.json))))
        fields += elements.map { LooseField(number, .message($0.fields)) }
    }

    private static func resource(_ random: inout SeededRandom) -> RandomOTLP {
        var resource = RandomOTLP()
        resource.add("attributes", 1, attributes(["service.name", "host", "k8s.pod.name", "a.b"], &random))
        var logs = RandomOTLP()
        logs.add("resource", 1, resource)
        let scopes = (0..<Int.random(in: 0...2, using: &random)).map { _ in scopeLogs(&random) }
        logs.add(random.oneIn(4) ? "scope_logs" : "scopeLogs", 2, scopes)
        return logs
    }

    private static func scopeLogs(_ random: inout SeededRandom) -> RandomOTLP {
        var scope = RandomOTLP()
        scope.add("name", 1, text: RandomText.some(&random))
        if random.oneIn(2) { scope.add("version", 2, text: "1.2") }
        if random.oneIn(2) { scope.add("droppedAttributesCount", .exact("3"), 4, .number(3)) }
        scope.add("attributes", 3, attributes(["kind", "a.b"], &random))
        var logs = RandomOTLP()
        if random.oneIn(2) { logs.add("scope", 1, scope) }
        logs.add("logRecords", 2, (0..<Int.random(in: 0...4, using: &random)).map { _ in record(&random) })
        return logs
    }

    private static func record(_ random: inout SeededRandom) -> RandomOTLP {
        var record = RandomOTLP()
        let time = UInt64.random(in: 0...2, using: &random) * 1_787_000_000_000_000_001
        record.add("timeUnixNano", random.oneIn(2) ? .text("\(time)") : .exact("\(time)"), 1, .fixed64(time))
        if random.oneIn(2) { record.add("observed_time_unix_nano", .exact("17"), 11, .fixed64(17)) }
        if random.oneIn(2) {
            let severity = [0, 9, 17, 24, 25, 1000].randomElement(using: &random)!
            record.add("severityNumber", .exact("\(severity)"), 2, .number(UInt64(severity)))
        }
        if random.oneIn(2) { record.add("severityText", 3, text: ["ERROR", "", "notice"].randomElement(using: &random)!) }
        if !random.oneIn(9) { record.add("body", 5, value(&random)) }
        record.add("attributes", 6, attributes(["user.id", "a.b", "m", "event_name"], &random))
        if random.oneIn(3) { record.add("droppedAttributesCount", .exact("2"), 7, .number(2)) }
        if random.oneIn(3) { record.add("flags", .exact("1"), 8, .fixed32(1)) }
        if random.oneIn(3) { record.add("traceId", .text("0aFF"), 9, .bytes([0x0A, 0xFF])) }
        if random.oneIn(3) { record.add("spanId", .text("0000"), 10, .bytes([0, 0])) }
        if random.oneIn(3) { record.add("eventName", 12, text: RandomText.some(&random)) }
        return record
    }

    private static func attributes(_ keys: [String], _ random: inout SeededRandom) -> [RandomOTLP] {
        keys.shuffled(using: &random).prefix(Int.random(in: 0...keys.count, using: &random)).map { pair($0, value(&random)) }
    }

    private static func pair(_ key: String, _ value: RandomOTLP) -> RandomOTLP {
        var pair = RandomOTLP()
        pair.add("key", 1, text: key)
        pair.add("value", 2, value)
        return pair
    }

    private static func value(_ random: inout SeededRandom, depth: Int = 0) -> RandomOTLP {
        var value = RandomOTLP()
        switch Int.random(in: 0..<(depth < 3 ? 9 : 6), using: &random) {
        case 0: break
        case 1: value.add("boolValue", .exact("true"), 2, .number(1))
        case 2:
            let number = Int64.random(in: -3...Int64.max, using: &random)
            value.add("intValue", random.oneIn(2) ? .text("\(number)") : .exact("\(number)"), 3, .number(UInt64(bitPattern: number)))
        case 3:
            let number = Double(Int.random(in: -99...99, using: &random)) / 8
            value.add("doubleValue", .exact("\(number + 200)"), 4, .fixed64((number + 200).bitPattern))
        case 4: value.add("bytesValue", .text("/wAB/g=="), 7, .bytes([0xFF, 0, 1, 0xFE]))
        case 5, 6: value.add("stringValue", 1, text: RandomText.some(&random))
        case 7:
            var array = RandomOTLP()
            array.add("values", 1, (0..<Int.random(in: 0...3, using: &random)).map { _ in self.value(&random, depth: depth + 1) })
            value.add("arrayValue", 5, array)
        default:
            var map = RandomOTLP()
            let keys = ["x", "y.z", "\"q\""].prefix(Int.random(in: 0...3, using: &random))
            map.add("values", 1, keys.map { pair($0, self.value(&random, depth: depth + 1)) })
            value.add("kvlistValue", 6, map)
        }
        return value
    }
}
