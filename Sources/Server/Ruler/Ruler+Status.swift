import Delivery
import LogModel
import LokiAPI
import Rules
import SigynAPI
import Synchronization

/// What the ruler reports of itself.
extension Ruler {
    /// The body of `GET /sigyn/api/v1/receivers`. Notifications are counted from the groups' state, which all nodes share.
    public func receiverList(_ view: RuleView) -> ReceiverList {
        let tenant = view.tenant
        let groups = states(of: tenant, includesRemoved: true).filter { view.shows($0.run) }
        let outboxes = groups.map(\.outbox) + (view.showsAll ? selfAlerts.reports(of: tenant).map(\.outbox) : [])
        var list = ReceiverList()
        for channel in notifier.channels where channel.receiver.isFor(tenant) {
            let name = channel.receiver.name
            let error = channel.status.failure(of: tenant)?.reason ?? outboxes.lazy.compactMap { $0.errors[name] }.first
            var row = ReceiverList.Row()
            row.name = name
            row.kind = channel.receiver.kind.title
            row.health = error == nil ? "ok" : "err"
            // A receiver's error may quote any alert of the tenant.
            if let error { row.lastError = view.showsAll ? error : "the last request has failed" }
            if channel.receiver.kind.takesAlerts { row.waiting = outboxes.reduce(0) { $0 + $1.count(for: name) } }
            row.matchers = channel.receiver.route.selector
            row.groupBy = channel.receiver.groupBy
            row.default = channel.receiver.route.isDefault
            row.stored = channel.receiver.isStored
            list.receivers.append(row)
        }
        let unrouted = unrouted(alertStates(of: tenant).flatMap(\.allAlerts).filter(view.shows), tenant: tenant, at: notifier.now)
        list.unrouted = unrouted.map { ReceiverList.Alert(labels: Dictionary($0.pairs.map { ($0.name, $0.value) }) { $1 }) }
        list.reloadFailed = !notifier.isCurrent
        return list
    }

    /// - Parameter showsTenant: whether the reader may know the receivers of a tenant.
    public func write(to page: inout MetricsPage, showsTenant: (String) -> Bool) {
        let held = states(of: nil).map(\.run)
        page.gauge("sigyn_rule_groups", "Rule groups loaded.", Double(held.count))
        page.gauge("sigyn_rules", "Rules loaded.", Double(held.reduce(0) { $0 + $1.rules.count }))
        let mistakes = fileMistakes
        if held.isEmpty && mistakes == nil && notifier.channels.isEmpty && !notifier.canNotify { return }
        page.gauge(
            "sigyn_rules_failing", "Rules whose last evaluation failed.",
            Double(held.reduce(0) { $0 + $1.rules.count { $0.health == .err } }))
        let blind = held.reduce(0) { $0 + $1.rules.count { !$0.blindness.isEmpty } }
        page.gauge("sigyn_rules_blind", "Rules that need a label or field that has vanished.", Double(blind))
        page.family("sigyn_alerts", .gauge, "Alerts, by state.")
        for state in [Alert.State.pending, .firing] {
            let count = held.reduce(0) { $0 + $1.rules.reduce(0) { $0 + $1.alerts.count { $0.state == state } } }
            page.sample("sigyn_alerts", Double(count), ["state": state.rawValue])
        }
        if let mistakes { page.gauge("sigyn_rule_files_wrong", "Invalid rule files.", Double(mistakes.count)) }
        metrics.write(to: &page)
        page.counter("sigyn_rule_state_failures_total", "Failures to save alert state.", stateWriter.failures)
        writeReceivers(to: &page) { $0.tenants.isEmpty || $0.tenants.contains(where: showsTenant) }
        writeRouting(to: &page)
    }

    private func writeReceivers(to page: inout MetricsPage, where isShown: (Receiver) -> Bool) {
        let senders = notifier.senders.filter { isShown($0.channel.receiver) }
        let writers = writers.filter { isShown($0.channel.receiver) }
        let all = notifier.channels.filter { isShown($0.receiver) }.map { (name: $0.receiver.name, status: $0.status) }
        page.family("sigyn_receiver_up", .gauge, "0 if the last request to the receiver failed, and otherwise 1.")
        for (name, status) in all { page.sample("sigyn_receiver_up", status.failures.isEmpty ? 1 : 0, ["receiver": name]) }
        page.family("sigyn_receiver_dropped_total", .counter, "Notifications and remote-write requests that are lost, by reason.")
        page.sample(
            "sigyn_receiver_dropped_total", Double(notifier.unknown.load(ordering: .relaxed)),
            ["receiver": "", "reason": "receiver_removed"])
        for (name, status) in all {
            for reason in ReceiverChannel.DropReason.allCases {
                page.sample(
                    "sigyn_receiver_dropped_total", Double(status.dropped[reason] ?? 0), ["receiver": name, "reason": reason.rawValue])
            }
        }
        page.family("sigyn_alert_requests_total", .counter, "Notification requests, by receiver and result.")
        for sender in senders {
            let (name, status) = (sender.channel.receiver.name, sender.channel.status)
            page.sample("sigyn_alert_requests_total", Double(status.accepted), ["receiver": name, "taken": "true"])
            page.sample("sigyn_alert_requests_total", Double(status.rejected + status.failed), ["receiver": name, "taken": "false"])
        }
        page.family("sigyn_notifications_waiting_bytes", .gauge, "Notifications in this node's queue, by receiver.")
        for sender in senders {
            page.sample("sigyn_notifications_waiting_bytes", Double(sender.queue.bytes), ["receiver": sender.channel.receiver.name])
        }
        if writers.isEmpty { return }
        page.family("sigyn_remote_write_requests_total", .counter, "Remote write requests, by receiver and result.")
        for writer in writers {
            let status = writer.channel.status
            let results = [
                ("taken", status.accepted), ("refused", status.dropped[.rejected] ?? 0), ("failed", status.failed),
                ("dropped", status.dropped[.queueFull] ?? 0),
            ]
            for (result, count) in results {
                page.sample(
                    "sigyn_remote_write_requests_total", Double(count), ["receiver": writer.channel.receiver.name, "result": result])
            }
        }
        page.family("sigyn_remote_write_waiting_bytes", .gauge, "Size of the remote write queue on disk, by receiver.")
        for writer in writers {
            page.sample("sigyn_remote_write_waiting_bytes", Double(writer.queue.bytes), ["receiver": writer.channel.receiver.name])
        }
    }
}
