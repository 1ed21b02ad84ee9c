/// What became of an object.
enum ObjectOutcome: Equatable {
    /// All of it was read; it is stored once the batches are.
    case read
    /// It will never be read; counted under the reason.
    case skipped(SkipReason)
    /// It may be read another time. An invalid one was downloaded, but cannot be decoded.
    case failed(reason: String, isInvalid: Bool = false)
}

/// Why an object was left out: the whole list, also the label `reason` of `logship_skipped_objects_total`.
public enum SkipReason: String, CaseIterable, Sendable {
    /// It is not there (any more).
    case notFound = "not_found"
    /// Its storage class needs a restore first.
    case archived
    /// What AWS writes when logging is switched on.
    case testFile = "test_file"
    /// Checksums that CloudTrail writes beside its events.
    case digest
    /// The setting `objects` excludes its name.
    case notALog = "not_a_log"
    /// It was read a moment ago: events come twice.
    case duplicate
}
