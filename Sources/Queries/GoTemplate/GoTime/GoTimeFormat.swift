import LogModel

/// Go's time.Format.
enum GoTimeFormat {
    static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December",
    ]
    static let weekdays = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]

    static func format(_ time: GoTime, _ layout: String) -> String {
        var out: [UInt8] = []
        append(time, GoLayout.pieces(layout), to: &out)
        return String(decoding: out, as: UTF8.self)
    }

    static func append(_ time: GoTime, _ layout: [GoLayout.Piece], to out: inout [UInt8]) {
        let local = time.local
        let civil = GoCivil(localSeconds: time.seconds &+ Int64(local.offset))
        func number(_ value: Int, width: Int = 1, padding: Unicode.Scalar = "0") {
            GoNumber.append(Int64(value), width: width, padding: UInt8(ascii: padding), to: &out)
        }
        for piece in layout {
            switch piece {
            case .literal(let text): out += text.utf8
            case .longMonth: out += months[civil.month - 1].utf8
            case .month: out += months[civil.month - 1].utf8.prefix(3)
            case .numberMonth: number(civil.month)
            case .zeroMonth: number(civil.month, width: 2)
            case .longWeekday: out += weekdays[civil.weekday].utf8
            case .weekday: out += weekdays[civil.weekday].utf8.prefix(3)
            case .day: number(civil.day)
            case .underDay: number(civil.day, width: 2, padding: " ")
            case .zeroDay: number(civil.day, width: 2)
            case .underYearDay: number(civil.yearDay, width: 3, padding: " ")
            case .zeroYearDay: number(civil.yearDay, width: 3)
            case .hour: number(civil.hour, width: 2)
            case .hour12: number(twelve(civil.hour))
            case .zeroHour12: number(twelve(civil.hour), width: 2)
            case .minute: number(civil.minute)
            case .zeroMinute: number(civil.minute, width: 2)
            case .second: number(civil.second)
            case .zeroSecond: number(civil.second, width: 2)
            case .longYear:
                if civil.year < 0 { out.append(UInt8(ascii: "-")) }
                number(Int(civil.year.magnitude), width: 4)
            case .year: number(Int(civil.year.magnitude % 100), width: 2)
            case .upperHalf: out += (civil.hour >= 12 ? "PM" : "AM").utf8
            case .lowerHalf: out += (civil.hour >= 12 ? "pm" : "am").utf8
            case .zone where !local.name.isEmpty: out += local.name.utf8
            // A zone without a name: `-07`, `+0530`.
            case .zone: appendOffset(local.offset, colon: false, minutes: local.offset / 60 % 60 != 0, seconds: false, to: &out)
            case .offset(true, _, _, _) where local.offset == 0: out.append(UInt8(ascii: "Z"))
            case .offset(_, let colon, let minutes, let seconds):
                appendOffset(local.offset, colon: colon, minutes: minutes, seconds: seconds, to: &out)
            case .fraction(let separator, let digits, let trims): appendFraction(time.nanoseconds, separator, digits, trims, to: &out)
            }
        }
    }

    private static func twelve(_ hour: Int) -> Int { hour % 12 == 0 ? 12 : hour % 12 }

    private static func appendOffset(_ offset: Int, colon: Bool, minutes: Bool, seconds: Bool, to out: inout [UInt8]) {
        let magnitude = Int64(abs(offset))
        func part(_ value: Int64) {
            if colon { out.append(UInt8(ascii: ":")) }
            GoNumber.append(value, width: 2, to: &out)
        }
        out.append(UInt8(ascii: offset < 0 ? "-" : "+"))
        GoNumber.append(magnitude / 3600, width: 2, to: &out)
        if minutes { part(magnitude / 60 % 60) }
        if seconds { part(magnitude % 60) }
    }

    private static func appendFraction(_ nanoseconds: Int64, _ separator: UInt8, _ digits: Int, _ trims: Bool, to out: inout [UInt8]) {
        let nanosecondDigits = 9
        out.append(separator)
        GoNumber.append(nanoseconds, width: nanosecondDigits, to: &out)
        out.removeLast(max(0, nanosecondDigits - digits))
        out.append(contentsOf: repeatElement(UInt8(ascii: "0"), count: max(0, digits - nanosecondDigits)))
        guard trims else { return }
        while out.last == UInt8(ascii: "0") { out.removeLast() }
        if out.last == separator { out.removeLast() }
    }
}

extension GoTime {
    public func formatted(_ layout: String) -> String { GoTimeFormat.format(self, layout) }
}
