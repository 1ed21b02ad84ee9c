import LogModel
import LokiAPI

/// Alerts that are notified and stored together: those of a rule group, or a node's self-alerts.
package protocol AlertOwner: Sendable {
    /// The time of its last evaluation.
    var lastTime: Timestamp? { get }
    /// Its alerts, including those that have resolved recently.
    var allAlerts: [Alert] { get }
    /// The same as a ``NotificationPlanner`` reads them, and records what it sends.
    var alertLists: AlertLists { get set }
    /// Whether it has nothing to store.
    var isEmpty: Bool { get }
    var compiledRules: [CompiledRule] { get }
    /// The label values and annotations that it stores.
    var quotedTexts: [String] { get }
    /// The label sets of its alerts and recorded series that may come from lines.
    var resultLabels: [Labels] { get }

    /// Returns whether it has changed.
    mutating func erase(_ erasure: StateErasure, _ scope: StateErasure.Scope) -> Bool

    /// Whether a notice that waits for its receiver is still of use.
    func mayHaveSent(_ notice: AlertNotice) -> Bool
    /// Whether a change is worth storing at once.
    func differsInState(from other: Self) -> Bool
    func write(to object: inout JSONObject, outbox: NotificationOutbox)
    /// Returns it with the stored state in place of its own.
    func restored(from json: JSONValue, at time: Timestamp?) throws(FormatError) -> Self
}

/// A set of alerts that share their notifications unless a receiver has `group_by`.
enum AlertSource: Hashable {
    case list(Int)
    /// The alerts of a rule that has been removed, paused or changed.
    case abandoned(name: String)
}

/// All that the planning of notifications knows of an ``AlertOwner``.
package struct AlertLists: Sendable {
    struct List {
        var book: ActiveAlerts
        /// Nil for self-alerts.
        var rule: CompiledRule?
        var isNotifying = true
    }

    var lists: [List]
    /// Alerts that have left without resolving, until their resolutions are planned.
    var abandoned: [Alert] = []
    var queryOffset: Int64 = 0

    var allAlerts: [Alert] { lists.flatMap(\.book.alerts.values) }

    /// The sources whose alerts can fire.
    var sources: [AlertSource] {
        lists.indices.filter { lists[$0].isNotifying }.map(AlertSource.list)
    }

    func rule(of source: AlertSource) -> CompiledRule? {
        if case .list(let number) = source { lists[number].rule } else { nil }
    }

    /// Sorted by their labels.
    func alerts(of source: AlertSource, where isIncluded: (Alert) -> Bool) -> [Alert] {
        switch source {
        case .list(let number): lists[number].book.sorted(where: isIncluded)
        case .abandoned(let name): abandoned.filter { $0.name == name && isIncluded($0) }
        }
    }

    mutating func update(
        _ labels: Labels, of source: AlertSource, _ change: (inout Alert) -> Void
    ) {
        if case .list(let number) = source { lists[number].book.update(labels, change) }
    }
}
