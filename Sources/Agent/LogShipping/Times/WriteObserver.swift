import LineReading
import LogModel
import LogParsing

/// Observes when the lines of one file, pipe or sender arrive, and learns their zones from that.
///
/// A file's windows are saved with its ``TimeMarks``, so a line that is read again gets the same
/// time, whatever has been learned since.
struct WriteObserver: Sendable {
    /// What the timestamps of one read say.
    private struct Survey {
        var zones: [WriteWindow.Zone] = []
        /// The kinds of the lines that fit the window in no zone.
        var old: Set<ClaimedTime.Kind> = []
        var hasCurrentLevel = false

        /// Lines that are whole hours apart all fit some zone, but a writer has only one.
        var isContradictory: Bool {
            let layouts = zones.filter { $0.offsetSeconds != nil }.map(\.layout)
            return Set(layouts).count < layouts.count
        }
    }

    /// The window of the next bytes. Here `isLive` means that this process has seen its start.
    private(set) var next = WriteWindow()
    private var copiedAt: Timestamp?

    static let zonesMax = 8
    /// With the slack, this is less than the distance between two zones.
    private static let liveNanosecondsMax = 10 * 60 * Timestamp.nanosecondsPerSecond
    /// A copy arrives in parts, of which one may fit a zone by chance.
    private static let copyPauseNanoseconds = 2 * Timestamp.nanosecondsPerSecond
    /// So many printed records at once, without any current line, are a copy.
    private static let copyBytesMin = 32 << 10
    /// The number of lines that are examined at each end of a read.
    private static let sampleLines = 32

    /// - Parameter start: all further lines were written after it, perhaps long after.
    init(zones: [WriteWindow.Zone] = [], start: Timestamp? = nil) {
        next.zones = zones
        next.start = start
    }

    /// Notes that there was nothing more to read at that time.
    mutating func sawEnd(at time: Timestamp) {
        next.start = time
        next.isLive = true
    }

    /// Returns the window of new text.
    ///
    /// - Parameter isFirst: the text is the beginning of its file.
    mutating func observe(
        _ text: UnsafeRawBufferPointer, isFirst: Bool, now: Timestamp, _ zones: inout TimeZones
    ) -> WriteWindow {
        guard let start = next.start else { return next }
        if now.saturatingSubtract(start) > Self.liveNanosecondsMax { next.isLive = false }
        var survey = Survey()
        var plain: [UInt8] = []
        for line in Self.sample(text) {
            plain.removeAll(keepingCapacity: true)
            if Decolorizer.strip(line.buffer, into: &plain) {
                plain.withUnsafeBytes { add($0, to: &survey, now: now, &zones) }
            } else {
                add(line.buffer, to: &survey, now: now, &zones)
            }
        }
        let isBulk = isFirst || text.count >= Self.copyBytesMin || isCopying(at: now)
        // A running program may print old dates between its own lines.
        if !isBulk || !survey.zones.isEmpty { survey.old.remove(.printed) }
        if survey.hasCurrentLevel { survey.old.remove(.plain) }
        return conclude(survey, now: now)
    }

    /// Returns the window of a syslog message that has just arrived with this time in its header.
    mutating func observe(header time: LineHeader.Time, now: Timestamp, _ zones: inout TimeZones)
        -> WriteWindow
    {
        sawEnd(at: now)
        let layout = ClaimedTime.syslogLayout
        guard let reading = zones.fit(time, layout: layout, into: next, readAt: now) else {
            return conclude(Survey(old: [.logged]), now: now)
        }
        let zone = WriteWindow.Zone(layout: layout, offsetSeconds: reading.offsetSeconds)
        return conclude(Survey(zones: [zone]), now: now)
    }

    private func add(
        _ line: UnsafeRawBufferPointer, to survey: inout Survey, now: Timestamp,
        _ zones: inout TimeZones
    ) {
        var header = LineHeader(line)
        if header.time == nil, let body = EntryLine(line).body { header = body.header }
        guard let claim = ClaimedTime(header, of: line) else { return }
        if let reading = zones.fit(claim.time, layout: claim.layout, into: next, readAt: now),
            reading.offsetSeconds == nil || claim.kind != .printed
        {
            let layout = zones.isStated(claim.time) ? "" : claim.layout
            let zone = WriteWindow.Zone(layout: layout, offsetSeconds: reading.offsetSeconds)
            if !survey.zones.contains(zone) { survey.zones.append(zone) }
            if claim.hasLevel { survey.hasCurrentLevel = true }
        } else if let time = zones.instant(claim.time, readAt: now) {
            // An access log may have the start of a slow request.
            let isRecent = time > now.saturatingSubtract(Self.liveNanosecondsMax)
            if !(isRecent && zones.isStated(claim.time)) { survey.old.insert(claim.kind) }
        }
    }

    private mutating func conclude(_ survey: Survey, now: Timestamp) -> WriteWindow {
        if !survey.old.isEmpty || next.isLive && survey.isContradictory { copiedAt = now }
        if isCopying(at: now) {
            next.start = nil
            next.isLive = false
        }
        if next.isLive { for zone in survey.zones { learn(zone) } }
        return next
    }

    private func isCopying(at now: Timestamp) -> Bool {
        guard let copiedAt else { return false }
        return (0..<Self.copyPauseNanoseconds).contains(now.saturatingSubtract(copiedAt))
    }

    private mutating func learn(_ zone: WriteWindow.Zone) {
        let latest = next.zones.first { $0.layout == zone.layout }
        if latest?.offsetSeconds == zone.offsetSeconds { return }
        next.zones = [zone] + next.zones.filter { $0 != zone }.prefix(Self.zonesMax - 1)
    }

    private static func sample(_ text: UnsafeRawBufferPointer) -> [LineText] {
        var rest = text[...]
        var lines: [LineText] = []
        while lines.count < sampleLines, let line = rest.popLine() { lines.append(line) }
        while lines.count < 2 * sampleLines, !rest.isEmpty {
            let line = rest.afterLast { $0 == 0x0A }
            lines.append(line)
            rest = rest.dropLast(line.count + 1)
        }
        return lines.filter { !$0.isEmpty }
    }
}
