import LogModel

/// A recommended rule that the program has dropped is evaluated until its alerts have resolved, so
/// that an upgrade does not end an incident.
extension GroupRun {
    public init(_ followed: RecommendedFile.Followed) throws(RuleMistake) {
        try self.init(followed.group)
        var dropped = followed.group
        dropped.rules = followed.retired
        let runs = try GroupRun(dropped).rules
        // Events never resolve, and the next such rule must adopt the known errors.
        retired = zip(dropped.rules, runs).filter { $1.compiled.newErrors == nil }.map { ($0, $1) }
    }

    /// Appends all retired rules without state, so that they can take theirs.
    mutating func addRetiredRules() {
        group.rules = group.rules.dropLast(retiredCount) + retired.map(\.rule)
        rules = rules.dropLast(retiredCount) + retired.map(\.run)
        retiredCount = retired.count
    }

    /// Rules of one name go together, because they are matched with their state by their order.
    mutating func removeQuietRetiredRules() {
        let present = zip(group.rules.suffix(retiredCount), rules.suffix(retiredCount))
        let firing = present.filter { $1.alerts.contains { $0.state == .firing } }.map(\.0.name)
        group.rules.removeLast(retiredCount)
        rules.removeLast(retiredCount)
        retiredCount = 0
        for (rule, run) in present {
            if firing.contains(rule.name) {
                group.rules.append(rule)
                rules.append(run)
                retiredCount += 1
            } else {
                abandon(run.kind.book.all, at: lastTime ?? 0)
                orphans.formUnion(run.series)
            }
        }
    }
}
