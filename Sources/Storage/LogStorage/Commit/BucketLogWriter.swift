import LogModel
import LogWAL
import ObjectStores

/// Writes a server's log into the bucket: one object at a time, with what has waited meanwhile.
final class BucketLogWriter: LogWriter {
    private let log: BucketLog
    private let options: StorageOptions
    private let clock: WallClock
    private let hedging: Hedging
    private(set) var end: LogPlace
    /// An object that was put, and nobody knows whether it is there.
    private var undecided: [UInt8]?
    private var pace: UploadPace

    init(_ log: BucketLog, end: LogPlace, options: StorageOptions, clock: WallClock) {
        self.log = log
        self.end = end
        self.options = options
        self.clock = clock
        hedging = Hedging(after: options.logHedgeAfter)
        pace = UploadPace(interval: options.logObjectInterval, burstMax: options.logObjectBurstMax, now: clock.monotonic())
    }

    var bytesMax: Int { options.logObjectBytesMax }

    var pause: Int64 { pace.pause(now: clock.monotonic()) }

    var patience: Int64? { nil }

    func write(_ records: [[UInt8]]) throws(LogFailure) {
        var object = WALFormat.header(number: 0, previous: 0, previousLength: 0)
        object.reserveCapacity(object.count + records.reduce(0) { $0 + $1.count })
        for record in records { object += record }
        undecided = consume object
        try settle()
    }

    /// The same bytes under the same number, until something is known to stand there.
    func settle() throws(LogFailure) {
        guard var object = undecided.take() else { return }
        var isOpen = true
        defer { if isOpen { undecided = object } }
        while true {
            pace.countUpload(now: clock.monotonic())
            let number = end.number + 1
            object.replaceSubrange(
                ..<WALFormat.headerBytes, with: WALFormat.header(number: number, previous: end.number, previousLength: end.length))
            let standing: BucketLog.Standing
            // The put is conditional and both attempts have the same bytes, so it does not matter which of them arrives.
            let outcome = hedging.run { [log, object] in Result { () throws(ObjectStoreError) in try log.put(object, at: number) } }
            do throws(ObjectStoreError) { standing = try outcome.get() } catch {
                throw LogFailure(
                    .unknown, "cannot write the WAL to the bucket (\(error.message)): retry this push; duplicates are removed")
            }
            switch standing {
            case .ours:
                end = LogPlace(number: number, length: object.count)
                isOpen = false
                return
            case .void: end = LogPlace(number: number, length: 0)
            case .seal, .other:
                throw LogFailure(.takenOver, "this node was declared dead, and a peer has recovered its WAL: it restarts")
            }
        }
    }

    func endFile() {}
    func idle() {}
}
