import LogModel
import LogQL
import LokiAPI
import Rules

/// The rule groups, alerts and silences of a tenant that one caller may see and change.
///
/// Rules are evaluated over the whole tenant. So a restricted caller gets only that whose source its ``ReadGrant`` covers.
public struct RuleView: Sendable {
    static let groupOutside = APIError(
        403,
        "cannot set a group that may read beyond the credential's restriction: every selector needs the matchers of an allowed one, "
            + "ranges must be within its lookback, and templates cannot use `query`. "
            + "Write a search with its selector, as in {team=\"web\"} | errors\n")
    static let nameTaken = APIError(403, "cannot replace a group that reads beyond the credential's restriction: choose another name\n")
    static let silenceOutside = APIError(
        403,
        "cannot set a silence beyond the allowed streams: select an alert or a rule that the credential sees, "
            + "or add the matchers of an allowed selector\n")

    public let tenant: String
    /// Whether it includes the self-alerts of the whole server, whichever tenant they are sent for.
    public var showsServer = false
    /// The caller's authenticated name; empty on a server without authentication.
    public var author = ""
    let restriction: ReadGrant?

    /// - Parameter restriction: nil shows everything.
    public init(_ tenant: String, restriction: ReadGrant?) {
        self.tenant = tenant
        self.restriction = restriction
    }

    var showsAll: Bool { restriction == nil }

    var grant: ReadGrant { restriction ?? .all }

    func shows(_ silence: Silence) -> Bool {
        let matchers = silence.matching.matchers
        guard let own = silence.grant else { return grant.covers(matchers) }
        return grant.covers(streamsOf: own) || grant.covers(matchers.ofRequiredLabels)
    }

    /// Whether the caller may read and change the definition of a group.
    func shows(_ run: GroupRun) -> Bool { restriction?.covers(run) ?? true }

    func shows(_ alert: Alert) -> Bool { restriction?.covers(alert.source ?? .everything) ?? true }

    func visible(_ run: GroupRun) -> VisibleGroup { VisibleGroup(run, to: restriction) }

    public func shows(_ group: RuleGroup) -> Bool {
        if showsAll { return true }
        do throws(RuleMistake) { return shows(try GroupRun(group)) } catch { return false }
    }

    /// Whether the series of each recording rule are evidently among the caller's streams. Otherwise they could replace those of others.
    func coversSeries(of group: RuleGroup) -> Bool {
        showsAll || group.rules.filter { $0.kind == .record }.allSatisfy { grant.covers(Self.series(of: $0, in: group)) }
    }

    /// Rejects a new recording rule that may write the same series as a rule of a group that the caller cannot change.
    func checkSeries(of group: RuleGroup, replacing old: RuleGroup?, among runs: [GroupRun]) throws(APIError) {
        if showsAll || group.isRemoteWriteOnly { return }
        for rule in group.rules where rule.kind == .record && old?.rules.contains(rule) != true {
            let own: LabelMatching
            do throws(RegexError) { own = try LabelMatching(Self.series(of: rule, in: group)) } catch { throw APIError(400, "\(error)\n") }
            let isTaken = runs.contains { run in
                let named = run.group.rules.filter { $0.kind == .record && $0.name == rule.name }
                return named.contains { !own.excludes(Self.series(of: $0, in: run.group)) } && !shows(run)
            }
            guard isTaken else { continue }
            throw APIError(
                403,
                "cannot record \(GoQuote.quoted(rule.name)): a rule beyond the credential's restriction records series of that name; "
                    + "choose another name\n")
        }
    }

    /// Returns the matchers that evidently hold for all series of a recording rule.
    private static func series(of rule: Rule, in group: RuleGroup) -> [Matcher] {
        var known: [Matcher] = []
        if case .metric(let query)? = try? Query(parsing: rule.expression) { known = query.resultMatchers }
        for label in group.labels + rule.labels + [Label(InternalStream.series.label, rule.name)] {
            known = known.filter { $0.name != label.name } + [Matcher(label.name, .equal, label.value)]
        }
        return known
    }
}
