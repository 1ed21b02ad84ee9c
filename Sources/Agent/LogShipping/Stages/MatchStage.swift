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
        "match", "Runs nested stages on the lines that match a selector, or drops them.", MatchStage(),
        [
            Setting(
                "selector", as: "selector", "Stream selector with optional line filters: `{app=\"shop\"} |= \"error\"`.",
                standard: "required"
            ) {
                (section, stage) throws(ConfigError) in
                let text = try section.required("selector")
                do throws(ConfigError) { stage.selector = try LineSelector(parsing: text) } catch {
                    throw section.error("selector", error.description)
                }
            },
            Setting("action", .choice, \.action, "Action for matching lines."),
            Setting("stages", as: "list of stages", "Stages to run with `action: keep`.") { (section, stage) throws(ConfigError) in
                stage.stages = Pipeline(try StageTypes.read(section, "stages"))
            },
            Setting("drop_counter_reason", .text, \.reason, "The `reason` label under which `action: drop` is counted."),
        ]
    ) { (stage, section) throws(ConfigError) in
        if stage.action == .drop && !stage.stages.isEmpty { throw section.error("stages", "cannot be combined with action: drop") }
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
