import LogModel
import LogQL

extension NotificationPlanner {
    /// An Alertmanager has no events, so each is an alert that expires. This is longer than its
    /// usual `group_interval`, and shorter than its `repeat_interval`.
    private static let eventValidity: Int64 = 3600 * .nanosecondsPerSecond
    /// The quoted lines are the newest, so the link to all errors begins before them.
    private static let inboxLead: Int64 = 3600 * .nanosecondsPerSecond

    /// Returns the receivers that would be told of an event now.
    public func recipients(of alert: Alert) -> [String] {
        silences.cover(alert, routes, at: now) ? [] : routes.receivers(of: alert.labels)
    }

    /// Returns one digest for each rule, each receiver and each value of its `group_by`.
    /// A receiver that has been told of an event's outage does not get the event, unless that is
    /// graver.
    ///
    /// - Parameter members: those of the events' own group, after its alerts were planned.
    public func plan(events: [ErrorEvent], members: [IncidentMember] = []) -> [Notification] {
        let hasMembers = events.contains { $0.alert.membership != nil }
        // The message about a silenced member may have been withdrawn.
        let symptoms = (hasMembers ? members + otherMembers() : []).filter {
            $0.isFiring && $0.isSymptom && !silences.cover($0.alert, routes, at: now)
        }
        return Dictionary(grouping: events, by: \.alert.name).sorted { $0.key < $1.key }.flatMap {
            digests(of: $1, symptoms: symptoms)
        }
    }

    private func informedReceivers(of event: Alert, symptoms: [IncidentMember]) -> [String] {
        let severity = AlertSeverity(event.labels)
        let own = symptoms.filter { $0.incidentID == event.membership?.id }
        return routes.direct.filter(\.gathersMembers).map(\.name).filter { name in
            own.contains { $0.severity >= severity && $0.alert.isKnown(to: .direct(name)) }
        }
    }

    private func digests(of events: [ErrorEvent], symptoms: [IncidentMember]) -> [Notification] {
        var notices: [String: [AlertNotice]] = [:]
        for event in events {
            let notice = notice(of: event)
            let informed = informedReceivers(of: event.alert, symptoms: symptoms)
            for name in recipients(of: event.alert) where !informed.contains(name) {
                notices[name, default: []].append(notice)
            }
        }
        var planned: [Notification] = []
        for name in routes.alertmanagers {
            var notification = Notification(receivers: [name], notices: notices[name] ?? [])
            notification.validity = Self.eventValidity
            Self.add(notification, to: &planned)
        }
        for receiver in routes.direct {
            let batches = Dictionary(grouping: notices[receiver.name] ?? []) {
                receiver.groupLabels(of: $0.labels) ?? Labels()
            }
            for (labels, batch) in batches.sorted(by: { $0.key < $1.key }) {
                Self.add(digest(of: batch, groupedBy: labels, for: receiver), to: &planned)
            }
        }
        return planned
    }

    private func notice(of event: ErrorEvent) -> AlertNotice {
        var notice = AlertNotice(
            event.alert, externalLabels: routes.externalLabels, validUntil: time)
        notice.event = event.facts
        notice.lineQuery = event.lines
        notice.link = routes.links.errorPage(event.facts.term)
        notice.silenceURL = routes.links.silenceURL(for: notice.labels.withoutErrorTitle)
        return notice
    }

    private func digest(
        of notices: [AlertNotice], groupedBy labels: Labels, for receiver: DirectReceiver
    ) -> Notification {
        var digest = Notification(receivers: [receiver.name], notices: ErrorDigest.ranked(notices))
        if receiver.groupBy != nil { digest.groupLabels = labels.withoutErrorTitle }
        let quoted = notices.compactMap(\.lineQuery?.times.start).min() ?? time
        let start = quoted.saturatingSubtract(Self.inboxLead)
        digest.inboxLink = routes.links.inbox(since: start, now: now)
        // Each digest opens an incident of its own, so that an open one never hides a later error.
        let incident = digest.identity
        for index in digest.notices.indices { digest.notices[index].incident = incident }
        return digest
    }
}

extension Labels {
    fileprivate var withoutErrorTitle: Labels {
        Labels(pairs.filter { $0.name != ErrorLabel.title })
    }
}
