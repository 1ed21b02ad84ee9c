import Glibc
import LogCatalog
import LogModel
import LokiAPI
import ObjectStores
import ServerConfig
import ServerSupport
import SigynServer
import StoreAdmin
import YAMLInput

/// Limits a new store. For an existing one, it only raises limits (decision 0076).
struct RetentionStep {
    enum StoreState {
        case new
        /// It is new, but the default period would delete some of its lines.
        case newWithOldLines
        case existing
    }

    private static let defaultDays: Int64 = 30

    let setup: Setup
    /// A running server has just flushed its WAL.
    let isFlushed: Bool

    func plan(_ draft: inout ConfigDraft, fittingBytes: Int, store: StoreState) throws {
        let isNew = store != .existing
        let old = draft.config.retention
        var period = setup.options.retention
        var size = setup.options.sizeMax
        if isNew && period == nil && !draft.isSet("retention.period") {
            let suggested = store == .new ? "\(Self.defaultDays)d" : "0s"
            period = try setup.console.ask("Keep logs for", default: suggested) ?? suggested
        }
        if isNew && size == nil && !draft.isSet("retention.size_max") {
            let fitting = SettingText.text(size: fittingBytes)
            size = try setup.console.ask("Maximum size of the logs", default: fitting) ?? fitting
        }
        if let period { try draft.set(["retention.period": period]) }
        if let size { try draft.set(["retention.size_max": size]) }

        let new = draft.config.retention
        let isShorter =
            Self.isLower(new.period, than: old.period)
            || Self.isLower(new.sizeMax, than: old.sizeMax)
        if isShorter && !isNew {
            throw CommandFailure(
                sentence: "cannot shorten the retention of an existing store (\(Self.text(old))): "
                    + "to delete logs sooner, edit \(setup.installation.config.path)")
        }
        // Such as `6m` for six months, or a size without a unit.
        let isPeriodTiny = period != nil && Self.isLower(new.period, than: UTCDay.nanoseconds)
        if isPeriodTiny || size != nil && Self.isLower(new.sizeMax, than: 1 << 20) {
            throw CommandFailure(
                sentence: "invalid retention (\(Self.text(new))): expected at least 1d and 1MiB",
                isUsage: true)
        }
    }

    static func text(_ retention: Config.Retention) -> String {
        let period =
            retention.period > 0 ? DurationText.prometheus(retention.period) : "no age limit"
        guard retention.sizeMax > 0 else { return period + ", no size limit" }
        return period + ", at most " + SettingText.text(size: retention.sizeMax)
    }

    /// 0 is no limit.
    private static func isLower<Limit: BinaryInteger>(_ new: Limit, than old: Limit) -> Bool {
        new != 0 && (old == 0 || new < old)
    }

    /// A store is new if it does not exist, or the package has created it since yesterday.
    func storeState(_ draft: ConfigDraft, fittingBytes: Int) throws -> StoreState {
        let config = draft.config
        guard config.storage.store.isEmpty else { return .existing }
        let file = { (name: String) in HostFile(config.storage.directory + "/" + name) }
        if !["catalog.sqlite", "wal", "segments"].map(file).contains(where: \.exists) {
            return .new
        }

        // With any of these, the operator has chosen what the store keeps.
        let choices = [
            "retention.period", "retention.size_max", "limits.max_stored_bytes",
            "limits.per_tenant_override_config", "limits.reject_old_samples",
            "limits.reject_old_samples_max_age",
        ]
        guard setup.installation.isPackaged, !choices.contains(where: draft.isSet),
            let marker = HostFile(FirstStart(config).markerPath).status,
            file("catalog.sqlite").exists
        else { return .existing }
        let yesterday = WallClock.system.now() - UTCDay.nanoseconds
        guard Int64(marker.st_mtim.tv_sec) > yesterday / .nanosecondsPerSecond else {
            return .existing
        }

        // The catalog does not show the age of unflushed lines.
        guard try isFlushed || SystemDisk().list(file("wal").path).isEmpty else {
            return .existing
        }
        let catalog = try StoreAdmin(config).catalog()
        let storedBytes = catalog.segments.reduce(0) { $0 + $1.storedBytes }
        guard catalog.format == .current, storedBytes < fittingBytes / 2 else { return .existing }
        let periodStart = WallClock.system.now() - Self.defaultDays * UTCDay.nanoseconds
        return catalog.segments.allSatisfy { $0.firstTime >= periodStart } ? .new : .newWithOldLines
    }
}
