import LogCatalog
import LogModel
import ServerConfig

/// The part of ``Doctor`` that reports what the nodes have noted about arriving lines.
struct SenderDiagnosis {
    let loaded: LoadedConfig
    let state: RuleState
    let now: Timestamp

    var findings: [Doctor.Finding] {
        let texts: [String]
        do { texts = try splitTraces() } catch {
            texts = ["cannot check for split stack traces: \(error)"]
        }
        return texts.map { Doctor.Finding(grade: .warning, text: $0) }
    }

    private func splitTraces() throws -> [String] {
        var tenants: [String: TenantActivity] = [:]
        for (key, body) in state.bodies(of: .serviceActivity) {
            guard let recent = try TenantActivity(id: key.id, stored: body).recent(at: now) else {
                continue
            }
            tenants[key.tenant, default: TenantActivity()].services.merge(recent.services) {
                $0.merging($1)
            }
        }
        let table = try loaded.startingOverrides()
        return tenants.sorted { $0.key < $1.key }.flatMap { tenant, activity in
            let advice = SplitTraceAdvice(
                activity: activity, limits: table.limits(of: tenant).limits)
            let sentences = advice.sentences(naming: [], countsOthers: true)
            return loaded.config.authEnabled
                ? sentences.map { "tenant \(tenant): \($0)" } : sentences
        }
    }
}
