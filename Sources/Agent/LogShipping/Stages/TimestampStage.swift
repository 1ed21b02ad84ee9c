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
    /// For RFC 3339 without a zone; a layout has its own.
    private var zone: WallClockZone?
    /// The indexes of the formats whose times may lack a zone, if there is no `location`.
    private var zoneless: Set<Int> = []
    private var times = DetectedTimes()
    private var failures = TimestampFailures()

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
                        throw section.error("location", WallClockZone.unknown(location ?? ""))
                    }
                    if location == nil && mayLackZone(name, format) { stage.zoneless.insert(stage.formats.count) }
                    stage.formats.append(format)
                    guard case .iso = format, let location else { continue }
                    // Like layouts, `Local` means UTC.
                    stage.zone = WallClockZone(named: location)
                    if stage.zone == nil { throw section.error("location", WallClockZone.unknown(location)) }
                }
            },
            Setting("fallback_formats", as: "list of names or layouts", "Formats to try if `format` does not match.") {
                (_, _) throws(ConfigError) in
            },
            Setting(
                "location", as: "time zone", "Time zone for timestamps without one, such as `UTC` or `Europe/Berlin`.",
                standard: "[detected](sources.md#application-logs)"
            ) { (_, _) throws(ConfigError) in },
            Setting(
                "action_on_failure", .choice, \.failure,
                "If parsing fails, `fudge` uses the previous timestamp plus a nanosecond, and `skip` keeps the read time."),
        ])

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let text = StageText.value(source, record)
        // Slots only grow, so the lowest are those of files and objects that have ended.
        if last.count > Self.slotsMax { for slot in last.keys.sorted().prefix(Self.slotsMax / 2) { last[slot] = nil } }
        for (index, format) in formats.enumerated() {
            guard let text, var time = read(text, format, now: context.now) else { continue }
            if zoneless.contains(index), !Self.hasZone(text, format), !context.predatesDefaults(record) {
                time = instant(wall: time, of: record, context)
            }
            failures.hasSucceeded = true
            record.time = time
            if failure == .fudge { last[record.slot] = time }
            return .keep
        }
        failures.add(text)
        if failure == .fudge, let before = last[record.slot] {
            record.time = before.saturatingAdd(1)
            last[record.slot] = record.time
        }
        return .keep
    }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? {
        failures.report(valueName: source, context)
        return nil
    }

    /// Fits the zone to the time at which the line was written, as detection does.
    private mutating func instant(wall: Timestamp, of record: borrowing Record, _ context: StageContext) -> Timestamp {
        times.hasSourceTimes = context.hasSourceTimes
        let time = times.instant(wall: wall, of: record)
        if time <= max(record.time, context.now).saturatingAdd(TimeZones.futureNanosecondsMax) { return time }
        failures.addFuture()
        return record.time
    }

    private static func mayLackZone(_ name: String, _ format: Format) -> Bool {
        switch format {
        case .iso: return true
        case .unix: return false
        case .layout:
            let layout = layouts[name] ?? name
            return layout.contains("4") && !["Z", "-07", "MST", "UTC", "GMT", "+00"].contains { layout.contains($0) }
        }
    }

    /// Whether an RFC 3339 time ends with a zone.
    private static func hasZone(_ text: [UInt8], _ format: Format) -> Bool {
        guard case .iso = format else { return false }
        return text.dropFirst("2006-01-02T15:04:05".utf8.count).contains { "Zz+-".utf8.contains($0) }
    }

    private mutating func readRFC3339(_ text: [UInt8]) -> Timestamp? {
        guard let time = text.withUnsafeBytes({ TimeText.iso($0) }) else { return nil }
        return Self.hasZone(text, .iso) ? time : zone?.instant(wall: time) ?? time
    }

    private mutating func read(_ text: [UInt8], _ format: Format, now: Timestamp) -> Timestamp? {
        switch format {
        case .iso: readRFC3339(text)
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
