import LogModel
import LogQL
import LokiAPI
import Rules

/// The silences of a tenant, as far as they depend on its alerts and rules.
extension Ruler {
    /// The body of `GET /sigyn/api/v1/silences`.
    public func silencesJSON(_ view: RuleView, at now: Timestamp) -> [UInt8] {
        let alerts = activeAlerts(in: view)
        let shown = silences.all(of: view.tenant).filter { view.shows($0) }
        var object = JSONObject()
        object.objects("silences", shown) { silence, object in
            let state = silence.state(at: now)
            silence.write(to: &object)
            object.string("selector", silence.selector)
            object.object("status") { $0.string("state", state.rawValue) }
            if silence.grant?.hasAllStreams == false { object.bool("restricted", true) }
            let matching = alerts.count { silence.covers($0.labels, source: $0.source) }
            object.int("matchingAlerts", state == .expired ? 0 : matching)
        }
        if !view.showsAll { object.bool("restricted", true) }
        return object.closed
    }

    /// Adds or edits a silence, and returns it with the ID that it has now. Must run in
    /// ``DocumentStore/change(_:)``.
    public func setSilence(_ json: [UInt8], in view: RuleView) throws(APIError) -> Silence {
        try silences.set(json, in: view) { mayApply($0, in: view) }
    }

    /// Whether a silence can apply to an alert of the caller's. Accepting any other would report
    /// success for alerts that go on notifying.
    private func mayApply(_ silence: Silence, in view: RuleView) -> Bool {
        let matchers = silence.matching.matchers
        let ofStreams = matchers.map {
            $0.name == "service" ? Matcher(ErrorLabel.service, $0.operation, $0.value) : $0
        }
        if view.grant.covers(matchers) || view.grant.covers(ofStreams) { return true }
        let alerts = activeAlerts(in: view)
        if alerts.contains(where: { silence.covers($0.labels, source: $0.source) }) { return true }
        let rules = states(of: view.tenant).flatMap { view.visible($0.shownRun).alertLabels }
        return !view.grant.excludes(ofStreams)
            && rules.contains { labels in
                let tested = matchers.indices.filter { labels.has(matchers[$0].name) }
                return !tested.isEmpty
                    && tested.allSatisfy {
                        silence.matching.holds($0, labels[matchers[$0].name] ?? "")
                    }
            }
    }

    private func activeAlerts(in view: RuleView) -> [(labels: Labels, source: ResultSource?)] {
        let ofGroups = states(of: view.tenant).flatMap { view.visible($0.shownRun).activeAlerts }
        // A group and a node may report the same self-alert.
        let known = Set(ofGroups.map(\.labels))
        let reported = selfAlerts.firing(of: view.tenant).filter {
            !known.contains($0.labels) && view.shows($0)
        }
        let routes = notifier.routes(of: view.tenant)
        return (ofGroups + reported).map { (routes.outgoing($0.matchedLabels), $0.source) }
    }
}
