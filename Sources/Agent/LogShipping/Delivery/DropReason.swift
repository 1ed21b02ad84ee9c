/// Why a line was not stored: the whole list, also in docs/reference/logship.md and as the label `reason` of `logship_dropped_entries_total`.
public enum DropReason: String, CaseIterable, Sendable {
    /// A server answered 400 and the like; it says why.
    case rejected
    /// A stage `drop` matched, without a reason of its own.
    case dropStage = "drop_stage"
    /// A stage `match` with `action: drop`.
    case matchStage = "match_stage"
    /// A stage `limit` with `drop: true`.
    case limit
    /// A stage `relabel` with `action: keep` or `drop`.
    case relabel
    /// A stage `sampling`.
    case sampling
    /// A stage `json` with `drop_malformed: true`.
    case malformedJSON = "malformed_json"
    /// A line with nothing in it.
    case empty
    /// `#Version`, `#Fields`: describes the lines behind it.
    case directive
    /// CloudWatch Logs tests whether a destination is reachable.
    case controlMessage = "control_message"
    /// A notification that announces no new object with content.
    case otherEvent = "other_event"
    /// An object that is not read; `logship_skipped_objects_total` has the reason.
    case skippedObject = "skipped_object"
    /// Not delivered before a reload; the source reads it again.
    case reread
    /// A reload removed the target; the first target gets it instead.
    case targetRemoved = "target_removed"
}
