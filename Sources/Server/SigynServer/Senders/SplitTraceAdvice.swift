import LogModel
import ServerConfig

/// Tells a tenant that stack traces arrive line by line, and what joins them.
struct SplitTraceAdvice {
    private static let namesMax = 3

    let activity: TenantActivity
    let limits: Config.Limits

    /// Returns a sentence for each remedy.
    ///
    /// - Parameters:
    ///   - names: the services that may be named. The activity has only hashes.
    ///   - countsOthers: whether the reader may also learn of other services.
    func sentences(naming names: Set<String>, countsOthers: Bool) -> [String] {
        LineJoining.allCases.compactMap { reason in
            guard let remedy = reason.remedy(limits: limits) else { return nil }
            let services = activity.services.filter { $0.value.splitTraces[reason] != nil }
            let named = names.filter { services[ServiceKey($0)] != nil }.sorted()
            let count = countsOthers ? services.count : named.count
            guard count > 0 else { return nil }
            return
                "stack traces of \(Self.list(named, count: count)) arrive line by line, so their "
                + "errors lack their places and outages may not page; \(remedy)"
        }
    }

    private static func list(_ names: [String], count: Int) -> String {
        let shown = names.prefix(namesMax)
        let rest = count - shown.count
        let noun = rest == 1 ? "service" : "services"
        if shown.isEmpty { return "\(rest) \(noun)" }
        return shown.joined(separator: ", ") + (rest > 0 ? " and \(rest) more \(noun)" : "")
    }
}
