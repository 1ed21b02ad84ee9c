import Documents
import LogCatalog
import LogModel
import LokiAPI
import Rules

/// What the Alerts page reads and changes.
extension Ruler {
    private static let editAttempts = 5

    private func overview(of groups: [(key: Key, group: VisibleGroup)], _ view: RuleView, at now: Timestamp) -> AlertOverview {
        var overview = AlertOverview(
            silences: silences.all(of: view.tenant), externalLabels: notifier.routes(of: view.tenant).externalLabels,
            isRestricted: !view.showsAll, now: now)
        for (key, group) in groups { overview.addAlerts(of: group, namespace: key.namespace) }
        let ofServer = view.showsServer ? selfAlerts.firing(of: nil).filter(\.isOfServer) : []
        overview.addSelfAlerts((selfAlerts.firing(of: view.tenant) + ofServer).filter(view.shows).withDistinctLabels)
        return overview
    }

    /// The body of `GET /sigyn/api/v1/alerts`.
    public func overviewJSON(_ view: RuleView, mayChange: Bool, at now: Timestamp) -> [UInt8] {
        let loops = live(view.tenant)
        let groups = loops.map { (key: $0.state.key, group: view.visible($0.state.shownRun)) }
        var overview = overview(of: groups, view, at: now)
        for (loop, (key, group)) in zip(loops, groups) {
            var reason = mayChange ? nil : "your credential lacks the `rules` permission"
            if let name = file(of: key.tenant, key.namespace)?.split(separator: "/").last {
                reason = "it comes from the file \(name) in ruler.directory, which the server only reads: change it there"
            }
            if !group.isWhole { reason = "its group also reads streams or times that your credential cannot read" }
            overview.addRules(
                of: group, namespace: key.namespace, interval: loop.interval, readOnlyReason: reason,
                authors: group.isWhole ? authors.authors(of: key) : [:], recommended: group.isWhole ? recommended(key.namespace) : nil)
        }
        return overview.json
    }

    /// The body of `GET /sigyn/api/v1/alerts/count`. Every open page polls it, so access is checked only for groups that add to a count.
    public func countsJSON(_ view: RuleView, at now: Timestamp) -> [UInt8] {
        func isFailing(_ run: GroupRun) -> Bool { run.rules.contains { $0.health == .err } }
        let all = states(of: view.tenant).map { (key: $0.key, run: $0.run) }
        let active = all.filter { isFailing($0.run) || !$0.run.activeAlerts.isEmpty }.map { (key: $0.key, group: view.visible($0.run)) }
        var object = JSONObject()
        overview(of: active, view, at: now).writeCounts(to: &object)
        object.int("failing", active.filter { isFailing($0.group.run) }.flatMap(\.group.rules).count(where: \.isFailing))
        object.bool("hasRules", all.contains { view.showsAll || !view.visible($0.run).rules.isEmpty })
        return object.closed
    }

    public func firingAlerts(_ view: RuleView, at now: Timestamp) -> [FiringAlert] {
        let active = states(of: view.tenant).filter { !$0.run.activeAlerts.isEmpty }
        return overview(of: active.map { (key: $0.key, group: view.visible($0.shownRun)) }, view, at: now).firing
    }

    /// Returns what the caller may see of a group.
    public func visibleGroup(_ view: RuleView, namespace: String, group: String) -> VisibleGroup? {
        let key = Key(tenant: view.tenant, namespace: namespace, name: group)
        return states(of: view.tenant).first { $0.key == key }.map { view.visible($0.shownRun) }
    }

    public func visibleGroups(_ view: RuleView) -> IncidentReport.Groups {
        states(of: view.tenant).map { (namespace: $0.key.namespace, group: view.visible($0.shownRun)) }
    }

    /// Applies the edit to the group as it is stored at that moment, whichever node has stored it. A group without rules is removed.
    ///
    /// - Throws: ``APIError`` 409 if the rule has changed since it was read, or if its new name is taken.
    public func edit(_ edit: RuleEdit, in view: RuleView, namespace: String, group name: String) async throws(APIError) {
        let key = Key(tenant: view.tenant, namespace: namespace, name: name)
        try await update { [self] () throws(APIError) in try apply(edit, to: key, in: view) }
    }

    /// Sets a group, with the settings that its client could not see as they are stored at that moment.
    public func set(_ partial: PartialRuleGroup, in view: RuleView, namespace: String) async throws(APIError) {
        let key = Key(tenant: view.tenant, namespace: namespace, name: partial.name)
        try await update { [self] () throws(APIError) in
            let group: RuleGroup
            do throws(RuleMistake) { group = try partial.completed(in: namespace, from: list(view)) } catch {
                throw APIError(400, "\(error)\n")
            }
            // A group whose stored text is invalid has no settings to keep.
            let expected = isInvalid(key) ? [:] : [key: try storedBody(of: key)]
            try put(Self.compile(group, in: view), key, in: view, expecting: expected)
        }
    }

    /// Runs a change that depends on the stored groups, and repeats it if another node has changed them.
    private func update(_ change: @escaping @Sendable () throws(APIError) -> Void) async throws(APIError) {
        for attempt in 1...Self.editAttempts {
            guard await documents.follow() else { throw APIError(503, "cannot change a rule: the catalog is unavailable\n") }
            do throws(APIError) {
                return try await documents.change(change)
            } catch {
                guard attempt < Self.editAttempts, error.message.hasPrefix(CatalogError.changedConcurrently.message) else { throw error }
            }
        }
    }

    private func apply(_ edit: RuleEdit, to key: Key, in view: RuleView) throws(APIError) {
        let old = group(view, namespace: key.namespace, name: key.name) ?? RuleGroup(name: key.name)
        guard let new = edit.applied(to: old) else {
            throw APIError(409, "cannot change the rule: it has been edited or deleted meanwhile. Open it again to see its current state\n")
        }
        if let name = edit.newRule?.name {
            // Groups from other sources may repeat a name, such as for two severities, and must stay editable.
            let isNew = new.rules.count { $0.name == name } > old.rules.count { $0.name == name }
            let others = list(view, namespace: key.namespace).flatMap(\.groups).flatMap(\.rules)
            if isNew && others.contains(where: { $0.name == name }) {
                throw APIError(409, "cannot save the rule: the name \(GoQuote.quoted(name)) already exists. Edit it on the Alerts page\n")
            }
        }
        let expected = [key: try storedBody(of: key)]
        if new.rules.isEmpty {
            try delete([key], of: key.tenant, key.namespace, expecting: expected)
        } else {
            try put(Self.compile(new, in: view), key, in: view, expecting: expected)
        }
    }
}
