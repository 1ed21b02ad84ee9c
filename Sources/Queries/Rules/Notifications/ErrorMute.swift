import LogEngine
import LogModel
import LogQL

/// An active silence that selects groups of errors, and nothing narrower such as an environment.
public struct ErrorMute: Sendable {
    private static let duration = 365 * UTCDay.nanoseconds
    private static let groupLabels = [ErrorLabel.fingerprint, ErrorLabel.variant]
    /// A silence that was made from an alert has these too.
    private static let impliedLabels = ["alertname", "severity", ErrorLabel.title]

    public let silence: Silence
    /// The group that its matchers name; what they leave open is empty.
    private let named: ErrorKey

    public init?(_ silence: Silence, at time: Timestamp) {
        let matchers = silence.matching.matchers
        let selecting = matchers.filter { !$0.operation.isNegative }
        let aliases = silence.hasExactNames ? [] : [LabelAlias.service]
        let allowed = Self.groupLabels + Self.impliedLabels + [ErrorLabel.service] + aliases
        guard silence.state(at: time) == .active,
            selecting.contains(where: { Self.groupLabels.contains($0.name) }),
            matchers.allSatisfy({ allowed.contains($0.name) })
        else { return nil }
        func value(_ name: String) -> String {
            selecting.first { LabelAlias.labels(for: $0.name).contains(name) }?.value ?? ""
        }
        self.silence = silence
        named = ErrorKey(
            service: value(ErrorLabel.service), fingerprint: value(ErrorLabel.fingerprint),
            variant: value(ErrorLabel.variant).replacing(".", with: "x"))
    }

    /// Returns the silence that mutes a group. Its comment has no text of a line, which an erasure
    /// would miss.
    public static func silence(
        of key: ErrorKey, id: String, by author: String, at time: Timestamp
    ) throws(RegexError) -> Silence {
        let group = ErrorLabel.matchers(fingerprint: key.fingerprint, variant: key.variant)
        return Silence(
            id: id, matching: try LabelMatching(key.query.matchers + group),
            time: TimeRange(start: time, end: time.saturatingAdd(duration)),
            comment: "Muted error of \(key.service)", createdBy: author)
    }

    public func covers(_ key: ErrorKey) -> Bool {
        // Otherwise the errors of some of the service's streams are still announced.
        guard silence.grant?.covers(key.query.matchers) ?? true else { return false }
        return silence.matching.matchers.enumerated().allSatisfy { index, matcher in
            switch matcher.name {
            case ErrorLabel.service, LabelAlias.service: silence.matching.holds(index, key.service)
            case ErrorLabel.fingerprint: silence.matching.holds(index, key.fingerprint)
            case ErrorLabel.variant: silence.matching.holds(index, key.variant)
            default: true
            }
        }
    }

    /// Whether it mutes only lines of a group.
    public func isWithin(_ key: ErrorKey) -> Bool { key.covers(named) }

    /// Whether it mutes a fingerprint that the members of a family may have.
    public func mayCover(family key: ErrorKey) -> Bool {
        var member = key
        member.fingerprint = named.fingerprint
        return key.family != nil && covers(member)
    }

    /// Returns its silence with an exception for a group.
    public func exempting(_ key: ErrorKey) throws(RegexError) -> Silence {
        let group = ErrorLabel.matchers(fingerprint: key.fingerprint, variant: key.variant)
        let exceptions = group.suffix(1).map {
            Matcher($0.name, $0.operation.isRegex ? .notMatches : .notEqual, $0.value)
        }
        return try silence.adding(exceptions)
    }
}
