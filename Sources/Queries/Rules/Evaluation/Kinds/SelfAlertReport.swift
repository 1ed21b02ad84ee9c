import LogModel
import LokiAPI

/// The self-alerts that one node has announced to one tenant (decision 0045).
///
/// They have no query and no schedule, so they belong to no rule group. ``SelfAlertGrouping``
/// changes them.
package struct SelfAlertReport: AlertOwner {
    var book = ActiveAlerts()
    package internal(set) var lastTime: Timestamp?

    package init() {}

    /// Sorted by their labels, and including those that have resolved recently.
    package var allAlerts: [Alert] { book.all }
    package var isEmpty: Bool { book.alerts.isEmpty }

    /// The alerts of a cause share their notifications.
    package var alertLists: AlertLists {
        get {
            let byCause = Dictionary(grouping: allAlerts, by: \.cause).sorted { $0.key < $1.key }
            return AlertLists(lists: byCause.map { .init(book: ActiveAlerts($0.value)) })
        }
        set { book = ActiveAlerts(newValue.allAlerts) }
    }

    package func mayHaveSent(_ notice: AlertNotice) -> Bool { true }

    package func differsInState(from other: SelfAlertReport) -> Bool {
        book.states != other.book.states
    }

    package func write(to object: inout JSONObject, outbox: NotificationOutbox) {
        outbox.write(to: &object)
        object.alerts("announced", allAlerts)
    }

    package func restored(from json: JSONValue, at time: Timestamp?) throws(FormatError) -> Self {
        var report = SelfAlertReport()
        report.book = ActiveAlerts(try json.alerts("announced"))
        report.lastTime = time
        return report
    }
}
