import LogModel
import LogStorage
import LokiAPI
import Ruler
import Rules

/// The upgrade of a tenant's recommended rules, as one caller sees it.
struct UpgradeOffer: Sendable {
    let upgrades: [RuleUpgrade]
    /// The name of a rule file that has some of the rules.
    private let file: String?

    init(_ ruler: Ruler, _ view: RuleView) {
        let recommended = RecommendedRules.namespaces.flatMap(RecommendedRules.groups(in:))
        // A restricted caller's groups of the same names are its own.
        let stored = recommended.allSatisfy(view.shows) ? ruler.list(view) : []
        let all = RecommendedRules.upgrades(of: stored).filter {
            $0.isOffered || !$0.changes.isEmpty
        }
        let paths = all.map { ruler.file(of: view.tenant, $0.namespace) }
        upgrades = zip(all, paths).filter { $0.isOffered || $1 == nil }.map(\.0)
        let path = zip(all, paths).first { $0.isOffered && $1 != nil }?.1
        file = path?.split(separator: "/").last.map(String.init)
    }

    var revision: String { RuleUpgrade.revision(of: upgrades) }

    var editedNames: [String] {
        upgrades.flatMap(\.changes).filter { $0.action == .edited }.map(\.name)
    }

    /// Returns why it cannot be applied, whoever asks.
    func obstacle(_ call: Call) throws(APIError) -> String? {
        if let file {
            return "they come from the file \(file) in ruler.directory: "
                + "replace it with the one in this release's config/rules"
        }
        return nil
    }

    func groups(replacingEdited: Bool) -> [(namespace: String, group: RuleGroup)] {
        upgrades.flatMap { upgrade in
            upgrade.groups(replacingEdited: replacingEdited).map { (upgrade.namespace, $0) }
        }
    }

    func json(_ call: Call) throws(APIError) -> JSONValue {
        let changes = upgrades.flatMap { upgrade in
            upgrade.changes.map { change in
                JSONValue.members([
                    ("namespace", .text(upgrade.namespace)), ("name", .text(change.name)),
                    ("action", .text(change.action.rawValue)),
                    ("note", .text(Self.note(on: change, in: upgrade))),
                ])
            }
        }
        return .members([
            ("offered", .boolean(upgrades.contains(where: \.isOffered))),
            ("revision", .text(revision)), ("changes", .array(changes)),
            ("obstacle", try obstacle(call).map(JSONValue.text) ?? .null),
        ])
    }

    private static func note(on change: RuleUpgrade.Change, in upgrade: RuleUpgrade) -> String {
        switch change.action {
        case .add: "new"
        case .replace: "replaced by its new version"
        case .remove: "no longer recommended"
        case .edited: "edited here: keep it, or replace it"
        case .keep where upgrade.joinsIncidents(change.name):
            "yours: it stays, and its alerts now share incidents"
        case .keep: "yours: it stays"
        }
    }
}
