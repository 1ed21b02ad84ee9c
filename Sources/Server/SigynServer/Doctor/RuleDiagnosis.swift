import LogCatalog
import Ruler
import Rules
import ServerConfig

/// The part of ``Doctor`` that finds the recommended rules of an earlier release. Blocks.
struct RuleDiagnosis {
    let config: Config
    let state: RuleState

    var findings: [Doctor.Finding] {
        let problem = "are those of an earlier release: "
        var texts: [String] = []
        let recommended = state.groups.filter {
            RecommendedRules.namespaces.contains($0.key.namespace)
        }
        let byTenant = Dictionary(grouping: recommended, by: \.key.tenant)
        for (tenant, records) in byTenant.sorted(by: { $0.key < $1.key }) {
            let owner = config.authEnabled ? " of the tenant \(tenant)" : ""
            do throws(RuleMistake) {
                guard try Self.areOutdated(records) else { continue }
                texts.append(
                    "the recommended rules\(owner) \(problem)"
                        + "`logq rules upgrade` compares them with the new ones")
            } catch { texts.append("cannot check the recommended rules\(owner): \(error)") }
        }
        if Ruler.ruleFiles(config).rules.contains(where: RecommendedRules.isOutdated) {
            texts.append(
                "the recommended rules in \(config.ruler.directory) \(problem)"
                    + "replace their files with this release's config/rules")
        }
        return texts.map { Doctor.Finding(grade: .warning, text: $0) }
    }

    private static func areOutdated(_ records: [RuleGroupRecord]) throws(RuleMistake) -> Bool {
        var stored: [String: [RuleGroup]] = [:]
        for record in records {
            let group = try RuleGroupReader().group(Array(record.body.utf8)).group
            stored[record.key.namespace, default: []].append(group)
        }
        return RecommendedRules.upgrades(of: stored.map { ($0, $1) }).contains(where: \.isOffered)
    }
}
