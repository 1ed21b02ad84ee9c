import Delivery
import LogModel

/// A target's queue. One on disk is shared across reloads, because only the open queue knows the source of each file.
final class TargetQueue: SharedResource {
    let batches: DeliveryQueue<Batch>

    init(_ options: TargetOptions, world: World, metrics: Metrics) throws(DiskError) {
        let files = try options.bufferFolder.map { folder throws(DiskError) in
            try QueueFiles(BatchFormat(), on: world.disk, directory: folder)
        }
        batches = try DeliveryQueue(files: files, retry: options.backoff, clock: world.clock, random: world.random) { problem in
            switch problem {
            case .disk(let error): world.say("target \(options.name): \(error)")
            case .corruptFile(let number):
                metrics.add("logship_buffer_damaged_total", [("target", options.name)])
                world.say("target \(options.name): batch \(number) in \(files?.directory ?? "") is corrupt and was quarantined")
            }
        }
    }

    func close() {}
}
