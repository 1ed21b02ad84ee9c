import AWS
import LogModel
import LogParsing

/// An object whose lines are on their way to the targets.
struct FetchedObject {
    var reference: S3ObjectReference
    var tally: DeliveryTally
}

/// Reads objects of S3 into a source's flow.
final class ObjectFetcher {
    private let s3: S3Client
    let reader: ObjectReader
    private let metrics: Metrics
    private let world: World
    private let name: String
    /// Objects that are stored, the newest last: announcements come twice now and then.
    private var recent: [S3ObjectReference] = []
    private var recentSet: Set<S3ObjectReference> = []
    private var hasLoggedSelection = false
    private static let recentMax = 10_000

    init(_ s3: S3Client, reader: ObjectReader) {
        self.s3 = s3
        self.reader = reader
        metrics = reader.lines.flow.metrics
        world = reader.lines.flow.world
        name = reader.lines.flow.name
    }

    /// Reads an object into batches of its own. Returns nil if it must be read again.
    func fetchForAcknowledgement(_ reference: S3ObjectReference, failed: (SourceProblem) -> Void = { _ in }) -> FetchedObject? {
        let tally = reader.lines.flow.beginTally()
        guard case .failed(let reason, let isInvalid) = fetch(reference) else { return FetchedObject(reference: reference, tally: tally) }
        failed(.object("s3://\(reference.bucket)/\(reference.key): \(reason)", isInvalid: isInvalid))
        return nil
    }

    /// Call it after the batches have settled. Returns the first failure if a target has rejected all lines of some object.
    func confirm(_ objects: [FetchedObject]) -> String? {
        var first: String?
        for object in objects {
            guard let failure = object.tally.failure else {
                stored([object.reference])
                continue
            }
            let reason = "s3://\(object.reference.bucket)/\(object.reference.key): \(failure)"
            metrics.add("logship_failed_objects_total", [("source", name)])
            world.say("source \(name): \(reason)")
            first = first ?? reason
        }
        return first
    }

    func fetch(_ reference: S3ObjectReference) -> ObjectOutcome {
        let outcome = read(reference)
        let labels = [("source", name)]
        switch outcome {
        case .read:
            metrics.add("logship_objects_total", labels)
            metrics.add("logship_object_bytes_total", labels, Int(reader.lines.counts.bytes))
        case .skipped(let reason):
            metrics.add("logship_skipped_objects_total", [("reason", reason.rawValue)] + labels)
            reader.lines.flow.ignore(events: 1, reason: .skippedObject)
            recordLoss(of: reference, reason)
        case .failed(let reason, _):
            metrics.add("logship_failed_objects_total", labels)
            world.say("source \(name): s3://\(reference.bucket)/\(reference.key): \(reason)")
        }
        return outcome
    }

    /// A lifecycle rule may have archived or deleted an object while the agent was stopped.
    private func recordLoss(of reference: S3ObjectReference, _ reason: SkipReason) {
        guard reason == .archived || reason == .notFound else { return }
        let bucket = "s3://\(reference.bucket)"
        let fate = reason == .archived ? "archived" : "deleted"
        let error = "objects were \(fate) before they were read, such as \(bucket)/\(reference.key)"
        reader.lines.flow.gaps.report(
            Gap(cause: .expired, subject: bucket, error: error, remedy: "Check the bucket's lifecycle rules", size: 1, unit: .objects))
    }

    /// The objects' lines are stored: they need not be read again.
    private func stored(_ references: [S3ObjectReference]) {
        for reference in references where recentSet.insert(reference).inserted { recent.append(reference) }
        while recent.count > Self.recentMax { recentSet.remove(recent.removeFirst()) }
    }

    private func read(_ reference: S3ObjectReference) -> ObjectOutcome {
        switch ObjectKey(reference.key).skipReason {
        case "test_file": return .skipped(.testFile)
        case .some: return .skipped(.digest)
        case nil: break
        }
        guard reader.format.objects.includes(reference.key) else {
            if !exchange(&hasLoggedSelection, with: true) {
                world.say("source \(name): skipping objects that are not named like logs, such as \(reference.key); see `objects`")
            }
            return .skipped(.notALog)
        }
        // Without a sequencer two events of one key cannot be told from two objects.
        if !reference.sequencer.isEmpty && recentSet.contains(reference) { return .skipped(.duplicate) }
        do throws(AWSError) { return try stream(reference, reference.key) } catch {
            if error.kind == .notFound, let other = reference.otherKey {
                do throws(AWSError) { return try stream(reference, other) } catch { return outcome(of: error) }
            }
            return outcome(of: error)
        }
    }

    private func outcome(of error: AWSError) -> ObjectOutcome {
        switch error.kind {
        // A bucket that is not there is a wrong address, and no reason to give a message up.
        case .notFound where error.code == "NoSuchKey" || error.code == "NoSuchVersion": .skipped(.notFound)
        case .denied where error.code == "AccessDenied":
            .failed(reason: "\(error); without the permission s3:ListBucket, S3 also returns this for a deleted object")
        case .refused where error.code == "InvalidObjectState": .skipped(.archived)
        case .stopped: .failed(reason: "interrupted by shutdown")
        default: .failed(reason: "\(error)")
        }
    }

    private func stream(_ reference: S3ObjectReference, _ key: String) throws(AWSError) -> ObjectOutcome {
        reader.begin(key: key, time: reference.time ?? 0, origin: ("object", key))
        var damage: ObjectReader.Unreadable?
        do throws(AWSError) {
            try s3.stream(reference.bucket, key) { part in
                do throws(ObjectReader.Unreadable) { return try reader.take(part) } catch {
                    damage = error
                    return false
                }
            }
        } catch {
            if let damage { return .failed(reason: "\(damage)", isInvalid: true) }
            throw error
        }
        do throws(ObjectReader.Unreadable) { try reader.end() } catch { return .failed(reason: "\(error)", isInvalid: true) }
        // A stop may have cut the last part short.
        return reader.lines.flow.isOver ? .failed(reason: "interrupted by shutdown") : .read
    }
}
