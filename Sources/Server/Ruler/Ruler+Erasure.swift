import LogModel
import Rules

extension Ruler: ErasableRuleState {
    public func rules(of tenant: String) -> [CompiledRule] {
        states(of: tenant).flatMap(\.run.withPausedRules.compiledRules)
    }

    public func quotedTexts(of tenant: String) -> [String] {
        erasableStates(of: tenant).flatMap(\.quotedTexts)
    }

    public func resultLabels(of tenant: String) -> [Labels] {
        states(of: tenant, includesRemoved: true).flatMap(\.resultLabels)
    }

    public func annotatedResults(of tenant: String) -> [AnnotatedResult] {
        states(of: tenant, includesRemoved: true).flatMap { state in
            let notices = state.outbox.pending.flatMap { $0.notices + $0.context }
            return state.allAlerts.map(AnnotatedResult.init) + notices.map(AnnotatedResult.init)
        }
    }

    public func applyErasures() {
        for state in erasableStates(of: nil) { state.applyErasures() }
    }

    public func holds(_ erased: ErasedText, of tenant: String) -> Bool {
        erasableStates(of: tenant).contains { $0.holds(erased) }
    }

    private func erasableStates(of tenant: String?) -> [any AnyAlertState] {
        states(of: tenant, includesRemoved: true) + selfAlerts.reports(of: tenant)
    }
}
