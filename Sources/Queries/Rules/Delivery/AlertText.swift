import LogModel

/// Lays out the alerts of one notification for people.
///
///     🔥 RequestsFail · shop: 31 % of requests fail (limit 2 %) since 03:12 UTC
///     OperationalError: too many clients (412 times, new)
///     Version 41 began at 03:10 UTC
///     severity=page · open · runbook · silence
struct AlertText: Sendable {
    private struct Layout {
        /// The numbers of alerts that are named, that have a link, and that have their details.
        var named: Int
        var linked: Int
        var detailed: Int
        var causesMax = 5
        var textMax = 1000
        /// With labels, notes and the link to a silence.
        var isFull = true
    }

    /// The firing ones first.
    private let notices: [AlertNotice]
    private let times: MessageTime
    private let causes: CauseText
    /// With `group_by`, or for one cause, a message can have the alerts of several rules.
    private let names: [String]
    private let listLink: String
    let firingCount: Int

    init(_ notices: [AlertNotice], at now: Timestamp, listLink: String = "") {
        let firing = notices.filter { !$0.isResolved }
        var seen: Set<String> = []
        self.notices = firing + notices.filter(\.isResolved)
        self.listLink = listLink
        times = MessageTime(now: now)
        causes = CauseText(notices)
        names = self.notices.map(\.name).filter { seen.insert($0).inserted }
        firingCount = firing.count
    }

    var name: String { names.joined(separator: ", ").cut(to: 100) }

    /// One line about the first alert.
    ///
    /// - Parameter quotes: whether it may have text of lines.
    func summary(quotes: Bool) -> String {
        guard let first = notices.first else { return "" }
        var rows = [first.lead(times, textMax: 300)]
        if notices.count > 1 { rows[0].append(.literal(", and \(notices.count - 1) more")) }
        if quotes && !first.isResolved {
            if !causes.hasErrors, let quote = first.quote {
                rows.append([.code(quote.text(headlineMax: 200))])
            }
            rows += causes.rows(times, countMax: 1, headlineMax: 200)
        }
        if !first.isResolved, let summary = first.furtherSummary {
            rows.append([.text(summary.cut(to: 300))])
        }
        return rows.map { ChatMarkup.plain.text(of: [$0]) }.joined(separator: ". ")
    }

    /// Returns the most complete rendering that fits.
    func fitted<Body>(isBrief: Bool, _ render: ([MessageRow]) -> Body, fits: (Body) -> Bool) -> Body
    {
        for layout in isBrief || notices.isEmpty ? [] : layouts {
            let body = render(rows(layout))
            if fits(body) { return body }
        }
        return render([title])
    }

    /// Details go first, then links, then alerts. The first alert and its cause stay longest.
    private var layouts: [Layout] {
        let count = min(notices.count, ChatMessage.entriesMax)
        var layout = Layout(named: count, linked: count, detailed: count)
        var layouts = [layout]
        func lower(_ part: WritableKeyPath<Layout, Int>, to minimum: Int, by step: Int = 1) {
            while layout[keyPath: part] > minimum {
                layout[keyPath: part] -= step
                layouts.append(layout)
            }
        }
        lower(\.textMax, to: 200, by: 400)
        lower(\.detailed, to: 1)
        lower(\.linked, to: 1)
        layout.isFull = false
        lower(\.causesMax, to: 1)
        lower(\.named, to: 1)
        if causes.hasErrors { lower(\.detailed, to: 0) }
        lower(\.textMax, to: 100, by: 50)
        lower(\.linked, to: 0)
        lower(\.detailed, to: 0)
        lower(\.causesMax, to: 0)
        lower(\.named, to: notices.count > 1 ? 0 : 1)
        return layouts
    }

    private var title: MessageRow {
        let verb = names.count > 1 ? "are" : "is"
        if firingCount == 0 {
            return [.literal("\u{2705} "), .bold(name), .literal(" \(verb) resolved")]
        }
        let count = notices.count > 1 ? " (\(firingCount))" : ""
        return [.literal("\u{1F525} "), .bold(name), .literal(" \(verb) firing" + count)]
    }

    private func rows(_ layout: Layout) -> [MessageRow] {
        let headlineMax = min(layout.textMax, ChatMessage.lineMax)
        let causeRows = causes.rows(times, countMax: layout.causesMax, headlineMax: headlineMax)
        guard notices.count == 1 else { return list(layout, causeRows: causeRows) }
        let notice = notices[0]
        let heading = notice.isResolved ? title : title.dropLast()
        var rows = [heading + [.separator] + notice.lead(times, textMax: layout.textMax)]
        rows += causeRows
        if layout.detailed > 0 { rows += details(of: notice, layout) }
        let links = notice.links.filter { layout.isFull || $0.url != notice.silenceURL }
        var footer = labels(of: notice, layout)
        if layout.linked > 0 { footer += links.map { .link(title: $0.title, url: $0.url) } }
        return (rows + [Self.separated(footer)]).filter { !$0.isEmpty }
    }

    /// A bullet for each alert. What several have in common follows once.
    private func list(_ layout: Layout, causeRows: [MessageRow]) -> [MessageRow] {
        let details = notices.prefix(ChatMessage.entriesMax).enumerated().map { position, notice in
            let runbook = notice.isResolved || layout.linked == 0 ? nil : notice.runbookURL
            let links = runbook.map { [MessageSpan.link(title: "runbook", url: $0)] } ?? []
            let all = self.details(of: notice, layout) + [labels(of: notice, layout), links]
            return (all: all, shown: position < layout.detailed ? all : [links])
        }
        var rows = [title]
        var shared: [MessageRow] = []
        for (position, notice) in notices.prefix(layout.named).enumerated() {
            rows.append(bullet(of: notice, isLinked: position < layout.linked, layout))
            for row in details[position].shown where !row.isEmpty && !shared.contains(row) {
                let isShared = details.prefix(firingCount).allSatisfy { $0.all.contains(row) }
                if isShared && firingCount > 1 { shared.append(row) } else { rows.append(row) }
            }
        }
        if layout.named < notices.count {
            let omitted = notices.count - layout.named
            let text = layout.named > 0 ? "\u{2026} and \(omitted) more" : "\(omitted) alerts"
            let link =
                listLink.isEmpty ? [] : [MessageSpan.link(title: "all alerts", url: listLink)]
            rows.append(Self.separated([.literal(text)] + link))
        }
        return rows + causeRows + shared
    }

    private func bullet(of notice: AlertNotice, isLinked: Bool, _ layout: Layout) -> MessageRow {
        var row: MessageRow = [.literal("\u{2022} ")]
        if notice.isResolved && firingCount > 0 { row.append(.literal("\u{2705} resolved: ")) }
        if names.count > 1 { row += [.text(notice.name.cut(to: 100)), .separator] }
        row += notice.lead(times, textMax: layout.textMax)
        guard isLinked && !notice.link.isEmpty else { return row }
        return row + [.separator, .link(title: "open", url: notice.link)]
    }

    private func details(of notice: AlertNotice, _ layout: Layout) -> [MessageRow] {
        if notice.isResolved { return [] }
        var rows: [MessageRow] = []
        if let quote = notice.quote, !causes.names(quote) {
            rows.append([.code(quote.text(headlineMax: min(layout.textMax, ChatMessage.lineMax)))])
        }
        let texts = [notice.furtherSummary].compactMap(\.self) + (layout.isFull ? notice.notes : [])
        // The dash keeps users' text from the start of a row, where Markdown has more syntax.
        return rows + texts.map { [.literal("\u{2013} "), .text($0.cut(to: layout.textMax))] }
    }

    /// A resolution without a reading has all labels in its lead.
    private func labels(of notice: AlertNotice, _ layout: Layout) -> MessageRow {
        let labels = notice.furtherLabels
        let isSaid =
            labels.isEmpty || notice.isResolved && (notice.reading == nil || notices.count > 1)
        return layout.isFull && !isSaid ? [.code(labels.cut(to: layout.textMax))] : []
    }

    private static func separated(_ spans: [MessageSpan]) -> MessageRow {
        Array(spans.map { [$0] }.joined(separator: [.separator]))
    }
}
