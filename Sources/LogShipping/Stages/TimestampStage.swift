import GoTemplate
import LogModel
import LogParsing

/// `timestamp`: takes the record's time from an extracted value.
///
///     - timestamp: {source: time, format: RFC3339, fallback_formats: [UnixMs], location: Europe/Berlin, action_on_failure: fudge}
///
/// Where the value cannot be read, `fudge` (the standard) gives the time before plus a nanosecond, and `skip` the time of reading.
struct TimestampStage: Stage {
    enum Format: Sendable {
        case iso
        /// Since 1970, in units of which a second has 10 to that power: 0, 3, 6 or 9.
        case unix(digits: Int)
        case layout(GoLayoutTime)
    }

    enum Failure: String, CaseIterable, Sendable {
        case fudge
        case skip
    }

    var source = ""
    var formats: [Format] = []
    var failure = Failure.fudge
    private var last: [Int: Timestamp] = [:]
    private static let slotsMax = 50_000

    static let type = StageType(
        "timestamp", "Sets the timestamp from an extracted value.", TimestampStage(),
        [
            Setting("source", .text, \.source, isRequired: true, "Extracted value that contains the timestamp."),
            Setting(
                "format", as: "name or layout",
                "`RFC3339`, `Unix`, `UnixMs`, `UnixUs`, `UnixNs`, another Go layout name, or a layout such as `02/Jan/2006:15:04:05 -0700`.",
                standard: "required"
            ) { (section, stage) throws(ConfigError) in
                let location = try section.string("location")
                for name in [try section.required("format")] + (try section.strings("fallback_formats") ?? []) {
                    if let fault = LayoutCheck.fault(name) { throw section.error("format", fault) }
                    guard let format = format(name, location: location) else {
                        throw section.error(
                            "location",
                            "is an unknown time zone: \(location ?? ""); expected a name such as Europe/Berlin, with tzdata installed")
                    }
                    stage.formats.append(format)
                }
            },
            Setting("fallback_formats", as: "list of names or layouts", "Formats to try if `format` does not match.") {
                (_, _) throws(ConfigError) in
            },
            Setting("location", as: "time zone", "Time zone for timestamps without one, such as `Europe/Berlin`.", standard: "UTC") {
                (_, _) throws(ConfigError) in
            },
            Setting(
                "action_on_failure", .choice, \.failure,
                "If parsing fails, `fudge` uses the previous timestamp plus a nanosecond, and `skip` keeps the read time."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let text = StageText.value(source, record)
        // Slots only grow, so the lowest are those of files and objects that have ended.
        if last.count > Self.slotsMax { for slot in last.keys.sorted().prefix(Self.slotsMax / 2) { last[slot] = nil } }
        for format in formats {
            guard let text, let time = Self.read(text, format, now: context.now) else { continue }
            record.time = time
            if failure == .fudge { last[record.slot] = time }
            return .keep
        }
        if failure == .fudge, let before = last[record.slot] {
            record.time = before.saturatingAdd(1)
            last[record.slot] = record.time
        }
        return .keep
    }

    private static func read(_ text: [UInt8], _ format: Format, now: Timestamp) -> Timestamp? {
        switch format {
        case .iso: text.withUnsafeBytes { TimeText.iso($0) }
        case .unix(let digits): DecimalTime.nanoseconds(text, digits: digits)
        // Where the line comes from the new year may have begun.
        case .layout(let layout): layout.parse(text, now: now + 14 * 3600 * Timestamp.nanosecondsPerSecond)
        }
    }

    /// A format by its name, or a layout of Go; nil for a zone that the system does not know.
    static func format(_ name: String, location: String?) -> Format? {
        switch name {
        case "RFC3339", "RFC3339Nano": return .iso
        case "Unix": return .unix(digits: 0)
        case "UnixMs": return .unix(digits: 3)
        case "UnixUs": return .unix(digits: 6)
        case "UnixNs": return .unix(digits: 9)
        default:
            return GoLayoutTime(layouts[name] ?? name, location: location).map(Format.layout)
        }
    }

    /// Layouts that have a name.
    static let layouts = [
        "ANSIC": "Mon Jan _2 15:04:05 2006", "UnixDate": "Mon Jan _2 15:04:05 MST 2006", "RubyDate": "Mon Jan 02 15:04:05 -0700 2006",
        "RFC822": "02 Jan 06 15:04 MST", "RFC822Z": "02 Jan 06 15:04 -0700", "RFC850": "Monday, 02-Jan-06 15:04:05 MST",
        "RFC1123": "Mon, 02 Jan 2006 15:04:05 MST", "RFC1123Z": "Mon, 02 Jan 2006 15:04:05 -0700",
    ]
}
