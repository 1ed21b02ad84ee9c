import LogModel

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Go's fmt.Sprintf, with its complaints inside the text: `%!d(string=x)`, `%!s(MISSING)`, `%!(EXTRA int=1)`.
struct GoPrinter {
    /// Widths and precisions beyond this are refused, as in Go.
    static let widthMax = 1_000_000
    static let floatPrecisionMax = 1000

    private struct Flags {
        var plus = false, minus = false, sharp = false, space = false, zero = false
        var width: Int?
        var precision: Int?

        /// Whether a number gets no sign or zeros besides its own.
        var isBare: Bool { !plus && !space && !zero }
    }

    private let format: [UInt8]
    /// The format, and its arguments from index 1 on.
    private let arguments: [TemplateValue]
    private var at = 0
    private var argument = 1
    private var isReordered = false
    private var isGoodIndex = true
    /// No `]` follows in the format, so a later `[` need not search for one.
    private var lacksClosingBracket = false
    private var out: [UInt8]
    private var chargedBytes = 0

    /// - Parameter values: the format, and then its arguments.
    static func sprintf(_ values: [TemplateValue], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> [UInt8] {
        var printer = GoPrinter(values, into: context.buffers.takeText())
        try printer.run(&context)
        try printer.charge(&context)
        return context.buffers.keep(printer.out)
    }

    private init(_ values: [TemplateValue], into out: [UInt8]) {
        format = TemplateFunction.bytes(values[0])
        arguments = values
        self.out = out
    }

    private mutating func run(_ context: inout TemplateContext) throws(TemplateFunction.Failure) {
        while at < format.count {
            let byte = format[at]
            at += 1
            guard byte == UInt8(ascii: "%") else {
                out.append(byte)
                continue
            }
            try directive(&context)
            try charge(&context)
        }
        if !isReordered, argument < arguments.count {
            out += "%!(EXTRA ".utf8
            for (index, value) in arguments[argument...].enumerated() {
                if index > 0 { out += ", ".utf8 }
                if case .null = value {
                    out += "<nil>".utf8
                } else {
                    out += (value.typeName + "=").utf8
                    out += try GoFormat.plain(value, &context)
                }
                try charge(&context)
            }
            out.append(UInt8(ascii: ")"))
        }
    }

    /// Checks the length of the output, and pays for what is new in it.
    private mutating func charge(_ context: inout TemplateContext) throws(TemplateFunction.Failure) {
        try context.spend(bytes: out.count - chargedBytes, after: chargedBytes)
        chargedBytes = out.count
    }

    private mutating func directive(_ context: inout TemplateContext) throws(TemplateFunction.Failure) {
        var flags = Flags()
        isGoodIndex = true
        var afterIndex = false
        flagLoop: while at < format.count {
            switch format[at] {
            case UInt8(ascii: "#"): flags.sharp = true
            case UInt8(ascii: "0"): flags.zero = true
            case UInt8(ascii: "+"): flags.plus = true
            case UInt8(ascii: "-"): flags.minus = true
            case UInt8(ascii: " "): flags.space = true
            default: break flagLoop
            }
            at += 1
        }
        afterIndex = index()
        if at < format.count, format[at] == UInt8(ascii: "*") {
            at += 1
            if let width = starred() {
                flags.width = abs(width)
                if width < 0 { (flags.minus, flags.zero) = (true, false) }
            } else {
                out += "%!(BADWIDTH)".utf8
            }
            afterIndex = false
        } else if let width = number() {
            flags.width = width
            if afterIndex { isGoodIndex = false }
        }
        if at < format.count, format[at] == UInt8(ascii: ".") {
            at += 1
            if afterIndex { isGoodIndex = false }
            afterIndex = index()
            if at < format.count, format[at] == UInt8(ascii: "*") {
                at += 1
                if let precision = starred(), precision >= 0 {
                    flags.precision = precision
                } else {
                    out += "%!(BADPREC)".utf8
                }
                afterIndex = false
            } else {
                flags.precision = number() ?? 0
            }
        }
        if !afterIndex { _ = index() }
        guard at < format.count else {
            out += "%!(NOVERB)".utf8
            return
        }
        let rune = GoRune.decode(format, at: at)
        let verb = format[at..<at + rune.count]
        at += rune.count
        if verb.first == UInt8(ascii: "%") {
            out.append(UInt8(ascii: "%"))
        } else if !isGoodIndex {
            complain(verb, "(BADINDEX)")
        } else if argument >= arguments.count {
            complain(verb, "(MISSING)")
        } else {
            let value = arguments[argument]
            argument += 1
            try show(value, verb, flags, &context)
        }
    }

    private mutating func complain(_ verb: ArraySlice<UInt8>, _ complaint: String) {
        out += "%!".utf8
        out += verb
        out += complaint.utf8
    }

    /// `[3]`: which argument comes next.
    private mutating func index() -> Bool {
        guard at < format.count, format[at] == UInt8(ascii: "[") else { return false }
        isReordered = true
        guard !lacksClosingBracket, let close = format[at...].firstIndex(of: UInt8(ascii: "]")) else {
            lacksClosingBracket = true
            isGoodIndex = false
            at += 1
            return false
        }
        let value = GoNumber.int(Array(format[(at + 1)..<close]), base: 10)
        at = close + 1
        guard let value, value >= 1, value < arguments.count else {
            isGoodIndex = false
            return true
        }
        argument = Int(value)
        return true
    }

    private mutating func number() -> Int? {
        var value: Int?
        while at < format.count, Bytes.isDigit(format[at]) {
            value = min((value ?? 0) * 10 + Int(format[at] - 0x30), Self.widthMax + 1)
            at += 1
        }
        return value.map { $0 > Self.widthMax ? 0 : $0 }
    }

    private mutating func starred() -> Int? {
        guard argument < arguments.count, case .integer(let value, _) = arguments[argument] else {
            argument = min(argument + 1, arguments.count)
            return nil
        }
        argument += 1
        return abs(value.magnitude > UInt64(Self.widthMax) ? Int64(Self.widthMax) + 1 : value) > Int64(Self.widthMax) ? nil : Int(value)
    }

    // MARK: values

    private mutating func show(
        _ value: TemplateValue, _ verb: ArraySlice<UInt8>, _ flags: Flags, _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) {
        let letter = verb.count == 1 ? verb[verb.startIndex] : 0
        if letter == UInt8(ascii: "T") { return pad(Array(value.typeName.utf8), flags) }
        switch value {
        case .null:
            if letter == UInt8(ascii: "v") { pad(Array("<nil>".utf8), flags) } else { complain(verb, "(<nil>)") }
            return
        case .bool(let flag) where letter == UInt8(ascii: "t") || letter == UInt8(ascii: "v"):
            return pad(Array((flag ? "true" : "false").utf8), flags)
        case .integer(let number, let type):
            if let name = type.name(of: number), !flags.sharp || letter != UInt8(ascii: "v"), text(Array(name.utf8), letter, flags) {
                return
            }
            if integer(number, letter, flags) { return }
        case .float(let number):
            // `%g` computes digits that it does not print.
            try context.spend(min(flags.precision ?? 0, Self.floatPrecisionMax) / 8)
            if float(number, letter, flags) { return }
        case .text(let bytes): if text(bytes, letter, flags) { return }
        case .time(let time):
            try context.spend(GoFormat.timeSteps)
            if text(Array(time.description.utf8), letter, flags) { return }
        case .location(let location): if text(Array(location.name.utf8), letter, flags) { return }
        case .list(let values):
            out.append(UInt8(ascii: "["))
            for (index, element) in values.enumerated() {
                if index > 0 { out.append(0x20) }
                try charge(&context)
                try show(element, verb, flags, &context)
            }
            out.append(UInt8(ascii: "]"))
            return
        case .map, .labels, .labelSet:
            out += "map[".utf8
            for (index, member) in (try context.members(of: value) ?? []).enumerated() {
                if index > 0 { out.append(0x20) }
                try charge(&context)
                try show(.text(member.name), verb, flags, &context)
                out.append(UInt8(ascii: ":"))
                try show(member.value, verb, flags, &context)
            }
            out.append(UInt8(ascii: "]"))
            return
        case .record(_, let fields):
            out.append(UInt8(ascii: "{"))
            for (index, field) in fields.enumerated() {
                if index > 0 { out.append(0x20) }
                try charge(&context)
                try show(field.value, verb, flags, &context)
            }
            out.append(UInt8(ascii: "}"))
            return
        default: break
        }
        complain(verb, "(\(value.typeName)=")
        out += try GoFormat.plain(value, &context)
        out.append(UInt8(ascii: ")"))
    }

    private mutating func text(_ bytes: [UInt8], _ letter: UInt8, _ flags: Flags) -> Bool {
        switch letter {
        case UInt8(ascii: "v"), UInt8(ascii: "s"):
            if letter == UInt8(ascii: "v"), flags.sharp {
                pad(GoQuote.quoted(bytes: bytes), flags)
            } else {
                let start = out.count
                out += bytes.prefix(flags.precision.map { GoText.offset(ofRune: $0, in: bytes) } ?? bytes.count)
                pad(from: start, flags)
            }
        case UInt8(ascii: "q"):
            let shown = Self.prefix(bytes, runes: flags.precision)
            if flags.sharp, !shown.contains(where: { $0 == UInt8(ascii: "`") || $0 < 0x20 && $0 != 0x09 || $0 == 0x7F }) {
                pad([UInt8(ascii: "`")] + shown + [UInt8(ascii: "`")], flags)
            } else {
                pad(GoQuote.quoted(bytes: shown, asciiOnly: flags.plus), flags)
            }
        case UInt8(ascii: "x"), UInt8(ascii: "X"):
            let digits = letter == UInt8(ascii: "X") ? Hex.upper : Hex.lower
            var hex: [UInt8] = []
            for (index, byte) in bytes.prefix(flags.precision ?? bytes.count).enumerated() {
                if index > 0, flags.space { hex.append(0x20) }
                if flags.sharp, index == 0 || flags.space { hex += letter == UInt8(ascii: "x") ? "0x".utf8 : "0X".utf8 }
                hex.append(digits[Int(byte >> 4)])
                hex.append(digits[Int(byte & 15)])
            }
            pad(hex, flags)
        default: return false
        }
        return true
    }

    private mutating func integer(_ value: Int64, _ letter: UInt8, _ flags: Flags) -> Bool {
        let radix: Int
        var prefix = ""
        switch letter {
        case UInt8(ascii: "d"), UInt8(ascii: "v"):
            if flags.isBare && flags.precision == nil {
                let start = out.count
                GoNumber.append(value, to: &out)
                pad(from: start, flags)
                return true
            }
            radix = 10
        case UInt8(ascii: "b"): (radix, prefix) = (2, flags.sharp ? "0b" : "")
        case UInt8(ascii: "o"): (radix, prefix) = (8, flags.sharp ? "0" : "")
        case UInt8(ascii: "O"): (radix, prefix) = (8, "0o")
        case UInt8(ascii: "x"): (radix, prefix) = (16, flags.sharp ? "0x" : "")
        case UInt8(ascii: "X"): (radix, prefix) = (16, flags.sharp ? "0X" : "")
        case UInt8(ascii: "c"), UInt8(ascii: "q"):
            var rune: [UInt8] = []
            GoRune.append(UInt32(exactly: value) ?? GoRune.error, to: &rune)
            if letter == UInt8(ascii: "q") {
                let inner =
                    value == 0x27 ? Array("\\'".utf8) : value == 0x22 ? [0x22] : Array(GoQuote.quoted(bytes: rune).dropFirst().dropLast())
                rune = [UInt8(ascii: "'")] + inner + [UInt8(ascii: "'")]
            }
            pad(rune, flags)
            return true
        case UInt8(ascii: "U"):
            var text = "U+" + Self.hex(UInt64(bitPattern: value), width: max(4, min(flags.precision ?? 4, 64)), upper: true)
            if flags.sharp, let rune = UInt32(exactly: value).flatMap(Unicode.Scalar.init), GoQuote.isPrintable(rune) {
                text += " '\(rune)'"
            }
            pad(Array(text.utf8), flags)
            return true
        default: return false
        }
        var digits = String(value.magnitude, radix: radix, uppercase: letter == UInt8(ascii: "X"))
        let sign = value < 0 ? "-" : flags.plus ? "+" : flags.space ? " " : ""
        if let precision = flags.precision {
            if precision == 0, value == 0 { digits = "" }
            digits = String(repeating: "0", count: max(0, precision - digits.utf8.count)) + digits
        } else if flags.zero, !flags.minus, let width = flags.width {
            digits = String(repeating: "0", count: max(0, width - digits.utf8.count - sign.utf8.count)) + digits
        }
        var bare = flags
        bare.zero = false
        pad(Array((sign + prefix + digits).utf8), bare)
        return true
    }

    private mutating func float(_ value: Double, _ letter: UInt8, _ flags: Flags) -> Bool {
        let start = out.count
        if letter == UInt8(ascii: "f"), flags.isBare, GoNumber.appendFixed(value, precision: flags.precision ?? 6, to: &out) {
            pad(from: start, flags)
            return true
        }
        var text: String
        switch letter {
        case UInt8(ascii: "v"), UInt8(ascii: "g"), UInt8(ascii: "G"):
            if let precision = flags.precision {
                text = Self.c(value, "%.*g", precision == 0 ? 1 : precision)
            } else {
                text = GoNumber.general(value)
            }
            if letter == UInt8(ascii: "G") { text = text.uppercased() }
        case UInt8(ascii: "f"), UInt8(ascii: "F"): text = Self.c(value, "%.*f", flags.precision ?? 6)
        case UInt8(ascii: "e"): text = Self.c(value, "%.*e", flags.precision ?? 6)
        case UInt8(ascii: "E"): text = Self.c(value, "%.*E", flags.precision ?? 6)
        default: return false
        }
        if !value.isFinite { text = value.isNaN ? "NaN" : value < 0 ? "-Inf" : "Inf" }
        var sign = ""
        if let first = text.utf8.first, first == UInt8(ascii: "-") || first == UInt8(ascii: "+") {
            sign = first == UInt8(ascii: "-") ? "-" : ""
            text.removeFirst()
        }
        if sign.isEmpty, flags.plus || (!value.isFinite && letter == UInt8(ascii: "v") && value > 0) { sign = "+" }
        if sign.isEmpty, flags.space { sign = " " }
        var bare = flags
        if flags.zero, !flags.minus, let width = flags.width, value.isFinite {
            text = String(repeating: "0", count: max(0, width - text.utf8.count - sign.utf8.count)) + text
        }
        bare.zero = false
        pad(Array((sign + text).utf8), bare)
        return true
    }

    /// C's printf writes these forms as Go does.
    private static func c(_ value: Double, _ format: String, _ precision: Int) -> String {
        let precision = min(precision, floatPrecisionMax)
        var buffer = [CChar](repeating: 0, count: precision + 400)
        let count = withVaList([Int32(precision), value]) { vsnprintf(&buffer, buffer.count, format, $0) }
        return String(decoding: buffer.prefix(max(0, min(Int(count), buffer.count - 1))).map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    private static func prefix(_ bytes: [UInt8], runes: Int?) -> [UInt8] {
        guard let runes else { return bytes }
        return Array(bytes.prefix(GoText.offset(ofRune: runes, in: bytes)))
    }

    private mutating func pad(_ bytes: [UInt8], _ flags: Flags) {
        let start = out.count
        out += bytes
        pad(from: start, flags)
    }

    /// Pads what has been appended since `start`.
    private mutating func pad(from start: Int, _ flags: Flags) {
        guard let width = flags.width else { return }
        let missing = max(0, width - GoText.runeCount(out, from: start))
        let padding: UInt8 = flags.zero && !flags.minus ? 0x30 : 0x20
        let position = flags.minus ? out.count : start
        out.insert(contentsOf: repeatElement(padding, count: missing), at: position)
    }

    static func hex(_ value: UInt64, width: Int, upper: Bool = false) -> String {
        let digits = String(value, radix: 16, uppercase: upper)
        return String(repeating: "0", count: max(0, width - digits.utf8.count)) + digits
    }
}
