import ArgumentParser
import LogModel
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
        static let configuration = CommandConfiguration(abstract: "Show what the grace period keeps, and the use of the size limit.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            let loaded = try store.load()
            let status = try CommandFailure.wrapping { try StoreAdmin(loaded.config).retentionStatus(loaded.retentionPolicy()) }
            for line in status.heldByTenant { print(line) }
            if let rules = status.waitingRules {
                print("\(rules) are waiting; `logq usage age-rules` shows what they will change")
                if let summary = status.summary { print(summary) }
            } else {
                print(status.summary ?? "no deletion is waiting for the grace period")
            }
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
            let status = try CommandFailure.wrapping { try StoreAdmin(loaded.config).confirmRetention(loaded.retentionPolicy()) }
            for line in status.heldByTenant { print(line) }
            if let rules = status.waitingRules { print("confirmed: \(rules) apply once all nodes have them") }
            if !status.held.isEmpty {
                print("confirmed: the grace period no longer keeps \(plural(status.held.count, "segment"))")
            } else if status.waitingRules == nil {
                print("confirmed; no deletion was waiting for the grace period")
            }
            if status.nodesDisagree {
                print("retention settings differ between nodes, or from this configuration: the longest period applies")
            }
        }
    }
}

extension RetentionStatus {
    fileprivate var waitingRules: String? {
        let owners = tenantsWithWaitingRules.map { $0.isEmpty ? "`defaults`" : "tenant \($0)" }
        return owners.isEmpty ? nil : "the ingest rules with `after` of \(owners.joined(separator: ", "))"
    }
}
