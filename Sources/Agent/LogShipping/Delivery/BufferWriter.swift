import Delivery
import LogModel

/// Moves a target's batches from memory to its disk buffer while the target is behind.
///
/// Batches that the target accepts in time never touch the disk. When the buffer is full or fails,
/// batches stay in memory, and the sources pause once that is full.
struct BufferWriter: Sendable {
    /// The longest time for which a batch is only in memory, if no push fails.
    static let patience = 2 * Timestamp.nanosecondsPerSecond
    /// The least space that the buffer leaves for state files. It also leaves as much as it takes.
    static let reserveBytes = 256 << 10

    let options: TargetOptions
    let queue: TargetQueue
    let world: World
    let metrics: Metrics

    /// Works until the queue has finished.
    func run() {
        guard let directory = queue.directory else { return }
        var hasLogged = false
        while let (number, bytes) = queue.batches.waitForOverdue(patience: Self.patience) {
            let problem = write(bytes: bytes, to: directory) { () throws(DiskError) in
                try queue.batches.spill(number)
            }
            queue.gaps.health.record(.state, of: directory, problem)
            guard let problem else {
                // A full buffer takes a batch for each one that is sent.
                if queue.batches.fileBytes < 2 * max(bytes, 4096) { hasLogged = false }
                continue
            }
            if !exchange(&hasLogged, with: true) {
                world.say(
                    "target \(options.name): \(problem.error); batches wait in memory, "
                        + "and sources pause when that is full")
            }
            queue.batches.waitUntilFinished(nanoseconds: 200_000_000)
        }
        queue.gaps.health.record(.state, of: directory, nil)
        // What cannot be read again goes to the buffer even if that is full.
        for number in queue.batches.spillable(where: { !$0.comesAgain }) {
            do throws(DiskError) { try queue.batches.spill(number) } catch {
                return world.say("target \(options.name): \(error)")
            }
        }
    }

    /// Writes a batch before it is sent, as the setting `buffer` asks for. Returns false if it has
    /// to wait in memory, where ``run()`` finds it and reports the cause.
    func writeThrough(_ batch: Batch, completion: @escaping DeliveryQueue<Batch>.Completion) -> Bool
    {
        guard let directory = queue.directory else { return false }
        let problem = write(bytes: batch.byteCount, to: directory) { () throws(DiskError) in
            try queue.batches.append([batch], completion: completion)
        }
        return problem == nil
    }

    /// Calls `body` if there is room. Returns why a batch stays in memory.
    private func write(
        bytes: Int, to directory: String, _ body: () throws(DiskError) -> Void
    ) -> SourceProblem? {
        let used = queue.batches.fileBytes
        if used > 0 && used + bytes > options.bufferBytes {
            return SourceProblem(
                "the buffer \(directory) is full",
                remedy: "Make the target available, or raise `buffer.bytes`")
        }
        do throws(DiskError) {
            // So it takes at most half of the space that would be free without it.
            guard try world.disk.freeBytes(directory) - bytes >= max(used, Self.reserveBytes) else {
                return .state("the disk has no room for the buffer \(directory) to grow")
            }
            try body()
            return nil
        } catch {
            metrics.add("logship_buffer_failures_total", [("target", options.name)])
            return .state(error)
        }
    }
}
