import LogModel

/// The causes of the alerts in one message. An error or a deployment that they share is said once.
struct CauseText {
    /// By headline, with one element for each service.
    private var errors: [[Cause.CountedError]] = []
    private let deployments: [Cause.Deployment]
    private let namesServices: Bool
    private let isIncomplete: Bool

    init(_ notices: [AlertNotice]) {
        let causes = notices.filter { !$0.isResolved }.compactMap(\.cause)
        isIncomplete = causes.contains(where: \.isIncomplete)
        var seen: Set<[String]> = []
        deployments = causes.compactMap(\.deployment).filter {
            seen.insert([$0.service, $0.version]).inserted
        }
        let services = Set(
            notices.map { $0.matchedLabels.label(aliased: LabelAlias.service)?.value })
        namesServices = services.count > 1 || services.contains(nil)
        // The best error of each alert comes before the second best of any.
        let ranked = causes.flatMap { $0.errors.enumerated() }.sorted { $0.offset < $1.offset }
        for (_, error) in ranked { add(error) }
    }

    var hasErrors: Bool { !errors.isEmpty }

    func names(_ quote: Quote) -> Bool {
        errors.contains { $0[0].quote.headline == quote.headline }
    }

    func rows(_ times: MessageTime, countMax: Int, headlineMax: Int) -> [MessageRow] {
        let note: MessageRow = [.literal("The search for the cause did not finish")]
        return errors.prefix(countMax).map { row(of: $0, headlineMax: headlineMax) }
            + deployments.prefix(countMax).map { row(of: $0, times) }
            + (isIncomplete && countMax > 0 ? [note] : [])
    }

    private mutating func add(_ error: Cause.CountedError) {
        let headline = error.quote.headline
        guard let index = errors.firstIndex(where: { $0[0].quote.headline == headline }) else {
            errors.append([error])
            return
        }
        if let same = errors[index].firstIndex(where: { $0.service == error.service }) {
            if errors[index][same].isCoincident { errors[index][same] = error }
            return
        }
        errors[index].append(error)
    }

    private func row(of errors: [Cause.CountedError], headlineMax: Int) -> MessageRow {
        let count = errors.reduce(0) { $0 &+ $1.count }
        var row: MessageRow = [
            .code(errors[0].quote.text(headlineMax: headlineMax)),
            .literal(count == 1 ? " (once" : " (\(count) times"),
        ]
        if errors.allSatisfy({ $0.change == .new }) {
            row += [.literal(", new")]
        } else if errors.contains(where: { $0.change == .surging }) {
            row += [.literal(", surging")]
        }
        if errors.allSatisfy(\.isCoincident) { row.insert(.literal("At the same time: "), at: 0) }
        if namesServices || errors.contains(where: \.isOfOtherService) {
            let services = errors.map(\.service).joined(separator: ", ")
            row += [.literal(", in "), .text(services.cut(to: 100))]
        }
        return row + [.literal(")")]
    }

    private func row(of deployment: Cause.Deployment, _ times: MessageTime) -> MessageRow {
        var row: MessageRow = [.literal("Version "), .text(deployment.version.cut(to: 40))]
        if namesServices || deployment.isOfOtherService {
            row += [.literal(" of "), .text(deployment.service.cut(to: 60))]
        }
        return row + [.literal(" began at " + times.moment(deployment.time))]
    }
}
