import LogModel

extension Backtest {
    /// Estimates how often the alerts of a backtest would have paged.
    ///
    /// A backtest finds no causes, so an alert joins an incident only by its time and its service.
    public static func pageCount(of episodes: [Episode], formsIncidents: Bool) -> Int {
        let paging = episodes.filter { $0.error == nil && AlertSeverity($0.labels) > .warning }
        guard formsIncidents else { return paging.count }
        var count = 0
        var openedAt = Timestamp.min
        var firingUntil: [String: Timestamp] = [:]
        for episode in paging.sorted(by: { $0.start < $1.start }) {
            let service = episode.labels.label(aliased: LabelAlias.service)?.value ?? ""
            let end = firingUntil[service, default: .min]
            if episode.start > end,
                !episode.start.isWithin(IncidentMembership.together, of: openedAt)
            {
                count += 1
                openedAt = episode.start
            }
            firingUntil[service] = max(end, episode.end ?? .max)
        }
        return count
    }
}
