import LogModel
import LogQL
import LokiAPI
import Migrations

/// Keeps matching alerts from chats, webhooks and SNS for a while. Its JSON is that of Alertmanager's API.
public struct Silence: Sendable {
    public enum State: String, Sendable { case pending, active, expired }

    /// Its message names the member and what is expected.
    public struct Invalid: Error, CustomStringConvertible {
        public var description: String
    }

    public private(set) var id: String
    public private(set) var matching: LabelMatching
    public var startsAt: Timestamp
    public var endsAt: Timestamp
    public let comment: String
    /// The client chooses it.
    public private(set) var createdBy: String
    /// The authenticated name of that client; empty if it is unknown.
    public private(set) var author = ""
    /// It applies only to alerts whose source this covers. Nil: a release up to 0.7.0 has stored it without its author's grant.
    public private(set) var grant: ReadGrant? = .all
    /// Its names are no aliases. Releases up to 0.7.0 have set this for some restricted authors.
    private(set) var hasExactNames = false
    /// The edition of `fingerprint` when it was set.
    private var grouping = Silence.currentGrouping

    /// Raised by a release that corrects error groups.
    private static let currentGrouping = 2
    /// Rules set these labels, so their absence says nothing about streams.
    private static let ruleLabels = ["severity", Substitutes.label, ErrorLabel.fingerprint, ErrorLabel.variant, ErrorLabel.title]

    /// Whether it mutes an error by a fingerprint that a later release may have corrected.
    public var hasEarlierGrouping: Bool {
        grouping < Self.currentGrouping && matching.matchers.contains { $0.name == AlertNotice.errorLabel }
    }

    public init(id: String, stored text: String) throws(Invalid) {
        let json = RuleStateMigration.silence(try Self.parse(Array(text.utf8)))
        try self.init(id: id, json: Array(json.text.utf8), now: 0)
        grouping = json["grouping"]?.integer.map { Int($0) } ?? 1
        hasExactNames = json["exact_names"] == .boolean(true)
        author = json["author"]?.string ?? ""
        grant = nil
        guard let storedGrant = json["grant"] else { return }
        do { grant = try ReadGrant(storedGrant) } catch { throw Invalid(description: "invalid grant: \(error)") }
    }

    init(id: String, matching: LabelMatching, time: TimeRange, comment: String, createdBy: String) {
        self.id = id
        self.matching = matching
        startsAt = time.start
        endsAt = time.end
        self.comment = comment
        self.createdBy = createdBy
    }

    public func state(at time: Timestamp) -> State { time >= endsAt ? .expired : time < startsAt ? .pending : .active }

    /// Whether its matchers select an alert, and its author may silence that.
    public func covers(_ labels: Labels, source: ResultSource?) -> Bool {
        guard hasExactNames ? matching.matches(labels) : matching.matches(alert: labels) else { return false }
        let source = source ?? .everything
        if let grant { return grant.covers(source) }
        // The author may have been restricted by a matcher that holds only because the alert lacks its label.
        return matching.matchers.enumerated().allSatisfy { index, matcher in
            labels.label(aliased: matcher.name) != nil || Self.ruleLabels.contains(matcher.name)
                || source.parts.allSatisfy { $0.satisfies(index, of: matching) }
        }
    }

    /// Returns it as it applies when the holder of a grant sets it.
    public func limited(to author: ReadGrant) -> Silence {
        var limited = self
        limited.grant = (grant ?? .all).intersection(streamsOf: author)
        return limited
    }

    /// Returns it with further matchers.
    func adding(_ matchers: [Matcher]) throws(RegexError) -> Silence {
        var narrowed = self
        narrowed.matching = try LabelMatching(matching.matchers + matchers)
        return narrowed
    }

    public var selector: String { LogQuery(matchers: matching.matchers).description }

    /// - Parameters:
    ///   - json: `matchers` may also be a selector, and `duration` may stand for `endsAt`.
    ///   - now: the default of `startsAt`.
    public init(id: String, json bytes: [UInt8], now: Timestamp) throws(Invalid) {
        let json = try Self.parse(bytes)
        func time(_ name: String) throws(Invalid) -> Timestamp? {
            guard let value = json[name] else { return nil }
            guard let time = value.string.flatMap(LokiAPI.TimeText.rfc3339) else {
                throw Invalid(description: "invalid \(name) \(value.text): expected a time such as 2026-08-20T10:00:00Z")
            }
            return time
        }
        (self.id, matching, startsAt) = (id, try Self.matching(json["matchers"]), try time("startsAt") ?? now)
        let duration = json["duration"]?.string.flatMap(DurationText.parse).flatMap { $0 > 0 ? $0 : nil }
        guard let end = try time("endsAt") ?? duration.map(startsAt.saturatingAdd), end >= startsAt else {
            throw Invalid(description: "a silence needs an expiry: expected endsAt after startsAt, or a duration such as \"2h\"")
        }
        (endsAt, comment, createdBy) = (end, json["comment"]?.string ?? "", json["createdBy"]?.string ?? "")
        if comment.allSatisfy(\.isWhitespace) { throw Invalid(description: "a silence needs a comment that says why") }
    }

    /// A client's request to add or edit a silence.
    public struct Request: Sendable {
        /// With a new ID, and limited to its author's grant.
        public let silence: Silence
        /// The ID of the silence to edit.
        public let editedID: String?
        private let hasStart: Bool

        public init(json bytes: [UInt8], newID: String, now: Timestamp, author: ReadGrant = .all, named name: String = "") throws(Invalid) {
            var silence = try Silence(id: newID, json: bytes, now: now).limited(to: author)
            silence.author = name
            if silence.createdBy.isEmpty { silence.createdBy = name }
            self.silence = silence
            if silence.state(at: now) == .expired { throw Invalid(description: "invalid endsAt: expected a time in the future") }
            let json = try Silence.parse(bytes)
            hasStart = json["startsAt"] != nil
            switch json["id"] ?? JSONValue.null {
            case .null: editedID = nil
            case .text(let id): editedID = id.isEmpty ? nil : id
            case let other: throw Invalid(description: "invalid id \(other.text): expected a string")
            }
        }

        /// Returns the silences to store, the requested one last.
        ///
        /// As in Alertmanager, a silence keeps its ID unless the edit would change what was silenced in the past. Then it is expired, and a
        /// new one begins.
        public func editing(_ old: Silence, at now: Timestamp) -> [Silence] {
            // An administrator who extends a team's silence must not widen it to the other teams.
            let keepsGrant = old.matching.matchers.allSatisfy(silence.matching.matchers.contains)
            var edited = keepsGrant ? silence.limited(to: old.grant ?? .all) : silence
            let keepsHistory: Bool
            switch old.state(at: now) {
            case .pending: keepsHistory = edited.startsAt >= now
            // Clients round the times that they send back.
            case .active: keepsHistory = !hasStart || edited.startsAt / .nanosecondsPerSecond == old.startsAt / .nanosecondsPerSecond
            case .expired: keepsHistory = false
            }
            guard keepsHistory && old.matching.matchers == edited.matching.matchers else {
                edited.startsAt = max(edited.startsAt, now)
                return [old.expired(at: now), edited]
            }
            edited.id = old.id
            if old.state(at: now) == .active { edited.startsAt = old.startsAt }
            return [edited]
        }
    }

    /// Returns it as it is after it has been ended at `time`.
    public func expired(at time: Timestamp) -> Silence {
        var ended = self
        ended.startsAt = min(startsAt, time)
        ended.endsAt = min(endsAt, time)
        return ended
    }

    private static func parse(_ bytes: [UInt8]) throws(Invalid) -> JSONValue {
        do throws(FormatError) { return try JSONValue(parsing: bytes) } catch { throw Invalid(description: "invalid JSON: \(error)") }
    }

    private static func matching(_ json: JSONValue?) throws(Invalid) -> LabelMatching {
        let matching: LabelMatching
        do {
            matching = try LabelMatching(json?.string.map { try Query.parseMatchers($0) } ?? (json?.array ?? []).map(matcher))
        } catch { throw Invalid(description: "invalid matchers: \(error)") }
        if matching.matches(Labels()) {
            throw Invalid(description: "invalid matchers: expected one that requires a label, such as {alertname=\"OrderErrors\"}")
        }
        return matching
    }

    private static func matcher(_ json: JSONValue) throws(FormatError) -> Matcher {
        let (isRegex, isEqual) = (json["isRegex"] == .boolean(true), json["isEqual"] != .boolean(false))
        let operation: Matcher.Operation = isRegex ? (isEqual ? .matches : .notMatches) : isEqual ? .equal : .notEqual
        return Matcher(try json.required("name", \.string), operation, try json.required("value", \.string))
    }

    package func write(to object: inout JSONObject) {
        object.string("id", id)
        object.objects("matchers", matching.matchers) { matcher, object in
            object.string("name", matcher.name)
            object.string("value", matcher.value)
            object.bool("isRegex", matcher.operation.isRegex)
            object.bool("isEqual", !matcher.operation.isNegative)
        }
        object.string("startsAt", LokiAPI.TimeText.rfc3339(startsAt))
        object.string("endsAt", LokiAPI.TimeText.rfc3339(endsAt))
        object.string("comment", comment)
        object.string("createdBy", createdBy)
        if !author.isEmpty { object.string("author", author) }
        if hasEarlierGrouping { object.bool("hasEarlierGrouping", true) }
    }

    /// For the catalog (docs/format/rules.md).
    public var stored: String {
        var object = JSONObject()
        object.int("v", 1)
        object.int("grouping", grouping)
        if hasExactNames { object.bool("exact_names", true) }
        if let grant { object.raw("grant", Array(grant.json.text.utf8)) }
        write(to: &object)
        return String(decoding: object.closed, as: UTF8.self)
    }
}

extension [Silence] {
    func cover(_ labels: Labels, source: ResultSource?, at time: Timestamp) -> Bool {
        contains { $0.state(at: time) == .active && $0.covers(labels, source: source) }
    }

    func cover(_ alert: Alert, _ routes: AlertRoutes, at time: Timestamp) -> Bool {
        cover(routes.outgoing(alert.matchedLabels), source: alert.source, at: time)
    }
}
