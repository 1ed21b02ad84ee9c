import Delivery
import LogModel

/// A target's queue. One with a disk buffer is shared across reloads, because only the open queue
/// knows the source of each file.
final class TargetQueue: SharedResource {
    let batches: DeliveryQueue<Batch>
    /// Nil without a disk buffer.
    let directory: String?
    /// For batches whose source is not known.
    let gaps: GapReporter

    init(_ options: TargetOptions, world: World, metrics: Metrics) throws(DiskError) {
        let files = try options.bufferFolder.map { folder throws(DiskError) in
            try QueueFiles(BatchFormat(), on: world.disk, directory: folder)
        }
        let gaps = GapReporter(
            source: "buffer-\(options.name)", health: SourceHealth(clock: world.clock),
            metrics: metrics, say: world.say)
        self.gaps = gaps
        directory = options.bufferFolder
        batches = try DeliveryQueue(
            files: files, retry: options.backoff, clock: world.clock, random: world.random
        ) { problem in
            switch problem {
            case .disk(let error): world.say("target \(options.name): \(error)")
            case .corruptFile(let number, let bytes):
                metrics.add("logship_buffer_damaged_total", [("target", options.name)])
                let directory = options.bufferFolder ?? ""
                gaps.report(
                    Gap(
                        cause: .corrupt, subject: directory,
                        error: "batch \(number) in \(directory) is corrupt and was quarantined",
                        remedy: "Check the disk", size: Int64(bytes), unit: .bytes))
            }
        }
    }

    func close() {}
}
