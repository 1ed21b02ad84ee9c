import LogModel
import LogQL
import LogScan

extension LogEvaluator {
    /// Returns the entries of the request, and searches only the time that an earlier request has not.
    func cachedEntries() async throws(QueryError) -> LogFindings {
        guard plan.passes.contains(.cacheResults), plan.isDeterministic, !plan.keepsAllRows, !plan.dependsOnRange,
            let parts = context.parts, let history = context.snapshot.history
        else { return try await entries(in: request.time, limit: request.limit) }
        let flags = [request.direction == .forward, request.categorizeLabels, request.identifiesEntries]
        let question = KeptParts.Question(
            kind: .entries, history, text: "\(Query.log(request.query)) \(KeptParts.Question.text(of: flags))")
        var found: LogFindings
        if case .entries(let held)? = parts.value(question), let known = validTime(of: held, history) {
            context.trace { $0.usedCache = true }
            found = try await entries(around: known, held.findings)
            if known == request.time { return found }
        } else {
            found = try await entries(in: request.time, limit: request.limit)
            if context.statistics.linesProcessed < parts.rowsMin { return found }
        }
        let time = completeTime(of: found)
        if !time.isEmpty && context.statistics.warnings.isEmpty {
            parts.offer(.entries(KeptEntries(time: time, version: history.version, findings: found)), for: question)
        }
        return found
    }

    private func validTime(of held: KeptEntries, _ history: SnapshotHistory) -> TimeRange? {
        let wanted = held.time.intersection(request.time)
        let valid = history.unchanged(since: held.version).map(wanted.intersection).filter { !$0.isEmpty }
        return valid.max { $0.end.saturatingSubtract($0.start) < $1.end.saturatingSubtract($1.start) }
    }

    private func entries(around known: TimeRange, _ held: LogFindings) async throws(QueryError) -> LogFindings {
        let times = [TimeRange(start: request.time.start, end: known.start), known, TimeRange(start: known.end, end: request.time.end)]
        var all = LogFindings()
        for time in request.direction == .forward ? times : times.reversed() where !time.isEmpty && all.entries.count < request.limit {
            let left = request.limit - all.entries.count
            if time == known {
                let part = held.first(left, in: known, isForward: request.direction == .forward)
                try context.reserve(part.reserved)
                all.append(part)
            } else {
                // A block may reach into both sides, and an uncached query counts it once.
                context.resetScanned()
                all.append(try await entries(in: time, limit: left))
            }
        }
        return all
    }

    /// At the limit, more entries may have the timestamp of the last one.
    private func completeTime(of found: LogFindings) -> TimeRange {
        guard found.entries.count >= request.limit, let last = found.entries.last?.time else { return request.time }
        if request.direction == .forward { return TimeRange(start: request.time.start, end: last) }
        return TimeRange(start: last.saturatingAdd(1), end: request.time.end)
    }
}

extension LogFindings {
    fileprivate func first(_ limit: Int, in time: TimeRange, isForward: Bool) -> LogFindings {
        var part = LogFindings(entries: entries.filter { time.contains($0.time) }, labelSets: labelSets, reserved: reserved)
        _ = part.keepFirst(limit, isForward: isForward)
        return part
    }
}
