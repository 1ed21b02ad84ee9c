import LogModel

extension TemplateFunction {
    private static func onTime(_ compute: @escaping @Sendable (GoTime) -> Int64) -> TemplateFunction {
        TemplateFunction([.time]) { values, context throws(Failure) in
            guard case .time(let time) = values[0] else { return .null }
            return .text(context.text { GoNumber.append(compute(time), to: &$0) })
        }
    }

    private static func now() -> GoTime { GoTime(unixNanoseconds: WallClock.system.now()) }

    /// Reads a time or Unix seconds; any other value is the current time.
    static func date(_ value: TemplateValue) -> GoTime {
        switch value {
        case .time(let time): time
        case .integer(let seconds, _): GoTime(seconds: seconds, in: .local)
        default: now()
        }
    }

    /// Every byte of a layout can be an element, so those beyond the length of a usual layout cost a step each.
    private static func spend(layout: [UInt8], _ context: inout TemplateContext) throws(Failure) {
        try context.spend(bytes: layout.count * 4)
        try context.spend(layout.count - 64)
    }

    static func formatted(_ time: GoTime, _ layout: [UInt8], _ context: inout TemplateContext) throws(Failure) -> TemplateValue {
        try spend(layout: layout, &context)
        let pieces = context.buffers.layouts.value(for: layout) { GoLayout.pieces(String(decoding: layout, as: UTF8.self)) }
        return .text(context.text { GoTimeFormat.append(time, pieces, to: &$0) })
    }

    static let times: [String: TemplateFunction] = [
        "__timestamp__": TemplateFunction([]) { _, context throws(Failure) in .time(GoTime(unixNanoseconds: context.timestamp)) },
        "now": TemplateFunction([]) { _, _ throws(Failure) in .time(now()) },
        "unixEpoch": onTime { $0.seconds },
        "unixEpochMillis": onTime { $0.unixMilliseconds },
        "unixEpochNanos": onTime { $0.unixNanoseconds },
        "date": TemplateFunction([.string, .any]) { values, context throws(Failure) in
            try formatted(date(values[1]), bytes(values[0]), &context)
        },
        "toDate": TemplateFunction([.string, .string]) { values, context throws(Failure) in
            try spend(layout: bytes(values[0]), &context)
            try context.spend(parsing: values)
            return .time(GoTimeParse.parse(bytes(values[1]), string(values[0]), in: .utc) ?? .zero)
        },
        "toDateInZone": TemplateFunction([.string, .string, .string]) { values, context throws(Failure) in
            try spend(layout: bytes(values[0]), &context)
            try context.spend(parsing: values)
            let zone = try GoZoneCache.zone(bytes(values[1]), &context)
            return .time(GoTimeParse.parse(bytes(values[2]), string(values[0]), in: zone) ?? .zero)
        },
        "unixToTime": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            let text = bytes(values[0])
            var complaint: String { "unable to parse time '\(string(values[0]))': " }
            guard let number = GoNumber.int(text, base: 10) else {
                let isRange =
                    !text.isEmpty && text.drop { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "+") }.allSatisfy { Bytes.isDigit($0) }
                let quoted = String(decoding: GoQuote.quoted(bytes: text), as: UTF8.self)
                throw Failure(complaint + "strconv.ParseInt: parsing \(quoted): " + (isRange ? "value out of range" : "invalid syntax"))
            }
            // The number of digits says what is counted.
            switch text.count {
            case 5: return .time(GoTime(seconds: number * 86_400, in: .local))
            case 10: return .time(GoTime(seconds: number, in: .local))
            case 13: return .time(GoTime(unixNanoseconds: number &* 1_000_000))
            case 16: return .time(GoTime(unixNanoseconds: number &* 1000))
            case 19: return .time(GoTime(unixNanoseconds: number))
            default: throw Failure(complaint + "%!w(<nil>)")
            }
        },
    ]
}
