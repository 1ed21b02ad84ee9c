import ArgumentParser
import LogModel
import LogRetention
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// `sigyn retention`: the data that a recent retention change or clock jump is about to delete.
struct RetentionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "retention", abstract: "Show or confirm deletions that wait for retention.grace_period.",
        discussion: "Use the server's configuration; servers may keep running. See docs/how-to/recovery.md.",
        subcommands: [Status.self, Confirm.self])

    struct Status: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List pending destruction, and show the use of the size limit.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            let loaded = try store.load()
            let admin = try StoreAdmin(loaded.config)
            let overrides = try loaded.startingOverrides(with: admin.records())
            let status = try admin.retentionStatus(overrides.retention)
            let pending = loaded.pendingDestruction(in: status, under: overrides)
            for item in pending { print(item) }
            if pending.contains(where: { $0.kind == .ageRule }) { print("for rules, `logq usage age-rules` shows what they will change") }
            if status.pending.isEmpty { print("no deletion is waiting for the grace period") }
            for line in status.sizeLimitLines { print(line) }
            if status.nodesDisagree {
                print("retention settings differ between nodes, or from this configuration: the longest period applies")
            }
        }
    }

    struct Confirm: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "End the grace period now. The data that it protects is deleted permanently.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            let loaded = try store.load()
            let admin = try StoreAdmin(loaded.config)
            let overrides = try loaded.startingOverrides(with: admin.records())
            let status = try admin.confirmRetention(overrides.retention)
            let pending = loaded.pendingDestruction(in: status, under: overrides)
            for var item in pending where item.kind.waitsForGracePeriod {
                if item.takesEffect != nil { item.takesEffect = status.now }
                print("confirmed: \(item.effect)")
            }
            if status.pending.isEmpty { print("confirmed; no deletion was waiting for the grace period") }
            if status.nodesDisagree {
                print("retention settings differ between nodes, or from this configuration: the longest period applies")
            }
        }
    }
}
