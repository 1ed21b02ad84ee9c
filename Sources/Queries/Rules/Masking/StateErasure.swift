import LogModel

/// Applies erasures to the alerts, series and notifications of one owner.
///
/// An alert that its rule still finds has other lines, so it stays as it is. Masking it would only
/// make it fire again.
package struct StateErasure: Sendable {
    package enum Scope {
        /// The alerts that have ended.
        case ended
        /// Also ends the alerts that fire although the evaluation at this time has not found them.
        case evaluated(at: Timestamp, previous: Timestamp?)
        /// Also the alerts that the next evaluation may not find. It is for copies of the state.
        case unconfirmed
    }

    private static let reason = "its lines were erased"
    /// An evaluation may miss a request that has become known so shortly before it.
    private static let noticeMargin: Int64 = 2 * .nanosecondsPerSecond

    package let erasures: [ErasedText]
    private let externalLabels: Labels

    package init(_ erasures: [ErasedText], externalLabels: Labels) {
        self.erasures = erasures
        self.externalLabels = externalLabels
    }

    package var isEmpty: Bool { erasures.isEmpty }

    /// Returns the erasures that an evaluation has not seen.
    func unseen(at lastTime: Timestamp?) -> StateErasure {
        let later = erasures.filter { $0.knownSince > lastTime ?? .min }
        return StateErasure(later, externalLabels: externalLabels)
    }

    package func isUnseen(at lastTime: Timestamp?) -> Bool { !unseen(at: lastTime).isEmpty }

    func covers(_ labels: Labels, of rule: CompiledRule?) -> Bool {
        erasures.contains { $0.mask(for: labels, of: rule) != nil }
    }

    // MARK: alerts

    func erased(_ alert: Alert, of rule: CompiledRule?) -> Alert {
        erasures.reduce(alert) { alert, erasure in
            let texts = alert.annotations.map(\.value) + alert.seriesValuesWithoutLabel
            guard alert.activeAt < erasure.time.end, alert.resolvedAt ?? .max >= erasure.time.start,
                let mask = erasure.mask(for: alert.labels, texts: texts, of: rule)
            else { return alert }
            var masked = alert
            masked.labels = mask.masked(alert.labels, externalLabels: externalLabels)
            masked.series = mask.maskingValues(of: alert.series)
            let following = mask.following(alert.labels).following(alert.series)
            masked.annotations = following.masked(
                annotations: alert.annotations, of: alert.labels.pairs + alert.series.pairs)
            let lostInput = masked.labels != alert.labels || masked.series != alert.series
            if lostInput || erasure.foundWords != nil {
                masked.annotations = masked.annotations.erasingExpansions(of: rule)
            }
            masked.source?.forget(mask.changedNames(in: alert.series))
            return masked
        }
    }

    /// - Parameters:
    ///   - isFailing: the last evaluation has confirmed no alert.
    ///   - lastTime: of that evaluation.
    func erased(
        _ book: ActiveAlerts, of rule: CompiledRule?, isFailing: Bool = false, _ scope: Scope,
        lastTime: Timestamp?
    ) -> ActiveAlerts {
        let alerts = book.alerts.values.compactMap { alert -> Alert? in
            if alert.isEvent {
                return erased(alert, of: rule).quotedTexts == alert.quotedTexts ? alert : nil
            }
            if alert.state == .resolved { return erased(alert, of: rule) }
            let isUndecided = isFailing || alert.annotation(Alert.heldAnnotation) != nil
            switch scope {
            case .ended: return alert
            case .unconfirmed:
                let own = isUndecided ? self : notOutlived(by: alert, at: lastTime)
                return own.erased(alert, of: rule)
            case .evaluated(let time, let previous):
                guard isUndecided || alert.missingSince != nil else { return alert }
                let own = isUndecided ? self : notOutlived(by: alert, at: previous)
                return own.ended(alert, of: rule, at: time)
            }
        }
        var result = ActiveAlerts()
        result.abandoned = book.abandoned
        // An alert that has fired again gets the same masked labels as its predecessor. It replaces
        // that one, because its own resolution may still be due.
        for alert in alerts.sorted(by: { ($0.resolvedAt ?? .max) < ($1.resolvedAt ?? .max) }) {
            _ = result.add(alert)
        }
        return result
    }

    /// Leaves out the erasures after which an evaluation up to this time has found the alert. It has
    /// other lines, so their end is a recovery.
    private func notOutlived(by alert: Alert, at time: Timestamp?) -> StateErasure {
        let own = erasures.filter { erasure in
            let noticed = erasure.knownSince.saturatingAdd(Self.noticeMargin)
            return erasure.knownSince > time ?? .min || alert.missingSince ?? .max <= noticed
        }
        return StateErasure(own, externalLabels: externalLabels)
    }

    /// With other labels, a firing alert would escape its silences, and be new to an Alertmanager.
    private func ended(_ alert: Alert, of rule: CompiledRule?, at time: Timestamp) -> Alert? {
        var masked = erased(alert, of: rule)
        if masked.labels == alert.labels && masked.series == alert.series { return masked }
        if alert.state == .pending { return nil }
        masked.state = .resolved
        masked.resolvedAt = time
        masked.annotate(Alert.heldAnnotation, nil)
        masked.annotate(AlertNotice.reasonAnnotation, Self.reason)
        return masked
    }

    /// The end of an erased alert is recorded after the request. An alert that continues under its
    /// masked labels has none.
    package func erased(_ transitions: [AlertTransition], rules: [CompiledRule])
        -> [AlertTransition]
    {
        if isEmpty { return transitions }
        let begun = Dictionary(grouping: transitions.filter(\.isFiring).map(\.alert), by: \.firedAt)
        return transitions.compactMap { transition in
            if transition.isFiring { return transition }
            let old = transition.alert
            let alert = erased(old, of: rules.first(named: old.name))
            let hasHeir = begun[old.firedAt, default: []].contains { $0.name == old.name }
            if hasHeir && alert.labels != old.labels { return nil }
            return AlertTransition(alert: alert, isFiring: false, time: transition.time)
        }
    }

    // MARK: notifications

    /// Returns what a receiver still gets of a waiting notification. An Alertmanager knows an alert
    /// by its labels, so it lets an erased one expire.
    package func deliverable(_ notification: Notification, rules: [CompiledRule]) -> Notification {
        var result = erased(notification, rules: rules)
        guard notification.validity > 0, !notification.isDigest else { return result }
        result.notices.removeAll { $0.labels.has(TextMask.fingerprintLabel) }
        return result
    }

    package func erased(_ notification: Notification, rules: [CompiledRule]) -> Notification {
        var result = notification
        for erasure in erasures {
            var masks: [TextMask] = []
            func erased(_ notice: AlertNotice) -> AlertNotice {
                let plannedAt = notice.endsAt.saturatingSubtract(notification.validity)
                let isStillFound = !notice.isResolved && plannedAt >= erasure.knownSince
                guard !isStillFound, notice.activeAt < erasure.time.end else { return notice }
                let rule = rules.first(named: notice.name)
                var result = notice
                if let mask = mask(of: erasure, for: notice, of: rule) {
                    masks.append(mask)
                    result = notice.erased(by: mask)
                    let lostInput =
                        result.labels != notice.labels
                        || result.causeQuery?.series != notice.causeQuery?.series
                    if lostInput || erasure.foundWords != nil {
                        result.annotations = result.annotations.erasingExpansions(of: rule)
                    }
                }
                return result
            }
            result.notices = result.notices.map(erased)
            result.context = result.context.map(erased)
            result.groupLabels = result.groupLabels.map { masks.reduce($0) { $1.masked($0) } }
        }
        return result
    }

    private func mask(of erasure: ErasedText, for notice: AlertNotice, of rule: CompiledRule?)
        -> TextMask?
    {
        let texts = notice.quotedTexts
        let members = notice.causeQuery?.members.map(\.series) ?? []
        if let own = erasure.mask(
            for: notice.labels, texts: texts, of: rule, externalLabels: externalLabels)
        {
            return members.reduce(own) { $0.following($1) }
        }
        // The other members of its incident may be of other streams.
        guard notice.annotation(AlertNotice.membersAnnotation) != nil else { return nil }
        let masks = (members + [Labels()]).lazy.compactMap { series in
            erasure.mask(for: series, texts: texts, of: nil)
        }
        guard let mask = masks.first else { return nil }
        return members.reduce(mask.keeping(notice.labels)) { $0.following($1) }
    }
}

extension [CompiledRule] {
    public func first(named name: String) -> CompiledRule? { first { $0.rule.name == name } }
}

extension [Label] {
    /// Replaces the annotations that a template may have made of erased text. It may have cut or
    /// converted that text beyond recognition.
    fileprivate func erasingExpansions(of rule: CompiledRule?) -> [Label] {
        map { annotation in
            let isOwn = annotation.name.hasPrefix("sigyn_") && annotation.name != "sigyn_summary"
            let stays = isOwn || rule?.rule.annotations.contains(annotation) == true
            return stays ? annotation : Label(annotation.name, TextMask.replacement)
        }
    }
}

extension Alert {
    /// A rule's labels may have replaced those of the series.
    fileprivate var seriesValuesWithoutLabel: [String] {
        series.pairs.filter { labels[$0.name] != $0.value }.map(\.value)
    }

    package var quotedTexts: [String] {
        (labels.pairs + series.pairs + annotations).filter { $0.name != "alertname" }.map(\.value)
    }
}

extension Notification {
    package var quotedTexts: [String] {
        (notices + context).flatMap { notice in
            notice.labels.pairs.filter { $0.name != "alertname" }.map(\.value) + notice.quotedTexts
        }
    }
}

extension AlertNotice {
    /// Its texts apart from its labels.
    fileprivate var quotedTexts: [String] {
        let queries = causeQuery.map { [$0] + $0.members } ?? []
        let series = queries.flatMap(\.series.pairs).filter { labels[$0.name] != $0.value }
        return (annotations + series).map(\.value) + (event.map { [$0.version] } ?? [])
    }

    /// Also masks what is stored with it, and never sent.
    fileprivate func erased(by mask: TextMask) -> AlertNotice {
        var notice = masked(by: mask)
        let names = mask.changedNames(in: labels)
        notice.source?.forget(names)
        notice.causeQuery = causeQuery?.masked(by: mask)
        if let text = lineQuery?.text, mask.following(labels).masked(text) != text {
            notice.setQuote(nil)
        }
        return notice
    }
}

extension CauseQuery {
    fileprivate func masked(by mask: TextMask) -> CauseQuery {
        var query = self
        query.series = mask.maskingValues(of: series)
        query.members = members.map { $0.masked(by: mask) }
        return query
    }
}

extension ResultSource {
    fileprivate mutating func forget(_ names: [String]) {
        for index in parts.indices { parts[index].forget(names) }
    }
}
