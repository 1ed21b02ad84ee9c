import LogModel
import LogStorage
import Rules
import ServerConfig
import StoreAdmin

extension HealthReading {
    /// The annotation with the IDs of damaged segments, from which the next process learns them.
    private static let segmentsAnnotation = "sigyn_segments"
    private static let segmentsNamedMax = 100

    /// In a cluster, a summary names its node.
    private func located(_ summary: String) -> String {
        let node = services.cluster.map { "Node \($0.session.address): " } ?? ""
        return node + Secret.redactingURLs(in: summary).cut(to: 1000)
    }

    private func status(of operation: FailureRecord.Operation, _ title: String) -> HealthStatus {
        store.failures.status(of: operation) { located("\(title): \($0)") }
    }

    /// Readiness has already waited for its cause to last.
    var notReady: HealthStatus {
        store.failures.status(of: .readiness, after: 10, summary: located)
    }
    var merge: HealthStatus { status(of: .maintenance(.compaction), "Merges or retention fail") }

    var collection: HealthStatus {
        status(of: .maintenance(.collection), "Obsolete objects cannot be deleted")
    }

    var diskFull: HealthStatus {
        guard config.keepsLog else { return .passing }
        let advice = "`sigyn doctor` names what fills it"
        let status = store.failures.status(of: .diskSpace) {
            located("The disk is full, so pushes are rejected: \($0). \(advice)")
        }
        return status.or(isDiskNearlyFull ? .unknown : .passing)
    }

    var diskFilling: HealthStatus {
        guard config.keepsLog else { return .passing }
        let disk = "The disk of \(config.storage.directory)"
        let advice = "Enlarge it, or lower retention.period or retention.size_max"
        return store.failures.status(of: .diskForecast, after: 0, attemptsMin: 1) {
            located("\(disk) will be full within \($0) at its current rate. \(advice)")
        }
    }

    var wal: HealthStatus {
        let writes = store.failures.status(of: .wal, attemptsMin: 0, recurringSeconds: 120) { _ in
            located("WAL writes fail or hang, so pushes are rejected. \(Self.seeLog)")
        }
        guard config.keepsLog else { return writes }
        return store.failures.status(of: .walDirectory, summary: located).or(writes)
    }

    var flush: HealthStatus {
        let status = status(of: .flush, "Flushes fail")
        guard status == .unknown && !store.failures[.flush].isFailing else { return status }
        let metrics = store.metrics
        if metrics.headEntries == 0 { return .passing }
        // After a restart, the next flush would show only much later whether the cause is gone.
        let isFiring = firing.contains { $0.labels["alertname"] == "SigynFlushFailing" }
        if isFiring && metrics.sealedHeads == 0 { store.requestFlush() }
        return .unknown
    }

    var storeAccess: HealthStatus {
        var worst = status(of: .maintenance(.catalog), "The bucket or the catalog cannot be used")
        if services.cluster == nil { return worst }
        for problem in [NodeProblem.bucketWrite, .catalog, .bucketRead] {
            let probe = store.failures.status(of: problem.operations[0], attemptsMin: 1) { _ in
                located("Cannot \(problem.rawValue). \(Self.seeLog)")
            }
            worst = probe.or(worst)
        }
        return worst
    }

    var damage: HealthStatus {
        let count = store.metrics.damagedObjects
        let named = firing.compactMap { $0.annotation(Self.segmentsAnnotation) }
        store.damage.recall(named.flatMap { $0.split(separator: " ") }.compactMap { UInt64($0) })
        guard count > 0 else { return store.damage.isSettled ? .passing : .unknown }
        let damaged = store.damage.damagedSegments(namedMax: Self.segmentsNamedMax).named
        let ids = damaged.map(String.init).joined(separator: " ")
        let summary =
            "Stored data is corrupt or missing (\(plural(count, "object"))), "
            + "so queries fail or lack lines. `sigyn check --deep` names it"
        return .failing(summary, details: ids.isEmpty ? [] : [Label(Self.segmentsAnnotation, ids)])
    }

    var failover: HealthStatus {
        let age = store.failures[.failover].quietTime(at: services.clock.monotonic())
        guard age < FailureRecord.Operation.failover.recoveryTime else { return .passing }
        return .failing(
            located("Another node has died without a shutdown, and this one has recovered its WAL"))
    }
}
