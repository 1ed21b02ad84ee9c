import LogModel

/// A value inside a template, with the Go type that errors and `printf` name.
public enum TemplateValue: Sendable {
    public typealias Member = (name: [UInt8], value: TemplateValue)

    /// Types that are whole numbers; those that have names for them print these.
    public enum Integer: String, Sendable {
        case int, int64, uint8
        /// Nanoseconds.
        case duration = "time.Duration"
        /// 1 is January.
        case month = "time.Month"
        /// 0 is Sunday.
        case weekday = "time.Weekday"
    }

    /// Go's nil interface: printed alone `<no value>`, inside other values `<nil>`.
    case null
    case bool(Bool)
    case integer(Int64, Integer)
    case float(Double)
    case text([UInt8])
    case time(GoTime)
    case location(GoZone)
    indirect case list(TemplateList)
    /// `map[string]interface {}`, sorted by name.
    case map([Member])
    /// The labels of the line: `map[string]string`, where a missing name is an empty text.
    case labels
    /// Any other `map[string]string`.
    case labelSet(Labels)
    /// A struct, with its fields in the order of their declaration.
    indirect case record(typeName: String, fields: [Member])

    public static func int(_ value: Int) -> TemplateValue { .integer(Int64(value), .int) }
    public static func string(_ value: String) -> TemplateValue { .text(Array(value.utf8)) }

    public static func map(unsorted members: [[UInt8]: TemplateValue]) -> TemplateValue {
        .map(members.map { ($0.key, $0.value) }.sorted { $0.name.lexicographicallyPrecedes($1.name) })
    }

    static func members(of labels: Labels) -> [Member] {
        labels.pairs.map { (Array($0.name.utf8), .text(Array($0.value.utf8))) }
    }

    /// Finds a name in sorted members.
    static func value(of name: [UInt8], in members: [Member]) -> TemplateValue? {
        var (low, high) = (0, members.count)
        while low < high {
            let middle = (low + high) / 2
            let order = members[middle].name.withUnsafeBytes { other in name.withUnsafeBytes { ByteOrder.compare(other, $0) } }
            if order == 0 { return members[middle].value }
            if order < 0 { low = middle + 1 } else { high = middle }
        }
        return nil
    }

    /// Returns a field of a struct; nil for an unknown field or another kind of value.
    public func field(_ name: some Sequence<UInt8>) -> TemplateValue? {
        guard case .record(_, let fields) = self else { return nil }
        return fields.first { $0.name.elementsEqual(name) }?.value
    }

    public var typeName: String {
        switch self {
        case .null: "<nil>"
        case .bool: "bool"
        case .integer(_, let kind): kind.rawValue
        case .float: "float64"
        case .text: "string"
        case .time: "time.Time"
        case .location: "*time.Location"
        case .list(let list): list.typeName
        case .map: "map[string]interface {}"
        case .labels, .labelSet: "map[string]string"
        case .record(let typeName, _): typeName
        }
    }

    /// What `if`, `with`, `and`, `or` and `not` go by. The labels themselves are never empty in practice.
    var isTrue: Bool {
        switch self {
        case .null: false
        case .bool(let value): value
        case .integer(let value, _): value != 0
        case .float(let value): value != 0
        case .text(let bytes): !bytes.isEmpty
        case .time, .location, .labels, .record: true
        case .labelSet(let labels): !labels.isEmpty
        case .list(let values): !values.isEmpty
        case .map(let values): !values.isEmpty
        }
    }
}
