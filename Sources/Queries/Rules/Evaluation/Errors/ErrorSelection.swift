import LogModel

/// Decides which news becomes events, by its relations and its receivers.
struct ErrorSelection {
    let relations: [ErrorID: RelatedErrors.Relation]
    /// The receivers of each news that ``needsAlert(_:)``, and of the ``knownLeaders``.
    var recipients: [ErrorID: Set<String>] = [:]
    /// The news that has just turned out to have no receiver.
    private(set) var unrouted: [ErrorNews] = []
    private(set) var following: [ErrorNews] = []

    init(relations: [ErrorID: RelatedErrors.Relation]) { self.relations = relations }

    func needsAlert(_ news: ErrorNews) -> Bool {
        switch relations[news.sighting.id] {
        case .undecided, .symptom: false
        case .follows, nil: true
        }
    }

    /// The errors that were announced earlier, and that some news follows.
    var knownLeaders: [ErrorSighting] {
        relations.values.compactMap {
            if case .follows(let leader, isNews: false) = $0 { leader } else { nil }
        }
    }

    func leader(of news: ErrorNews) -> ErrorSighting? {
        if case .follows(let leader, _) = relations[news.sighting.id] { leader } else { nil }
    }

    /// Returns the news that is announced by itself, and records that which is withheld.
    mutating func sort(_ all: [ErrorNews], _ ledger: inout ErrorLedger) -> [ErrorNews] {
        var independent: [ErrorNews] = []
        for news in all {
            let own = recipients[news.sighting.id] ?? []
            // A receiver that does not get the leader must hear of the failure too.
            let isCovered = own.isSubset(of: leader(of: news).flatMap { recipients[$0.id] } ?? [])
            switch relations[news.sighting.id] {
            case .undecided: ledger.postpone([news])
            case .symptom: ledger.skip(news)
            case _ where own.isEmpty: if ledger.skip(news) { unrouted.append(news) }
            case .follows(_, isNews: true) where isCovered: following.append(news)
            case .follows where isCovered: ledger.skip(news)
            case .follows, nil: independent.append(news)
            }
        }
        return independent
    }

    /// Returns the news that is sent with its leader. The rest waits for as long as that does.
    func followers(of due: [ErrorNews], _ ledger: inout ErrorLedger) -> [ErrorNews] {
        let sent = Set(due.map(\.sighting.id))
        let isDue = { (news: ErrorNews) in leader(of: news).map { sent.contains($0.id) } == true }
        ledger.postpone(following.filter { !isDue($0) })
        let followers = following.filter(isDue)
        for news in followers { ledger.skip(news) }
        return followers
    }
}
