import LogModel
import LogParsing
import YAMLInput
import Yams

/// The targets of a `file` source: its `paths`, and those listed in its `target_files` (Prometheus' file-based discovery).
final class TargetFiles: FileDiscovery {
    private let options: FileOptions
    private let labels: Fields
    private let say: (String) -> Void
    /// By file. A file that becomes invalid keeps its targets.
    private var listed: [String: (text: String, targets: [FileTarget])] = [:]
    private let health: SourceHealth?
    private var problems: [String: SourceProblem] = [:]
    private var polledAt: Timestamp?
    let isSettled = true
    let folders: [String] = []

    init(_ options: FileOptions, labels: Fields, health: SourceHealth? = nil, say: @escaping (String) -> Void) {
        (self.options, self.labels, self.say) = (options, labels, say)
        self.health = health
    }

    var configured: [FileTarget] {
        if options.relabeling.rules.isEmpty { return options.paths.isEmpty ? [] : [FileTarget(paths: options.paths, labels: labels)] }
        return options.paths.compactMap { target([("__path__", $0)]) }
    }

    func poll(now: Timestamp, hasNewNames: Bool) -> [FileTarget]? {
        if let polledAt, options.targetFiles.isEmpty || Double(now - polledAt) < options.rescanSeconds * 1e9 { return nil }
        let found = Glob.expand(options.targetFiles, except: [])
        let paths = found.paths
        let remedy = "Correct this entry of `target_files`; logship's log has the details"
        let failedBefore = exchange(&problems, with: found.failures.mapValues { SourceProblem($0.text, remedy: remedy) })
        defer { health?.recordRound(.discovery, problems) }
        var isChanged = exchange(&polledAt, with: now) == nil || !Set(listed.keys).isSubset(of: paths)
        listed = listed.filter { paths.contains($0.key) }
        for path in paths {
            var text = ""
            do {
                text = try FileView.text(path)
                if text == listed[path]?.text && failedBefore[path] == nil { continue }
                listed[path] = (text, try read(text, path))
                isChanged = true
            } catch {
                if text != listed[path]?.text { say("cannot read \(path): \((error as? FileFailure)?.text ?? "\(error)")") }
                // A parser's error may quote the file.
                problems[path] = SourceProblem((error as? FileFailure)?.text ?? "invalid content", remedy: remedy)
                listed[path] = (text, listed[path]?.targets ?? [])
            }
        }
        return isChanged ? configured + paths.flatMap { listed[$0]?.targets ?? [] } : nil
    }

    /// `[{targets: [localhost], labels: {job: shop, __path__: /var/log/shop/*.log}}]`, in YAML or JSON.
    private func read(_ text: String, _ path: String) throws -> [FileTarget] {
        guard let root = try YAMLInput.settings(text) else { return [] }
        guard let groups = root.sequence else { throw ConfigError("expected a list of `targets` and `labels`") }
        return groups.flatMap { group -> [FileTarget] in
            let own = (group.mapping?["labels"]?.mapping ?? Node.Mapping([])).map {
                (LabelName.sanitized($0.key.scalar?.string ?? ""), $0.value.isNull ? "" : $0.value.scalar?.string ?? "")
            }
            let addresses = group.mapping?["targets"]?.sequence?.map { $0.scalar?.string ?? "" } ?? ["localhost"]
            return addresses.compactMap { target([("__address__", $0), ("__meta_filepath", path)] + own) }
        }
    }

    private func target(_ own: [(String, String)]) -> FileTarget? {
        var labels = labels
        for (name, value) in own { labels.set(name, value) }
        return FileTarget.relabeled(labels, by: options.relabeling)
    }
}
