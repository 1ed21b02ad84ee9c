import LineReading
import LogModel
import LogQL

/// An incident with a firing member, and the evidence for which a further one joins it.
struct OngoingIncident {
    /// From this share of failures on, no route of a service can have an outage of its own.
    private static let totalFailureShare = 0.9
    /// An outage counts as spreading until this time after its latest alert, and after its first.
    private static let spreadingPause = 5 * IncidentMembership.together
    private static let spreadingMax = 60 * IncidentMembership.together

    let membership: IncidentMembership
    private(set) var members: [IncidentMember] = []
    private(set) var ruleNames: Set<String> = []
    private var labelSets: Set<Labels> = []
    private var services: Set<String> = []
    /// When its latest member fired.
    private var grownAt = Timestamp.min
    /// Whether a symptom fires. The following properties describe only the symptoms.
    private(set) var isOutage = false
    /// The services of the members whose conditions hold.
    private var failingServices: Set<String> = []
    /// By service, the firing members that are about all of its routes.
    private var wholeFailures: [String: [IncidentMember]] = [:]
    /// By ``IncidentMember/route``, when it began to fail.
    private var routeStarts: [Labels: Timestamp] = [:]

    init(_ membership: IncidentMembership) { self.membership = membership }

    /// Returns the incidents that have a firing member, the newest first.
    static func all(of members: [IncidentMember]) -> [OngoingIncident] {
        let open = Set(members.filter(\.isFiring).compactMap(\.incidentID))
        var byID: [String: OngoingIncident] = [:]
        for member in members where !member.alert.isEvent {
            guard let membership = member.alert.membership, open.contains(membership.id) else {
                continue
            }
            byID[membership.id, default: OngoingIncident(membership)].add(member)
        }
        return byID.values.sorted { $0.membership.id > $1.membership.id }
    }

    mutating func add(_ member: IncidentMember) {
        members.append(member)
        grownAt = max(grownAt, member.alert.firedAt ?? .min)
        guard member.isFiring else { return }
        labelSets.insert(member.alert.labels)
        ruleNames.insert(member.alert.name)
        if member.isSymptom { isOutage = true }
        guard let service = member.alert.service else { return }
        services.insert(service)
        guard member.isSymptom else { return }
        if member.route.isEmpty { wholeFailures[service, default: []].append(member) }
        guard member.isFailing else { return }
        failingServices.insert(service)
        if !member.route.isEmpty { routeStarts[member.route] = member.start }
    }

    /// Whether an alert began with it, and is more likely to be related than to coincide.
    func began(with other: IncidentMember) -> Bool {
        let isRelated =
            isOutage && other.isSymptom || ruleNames.contains(other.alert.name)
            || other.alert.service.map(services.contains) == true
        return isRelated && other.began(with: membership)
    }

    /// Whether it can be the reason for a later alert.
    func mayCause(_ other: IncidentMember) -> Bool {
        other.isSymptom ? isOutage : other.alert.service.map(failingServices.contains) == true
    }

    func isSpreading(at time: Timestamp) -> Bool {
        let openedAt = IncidentMembership.time(of: membership.id) ?? .min
        return openedAt.isWithin(Self.spreadingMax, of: time)
            && max(openedAt, grownAt).isWithin(Self.spreadingPause, of: time)
    }

    /// Whether an alert is a route of a service that fails as a whole, another rule's view of the
    /// failures that the incident already had, or a warning about a failing service.
    func covers(_ other: IncidentMember) -> Bool {
        guard other.isSymptom, let service = other.alert.service else { return false }
        if other.severity <= .warning && failingServices.contains(service) { return true }
        if other.route.isEmpty {
            // A fixed threshold may be exceeded for weeks, so it says nothing of an unusual rise.
            let views = wholeFailures[service, default: []].filter {
                $0.rule?.baseline != nil || other.rule?.baseline == nil
            }
            return views.contains { $0.severity >= other.severity }
                || failingServices.contains(service) && other.start <= membership.noticedAt
        }
        return wholeFailures[service, default: []].contains {
            $0.isFailing && $0.isShare && $0.alert.value >= Self.totalFailureShare
                && $0.severity >= other.severity
        }
    }

    /// Whether a later alert joins although no cause links it, unless it has another cause.
    ///
    /// - Parameter isExplained: whether the incident has a cause. If not, the alert may bring it.
    func suggests(_ other: IncidentMember, isExplained: Bool) -> Bool {
        let alert = other.alert
        if alert.formerIncident == membership.id || labelSets.contains(alert.labels) { return true }
        guard mayCause(other) else { return false }
        // Any other alert may fire soon after an outage by chance.
        guard other.isSymptom else { return other.mayHaveBegun(at: membership.start) }
        // A proxy reports the same route as the service behind it.
        if routeStarts[other.route]?.isWithin(IncidentMembership.together, of: other.start) == true
        {
            return true
        }
        // A quiet service is noticed late, but its failures began before anybody was told.
        if membership.start <= other.start && other.start <= membership.noticedAt { return true }
        // No page is lost if a warning joins the wrong incident.
        let isWarning = other.severity <= .warning
        let isNear = other.start.isWithin(IncidentMembership.forming, of: membership.start)
        if isNear && (isWarning || !isExplained) { return true }
        guard let service = alert.service, failingServices.contains(service) else { return false }
        return other.start.isWithin(other.uncertainty, of: membership.start)
    }

    /// Whether an error belongs to it. A new one that began after the incident's message was made
    /// does not, because nobody would be told of it.
    func explains(_ event: ErrorEvent) -> Bool {
        guard isOutage else { return false }
        let first = event.alert.onset ?? event.alert.activeAt
        if membership.began(withErrorAt: first) { return true }
        guard let service = event.alert.service, failingServices.contains(service) else {
            return false
        }
        let isSymptom = event.facts.kind == .surging || event.alert.labels.isOfFailedRequests
        return isSymptom || first >= membership.start && first <= membership.noticedAt
    }
}

extension IncidentMember {
    /// The labels of its series apart from the service, such as an operation.
    fileprivate var route: Labels {
        let names = LabelAlias.labels(for: LabelAlias.service)
        return Labels(alert.series.pairs.filter { !names.contains($0.name) })
    }
}

extension Labels {
    /// Whether these are the labels of an error that says no more than a request's status.
    var isOfFailedRequests: Bool { BareFailure.isTitle(self[ErrorLabel.title] ?? "") }
}
