import LineReading
import LogModel
import LogParsing
import LokiAPI

/// What every source does with a record: stages, limits, counts, batches. Used by the source's thread alone.
package struct SourceFlow {
    package let name: String
    package var baseLabels: Fields
    var pipeline: Pipeline
    var batcher: Batcher
    package let delivery: Delivery
    private let lineBytesMax: Int
    /// A longer line is truncated.
    var sentBytesMax: Int
    package let isStopping: @Sendable () -> Bool
    private var read = 0
    /// Changes that are not yet in the metrics.
    private var counts = RecordCounts()
    /// The pipeline's numbers when they were last accounted for.
    private var accounted = (held: 0, joined: 0)
    /// Only its time changes from line to line.
    private var context: StageContext
    private let now: @Sendable () -> Timestamp
    private var readBytes = 0
    private var places = LinePlaces()
    /// Whether the slots are connections, whose lines nothing else tells apart. They are then placed in the order in which they are sent.
    var hasAnonymousSlots = false
    private var placedCount: Int64 = 0
    /// By slot, the start of a partial line that the source holds. A record that a stage releases later must not commit past it.
    private var sourceHeldStarts: [Int: Int64] = [:]
    /// By slot, the end of a line that was dropped while a later stage held an earlier one.
    private var droppedEnds: [Int: Int64] = [:]
    private var unparsed: [LineFormat: Int] = [:]
    /// Entries so far that have kept the time that the source gave them.
    private(set) var givenTimeCount = 0
    var untimed = UntimedCounts()
    private(set) var truncatedCount = 0
    /// Set for events of CloudWatch Logs. It follows the stages, which may name the service or mask the group.
    var logGroupService: LogGroupService?
    /// These follow the stages too, so that a stage's selector matches the configured labels.
    var serviceNames: ServiceNames?
    private var namesServicesByDefault = false
    private var senderHosts: SenderHosts?
    /// Nil if no stage reads timestamps.
    private var zones: TimeZones?
    /// Shows what comes out instead of sending it (`--dry-run`, `logship test`).
    package var show: ((Record) -> Void)?

    init(
        _ options: SourceOptions, delivery: Delivery, limits: BatchLimits, lineBytesMax: Int, isStopping: @escaping @Sendable () -> Bool
    ) {
        name = options.name
        baseLabels = Fields(options.labels.map { ($0.name, $0.value) })
        pipeline = Pipeline(options.stages)
        senderHosts = options.agentHost.map(SenderHosts.init)
        zones = options.stages.lazy.compactMap { $0 as? DetectStage }.first?.times.zones
        if zones == nil && pipeline.contains(TimestampStage.self) { zones = TimeZones() }
        batcher = Batcher(limits, delivery: delivery, lane: options.name, comesAgain: options.kind.comesAgain)
        batcher.mayBeJoined = options.kind.dividesEntries
        batcher.isRetained = options.kind.isRetained
        self.delivery = delivery
        self.lineBytesMax = lineBytesMax
        sentBytesMax = lineBytesMax
        self.isStopping = isStopping
        let pause: @Sendable (Double) -> Void = { seconds in
            for elapsed in stride(from: 0, to: seconds, by: 0.1) where !isStopping() {
                OwnThread.sleep(seconds: min(0.1, seconds - elapsed))
            }
        }
        now = delivery.world.clock.now
        context = StageContext(
            now: 0, random: delivery.world.random, pause: pause, metrics: delivery.metrics, say: delivery.world.say, source: options.name,
            entryBytesMax: lineBytesMax)
        context.lineBytesMax = readBytesMax
        context.hasSourceTimes = options.kind.hasOwnTimes
    }

    /// - Parameter naming: nil is the default.
    mutating func nameServices(_ naming: ServiceNaming?) {
        if naming != .labels { serviceNames = ServiceNames() }
        namesServicesByDefault = naming == nil
    }

    package var world: World { delivery.world }
    var metrics: Metrics { delivery.metrics }
    var health: SourceHealth { delivery.health(of: name) }
    var gaps: GapReporter { delivery.gaps(of: name) }
    /// The agent stops, or nothing is taken any more.
    var isOver: Bool { isStopping() || batcher.isClosed }

    /// Empties a record for a line of this source.
    ///
    /// - Parameters:
    ///   - labels: those of the source, perhaps with some of the file; shared, not copied.
    ///   - time: for a line without one; no other line of the file or object has it.
    ///   - origin: names that.
    func begin(_ record: inout Record, labels: Fields, time: Timestamp, origin: Fields = Fields()) {
        record.reset(labels: labels, time: time, origin: origin)
    }

    /// Whether labels may become others on the way.
    var hasStages: Bool { pipeline.hasConfiguredStages }
    var hasMasks: Bool { pipeline.contains(RedactStage.self) || pipeline.contains(ReplaceStage.self) }
    var mayChangeTimes: Bool { !pipeline.isEmpty }
    package var hasConditionalStages: Bool { pipeline.isConditional }

    /// The longest line that is read whole. Stages must see more than is sent: a mask does not match a line that was cut.
    /// Truncation needs the last fields, and the end of a stack trace, too.
    var readBytesMax: Int { max(lineBytesMax, 16 << 20) }

    /// Begins with a file or an object, or goes on behind what is stored of it.
    ///
    /// - Parameter earlierEnd: see ``TimeMarks/earlierEnd``.
    mutating func begin(slot: Int, at place: LinePlaces.Place? = nil, earlierEnd: Int64 = 0) {
        if earlierEnd > 0 { context.earlierEnds[slot] = earlierEnd }
        places.begin(slot, at: place)
        if let place { _ = pipeline.withDetection { $0.times.resume(slot: slot, after: place.time) } }
    }

    /// Returns the window in which newly read text was written, if detection needs it.
    mutating func observe(_ text: UnsafeRawBufferPointer, as format: LineFormat, isFirst: Bool, by observer: inout WriteObserver)
        -> WriteWindow
    {
        guard var zones, format == .raw || format == .auto || format == .syslog else { return WriteWindow() }
        defer { self.zones = zones }
        return observer.observe(text, isFirst: isFirst, now: world.clock.now(), &zones)
    }

    /// What lines behind a position need to go on.
    mutating func place(slot: Int, at position: Int64) -> LinePlaces.Place? { places.settle(slot, at: position) }

    /// No more lines of that slot come.
    mutating func end(slot: Int) {
        // Held records need the slot's places, or they could be taken for equal ones before them.
        flush(all: false, endedSlot: slot)
        sourceHeldStarts[slot] = nil
        droppedEnds[slot] = nil
        context.earlierEnds[slot] = nil
        places.forget(slot)
    }

    /// Sends what there is, and returns a tally of the responses to the lines that follow.
    mutating func beginTally() -> DeliveryTally {
        finish()
        let tally = DeliveryTally()
        batcher.tally = tally
        return tally
    }

    /// Takes what a parser made of a line.
    mutating func take(_ outcome: LineOutcome, _ record: inout Record, as format: LineFormat, heldStart: Int64? = nil) {
        if heldStart != nil || !sourceHeldStarts.isEmpty { sourceHeldStarts[record.slot] = heldStart }
        switch outcome {
        case .record: take(&record, heldStart: heldStart)
        case .unparsed:
            unparsed[format, default: 0] += 1
            take(&record, heldStart: heldStart)
        case .dropped(let reason):
            counts.read += 1
            drop(reason, slot: record.slot, end: record.end, heldStart: heldStart)
        case .held: break
        }
    }

    /// - Parameter heldStart: where the earliest line of the slot begins that the source itself holds back.
    mutating func take(_ record: inout Record, heldStart: Int64? = nil) {
        if read >= 4096 { tellCounts() }
        read += 1
        counts.read += 1
        readBytes += record.line.count
        if pipeline.isEmpty || record.isOfAWS && !hasStages { return send(&record, heldStart: heldStart) }
        let (slot, end) = (record.slot, record.end)
        context.now = now()
        switch pipeline.run(&record, context) {
        case .keep: send(&record, heldStart: heldStart)
        case .drop(let reason): drop(reason, slot: slot, end: end, heldStart: heldStart)
        case .held: break
        }
    }

    /// Counts a line that is not sent.
    private mutating func drop(_ reason: String, slot: Int, end: Int64, heldStart: Int64? = nil) {
        counts.dropped[reason, default: 0] += 1
        if !hasAnonymousSlots && pipeline.heldStart(slot) != nil { droppedEnds[slot] = max(end, droppedEnds[slot] ?? end) }
        reached(slot, end, heldStart)
    }

    /// Takes a record after a source's `relabel_configs`, whose internal labels are the record's extracted values.
    mutating func take(_ outcome: LineOutcome, _ record: inout Record, as format: LineFormat, after configs: RelabelConfigs) {
        take(configs.apply(to: &record) ? outcome : .dropped(reason: DropReason.relabel.rawValue), &record, as: format)
    }

    /// Counts notifications that lead to no lines.
    mutating func ignore(events count: Int, reason: DropReason = .otherEvent) {
        if count == 0 { return }
        counts.read += count
        counts.dropped[reason.rawValue, default: 0] += count
    }

    /// Counts a record that cannot be decoded.
    mutating func reject() {
        counts.read += 1
        counts.rejected += 1
    }

    /// Sends the complete records. The others are read again by the next agent.
    ///
    /// - Parameter endedSlots: those that were read to their end. Default detection releases their last entries: no next agent may come.
    mutating func suspend(endedSlots: [Int]) {
        if pipeline.withDetection({ $0.isDefault && $0.joinsLines }) == true {
            for slot in endedSlots { flush(all: false, endedSlot: slot) }
        }
        tellCounts()
        batcher.seal()
        let count = accounted.held + batcher.count
        if count > 0 { delivery.account(RecordCounts(dropped: [DropReason.reread.rawValue: count], pending: -count), source: name) }
    }

    /// To be called several times a second: lines held for too long, batches old enough.
    mutating func tick() {
        flush(all: false)
        tellCounts()
        batcher.tick()
        tellUnsealedLines()
    }

    /// Sends all there is.
    mutating func finish() {
        flush(all: true)
        tellCounts()
        batcher.seal()
        tellUnsealedLines()
    }

    private func tellUnsealedLines() {
        if !batcher.comesAgain { delivery.setUnsealedLines(pipeline.heldCount + batcher.count, source: name) }
    }

    mutating func tellCounts() {
        metrics.add("logship_read_lines_total", [("source", name)], read)
        metrics.add("logship_read_bytes_total", [("source", name)], readBytes)
        (read, readBytes) = (0, 0)
        for (reason, count) in counts.dropped {
            metrics.add("logship_dropped_entries_total", [("reason", reason), ("source", name)], count)
        }
        let now = (held: pipeline.heldCount, joined: pipeline.joinedCount)
        counts.pending += now.held - accounted.held
        counts.read -= now.joined - accounted.joined
        accounted = now
        if counts != RecordCounts() { delivery.account(exchange(&counts, with: RecordCounts()), source: name) }
        for (format, count) in unparsed {
            metrics.add("logship_unparsed_entries_total", [("format", format.rawValue), ("source", name)], count)
        }
        unparsed.removeAll(keepingCapacity: true)
    }

    mutating func flush(all: Bool, endedSlot: Int? = nil) {
        if pipeline.isEmpty { return }
        var context = context
        context.now = now()
        context.endedSlot = endedSlot
        while case (var record, let verdict)? = pipeline.due(context, all: all) {
            let heldStart = sourceHeldStarts[record.slot]
            switch verdict {
            case .keep: send(&record, heldStart: heldStart)
            case .drop(let reason): drop(reason, slot: record.slot, end: record.end, heldStart: heldStart)
            case .held: break
            }
        }
    }

    private mutating func send(_ record: inout Record, heldStart: Int64?) {
        if record.hasLineFeed && record.line.last == 0x0A { record.line.removeLast() }
        if record.line.count > sentBytesMax { truncate(&record) }
        record.metadata.repairText()
        logGroupService?.addName(to: &record.labels)
        if !(namesServicesByDefault && context.predatesDefaults(record)) { serviceNames?.addName(to: &record) }
        senderHosts?.relabel(&record)
        if let assumed = record.assumedTime, assumed.time == record.time, !record.line.allSatisfy(Bytes.isSpace) {
            untimed.add(assumed)
        }
        // What its writer says of the time may be said of other lines, too.
        if record.time == record.givenTime {
            givenTimeCount += 1
        } else if record.isIdentifiedEvent && record.metadata.index(of: "event_id") != nil {
            record.time = LinePlaces.time(record.time, ofEventAt: record.givenTime)
        } else {
            record.time = placedTime(record.time, slot: record.slot, start: record.start)
        }
        // Equal lines of two files are two lines.
        record.metadata.merge(record.origin, except: record.labels)
        let (slot, end) = (record.slot, record.end)
        if let show { show(record) } else { batcher.add(record) }
        counts.pending += 1
        reached(slot, end, heldStart)
        guard batcher.isFull else { return }
        tellCounts()
        batcher.seal()
    }

    /// Marks and counts a record that has lost a part of its line.
    mutating func markTruncated(_ record: inout Record) {
        if record.metadata["truncated"] == "true" { return }
        record.metadata.set("truncated", "true")
        truncatedCount += 1
        metrics.add("logship_truncated_entries_total", [("source", name)])
    }

    private mutating func truncate(_ record: inout Record) {
        markTruncated(&record)
        // A line that was not read whole may end within a secret, which no mask matches. Masks may have shortened it since.
        let hasItsEnd = record.line.count <= readBytesMax - readBytesMax / 4
        if hasItsEnd && !context.predatesDefaults(record) {
            record.line = LineCut.cut(record.line, to: sentBytesMax)
            return
        }
        var cut = sentBytesMax
        // Not within a character.
        while cut > 0 && record.line[cut] & 0xC0 == 0x80 { cut -= 1 }
        record.line = TruncatedEntry.keepingException(of: record.line, bytesMax: cut) ?? Array(record.line[..<cut])
    }

    private mutating func placedTime(_ time: Timestamp, slot: Int, start: Int64) -> Timestamp {
        guard hasAnonymousSlots else { return places.time(time, slot, at: start) }
        let commonSlot = -1
        placedCount += 1
        _ = places.settle(commonSlot, at: placedCount)
        return places.time(time, commonSlot, at: placedCount)
    }

    private mutating func reached(_ slot: Int, _ end: Int64, _ heldStart: Int64?) {
        var position = droppedEnds.isEmpty ? end : max(end, droppedEnds[slot] ?? end)
        if let heldStart { position = min(position, heldStart) }
        if !pipeline.isEmpty, let held = pipeline.heldStart(slot) { position = min(position, held) }
        batcher.reached(slot, Reached(position: position, place: places.settle(slot, at: position)))
    }
}
