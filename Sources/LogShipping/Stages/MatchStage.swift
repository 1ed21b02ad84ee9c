import LogModel
import LogParsing

/// `match`: runs stages for, or leaves out, the lines whose labels and text a selector takes.
///
///     - match: {selector: '{app="shop"} |= "error"', stages: [{labels: {level: }}]}
///     - match: {selector: '{app="noise"}', action: drop, drop_counter_reason: noise}
struct MatchStage: Stage {
    enum Action: String, CaseIterable, Sendable {
        case keep
        case drop
    }

    var selector = LineSelector()
    var stages = Pipeline([])
    var action = Action.keep
    var reason = DropReason.matchStage.rawValue

    static let type = StageType(
        "match", "Runs stages for the lines that a selector takes, or leaves them out.", MatchStage(),
        [
            Setting(
                "selector", as: "selector", "`{app=\"shop\"} |= \"error\"`: matchers of labels, and filters on the line.",
                standard: "required"
            ) {
                (section, stage) throws(ConfigError) in
                let text = try section.required("selector")
                do throws(ConfigError) { stage.selector = try LineSelector(parsing: text) } catch {
                    throw section.error("selector", error.description)
                }
            },
            Setting("action", .choice, \.action, "What becomes of them."),
            Setting("stages", as: "list of stages", "For `keep`.") { (section, stage) throws(ConfigError) in
                stage.stages = Pipeline(try StageTypes.read(section, "stages"))
            },
            Setting("drop_counter_reason", .text, \.reason, "The word under which dropped lines are counted."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.action == .drop && !stage.stages.isEmpty { throw section.error("stages", "do nothing where the action is drop") }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard selector.matches(record) else { return .keep }
        return action == .drop ? .drop(reason: reason) : stages.run(&record, context)
    }

    mutating func due(_ context: StageContext, all: Bool) -> (Record, Verdict)? { stages.due(context, all: all) }

    func heldStart(_ slot: Int) -> Int64? { stages.heldStart(slot) }
    var heldCount: Int { stages.heldCount }
    var joinedCount: Int { stages.joinedCount }
}
