import LogModel

extension GroupRun {
    package var compiledRules: [CompiledRule] { rules.map(\.compiled) }

    package var quotedTexts: [String] {
        let series = rules.flatMap(\.series) + orphans
        let values = series.flatMap(\.pairs).filter {
            !["__name__", "alertname"].contains($0.name)
        }
        return (allAlerts + abandoned).flatMap(\.quotedTexts) + values.map(\.value)
    }

    package var resultLabels: [Labels] {
        let recorded = rules.flatMap(\.series).filter { !$0.has("alertname") }
        return (allAlerts + abandoned).map(\.labels) + recorded
    }

    package mutating func erase(_ erasure: StateErasure, _ scope: StateErasure.Scope) -> Bool {
        if erasure.isEmpty { return false }
        let (before, compiled) = (self, compiledRules)
        var isChanged = false
        for index in rules.indices {
            if rules[index].erase(erasure, scope, lastTime: lastTime) { isChanged = true }
            abandoned += exchange(&rules[index].kind.book.abandoned, with: [])
        }
        abandoned = abandoned.map { erasure.erased($0, of: compiled.first(named: $0.name)) }
        unrecordedEnds = erasure.erased(unrecordedEnds, rules: compiled)
        failures = erasure.erased(failures, of: nil, .ended, lastTime: lastTime)
        orphans = orphans.filter { !erasure.covers($0, of: nil) }
        return isChanged || orphans != before.orphans
            || (abandoned + failures.all).differInText(from: before.abandoned + before.failures.all)
    }

    /// Erases in the result of an evaluation.
    ///
    /// - Parameter previous: the time of the evaluation before it.
    package mutating func erase(
        _ erasure: StateErasure, samples: inout [RecordedSample], previous: Timestamp?
    ) -> Bool {
        guard let time = lastTime, !erasure.isEmpty else { return false }
        // The past samples of a waiting series come from the lines that remain.
        let open = Set(rules.flatMap { $0.series.subtracting($0.waitingSeries) })
        let isChanged = erase(erasure, .evaluated(at: time, previous: previous))
        let closed = open.subtracting(rules.flatMap(\.series))
        // Hiding the lines has ended their series, and the end markers would name them again.
        let (new, compiled) = (erasure.unseen(at: previous), compiledRules)
        samples.removeAll { sample in
            guard sample.isEnd else { return closed.contains(sample.labels) }
            let name = sample.labels["alertname"] ?? sample.labels["__name__"] ?? ""
            let covering = isChanged ? erasure : new
            return covering.covers(sample.labels, of: compiled.first(named: name))
        }
        return isChanged
    }
}

extension RuleRun {
    /// The open series whose latest steps wait for lines, so that no evaluation confirms them.
    fileprivate var waitingSeries: Set<Labels> {
        let waiting = kind.status.unwritten.keys
        return series.filter { labels in waiting.contains { $0.agrees(with: labels) } }
    }

    fileprivate mutating func erase(
        _ erasure: StateErasure, _ scope: StateErasure.Scope, lastTime: Timestamp?
    ) -> Bool {
        let (before, rule) = (self, compiled)
        let isFailing = health == .err
        kind.book = erasure.erased(
            kind.book, of: rule, isFailing: isFailing, scope, lastTime: lastTime)
        let active = kind.book.active
        let activeSeries = Set(active.map(\.series))
        let hasForgotten = kind.forgetSeries {
            !activeSeries.contains($0) && erasure.covers($0, of: rule)
        }
        let hasChangedAlerts = kind.book.all.differInText(from: before.kind.book.all)
        if isFailing || hasChangedAlerts {
            series = series.filter { labels in
                !erasure.covers(labels, of: rule)
                    || active.contains { $0.labels.pairs.allSatisfy(labels.pairs.contains) }
            }
        } else if case .unconfirmed = scope {
            let unseen = erasure.unseen(at: lastTime)
            series = series.filter { !unseen.covers($0, of: rule) }
        } else if case .evaluated(_, let previous) = scope {
            // The wait may outlast the request, and an end marker would then name the series again.
            let unseen = erasure.unseen(at: previous)
            series.subtract(waitingSeries.filter { unseen.covers($0, of: rule) })
        }
        return hasChangedAlerts || hasForgotten || series != before.series
    }
}

extension SelfAlertReport {
    package var compiledRules: [CompiledRule] { [] }
    package var quotedTexts: [String] { allAlerts.flatMap(\.quotedTexts) }
    package var resultLabels: [Labels] { [] }

    /// The firing ones are made anew every second.
    package mutating func erase(_ erasure: StateErasure, _ scope: StateErasure.Scope) -> Bool {
        let before = book
        book = erasure.erased(book, of: nil, .ended, lastTime: lastTime)
        return book.all.differInText(from: before.all)
    }
}

extension [Alert] {
    /// `!=` would not do: a value that is not a number differs from itself.
    fileprivate func differInText(from other: [Alert]) -> Bool {
        !elementsEqual(other) { $0.quotedTexts == $1.quotedTexts }
    }
}
