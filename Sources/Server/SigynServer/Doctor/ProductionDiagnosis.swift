import LogCatalog
import LogModel
import ObjectStores
import Ruler
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// The part of ``Doctor`` that names what a server lacks for production. Blocks.
struct ProductionDiagnosis {
    let config: Config
    /// The catalog's rule groups and records; empty before the first start.
    let state: RuleState
    let clock: WallClock

    var findings: [Doctor.Finding] {
        if let end = endOfPassiveRole {
            let text =
                "this store is a passive copy: it evaluates no rules, sends nothing, makes no "
                + "backups and deletes nothing \(end)"
            return [Doctor.Finding(grade: .warning, text: text)]
        }
        let checks = [
            ("authentication", authentication), ("TLS", encryption), ("retention", retention),
            ("backups", backups), ("undo", undo), ("alert rules", rules), ("receivers", receivers),
            ("revocations", revocations),
        ]
        return checks.compactMap { topic, check in
            do {
                return try check().map { Doctor.Finding(grade: .missing, text: "\(topic): \($0)") }
            } catch {
                return Doctor.Finding(grade: .missing, text: "\(topic): cannot check: \(error)")
            }
        }
    }

    /// Nil for an active store.
    private var endOfPassiveRole: String? {
        if state.isPassive { return "until `sigyn activate`" }
        do {
            guard let original = try Original(in: state),
                try OriginalProbe(original, config: config, clock: clock).find().isAlive
            else { return nil }
            return "while its original (\(original.writer)) runs"
        } catch { return "if its original runs, which cannot be checked: \(error)" }
    }

    private func authentication() throws -> String? {
        if try HostAccess(config).isSetUp() { return nil }
        if config.requiresAccounts {
            return "nobody can sign in or read logs yet; run `sigyn init`"
        }
        return "every user who reaches the port can read and delete logs; run `sigyn init`"
    }

    private func encryption() throws -> String? {
        if config.tls.isOn || config.pageURL.hasPrefix("https://") { return nil }
        let isLocal = ListenAddress(config.server.listen)?.isLoopback == true
        let effect =
            isLocal
            ? "the server and the links in notifications work only on this machine"
            : "passwords, tokens and logs cross the network unencrypted"
        return "\(effect); run `sigyn init --certificate FILE --key FILE`"
    }

    private func retention() throws -> String? {
        if config.retention.sizeMax > 0 || config.limits.maxStoredBytes > 0 { return nil }
        guard config.storage.store.isEmpty else {
            return config.retention.period > 0 ? nil : "logs are kept forever; set retention.period"
        }
        return "no size limit keeps the disk from filling up; add `retention.size_max: "
            + "\(MemoryPlan.text(try config.sizeThatFitsDisk()))` to the configuration, "
            + "which deletes the oldest logs beyond that"
    }

    private func backups() throws -> String? {
        let location = config.backup.location
        if location.isEmpty {
            return "the server makes none, so no mistake can be undone; "
                + "unless another job does, run `sigyn init --backup DIR`"
        }
        let backups = try StoreBackups(scheduledBy: config, clock: clock)
        do { try backups.verifyAvailable(to: config.backupWriter(rules: state)) } catch let error
            as BackupLocationInUse
        {
            return error.description
        }
        let ageMax = config.backup.interval.saturatingMultiply(by: 2)
        guard try backups.hasScheduledBackup(within: ageMax),
            try backups.newest()?.isComplete == true
        else {
            return "\(location) has no recent, complete backup; see the running server's log"
        }
        if let shortage = try backups.shortageOfSpace() { return shortage }
        guard let directory = config.backup.directory,
            SystemDisk().isSameFileSystem(directory, config.storage.directory)
        else { return nil }
        return "\(location) would be lost with the data's disk; "
            + "for another disk or a bucket, run `sigyn init --backup DIR`"
    }

    private func revocations() throws -> String? {
        try StoreBackups.neglectedLocation(config, rules: state, clock: clock)
    }

    private func undo() throws -> String? {
        if config.backup.location.isEmpty { return nil }
        return try StoreBackups(scheduledBy: config, clock: clock).obstacleToUndo()
    }

    private func rules() throws -> String? {
        guard state.groups.isEmpty, Ruler.ruleFiles(config).rules.isEmpty else { return nil }
        return "no rule watches the logs; run `sigyn init`"
    }

    private func receivers() throws -> String? {
        let receivers = try [Receiver](config.ruler) + Ruler.storedReceivers(in: state)
        if !receivers.contains(where: \.takesAlerts) {
            return "alerts notify nobody; add one with `logq receivers add slack`, or in Admin"
        }
        if receivers.contains(where: \.isHeartbeat) { return nil }
        return "no heartbeat reports an outage of Sigyn; run `logq receivers add heartbeat URL`"
    }
}
