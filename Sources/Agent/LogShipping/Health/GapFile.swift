import LogModel
import Synchronization

/// The file of the gaps that are being reported (docs/format/logship.md). It carries them across a
/// restart or reload.
final class GapFile: Sendable {
    private struct State {
        /// Empty if there is no file.
        var saved: [UInt8] = []
        var isFailing = false
    }

    private let path: String
    private let world: World
    private let reporters: [GapReporter]
    private let state = Mutex(State())

    /// Hands the saved gaps to the health of their sources, and saves new gaps from then on.
    init(stateFolder: String, world: World, reporters: [GapReporter]) {
        path = "\(stateFolder)/gaps.json"
        self.world = world
        self.reporters = reporters
        let sources = read()
        for reporter in reporters {
            let gaps = (sources?[reporter.source]?.array ?? []).compactMap { json in
                Gap(json).map { SourceHealth.DatedGap(gap: $0, until: json["until"]?.integer) }
            }
            reporter.health.restore(gaps)
        }
        for reporter in reporters { reporter.health.onGap { [weak self] in self?.save() } }
        save()
    }

    /// Writes the file if the gaps have changed, and removes it if there are none.
    func save() {
        state.withLock { state in
            let bytes = currentBytes
            if bytes == state.saved { return }
            do throws(DiskError) {
                if bytes.isEmpty {
                    try world.disk.remove(path)
                } else {
                    try world.disk.writeWhole(bytes, to: path)
                }
                state = State(saved: bytes)
            } catch {
                if !state.isFailing { world.say("cannot save the gaps: \(error)") }
                state.isFailing = true
            }
        }
    }

    private func read() -> JSONValue? {
        do {
            guard let bytes = try world.disk.readWhole(path) else { return nil }
            state.withLock { $0.saved = bytes }
            let file = try StateFile.read(bytes, path: path, version: 1, remedy: "forget its gaps")
            return file["sources"]
        } catch {
            world.say("\(error)")
            return nil
        }
    }

    private var currentBytes: [UInt8] {
        var sources: [(String, JSONValue)] = []
        for reporter in reporters {
            // Each start looks for stranded buffers again.
            let gaps = reporter.health.gaps.filter { $0.gap.cause != .stranded }
            if gaps.isEmpty { continue }
            sources.append((reporter.source, .array(gaps.map { $0.gap.json(until: $0.until) })))
        }
        return sources.isEmpty ? [] : StateFile.bytes(version: 1, [("sources", .members(sources))])
    }
}

extension Gap {
    fileprivate init?(_ json: JSONValue) {
        guard let cause = json["cause"]?.string.flatMap(Cause.init),
            let unit = json["unit"]?.string.flatMap(Unit.init), let size = json["size"]?.integer,
            let subject = json["subject"]?.string, let error = json["error"]?.string,
            let remedy = json["remedy"]?.string
        else { return nil }
        self.init(
            cause: cause, subject: subject, error: error, remedy: remedy, size: size, unit: unit,
            isExact: json["exact"] == .boolean(true))
    }

    fileprivate func json(until: Int64?) -> JSONValue {
        var members: [(String, JSONValue)] = [
            ("cause", .text(cause.rawValue)), ("subject", .text(subject)), ("error", .text(error)),
            ("remedy", .text(remedy)), ("size", .number("\(size)")),
            ("unit", .text(unit.rawValue)), ("exact", .boolean(isExact)),
        ]
        if let until { members.append(("until", .number("\(until)"))) }
        return .members(members)
    }
}
