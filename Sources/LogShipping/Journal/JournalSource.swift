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
    private let journal: JournalLibrary.Journal
    private let statePath: String
    private let saves: Bool
    private var record = Record()
    /// Entries so far: the place of each.
    private var count: Int64 = 0
    /// Cursors at the ends of batches, by that number.
    private var cursors: [(count: Int64, cursor: String)] = []
    private var saved: String?
    private var lastTime: Timestamp = 0

    private static let severities = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"]

    init(_ options: JournalOptions, _ place: SourcePlace) throws {
        self.options = options
        flow = place.flow
        ledger = flow.batcher.ledger
        (world, name, saves) = (flow.world, flow.name, flow.show == nil)
        let library = try JournalLibrary()
        self.library = library
        var opened: JournalLibrary.Journal?
        let code: Int32
        // 1 is SD_JOURNAL_LOCAL_ONLY.
        if let path = options.path { code = library.openDirectory(&opened, path, 0) } else { code = library.open(&opened, 1) }
        guard code >= 0, let opened else {
            throw ConfigError("source \(name): the journal cannot be opened: \(String(cString: strerror(-code)))")
        }
        journal = opened
        // Long entries come whole; they are cut as other lines are.
        _ = library.setThreshold(journal, 0)
        for match in options.matches { _ = library.addMatch(journal, match, match.utf8.count) }
        statePath = "\(place.stateFolder)/\(name).journal.json"
        if let bytes = try world.disk.readWhole(statePath) {
            guard let cursor = (try? JSONValue(parsing: bytes))?["cursor"]?.string else {
                throw ConfigError("\(statePath) is no file of a journal's position; remove it to begin with `max_age` again")
            }
            saved = cursor
        }
    }

    deinit { library.close(journal) }

    /// Reads until the agent stops.
    func run() {
        flow.batcher.beforeSend = { [unowned self] in
            self.note()
            return true
        }
        seek()
        while !flow.isOver {
            var read = 0
            while read < 1000, !flow.isOver, library.next(journal) > 0 {
                take()
                read += 1
            }
            flow.tick()
            commit()
            if read == 0 { _ = library.wait(journal, 200_000) }
        }
        flow.finish()
    }

    func finish() { commit() }

    private func seek() {
        if let saved, library.seekCursor(journal, saved) >= 0, library.next(journal) > 0 {
            // The entry itself is stored; where it is gone, the next one is not.
            if library.testCursor(journal, saved) <= 0 { take() }
            return
        }
        let oldest = world.clock.now() - Int64(options.maxAgeSeconds * 1e9)
        if oldest <= 0 { _ = library.seekHead(journal) } else { _ = library.seekTime(journal, UInt64(oldest / 1000)) }
    }

    private func take() {
        var microseconds: UInt64 = 0
        _ = library.time(journal, &microseconds)
        count += 1
        flow.begin(&record, labels: flow.baseLabels, time: Int64(clamping: microseconds).saturatingMultiply(by: 1000))
        record.start = count
        record.end = count
        var fields: [(name: String, value: JSONValue)] = []
        var data: UnsafeRawPointer?
        var length = 0
        library.restartData(journal)
        while library.enumerateData(journal, &data, &length) > 0, let data {
            let bytes = UnsafeRawBufferPointer(start: data, count: length)
            guard let equals = bytes.firstIndex(of: UInt8(ascii: "=")) else { continue }
            take(String(decoding: bytes[..<equals], as: UTF8.self), UnsafeRawBufferPointer(rebasing: bytes[(equals + 1)...]), &fields)
        }
        if options.isJSON { record.line = Array(JSONValue.members(fields).text.utf8) }
        if record.labels.isEmpty { record.labels.set("job", "journal") }
        // Two entries of one microsecond are two.
        if record.time <= lastTime && lastTime - record.time < 1000 { record.time = lastTime.saturatingAdd(1) }
        lastTime = record.time
        record.givenTime = record.time
        flow.take(.record, &record, as: .raw)
    }

    private func take(_ field: String, _ value: UnsafeRawBufferPointer, _ fields: inout [(name: String, value: JSONValue)]) {
        if options.isJSON { fields.append((field, .text(String(decoding: value, as: UTF8.self)))) }
        // Promtail's names, for stages.
        if flow.hasStages { record.extracted.set("__journal_" + field.lowercased(), value) }
        switch field {
        case "MESSAGE": if !options.isJSON { record.line.append(contentsOf: value) }
        case "_SYSTEMD_UNIT": record.labels.set("unit", value)
        case "PRIORITY":
            if let number = value.first.map({ Int($0) - 0x30 }), Self.severities.indices.contains(number) {
                record.labels.set("severity", Self.severities[number])
            }
        case "_BOOT_ID": record.metadata.set("boot", value)
        case "_HOSTNAME": record.metadata.set("host", value)
        case "_PID": record.metadata.set("proc", value)
        case "SYSLOG_IDENTIFIER": record.metadata.set("identifier", value)
        default: break
        }
    }

    /// Remembers where the journal stands.
    private func note() {
        var text: UnsafeMutablePointer<CChar>?
        guard library.cursor(journal, &text) >= 0, let text else { return }
        cursors.append((count, String(cString: text)))
        free(text)
    }

    private func commit() {
        guard let reached = ledger.takeProgress()[0]?.position else { return }
        // Entries that were all left out went into no batch.
        if reached == count { note() }
        guard let index = cursors.lastIndex(where: { $0.count <= reached }) else { return }
        let cursor = cursors[index].cursor
        cursors.removeFirst(index + 1)
        guard saves, cursor != saved else { return }
        saved = cursor
        let bytes = Array(JSONValue.members([("version", .number("1")), ("cursor", .text(cursor))]).text.utf8)
        do throws(DiskError) { try world.disk.writeWhole(bytes, to: statePath) } catch {
            flow.metrics.add("logship_position_failures_total", [("source", name)])
            world.say("source \(name): \(error)")
        }
    }
}
