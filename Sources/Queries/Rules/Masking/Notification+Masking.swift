import LineRules
import LogModel
import LogQL

extension Notification {
    public func masked(by mask: TextMask) -> Notification {
        var masked = self
        masked.notices = notices.map { $0.masked(by: mask) }
        masked.context = context.map { $0.masked(by: mask) }
        masked.groupLabels = groupLabels.map { mask.masked($0) }
        return masked
    }
}

extension RecordedSample {
    public func masked(by mask: TextMask) -> RecordedSample {
        if mask.changedNames(in: labels).isEmpty { return self }
        var sample = self
        sample.labels = mask.following(labels).masked(labels)
        return sample
    }
}

extension AlertNotice {
    /// Masks every text that may come from a line. The fingerprint stays.
    ///
    /// - Parameter original: its labels before a relabeling, which may have dropped or renamed one.
    public func masked(by general: TextMask, relabeledFrom original: Labels = Labels())
        -> AlertNotice
    {
        var notice = self
        notice.maskTitle(by: general)
        let dropped = Labels(original.pairs.filter { labels[$0.name] != $0.value })
        let mask = general.following(labels).following(dropped)
        notice.labels = mask.masked(notice.labels)
        if notice.labels != labels { notice.labels[TextMask.fingerprintLabel] = fingerprint }
        notice.annotations = mask.masked(
            annotations: notice.annotations, of: labels.pairs + dropped.pairs)
        notice.quote = quote?.masked(by: general)
        notice.cause = cause?.masked(by: general)
        notice.event = event?.masked(by: mask)

        let names = mask.changedNames(in: labels) + mask.changedNames(in: dropped)
        notice.link = AlertLinks.masked(link, without: names, by: mask)
        // A silence for masked values would match no alert. The alert's page offers a real one.
        let isSilenceMasked =
            names.contains { event == nil || $0 != ErrorLabel.title }
            || AlertLinks.masked(silenceURL, without: [], by: mask) != silenceURL
        if isSilenceMasked && !silenceURL.isEmpty { notice.silenceURL = notice.link }
        return notice
    }

    /// A title is a shortened template of its line, so only the line shows what is secret in it.
    private mutating func maskTitle(by mask: TextMask) {
        guard let quote, let title = labels[ErrorLabel.title] else { return }
        replaceTitle(with: mask.following(quote.labels).masked(title, of: quote.entryText))
    }
}

extension AlertLinks {
    /// Returns a link without its filters by these labels, and with its other parameters masked.
    fileprivate static func masked(
        _ link: String, without names: [String], by mask: TextMask
    ) -> String {
        guard let start = link.firstIndex(where: { $0 == "#" || $0 == "?" }) else { return link }
        // A query in Grafana would select nothing.
        if link[start] == "?" && !names.isEmpty { return String(link[..<start]) }
        var rest = String(link[start...])
        if let mark = rest.firstIndex(of: "?") {
            let filters = names.map { "l.\(LinkText.escaped($0))=" }
            let parameters = rest[mark...].dropFirst().split(separator: "&").filter { parameter in
                !filters.contains { parameter.hasPrefix($0) }
            }
            rest = rest[...mark] + parameters.joined(separator: "&")
        }
        let encoded = PercentEncoding.encode(Mask.defaultText)
        return link[..<start] + mask.masked(rest).replacing(Mask.defaultText, with: encoded)
    }
}

extension Quote {
    fileprivate var entryText: String {
        ([entry] + labels.pairs.map { "\($0.name)=\($0.value)" }).joined(separator: "\n")
    }

    /// Begins again with the whole entry, because a cut may have divided a secret.
    fileprivate func masked(by general: TextMask) -> Quote {
        let mask = general.following(labels)
        var quote = Quote(mask.masked(entry), labels: mask.maskingValues(of: labels))
        quote.headline = mask.masked(quote.headline, of: entryText)
        return quote
    }
}

extension Cause {
    fileprivate func masked(by mask: TextMask) -> Cause {
        var cause = self
        for (index, error) in errors.enumerated() {
            cause.errors[index].quote = error.quote.masked(by: mask)
            cause.errors[index].service = mask.masked(error.service)
            cause.errors[index].term = mask.masked(error.term)
        }
        if let deployment {
            cause.deployment?.service = mask.masked(deployment.service)
            cause.deployment?.version = mask.masked(deployment.version)
        }
        return cause
    }
}

extension ErrorEvent.Facts {
    fileprivate func masked(by mask: TextMask) -> ErrorEvent.Facts {
        var facts = self
        facts.term = mask.masked(term)
        facts.environment = mask.masked(environment)
        facts.version = mask.masked(version)
        facts.leader = leader.map { mask.masked($0) }
        return facts
    }
}
