import LogModel

/// The file of the gaps that no server has seen yet (docs/format/logship.md). It carries them
/// across a restart or reload during an outage.
struct UnreportedGaps {
    private let path: String
    private let world: World
    private let reporters: [GapReporter]
    /// Empty if there is no file.
    private var saved: [UInt8] = []

    /// Hands the saved gaps to the health of their sources.
    init(stateFolder: String, world: World, reporters: [GapReporter]) {
        path = "\(stateFolder)/gaps.json"
        self.world = world
        self.reporters = reporters
        do {
            guard let bytes = try world.disk.readWhole(path) else { return }
            saved = bytes
            let state = try StateFile.read(bytes, path: path, version: 1, remedy: "forget its gaps")
            for reporter in reporters {
                let gaps = state["sources"]?[reporter.source]?.array ?? []
                for gap in gaps.compactMap(Gap.init) { reporter.health.restore(gap) }
            }
        } catch { world.say("\(error)") }
    }

    /// Call it when a report has found no server.
    mutating func save() {
        let sources = reporters.map { ($0.source, $0.health.gaps.map(\.json)) }
        let members = sources.filter { !$0.1.isEmpty }.map { ($0.0, JSONValue.array($0.1)) }
        let bytes = StateFile.bytes(version: 1, [("sources", .members(members))])
        if members.isEmpty || bytes == saved { return }
        do throws(DiskError) {
            try world.disk.writeWhole(bytes, to: path)
            saved = bytes
        } catch { world.say("cannot save the unreported gaps: \(error)") }
    }

    /// Call it when a server has responded to a report.
    mutating func remove() {
        if exchange(&saved, with: []).isEmpty { return }
        do throws(DiskError) { try world.disk.remove(path) } catch { world.say("\(error)") }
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

    fileprivate var json: JSONValue {
        .members([
            ("cause", .text(cause.rawValue)), ("subject", .text(subject)), ("error", .text(error)),
            ("remedy", .text(remedy)), ("size", .number("\(size)")),
            ("unit", .text(unit.rawValue)), ("exact", .boolean(isExact)),
        ])
    }
}
