import ArgumentParser
import LogModel
import LogqLines

/// The range of time a command looks at.
struct TimeOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Lookback from --to, such as 2d; a day, until its midnight; or a range such as '09:00-09:30' [1h].",
            valueName: "duration")
    )
    var since: String?

    @Option(
        help: ArgumentHelp(
            "Start, instead of --since: 14:20, 'tue 9am', now-1h, RFC 3339 or Unix time.",
            valueName: "time"))
    var from: String?

    @Option(
        help: ArgumentHelp(
            "End of the time range, in the format of --from [now].", valueName: "time"))
    var to: String?

    @Option(
        help: ArgumentHelp("Like --to, but --since still counts back from now.", valueName: "time"))
    var until: String?

    @OptionGroup var zone: TimezoneOptions

    var isGiven: Bool { (since ?? from ?? to ?? until) != nil }

    var defaultRangeNotes: [String] {
        (since ?? from) == nil ? ["searched one hour: --since changes that"] : []
    }

    /// - Parameter notesEnd: say so if `--since` names a day, and so ends the range too.
    func range(notesEnd: Bool = true) throws(CommandFailure) -> TimeRange {
        let now = WallClock.system.now()
        let zone = try zone.output()
        if let until { return try range(until: until, now: now, zone: zone) }
        let range = try TimeArguments.range(
            from: from, to: to, since: since ?? "1h", now: now, zone: zone)
        guard let since else { return range }
        let end = try TimeArguments.time(to ?? "now", flag: "--to", now: now, zone: zone)
        if from != nil {
            Notes.print(["--from replaces --since"])
        } else if notesEnd, range.end < end,
            (try? TimeArguments.time(since, flag: "--since", zone: zone)) != nil
        {
            let midnight = zone.seconds(of: range.end)
            Notes.print([
                "--since \(since) is that day alone, and ends at \(midnight): for later lines too, use --from"
            ])
        }
        return range
    }

    private func range(until: String, now: Timestamp, zone: TimeOutput) throws(CommandFailure)
        -> TimeRange
    {
        try reject([("--to", to != nil)], with: "--until")
        let time = DurationText.parse(until) == nil ? until : "now-" + until
        let end = try TimeArguments.time(time, flag: "--until", now: now, zone: zone)
        let start = try TimeArguments.range(
            from: from, to: nil, since: since ?? "1h", now: (since ?? from) == nil ? end : now,
            zone: zone
        ).start
        guard start < end else {
            throw CommandFailure(sentence: "--until \(until) is not after the start of the range")
        }
        return TimeRange(start: start, end: end)
    }

    /// journalctl reads times in the local zone, and logq in UTC.
    func zoneNotes() -> [String] {
        let hasWallTime = [since, from, to, until].contains {
            $0?.contains(/\d:\d\d$|\d[ap]m$|-\d\d$|[a-z]day$/) == true
        }
        guard hasWallTime, zone.timezone == "UTC",
            TimeOutput(zone: .local).offset(at: WallClock.system.now()) != 0
        else { return [] }
        return ["times without a zone are UTC: for this machine's zone, add -z Local"]
    }

    /// Files have no default range, so an end alone selects all that precedes it.
    func apply(to input: inout LocalInput) throws(CommandFailure) {
        if zone.timezone != "UTC" { input.zone = zone.timezone }
        guard isGiven else { return }
        input.range = try range()
        if (since ?? from) == nil { input.range?.start = .min }
    }
}

struct TimezoneOptions: ParsableArguments {
    @Option(
        name: [.customShort("z"), .long],
        help: ArgumentHelp(
            "Time zone for input and output: UTC, Local, or a name such as Europe/Berlin.",
            valueName: "zone"))
    var timezone = "UTC"

    func output() throws(CommandFailure) -> TimeOutput {
        TimeOutput(zone: try TimeOutput.Zone(named: timezone))
    }
}
