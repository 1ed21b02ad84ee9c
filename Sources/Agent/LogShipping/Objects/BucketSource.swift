import AWS
import LogModel
import ObjectStores

/// Lists a bucket again and again and reads what is new in it. What was read is remembered on disk once it is stored.
final class BucketSource: Source {
    private struct FailingObject {
        var modified: Timestamp
        var firstFailure: Timestamp
    }

    private let options: BucketOptions
    private let s3: S3Client
    private let fetcher: ObjectFetcher
    private let metrics: Metrics
    private let world: World
    private let name: String
    private let ledger: Ledger
    private let statePath: String
    private var checkpoint: BucketCheckpoint
    private var isSaved = true
    /// Of the current round, by object.
    private var problems: [String: SourceProblem] = [:]
    /// By key, the objects of the last round that have failed.
    private var failing: [String: FailingObject] = [:]
    /// The checkpoint's `unreadFrom` as it was last written.
    private var savedUnreadFrom = Timestamp.min
    /// An idle source saves its progress when that has advanced so far.
    private static let saveInterval = 3600 * Timestamp.nanosecondsPerSecond
    /// A failing object is retried for `look_back`, and at least for this time.
    private static let retryTimeMin = 900 * Timestamp.nanosecondsPerSecond
    /// Objects that are read before their lines are waited for.
    private static let groupMax = 32

    init(_ options: BucketOptions, _ place: SourcePlace) throws {
        let flow = place.flow
        self.options = options
        s3 = try AWSClients(options.aws).s3
        fetcher = ObjectFetcher(s3, reader: ObjectReader(options.format, flow: flow, lineBytesMax: place.lineBytesMax))
        metrics = flow.metrics
        world = flow.world
        name = flow.name
        ledger = flow.batcher.ledger
        statePath = "\(place.stateFolder)/\(flow.name).objects.json"
        let start = world.clock.now() - Int64((options.startSeconds ?? options.lookBackSeconds) * 1e9)
        if let bytes = try world.disk.readWhole(statePath) {
            checkpoint = try BucketCheckpoint(bytes, path: statePath)
            if options.startSeconds != nil && start < checkpoint.startsAt {
                world.say("source \(name): start_from applies only to the first start; rename the source to ship earlier objects")
            }
        } else {
            checkpoint = BucketCheckpoint(startsAt: start)
            // After a stop, it tells where to continue, even if nothing was read.
            isSaved = false
        }
    }

    private var isOver: Bool { fetcher.reader.lines.flow.isOver }
    private var health: SourceHealth { fetcher.reader.lines.flow.health }

    /// Works until the agent stops.
    func run() {
        while !isOver {
            let began = world.clock.now()
            do { try round(began) } catch {
                health.record(.discovery, of: "s3://\(options.bucket)", SourceProblem(aws: error, needs: "s3:ListBucket"))
                metrics.add("logship_listing_failures_total", [("source", name)])
                world.say("source \(name): \(error)")
            }
            world.onIdle(true)
            while !isOver && world.clock.now() - began < Int64(options.pollSeconds * 1e9) { OwnThread.sleep(seconds: 0.1) }
        }
    }

    /// One look at the bucket.
    func round(_ now: Timestamp) throws {
        if !isSaved { save() }
        let lookBackStart = now - Int64(options.lookBackSeconds * 1e9)
        let since = max(checkpoint.startsAt, min(checkpoint.unreadFrom, lookBackStart))
        var found: [S3ListedObject] = []
        for prefix in DatedPrefix.expand(options.prefixes, from: since, to: now) {
            try s3.listAll(options.bucket, prefix: prefix) { object in
                if object.size > 0, !object.key.hasSuffix("/"), object.lastModified ?? now >= since,
                    !checkpoint.has(object.key, object.entityTag)
                {
                    found.append(object)
                }
                return !isOver
            }
        }
        health.record(.discovery, of: "s3://\(options.bucket)", nil)
        metrics.set("logship_objects_waiting", [("source", name)], Double(found.count))
        found.sort { ($0.lastModified ?? 0, $0.key) < ($1.lastModified ?? 0, $1.key) }
        for start in stride(from: 0, to: found.count, by: Self.groupMax) {
            if isOver { return }
            read(Array(found[start..<min(start + Self.groupMax, found.count)]), since: since)
        }
        if isOver { return }
        advance(to: now, failed: found.filter { problems[url(of: $0.key)] != nil })
        health.recordRound(.read, exchange(&problems, with: [:]))
    }

    private func url(of key: String) -> String { "s3://\(options.bucket)/\(key)" }

    /// Ends a complete round. The next one looks back from its start, or from the oldest object that is still retried.
    private func advance(to now: Timestamp, failed: [S3ListedObject]) {
        let lookBack = Int64(options.lookBackSeconds * 1e9)
        let before = exchange(&failing, with: [:])
        for object in failed {
            failing[object.key] = FailingObject(modified: object.lastModified ?? now, firstFailure: before[object.key]?.firstFailure ?? now)
        }
        let retried = failing.values.filter { now - $0.firstFailure < max(lookBack, Self.retryTimeMin) }
        let oldest = retried.map(\.modified).reduce(now, min)
        checkpoint.unreadFrom = max(checkpoint.unreadFrom, oldest.saturatingSubtract(lookBack))
        let abandoned = failing.filter { $0.value.modified < min(checkpoint.unreadFrom, now - lookBack) }.keys
        if let key = abandoned.min() {
            let error = "objects that have failed for longer than `look_back` are skipped, such as \(url(of: key))"
            fetcher.reader.lines.flow.gaps.report(
                Gap(
                    cause: .corrupt, subject: "s3://\(options.bucket)", error: error, remedy: "Correct the cause, and upload them again",
                    size: Int64(abandoned.count), unit: .objects))
        }
        if checkpoint.unreadFrom.saturatingSubtract(savedUnreadFrom) >= Self.saveInterval { save() }
    }

    private func read(_ objects: [S3ListedObject], since: Timestamp) {
        var done: [S3ListedObject] = []
        for object in objects where !isOver {
            var reference = S3ObjectReference(bucket: options.bucket, key: object.key, size: object.size)
            reference.time = object.lastModified
            if case .failed(let reason, let isInvalid) = fetcher.fetch(reference) {
                problems[url(of: object.key)] = .object(reason, isInvalid: isInvalid)
                continue
            }
            done.append(object)
        }
        fetcher.reader.lines.flow.finish()
        guard ledger.settle(unless: { self.isOver }) else { return }
        for object in done { checkpoint.add(object.key, object.entityTag, object.lastModified ?? world.clock.now()) }
        checkpoint.forget(before: since)
        save()
    }

    /// A disk that fails is tried again at the next look.
    private func save() {
        savedUnreadFrom = checkpoint.unreadFrom
        isSaved = StateFile.write(checkpoint.bytes, to: statePath, source: name, fetcher.reader.lines.flow.delivery)
    }
}
