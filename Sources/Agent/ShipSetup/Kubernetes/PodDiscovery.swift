import Glibc
import LogModel
import LogParsing
import LogShipping

/// Makes file targets of pods. The log directory says which logs exist, and the API says what they are.
///
/// A pod is remembered, also across restarts, as long as it has logs. The files of an unknown pod are kept open until the API describes it
/// or `metadata_wait` has passed.
final class PodDiscovery: FileDiscovery {
    private struct Known {
        var pod: Pod
        var targets: [FileTarget]
        var seenAt: Timestamp
        var isDeleted = false
    }

    private struct Unknown {
        var containers: Set<String> = []
        var foundAt: Timestamp
        var seenAt: Timestamp
        var isReported = false
    }

    private let options: KubernetesOptions
    private let (name, statePath): (String, String)
    private let labels: Fields
    private let delivery: Delivery
    private let saves: Bool
    private let watch: PodWatch?
    /// Whether a pod that only its path describes can be treated as the configuration intends.
    private let canShipUnknown: Bool
    private var known: [String: Known] = [:]
    private var unknown: [String: Unknown] = [:]
    private var targets: [FileTarget]?
    private var (startedAt, polledAt): (Timestamp?, Timestamp) = (nil, 0)
    private var isSaved = true
    /// The directories that the current listing could not read.
    private var unreadable: [String: SourceProblem] = [:]
    /// A watched folder has changed since the directories were last listed.
    private var hasUnlistedNames = false
    private(set) var isSettled = false

    /// The source still reads a removed file that it has open, and needs its target.
    private static let graceNanoseconds = 60 * Timestamp.nanosecondsPerSecond
    /// With a working watch, the API is at most this far behind the kubelet.
    private static let watchDelaySeconds = 5.0

    init(_ options: KubernetesOptions, _ place: SourcePlace) throws {
        let flow = place.flow
        (self.options, name, labels, delivery, saves) = (options, flow.name, flow.baseLabels, flow.delivery, flow.show == nil)
        statePath = "\(place.stateFolder)/\(flow.name).pods.json"
        watch = options.apiServer.map { PodWatch(options, server: $0, flow: flow) }
        canShipUnknown = options.shipsUnknownPods || !options.needsAPI(hasConditionalStages: flow.hasConditionalStages)
        guard let bytes = try flow.world.disk.readWhole(statePath) else { return }
        let saved = try StateFile.read(bytes, path: statePath, version: 1, remedy: "forget the labels of deleted pods")
        // Pods that were selected by other selectors must be listed again.
        guard saved["selectors"] == selectors else { return }
        for pod in (saved["pods"]?.array ?? []).compactMap({ Pod(saved: $0) }) { remember(pod, now: flow.world.clock.now()) }
    }

    private var hasSelectors: Bool { options.labelSelector != nil || options.fieldSelector != nil }
    private var selectors: JSONValue { .array([options.labelSelector, options.fieldSelector].map { .text($0 ?? "") }) }

    /// Only its directory tells which containers an unknown pod has.
    var folders: [String] { [options.podsDirectory] + unknown.keys.sorted().map { "\(options.podsDirectory)/\($0)" } }

    func poll(now: Timestamp, hasNewNames: Bool) -> [FileTarget]? {
        if startedAt == nil {
            startedAt = now
            watch?.start()
            if watch == nil { delivery.health(of: name).recordRound(.discovery, [:]) }
            if watch == nil { say("no Kubernetes API server is configured or found; pods have only the labels in their paths") }
        }
        if hasNewNames { hasUnlistedNames = true }
        let interval = hasUnlistedNames || watch?.hasChanges == true ? options.files.eventScanSeconds : options.files.rescanSeconds
        guard Double(now - polledAt) >= interval * 1e9 else { return nil }
        polledAt = now
        hasUnlistedNames = false
        let previousFolders = folders
        let changes = watch?.takeChanges() ?? PodWatch.Changes()
        for pod in changes.seen.values where known[pod.directory]?.pod != pod {
            remember(pod, now: now)
            isSaved = false
        }
        let isWatching = changes.existing.count == watch?.namespaces.count && changes.failing.isEmpty
        let existing = Set(changes.existing.values.joined())
        for directory in changes.deleted { known[directory]?.isDeleted = true }
        if isWatching && hasSelectors {
            for (directory, pod) in known where !pod.isDeleted && !existing.contains(directory) {
                (known[directory], isSaved) = (nil, false)
            }
        }
        findDirectories(existing: existing, now: now)
        if !isSaved && saves {
            let pods = JSONValue.array(known.values.map(\.pod.saved))
            isSaved = StateFile.write(
                StateFile.bytes(version: 1, [("selectors", selectors), ("pods", pods)]), to: statePath, source: name, delivery)
        }
        let wait = watch == nil ? 0 : isWatching ? min(options.metadataWaitSeconds, Self.watchDelaySeconds) : options.metadataWaitSeconds
        var all = known.sorted { $0.key < $1.key }.flatMap(\.value.targets)
        for directory in unknown.keys.sorted() { all += targets(ofUnknown: directory, waitSeconds: wait, isWatching: isWatching, now: now) }
        let isWaiting = all.contains { $0.labels == nil }
        if !isWaiting || isWatching && !canShipUnknown { isSettled = true }
        delivery.metrics.set("logship_discovered_targets", [("source", name)], Double(all.count { $0.labels != nil }))
        delivery.metrics.set("logship_waiting_targets", [("source", name)], Double(all.count { $0.labels == nil }))
        let isUnchanged = exchange(&targets, with: all) == all && folders == previousFolders
        return isUnchanged ? nil : all
    }

    private func say(_ message: String) { delivery.world.say("source \(name): \(message)") }

    private func remember(_ pod: Pod, now: Timestamp) {
        known[pod.directory] = Known(pod: pod, targets: options.targets(of: pod, labels: labels), seenAt: now)
        unknown[pod.directory] = nil
    }

    /// Updates when each pod was last seen, in the API or on disk, and forgets those that have been gone for a while.
    private func findDirectories(existing: Set<String>, now: Timestamp) {
        defer { delivery.health(of: name).recordRound(.access, exchange(&unreadable, with: [:])) }
        for directory in existing { known[directory]?.seenAt = now }
        for directory in names(in: options.podsDirectory) {
            known[directory]?.seenAt = now
            guard known[directory] == nil else { continue }
            unknown[directory, default: Unknown(foundAt: now, seenAt: now)].containers.formUnion(
                names(in: "\(options.podsDirectory)/\(directory)"))
            unknown[directory]?.seenAt = now
        }
        let count = known.count
        known = known.filter { now - $0.value.seenAt < Self.graceNanoseconds }
        if known.count != count { isSaved = false }
        unknown = unknown.filter { now - $0.value.seenAt < Self.graceNanoseconds + Int64(options.metadataWaitSeconds * 1e9) }
    }

    private func names(in directory: String) -> [String] {
        do throws(FileFailure) { return try FolderNames.list(directory) } catch {
            if directory == options.podsDirectory && targets == nil { say("cannot read \(directory): \(error.text); is it mounted?") }
            if directory == options.podsDirectory || error.code == EACCES {
                unreadable[directory] = SourceProblem(error.text, remedy: "Mount the node's pod logs, and let logship's user read them")
            }
            return []
        }
    }

    private func targets(ofUnknown directory: String, waitSeconds: Double, isWatching: Bool, now: Timestamp) -> [FileTarget] {
        guard let state = unknown[directory],
            let pod = Pod(directory: directory, containers: state.containers.sorted(), node: options.node),
            options.isInNamespaces(pod)
        else { return [] }
        let hasWaited = Double(now - state.foundAt) >= waitSeconds * 1e9
        let isExcluded = isWatching && hasSelectors
        if hasWaited && isExcluded { return [] }
        if hasWaited && !state.isReported && (watch != nil || !canShipUnknown) {
            unknown[directory]?.isReported = true
            say(
                "the API has not described the pod \(directory) on node \(options.node ?? ""); "
                    + (canShipUnknown
                        ? "shipping it with the labels in its path"
                        : "not shipping it, because rules may exclude it (see ship_unknown_pods)"))
        }
        if hasWaited && canShipUnknown { return options.targets(of: pod, labels: labels) }
        return state.containers.sorted().map {
            FileTarget(identifier: "\(directory)/\($0)", paths: [options.path(directory, $0)], labels: nil)
        }
    }
}
