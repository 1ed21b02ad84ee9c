import LogModel
import Synchronization

/// Notes how many lines of syslog and stdin are only in memory, so that the next process reports
/// them as a gap if they are lost (docs/format/logship.md).
///
/// A note is the name of an empty file, which can be created and renamed on a full disk. It changes
/// with every batch, so it is not synced.
final class UnbufferedLines: SharedResource {
    private struct State {
        /// By source, the count in its file's name.
        var noted: [String: Int] = [:]
        /// Lines that an earlier process has lost. They stay noted until their gap can be saved.
        var lost: [String: Int] = [:]
        var startedAt: Int64?
        var hasLoggedFailure = false
    }

    private static let prefix = "unbuffered.v1."
    /// The time in which a gap is reported or saved.
    private static let reportTime = 10 * Timestamp.nanosecondsPerSecond

    private let folder: String
    private let world: World
    private let state = Mutex(State())

    init(stateFolder: String, world: World) {
        folder = stateFolder
        self.world = world
    }

    var hasNotes: Bool { state.withLock { !$0.noted.isEmpty } }

    /// Returns by source what an earlier process has lost; nothing after a reload.
    func takeGaps() -> [String: Gap] {
        state.withLock { state in
            guard state.startedAt == nil else { return [:] }
            state.startedAt = world.clock.monotonic()
            do throws(DiskError) {
                for name in try world.disk.list(folder) where name.hasPrefix(Self.prefix) {
                    let parts = name.dropFirst(Self.prefix.count).split(separator: ".")
                    guard parts.count == 2, let count = UInt32(parts[1]) else { continue }
                    state.noted[String(parts[0])] = Int(count)
                }
            } catch { world.say("\(error)") }
            state.lost = state.noted
            return state.lost.mapValues(gap)
        }
    }

    /// Notes the lines of a running agent, unless `isOver` says that it has ended.
    func update(from delivery: Delivery, unless isOver: () -> Bool) {
        state.withLock { state in
            if isOver() { return }
            let now = world.clock.monotonic()
            let isReported = now - (state.startedAt ?? now) >= Self.reportTime
            note(delivery.unbufferedLines, isReported: isReported, &state)
        }
    }

    /// Notes and logs the lines that a stopped delivery has left.
    func finish(_ delivery: Delivery) {
        let lines = delivery.unbufferedLines
        for (source, count) in lines { world.say("source \(source): \(gap(count).text)") }
        state.withLock { note(lines, isReported: true, &$0) }
    }

    func close() {}

    private func note(_ lines: [String: Int], isReported: Bool, _ state: inout State) {
        do throws(DiskError) {
            if isReported, !state.lost.isEmpty,
                try world.disk.freeBytes(folder) >= BufferWriter.reserveBytes
            {
                state.lost = [:]
            }
            let counts = lines.merging(state.lost, uniquingKeysWith: +)
            if counts == state.noted { return }
            for source in Set(counts.keys).union(state.noted.keys) {
                try changeNote(of: source, from: state.noted[source], to: counts[source])
                state.noted[source] = counts[source]
            }
        } catch {
            if exchange(&state.hasLoggedFailure, with: true) { return }
            world.say("cannot note the lines that wait in memory: \(error)")
        }
    }

    private func changeNote(of source: String, from old: Int?, to new: Int?) throws(DiskError) {
        func path(_ count: Int) -> String { "\(folder)/\(Self.prefix)\(source).\(count)" }
        switch (old, new) {
        case (nil, let new?): _ = try world.disk.create(path(new))
        case (let old?, nil): try world.disk.remove(path(old))
        case (let old?, let new?) where old != new: try world.disk.rename(path(old), to: path(new))
        default: break
        }
    }

    /// The size is an estimate: more lines may have arrived, and a push may have been stored.
    private func gap(_ count: Int) -> Gap {
        Gap(
            cause: .overflow, subject: folder,
            error: "logship has stopped with lines that were neither delivered nor buffered",
            remedy: "Stop logship with SIGTERM, and leave room for its buffer in state_dir",
            size: Int64(count), unit: .lines, isExact: false)
    }
}
