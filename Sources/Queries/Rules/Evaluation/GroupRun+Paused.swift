extension GroupRun {
    /// The run that is evaluated. Its ``group`` keeps the paused rules.
    public var withoutPausedRules: GroupRun {
        var run = self
        run.rules = zip(group.rules, rules).filter { !$0.0.isPaused }.map(\.1)
        return run
    }

    /// The run that is shown: paused rules are back in their places, as inactive.
    public var withPausedRules: GroupRun {
        guard rules.count < group.rules.count, var all = try? GroupRun(group).rules else { return self }
        var evaluated = rules.makeIterator()
        for index in all.indices {
            if !group.rules[index].isPaused, let rule = evaluated.next() {
                all[index] = rule
            } else {
                all[index].outcome = RuleRun.Outcome(startedAt: outcome.startedAt)
            }
        }
        var run = self
        run.rules = all
        return run
    }
}
