import LogCatalog
import LogModel
import LogRetention
import StoreTools

/// The plan of a restore, in words.
public struct RestoreSummary {
    enum Target {
        /// A directory or prefix without lines.
        case empty
        /// An empty data directory, and a prefix that the store has used.
        case usedPrefix
        /// The stopped store itself.
        case store
        case cluster
    }

    let plan: RestorePlan
    let backup: String
    let mode: StoreRestore.Mode
    let target: Target
    var hasSegments = true
    var isPassive = false

    func lines(pending: [PendingDestruction]) -> [String] {
        let purpose = mode == .undo ? "go back before a mistake" : "recover from a loss"
        let steps = broughtBack + kept + leftOut.map { "not brought back: " + $0 }
        return ["plan: \(purpose) with backup \(backup) (mode \(mode.rawValue))"]
            + (steps + requests(pending)).map { "  " + $0 }
    }

    /// Says what the store sends to once it is active.
    public static func contactLines(_ contacts: [String]) -> [String] {
        let unknown =
            "the receivers and backup location of any other configuration that it runs with"
        return (contacts + [unknown]).map { "will contact: " + $0 }
    }

    /// Says whether the store acts as the original does.
    func roleLines(contacts: [String], original: Original?) -> [String] {
        let effect =
            "it evaluates no rules, sends no notifications, heartbeats or remote writes, "
            + "makes no backups and deletes nothing"
        if isPassive { return ["  passive: \(effect), until `sigyn activate`"] }
        var role = ["active: it takes the original's place, and repeats or resolves its alerts"]
        if target == .store {
            role = []
        } else if let original, original.wasAlive {
            role =
                original.sharedStore.isEmpty
                ? ["passive while the original (\(original.writer)) runs: \(effect)"]
                : ["waiting: the original (\(original.writer)) must stop first"]
            role.append("afterwards active: it takes the original's place by itself")
        }
        return (role + Self.contactLines(contacts)).map { "  " + $0 }
    }

    private var broughtBack: [String] {
        if mode == .undo && (target == .store || target == .usedPrefix) {
            let recovery = [
                "first: the data directory is empty, so it is recovered from the bucket",
                "to repeat: the intended erasures and masks since the backup, which are unknown",
                "doubled: lines masked since, if the backup is of 0.6.0 and predates every mask",
            ]
            return (target == .usedPrefix ? recovery : []) + [
                "brought back: every line of the backup that was deleted, masked, sampled or "
                    + "expired since, whether or not by mistake",
                "compared: the backup's WAL and " + describe(plan.replaced + plan.lacking),
            ]
        }
        let wal = plural(plan.walFiles.count, "WAL file")
        if !hasSegments { return ["brought back: the catalog and \(wal)"] }
        var copied = "brought back: the catalog, \(wal) and \(describe(plan.lacking))"
        if !plan.walFiles.isEmpty { copied += "; the WAL has the newest lines, uncounted here" }
        if plan.lacking.isEmpty && plan.walFiles.isEmpty { return [copied] }
        return [copied, "to repeat: erasures and masks of those lines since the backup"]
    }

    private var kept: [String] {
        switch target {
        case .empty, .cluster: []
        case .usedPrefix where !plan.knowsBucket: ["kept: the bucket's newer lines"]
        case .usedPrefix: ["kept: the bucket's newer lines, in " + describe(plan.later)]
        case .store: ["kept: all newer lines, and the current rules, dashboards and saved searches"]
        }
    }

    private var leftOut: [String] {
        let changes = "changes since the backup to rules, dashboards, searches and pending erasures"
        let newer = "lines acknowledged after the backup"
        switch target {
        case .store:
            return ["lines that both arrived and were deleted or masked after the backup"]
        case .empty:
            let remedy = "if the store still exists, --mode undo on its data directory keeps them"
            return ["\(newer); \(remedy)", changes]
        case .cluster:
            return ["\(newer); they stay in the original prefix (docs/how-to/backup.md)", changes]
        case .usedPrefix:
            return ["\(newer) and never flushed to the bucket", changes] + leftInBackup
        }
    }

    private var leftInBackup: [String] {
        if !hasSegments {
            let missing = "\(describe(plan.lacking)), which neither backup nor bucket has"
            return ["lines deleted, masked or expired since the backup, which has no segments"]
                + (plan.lacking.isEmpty || !plan.knowsBucket
                    ? [] : [missing + " (docs/how-to/recovery.md)"])
        }
        guard mode == .recover, plan.omitsLines else { return [] }
        let files = "\(plural(plan.flushedWALFiles, "WAL file")) and \(describe(plan.replaced))"
        return [
            "lines deleted, masked or expired since the backup, in \(files) that the bucket has "
                + "replaced; later backups keep this one, and --mode undo --at \(backup) "
                + "brings them back"
        ]
    }

    private func requests(_ pending: [PendingDestruction]) -> [String] {
        let waiting = pending.filter { $0.kind.isRequest || $0.needsAttention }.map { item in
            guard item.kind.isRequest else { return "pending: \(item)" }
            let start = isPassive ? "once the copy is activated" : "once the server runs"
            return "pending: \(item) \(start), or restore with --cancel \(item.id)"
        }
        // The list of requests loses them, and a delete cannot be repeated without its query.
        let undone = plan.undone.flatMap { request in
            let query = request.kind == .redaction ? "" : ": " + GoQuote.quoted(request.query)
            return names([request]).map { "undone: \($0); repeat it if it was intended\(query)" }
        }
        var lines = undone + names(plan.cancelled).map { "cancelled: \($0)" } + waiting
        if mode == .recover && plan.omitsLines && !lines.isEmpty {
            lines.append(
                "what these have already deleted or masked comes back only with --mode undo")
        }
        return lines
    }

    /// Says which requests an undo with this backup leaves in effect.
    func lateRequestLines(_ requests: [(request: DeleteRecord, backup: String)]) -> [String] {
        let lines = requests.flatMap { request, older in
            names([request]).map {
                "  NOT undone: \($0), which ran before this backup; to undo it, add --at \(older)"
            }
        }
        let rest = lines.count - 5
        return lines.prefix(5)
            + (rest > 0 ? ["  NOT undone: \(plural(rest, "earlier request"))"] : [])
    }

    /// Without their queries, which may quote a secret.
    private func names(_ requests: [DeleteRecord]) -> [String] {
        requests.filter { !RetentionPolicy.isInternal($0.tenant) }.map {
            "\($0.kind == .redaction ? "redaction" : "delete") request \($0.id) (\($0.extent))"
        }
    }

    /// Example: `2 segments (100 lines, 2026-12-16T05:00:00Z to 2026-12-18T05:20:00Z)`.
    private func describe(_ segments: [SegmentRecord]) -> String {
        let count = plural(segments.count, "segment")
        guard let first = segments.map(\.firstTime).min(), let last = segments.map(\.lastTime).max()
        else { return count }
        let lines = plural(segments.reduce(0) { $0 + $1.rows }, "line")
        return "\(count) (\(lines), \(Extent(tenant: "", first: first, last: last).rangeText))"
    }
}
