import LogCatalog
import LogModel
import LogStorage
import LokiAPI
import ObjectStores
import Ruler
import Rules
import ServerConfig
import SharedCatalog
import StoreAdmin
import StoreTools

/// The part of ``Doctor`` that examines the catalog and the store, with the checks of a starting server. Blocks.
struct StoreDiagnosis {
    /// The maximum number of objects that are named individually.
    private static let findingsMax = 10

    private let loaded: LoadedConfig
    private let clock: WallClock
    private(set) var findings: [Doctor.Finding] = []
    /// The catalog's rule groups and records; nil if the store cannot be examined.
    private(set) var state: RuleState? = RuleState()

    init(_ loaded: LoadedConfig, clock: WallClock) {
        (self.loaded, self.clock) = (loaded, clock)
        do {
            if let admin = try loaded.config.catalog.store.isEmpty ? openSingleNode() : openCluster() { try examine(admin) }
            findings += try DeletionDiagnosis.permissions(loaded.config)
        } catch {
            state = nil
            add(.wrong, "the store: \(error)")
        }
    }

    private mutating func add(_ grade: Doctor.Finding.Grade, _ text: String) { findings.append(Doctor.Finding(grade: grade, text: text)) }

    /// Returns nil if there is no catalog yet.
    private mutating func openSingleNode() throws -> StoreAdmin? {
        let store = try SingleNodeStore(loaded.config)
        let (catalog, count) = (try store.verifiedCatalog(), try store.objects.list("segments/").count)
        if catalog != nil { selfAlerts { try SQLiteCatalog.readRules(path: store.catalogPath) } }
        if let prefix = store.prefix {
            add(.fine, "\(store.location) is reachable, and has \(count) objects")
            if let problem = try ConditionProbe.problem(of: prefix, needsIfMatch: false) {
                add(.warning, "\(problem): a second server on this prefix could overwrite segments")
            }
        }
        if catalog == nil && count > 0 { add(.warning, "\(store.catalogPath) is missing: the next start rebuilds it from the segments") }
        return catalog.map { _ in StoreAdmin(loaded.config, objects: store.objects, shared: nil, clock: clock) }
    }

    private mutating func openCluster() throws -> StoreAdmin? {
        let store = try SharedStore(loaded.config, clock: clock)
        try store.verifyNoLocalCatalog(loaded.config)
        let (condition, id, _) = try store.examine()
        _ = try store.verifiedWAL(in: loaded.config.storage.directory, id: id)
        try store.probe()
        add(.fine, "\(store.location) is reachable, and enforces conditional writes")
        if case .lost = condition {
            add(.warning, "the shared catalog is missing: the next start rebuilds it from the bucket")
            try examineDiskWALs(ClusterSurvey(store.objects, after: CatalogState()).diskWALs, of: store, in: JournalState())
        }
        guard case .present(let catalog) = condition else { return nil }
        selfAlerts { try catalog.rules() }
        let survey = try ClusterSurvey(store.objects, after: catalog.load())
        let known = try catalog.load()
        try examineDiskWALs(survey.diskWALs, of: store, in: catalog.state)
        guard known.format >= .oldestWritten else {
            add(.warning, "the cluster has the format of a release before 0.8.0: stop all nodes before you start an upgraded one")
            return StoreAdmin(loaded.config, objects: store.objects, shared: catalog, clock: clock)
        }
        do { findings += try PeerDiagnosis(loaded.config, catalog: catalog, clock: clock).findings } catch {
            add(.warning, "cannot call the nodes: \(error)")
        }
        for node in try survey.unaccountedWALs(known) {
            add(
                .warning,
                "node \(node) has left WAL objects that the catalog does not know to be flushed: `sigyn catalog rebuild` recovers them")
        }
        return StoreAdmin(loaded.config, objects: store.objects, shared: catalog, clock: clock)
    }

    /// Names the nodes with a local WAL that have not started since a rebuild, or that the catalog lacks.
    private mutating func examineDiskWALs(_ markers: DiskWALMarkers, of store: SharedStore, in catalog: JournalState) throws {
        for (number, node) in catalog.nodes.sorted(by: { $0.key < $1.key }) where node.keepsLog && number < catalog.epoch {
            add(.wrong, "queries fail, because " + SharedStore.absenceNote(of: number, about: node.about))
        }
        for (number, about) in try store.lostDiskWALs(markers, in: catalog).sorted(by: { $0.key < $1.key }) {
            add(.wrong, "the catalog lacks node \(number) on \(about), whose disk may have unflushed lines: run `sigyn catalog rebuild`")
        }
    }

    /// They are warnings, because a server that has stopped cannot resolve them.
    private mutating func selfAlerts(_ read: () throws -> RuleState) {
        do {
            self.state = nil
            let state = try read()
            self.state = state
            if case let count = try Ruler.earlierMutes(in: state, at: WallClock.system.now()), count > 0 {
                add(
                    .warning,
                    "an upgrade has corrected error groups since \(count) of the mutes were set: the Errors page lists those that match no error"
                )
            }
            for alert in try Ruler.firingSelfAlerts(in: state).prefix(5 * Self.findingsMax) {
                let since = RFC3339.text(alert.activeAt - alert.activeAt % .nanosecondsPerSecond)
                let name = alert.labels["alertname"] ?? ""
                add(.warning, "the server has reported \(name) since \(since): \(alert.annotation("summary") ?? "")")
            }
        } catch { add(.warning, "cannot read the self-alerts: \(error)") }
    }

    private mutating func examine(_ admin: StoreAdmin) throws {
        let (known, found) = try admin.reconcile()
        if found.missing.isEmpty {
            add(.fine, "all \(known.segments.count) segments of the catalog exist; `sigyn check --deep` verifies their contents")
        } else {
            let place = loaded.config.storage.store.isEmpty ? loaded.config.storage.directory : loaded.config.storage.store
            add(.wrong, "\(found.missing.count) segments of the catalog are not in \(place)")
        }
        if let problem = SegmentProbe.problem(reading: known.segments, from: admin.objects) {
            add(.wrong, "cannot read segments (\(problem)): queries fail; check the permissions for segments/")
        }
        for text in found.findings.prefix(Self.findingsMax) {
            add(found.missing.isEmpty && found.unidentified.isEmpty ? .warning : .wrong, text)
        }
        for damage in known.lifecycle.damagedWAL.values.sorted(by: { $0.name < $1.name }) { add(.wrong, damage.message) }
        if !found.change.adding.isEmpty {
            add(
                .warning, "the catalog lacks \(found.change.adding.count) segments: unless they are being written, the next start adds them"
            )
        }
        if let newest = known.segments.map(\.lastTime).max(),
            newest > clock.now().saturatingAdd(loaded.config.limits.push.creationGracePeriod)
        {
            add(.warning, "the newest entry is in the future: check the clocks of this server and the agents")
        }
        findings += DeletionDiagnosis.progress(known, loaded.config, now: clock.now()).prefix(Self.findingsMax)
        let overrides = try loaded.startingOverrides(with: admin.records())
        let status = try admin.retentionStatus(overrides.retention)
        findings += DeletionDiagnosis.pending(loaded.pendingDestruction(in: status, under: overrides), limit: Self.findingsMax)
        if let excess = status.excess { add(.wrong, "pushes are rejected: \(excess)") }
        if status.nodesDisagree {
            add(.warning, "retention settings differ between nodes, or from this configuration: the longest period applies")
        }
    }
}
