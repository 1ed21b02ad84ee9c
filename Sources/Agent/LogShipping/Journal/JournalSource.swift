import CShims
import Glibc
import LogModel
import LogParsing
import ObjectStores

/// Follows the journal. The cursor of the last stored entry is kept on disk.
final class JournalSource: Source {
    private let options: JournalOptions
    private var flow: SourceFlow
    private let ledger: Ledger
    private let world: World
    private let name: String
    private let library: JournalLibrary
    private var journal: JournalLibrary.Journal
    /// The cursor of the last entry that was read.
    private var last: String?
    private var lastFailure = ""
    private var access = JournalAccess()
    private let statePath: String
    private let saves: Bool
    private var record = Record()
    /// Entries so far: the place of each.
    private var count: Int64 = 0
    /// Cursors at the ends of batches, by that number.
    private var cursors: [(count: Int64, cursor: String)] = []
    private var saved: String?
    private var lastTime: Timestamp = 0

    private static let promtailSeverities = ["emerg", "alert", "crit", "error", "warning", "notice", "info", "debug"]

    init(_ options: JournalOptions, _ place: SourcePlace) throws {
        self.options = options
        flow = place.flow
        ledger = flow.batcher.ledger
        (world, name, saves) = (flow.world, flow.name, flow.show == nil)
        let library = try JournalLibrary()
        self.library = library
        statePath = "\(place.stateFolder)/\(name).journal.json"
        if let bytes = try world.disk.readWhole(statePath) {
            guard let cursor = (try? JSONValue(parsing: bytes))?["cursor"]?.string else {
                throw ConfigError("\(statePath) is not a valid journal position file; remove it to start from `max_age` again")
            }
            saved = cursor
        } else if let path = options.positionsFrom {
            let keys = ["journal-\(name)", "cursor-\(name)"]
            saved = try PromtailPositions.texts(path).first { keys.contains(ShipName.sanitized($0.key)) }?.value
        }
        last = saved
        journal = try Self.open(library, options, name)
    }

    private static func open(_ library: JournalLibrary, _ options: JournalOptions, _ name: String) throws(ConfigError)
        -> JournalLibrary.Journal
    {
        shim_guard_mapped_files()
        var opened: JournalLibrary.Journal?
        // 1 is SD_JOURNAL_LOCAL_ONLY.
        let code = if let path = options.path { library.openDirectory(&opened, path, 0) } else { library.open(&opened, 1) }
        guard code >= 0, let opened else {
            throw ConfigError("source \(name): cannot open the journal: \(String(cString: strerror(-code)))")
        }
        // Long entries come whole; they are cut as other lines are.
        _ = library.setThreshold(opened, 0)
        if let match = options.matches.first(where: { library.addMatch(opened, $0, $0.utf8.count) < 0 }) {
            library.close(opened)
            throw ConfigError("source \(name): the journal rejects the match `\(match)`")
        }
        return opened
    }

    deinit { library.close(journal) }

    /// Reads until the agent stops.
    func run() {
        flow.batcher.beforeSend = { [unowned self] in
            self.note()
            return true
        }
        shim_guard_mapped_files()
        seek()
        while !flow.isOver {
            var (read, code, isTruncated) = (0, Int32(1), false)
            while read < 1000, code > 0, !isTruncated, !flow.isOver {
                code = library.next(journal)
                isTruncated = code > 0 ? !take() : shim_take_mapped_file_fault()
                if code > 0 { read += 1 }
            }
            flow.tick()
            commit()
            if read == 0 && code == 0 {
                world.onIdle(true)
                code = library.wait(journal, 200_000)
            }
            if !isTruncated && code >= 0 { flow.health.record(.read, of: "the journal", nil) }
            if access.check(options.path, health: flow.health, clock: world.clock) { reopen() }
            if isTruncated || code < 0 { reopen(after: isTruncated ? "a journal file was truncated" : String(cString: strerror(-code))) }
        }
        flow.finish()
    }

    /// Opening the journal again leaves out a file that has become invalid.
    private func reopen(after failure: String) {
        flow.metrics.add("logship_journal_failures_total", [("source", name)])
        if exchange(&lastFailure, with: failure) != failure {
            world.say("source \(name): cannot read the journal: \(failure); opening it again")
        }
        flow.health.record(.read, of: "the journal", SourceProblem(failure, remedy: "Run `journalctl --verify`"))
        OwnThread.sleep(seconds: 1)
        reopen()
    }

    private func reopen() {
        do { library.close(exchange(&journal, with: try Self.open(library, options, name))) } catch { return world.say("\(error)") }
        seek()
    }

    func finish() { commit() }

    private func seek() {
        if let last, library.seekCursor(journal, last) >= 0 {
            // The entry itself is stored; where it is gone, the next one is not.
            if library.next(journal) > 0, library.testCursor(journal, last) <= 0, take() { checkGap(after: last) }
            return
        }
        let oldest = world.clock.now() - Int64(options.maxAgeSeconds * 1e9)
        if oldest <= 0 { _ = library.seekHead(journal) } else { _ = library.seekTime(journal, UInt64(oldest / 1000)) }
    }

    /// Reports the entries that journald has removed between a cursor and the entry that was just read.
    private func checkGap(after previous: String) {
        // With matches, the entries in between may all be unwanted.
        guard options.matches.isEmpty, let count = last.flatMap({ JournalCursor($0) })?.entries(since: JournalCursor(previous)), count > 0
        else { return }
        flow.gaps.report(
            Gap(
                cause: .vacuumed, subject: "the journal", error: "journald has removed entries before they were read",
                remedy: "Keep logship running, or raise journald's SystemMaxUse", size: Int64(clamping: count), unit: .lines))
    }

    /// Returns false, and takes nothing, if the entry was read from a truncated file.
    private func take() -> Bool {
        var microseconds: UInt64 = 0
        _ = library.time(journal, &microseconds)
        count += 1
        flow.begin(&record, labels: flow.baseLabels, time: Int64(clamping: microseconds).saturatingMultiply(by: 1000))
        record.start = count
        record.end = count
        var fields: [(name: String, value: JSONValue)] = []
        var data: UnsafeRawPointer?
        var length = 0
        var known = JournalFields()
        library.restartData(journal)
        while library.enumerateData(journal, &data, &length) > 0, let data {
            let bytes = UnsafeRawBufferPointer(start: data, count: length)
            guard let equals = bytes.firstIndex(of: UInt8(ascii: "=")) else { continue }
            let field = String(decoding: bytes[..<equals], as: UTF8.self)
            let value = UnsafeRawBufferPointer(rebasing: bytes[(equals + 1)...])
            take(field, value, &fields)
            known.take(field, value, into: &record)
        }
        var text: UnsafeMutablePointer<CChar>?
        let cursor = library.cursor(journal, &text) >= 0 ? text.map { String(cString: $0) } : nil
        free(text)
        if shim_take_mapped_file_fault() {
            count -= 1
            return false
        }
        last = cursor ?? last
        known.finish(&record)
        // This machine's own journal may have its former names.
        if options.path != nil { record.senderHost = record.metadata["host"] }
        if !options.relabeling.hasBuiltinLabels {
            record.labels = flow.baseLabels
            record.metadata.removeAll()
            fields.sort { $0.name < $1.name }
        }
        if options.isJSON { record.line = Array(JSONValue.members(fields).text.utf8) }
        if record.labels.isEmpty && options.relabeling.rules.isEmpty { record.labels.set("job", "journal") }
        // Two entries of one microsecond are two.
        if record.time <= lastTime && lastTime - record.time < 1000 { record.time = lastTime.saturatingAdd(1) }
        lastTime = record.time
        record.givenTime = record.time
        flow.take(.record, &record, as: .raw, after: options.relabeling)
        return true
    }

    private func take(_ field: String, _ value: UnsafeRawBufferPointer, _ fields: inout [(name: String, value: JSONValue)]) {
        if options.isJSON { fields.append((field, .text(String(decoding: value, as: UTF8.self)))) }
        // Promtail's names, for stages.
        let extracts = flow.hasStages || !options.relabeling.rules.isEmpty
        if extracts { record.extracted.set("__journal_" + field.lowercased(), value) }
        if field == "MESSAGE" && !options.isJSON { record.line.append(contentsOf: value) }
        if field == "PRIORITY", extracts, let number = JournalFields.priority(value) {
            record.extracted.set("__journal_priority_keyword", Self.promtailSeverities[number])
        }
    }

    /// Remembers where the journal stands.
    private func note() { if let last { cursors.append((count, last)) } }

    private func commit() {
        guard let reached = ledger.takeProgress()[0]?.position else { return }
        // Entries that were all left out went into no batch.
        if reached == count { note() }
        guard let index = cursors.lastIndex(where: { $0.count <= reached }) else { return }
        let cursor = cursors[index].cursor
        cursors.removeFirst(index + 1)
        guard saves, cursor != saved else { return }
        if StateFile.write(StateFile.bytes(version: 1, [("cursor", .text(cursor))]), to: statePath, source: name, flow.delivery) {
            saved = cursor
        }
    }
}
