import LogModel

/// Methods of values, as templates call them: `__timestamp__.Add 3600000000000`. Their first argument is the value itself, which
/// `parameters` leave out.
extension TemplateFunction {
    static func method(_ name: String, of value: TemplateValue) -> TemplateFunction? {
        switch value {
        case .time: timeMethods[name]
        case .integer(_, .duration): durationMethods[name]
        case .integer(_, .month), .integer(_, .weekday), .location: name == "String" ? printed : nil
        case .integer(_, .int), .integer(_, .int64), .integer(_, .uint8), .null, .bool, .float, .text, .list, .map, .labels, .labelSet,
            .record:
            nil
        }
    }

    private static let printed = TemplateFunction([]) { values, context throws(Failure) in .text(try GoFormat.plain(values[0], &context)) }

    private static func ofTime(
        _ parameters: [Parameter] = [], _ compute: @escaping @Sendable (GoTime, ArraySlice<TemplateValue>) -> TemplateValue
    ) -> TemplateFunction {
        TemplateFunction(parameters) { values, _ throws(Failure) in compute(time(values[0]), values[1...]) }
    }

    private static func ofDuration(
        _ parameters: [Parameter] = [], _ compute: @escaping @Sendable (Int64, ArraySlice<TemplateValue>) -> TemplateValue
    ) -> TemplateFunction {
        TemplateFunction(parameters) { values, _ throws(Failure) in compute(integer(values[0]), values[1...]) }
    }

    /// A method that compares with another time: -1, 0 or 1.
    private static func comparing(_ answer: @escaping @Sendable (Int) -> TemplateValue) -> TemplateFunction {
        ofTime([.time]) { time, rest in
            let other = Self.time(rest[1])
            return answer(time < other ? -1 : time == other ? 0 : 1)
        }
    }

    private static func time(_ value: TemplateValue) -> GoTime { if case .time(let time) = value { time } else { .zero } }
    private static func duration(_ nanoseconds: Int64) -> TemplateValue { .integer(nanoseconds, .duration) }

    private static let timeMethods: [String: TemplateFunction] = [
        "Add": ofTime([.duration]) { time, rest in .time(time.adding(integer(rest[1]))) },
        "AddDate": ofTime([.int, .int, .int]) { time, rest in
            .time(time.adding(years: integer(rest[1]), months: integer(rest[2]), days: integer(rest[3])))
        },
        "Sub": ofTime([.time]) { time, rest in duration(time.since(Self.time(rest[1]))) },
        "Truncate": ofTime([.duration]) { time, rest in .time(time.truncated(to: integer(rest[1]))) },
        "Round": ofTime([.duration]) { time, rest in .time(time.rounded(to: integer(rest[1]))) },
        "After": comparing { .bool($0 > 0) },
        "Before": comparing { .bool($0 < 0) },
        "Equal": comparing { .bool($0 == 0) },
        "Compare": comparing { .int($0) },
        "IsZero": ofTime { time, _ in .bool(time == .zero) },
        "Local": ofTime { time, _ in .time(time.shown(in: .local)) },
        "UTC": ofTime { time, _ in .time(time.shown(in: .utc)) },
        "In": ofTime([.location]) { time, rest in
            if case .location(let location) = rest[1] { .time(time.shown(in: location)) } else { .time(time) }
        },
        "Location": ofTime { time, _ in .location(time.location) },
        "IsDST": ofTime { time, _ in .bool(time.local.isSummer) },
        "Unix": ofTime { time, _ in .integer(time.seconds, .int64) },
        "UnixMilli": ofTime { time, _ in .integer(time.unixMilliseconds, .int64) },
        "UnixMicro": ofTime { time, _ in .integer(time.unixMicroseconds, .int64) },
        "UnixNano": ofTime { time, _ in .integer(time.unixNanoseconds, .int64) },
        "Year": ofTime { time, _ in .integer(time.civil.year, .int) },
        "Month": ofTime { time, _ in .integer(Int64(time.civil.month), .month) },
        "Day": ofTime { time, _ in .int(time.civil.day) },
        "YearDay": ofTime { time, _ in .int(time.civil.yearDay) },
        "Weekday": ofTime { time, _ in .integer(Int64(time.civil.weekday), .weekday) },
        "Hour": ofTime { time, _ in .int(time.civil.hour) },
        "Minute": ofTime { time, _ in .int(time.civil.minute) },
        "Second": ofTime { time, _ in .int(time.civil.second) },
        "Nanosecond": ofTime { time, _ in .integer(time.nanoseconds, .int) },
        "String": printed,
        "Format": TemplateFunction([.string]) { values, context throws(Failure) in
            try formatted(time(values[0]), bytes(values[1]), &context)
        },
    ]

    private static let durationMethods: [String: TemplateFunction] = [
        "Hours": ofDuration { value, _ in .float(GoDuration.count(value, of: 3_600_000_000_000)) },
        "Minutes": ofDuration { value, _ in .float(GoDuration.count(value, of: 60_000_000_000)) },
        "Seconds": ofDuration { value, _ in .float(GoDuration.count(value, of: 1_000_000_000)) },
        "Milliseconds": ofDuration { value, _ in .integer(value / 1_000_000, .int64) },
        "Microseconds": ofDuration { value, _ in .integer(value / 1000, .int64) },
        "Nanoseconds": ofDuration { value, _ in .integer(value, .int64) },
        "Truncate": ofDuration([.duration]) { value, rest in duration(GoDuration.truncated(value, to: integer(rest[1]))) },
        "Round": ofDuration([.duration]) { value, rest in duration(GoDuration.rounded(value, to: integer(rest[1]))) },
        "Abs": ofDuration { value, _ in duration(Int64(clamping: value.magnitude)) },
        "String": printed,
    ]
}

extension TemplateValue.Integer {
    /// What the type's String method says of a value; nil: the type has none.
    func name(of value: Int64) -> String? {
        switch self {
        case .int, .int64, .uint8: nil
        case .duration: DurationText.go(value)
        case .month: (1...12).contains(value) ? GoTimeFormat.months[Int(value) - 1] : "%!Month(\(value))"
        case .weekday: (0...6).contains(value) ? GoTimeFormat.weekdays[Int(value)] : "%!Weekday(\(value))"
        }
    }
}
