import LogCatalog
import LogModel
import LogRetention
import LogStorage
import ServerConfig
import SharedCatalog

/// The part of ``Doctor`` that examines whether data can be deleted, and is.
enum DeletionDiagnosis {
    /// Blocks.
    static func permissions(_ config: Config) throws -> [Doctor.Finding] {
        if config.storage.store.isEmpty { return [] }
        var findings: [Doctor.Finding] = []
        if let problem = AccessProbe(try config.prefixBytes()).deleteProblem() {
            let text = "DELETE is denied or fails (\(problem)): retention and delete requests remove nothing; allow s3:DeleteObject"
            findings.append(Doctor.Finding(grade: .wrong, text: text))
        }
        guard config.catalog.store != "s3", let (journal, _) = try config.journal() else { return findings }
        // No node has the number 0.
        do throws(CatalogError) { try journal.forgetBeat(of: 0) } catch {
            let text = "cannot delete items of the table (\(error.message)): the journal keeps growing; allow dynamodb:BatchWriteItem"
            findings.append(Doctor.Finding(grade: .wrong, text: text))
        }
        return findings
    }

    /// Changed settings come first, so that many requests do not hide them.
    static func pending(_ items: [PendingDestruction], limit: Int) -> [Doctor.Finding] {
        let shown = items.filter(\.needsAttention).sorted { !$0.kind.isRequest && $1.kind.isRequest }
        var texts = shown.prefix(limit).map { item in
            item.kind.isRequest ? "\(item)" : "\(item); if it is intended, wait or run `sigyn retention confirm`"
        }
        if shown.count > limit { texts.append("\(shown.count - limit) more are pending: `sigyn retention status` has the details") }
        return texts.map { Doctor.Finding(grade: .warning, text: $0) }
    }

    static func progress(_ catalog: CatalogState, _ config: Config, now: Timestamp) -> [Doctor.Finding] {
        let grace = config.storageOptions.orphanGrace
        let slack = config.storage.maintenanceInterval.saturatingMultiply(by: Erasure.passesMax)
        let retired = Array(catalog.lifecycle.retired.values)
        var texts: [String] = []
        for request in catalog.deletes where request.state == .received {
            let related = retired.filter { $0.extent?.overlaps(request.extent) == true }
            let rewrites = related.filter { $0.reason == .erased }.map(\.time)
            let lastProgress = rewrites.reduce(request.created.saturatingAdd(config.deletes.cancelPeriod), max)
            // A request waits for the objects that it has retired, and then for those that merges have retired meanwhile.
            let allowance = slack.saturatingAdd(related.isEmpty ? 0 : grace.saturatingMultiply(by: 2))
            guard now.saturatingSubtract(lastProgress) > allowance else { continue }
            texts.append(
                "delete request \(request.id) of tenant \(request.tenant) has made no progress since \(RFC3339.text(lastProgress)): "
                    + "its lines are hidden, but still stored; check that all nodes run and may delete objects, "
                    + "that no object is archived, and see their logs")
        }
        // A policy may deny DELETE only for segments. A local object may wait for a query instead.
        let live = Set(catalog.segments.map(\.objectID))
        let overdue = Dictionary(grouping: retired.filter { !live.contains($0.object) }, by: \.object).values.count { retirements in
            retirements.allSatisfy { now.saturatingSubtract($0.time) > grace.saturatingAdd(slack) }
        }
        if grace > 0 && overdue > 0 {
            texts.append("\(overdue) obsolete objects remain after s3.orphan_grace: no server runs, or DELETE is denied for segments")
        }
        return texts.map { Doctor.Finding(grade: .warning, text: $0) }
    }
}
