import LogModel
import LogQL

/// Lays out the ``ErrorEvent``s of one notification for people.
///
///     🔥 2 new errors in shop, mail
///     • shop (production): KeyError: 'quantity'
///     cart/views.py:12 in post · 3 times · version 41 · open
///     1 related error: cannot add to the cart (worker)
///     • mail: the template is missing · once · open
struct ErrorDigest: Sendable {
    typealias Row = MessageRow

    private struct Layout {
        /// The numbers of errors that are named, and that have a link of their own.
        var named: Int
        var linked: Int
        var headlineMax: Int
    }

    private static let titleServicesMax = 3
    /// The errors that keep their links when there is no room for all, and the related errors
    /// that are named.
    private static let linkedMin = 3

    /// The most telling first, without those that follow one of these.
    let notices: [AlertNotice]
    /// The other errors of the same failure, by their leader's term.
    private let related: [String?: [AlertNotice]]
    private let inboxLink: String
    /// Whether all have the same service and environment, which only the heading then names.
    private let hasOneOrigin: Bool

    /// Nil for a notification of alerts.
    init?(_ notification: Notification) {
        guard notification.isDigest else { return nil }
        let all = Self.ranked(notification.notices)
        let terms = Set(all.compactMap(\.event).filter { $0.leader == nil }.map(\.term))
        related = Dictionary(grouping: all) { notice in
            notice.event?.leader.flatMap { terms.contains($0) ? $0 : nil }
        }
        notices = related[nil] ?? []
        inboxLink = notification.inboxLink
        hasOneOrigin = Set(notices.map(\.origin)).count == 1
    }

    /// Sorts returns first, then exceptions, messages, and failed requests, which are only symptoms.
    /// Within each class the services take turns, with their most frequent errors first.
    static func ranked(_ notices: [AlertNotice]) -> [AlertNotice] {
        var turns: [String: Int] = [:]
        let byCount = notices.sorted { ($1.value, $0.labels) < ($0.value, $1.labels) }
        let keyed = byCount.enumerated().map { position, notice in
            let queue = "\(notice.rank) \(notice.service)"
            let turn = turns[queue, default: 0]
            turns[queue] = turn + 1
            return (key: (notice.rank, turn, position), notice: notice)
        }
        return keyed.sorted { $0.key < $1.key }.map(\.notice)
    }

    /// One line that names the first error and counts the others.
    func summary(quotes: Bool) -> String {
        let first = notices[0]
        let quote = quotes && !first.spansRoutes ? first.quote?.text(headlineMax: 160) : nil
        let kind = first.kind == .new ? "" : ", " + first.kind.rawValue
        let others = notices.count > 1 ? ", and \(notices.count - 1) more" : ""
        return "\(first.origin)\(kind): \(quote ?? first.title.cut(to: 120))\(others)"
    }

    /// Returns the rendering that names the most errors and fits.
    func fitted<Body>(isBrief: Bool, _ render: ([Row]) -> Body, fits: (Body) -> Bool) -> Body {
        var best = render(rows(Layout(named: 0, linked: 0, headlineMax: 0)))
        if !fits(best) {
            let link = MessageSpan.link(title: "all errors", url: inboxLink)
            let linked = render([[.text(counts), .separator, link]])
            return fits(linked) ? linked : render([[.text(counts)]])
        }
        if isBrief { return best }
        for headlineMax in [ChatMessage.lineMax, 120] {
            let layout = Layout(named: notices.count, linked: .max, headlineMax: headlineMax)
            let body = render(rows(layout))
            if fits(body) { return body }
        }
        var untried = 1..<notices.count + 1
        while !untried.isEmpty {
            let named = untried.lowerBound + untried.count / 2
            let linked = min(Self.linkedMin, named - 1)
            let body = render(rows(Layout(named: named, linked: linked, headlineMax: 120)))
            if fits(body) {
                best = body
                untried = named + 1..<untried.upperBound
            } else {
                untried = untried.lowerBound..<named
            }
        }
        return best
    }

    private func rows(_ layout: Layout) -> [Row] {
        var rows = [heading]
        for (position, notice) in notices.prefix(layout.named).enumerated() {
            let isLinked = position < layout.linked
            let headlineMax = position == 0 && isLinked ? ChatMessage.lineMax : layout.headlineMax
            rows += self.rows(of: notice, isLinked: isLinked, headlineMax: headlineMax)
            if let term = notice.event?.term, let others = related[term] {
                rows.append(row(ofRelated: others, namedMax: isLinked ? Self.linkedMin : 0))
            }
        }
        if layout.linked >= notices.count { return rows }
        if notices.count == 1 { return rows + [[.link(title: "open", url: notices[0].link)]] }
        var footer: Row = [.link(title: "all errors", url: inboxLink)]
        if (1..<notices.count).contains(layout.named) {
            let rest = MessageSpan.text("\u{2026} and \(notices.count - layout.named) more")
            footer = [rest, MessageSpan.separator] + footer
        }
        return rows + [footer]
    }

    private func row(ofRelated others: [AlertNotice], namedMax: Int) -> Row {
        var row: Row = [.text("\(others.count) related error" + (others.count > 1 ? "s" : ""))]
        for (position, other) in others.prefix(namedMax).enumerated() {
            row += [.text(position == 0 ? ": " : ", "), .code(other.headline.cut(to: 60))]
            row.append(.text(" (\(other.service))"))
        }
        return row
    }

    /// Such as "New error", or "2 new, 1 returned errors".
    private var counts: String {
        if notices.count == 1 {
            let kind = notices[0].kind.rawValue
            return kind.prefix(1).uppercased() + kind.dropFirst() + " error"
        }
        let parts = ErrorEvent.Kind.allCases.compactMap { kind -> String? in
            let count = notices.count { $0.kind == kind }
            return count == 0 ? nil : "\(count) \(kind.rawValue)"
        }
        return parts.joined(separator: ", ") + " errors"
    }

    private var heading: Row {
        var seen: Set<String> = []
        let services = notices.map(\.service).filter { seen.insert($0).inserted }
        var origin = services.prefix(Self.titleServicesMax).joined(separator: ", ")
        if services.count > Self.titleServicesMax { origin = "\(services.count) services" }
        if hasOneOrigin { origin = notices[0].origin }
        return [.text("\u{1F525} "), .bold(counts), .text(" in "), .text(origin)]
    }

    private func rows(of notice: AlertNotice, isLinked: Bool, headlineMax: Int) -> [Row] {
        var first: Row = notices.count > 1 ? [.text("\u{2022} ")] : []
        if !hasOneOrigin { first += [.text(notice.origin), .text(": ")] }
        first.append(.code(notice.headline.cut(to: headlineMax)))

        var details: [MessageSpan] = []
        if let place = notice.quote?.place { details.append(.code(place)) }
        if notices.count > 1 && notice.kind != .new { details.append(.bold(notice.kind.rawValue)) }
        details.append(.text(notice.frequency))
        if let version = notice.event?.version, !version.isEmpty {
            details.append(.text("version " + version.cut(to: 40)))
        }
        if isLinked {
            if let note = notice.note { details.append(.text(note.cut(to: headlineMax))) }
            details.append(.link(title: "open", url: notice.link))
        }
        let rest = details.flatMap { [MessageSpan.separator, $0] }
        let takesOneRow = notices.count > 1 && notice.quote?.place == nil
        return takesOneRow ? [first + rest] : [first, Array(rest.dropFirst())]
    }
}

extension AlertNotice {
    fileprivate var kind: ErrorEvent.Kind { event?.kind ?? .new }
    fileprivate var service: String { (labels[ErrorLabel.service] ?? name).cut(to: 60) }
    fileprivate var title: String { labels[ErrorLabel.title] ?? Self.missingTitle }

    fileprivate var headline: String { spansRoutes ? title : quote?.headline ?? title }

    private var isFamily: Bool { labels[ErrorLabel.variant]?.allSatisfy(\.isHexDigit) == false }
    private var isRequest: Bool { labels.isOfFailedRequests }

    /// Whether it counts the failed requests of any route, so that one of them would mislead.
    fileprivate var spansRoutes: Bool {
        guard isRequest, let variant = labels[ErrorLabel.variant] else { return false }
        return isFamily || variant == labels[ErrorLabel.fingerprint]
    }

    fileprivate var origin: String {
        guard let environment = event?.environment, !environment.isEmpty else { return service }
        return "\(service) (\(environment.cut(to: 30)))"
    }

    /// The rule's summary, unless it only repeats the error's title.
    fileprivate var note: String? { summary.flatMap { $0.contains(title) ? nil : $0 } }

    fileprivate var rank: Int {
        if kind == .returned { return -1 }
        if quote?.place != nil { return 0 }
        if quote?.isException == true { return 1 }
        if title == Self.missingTitle { return 4 }
        return isRequest ? 3 : 2
    }

    fileprivate var frequency: String {
        func whole(_ count: Double) -> Int { Int(exactly: count.rounded()) ?? 0 }
        let usual = event?.usualCount.map { ", usually \(whole($0))" } ?? ""
        if isFamily && !isRequest && value > 1 { return "\(whole(value)) similar messages" + usual }
        return (value == 1 ? "once" : "\(whole(value)) times") + usual
    }
}
