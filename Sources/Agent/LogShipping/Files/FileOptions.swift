import LogModel
import LogParsing

/// Files that are followed.
package struct FileOptions: SourceType {
    enum Start: String, CaseIterable, Sendable {
        case beginning
        case end
    }

    /// Globs; `**` stands for folders at any depth.
    var paths: [String] = []
    var exclude: [String] = []
    package var format = FormatOptions()
    package var labelsPods = true
    var targetFiles: [String] = []
    package var relabeling = RelabelConfigs()
    /// Of files that are there at the first start.
    var start = Start.beginning
    package var pollSeconds = 0.25
    package var rescanSeconds = 1.0
    /// Whether files may exist so briefly that a new name cannot wait for `rescan`.
    package var hasShortLivedFiles = false
    package var eventScanSeconds: Double { hasShortLivedFiles ? min(0.05, rescanSeconds) : rescanSeconds }
    var includesHidden = false
    /// A file that was renamed stays open for so long after its last byte.
    var rotateWaitSeconds = 5.0
    /// A last line without line feed is sent after so long without a byte; nil: see ``PartialLineWait``.
    var partialLineSeconds: Double?
    /// Promtail's file of positions: where files go on at the first start.
    var positionsFrom: String?
    /// Files not changed for so long are not opened; nil: all are.
    var ignoreOlderSeconds: Double?

    package init() {}

    package static let type = "file"
    package static let meaning = "Tails log files, and follows their rotation."
    package static let settings: [Setting<FileOptions>] =
        [
            Setting("paths", .texts, \.paths, "Globs of files; `**` is any depth of directories. Required without `target_files`."),
            Setting(
                "target_files", .texts, \.targetFiles, "Globs of JSON or YAML lists of `labels` with a `__path__`, as in `file_sd_configs`."
            ),
            Setting(
                "kubernetes_labels", .flag, \.labelsPods,
                "Adds the labels `namespace`, `pod` and `container` to files in `/var/log/pods` and `/var/log/containers`."),
        ] + RelabelConfigs.settings("the glob as `__path__`", builtin: nil).map { $0.at(\.relabeling) } + following

    /// The settings of every source that follows files.
    package static let following: [Setting<FileOptions>] =
        [
            Setting("exclude", .texts, \.exclude, "Globs of files to exclude."),
            Setting("hidden_files", .flag, \.includesHidden, "Wildcards also match names that begin with a dot."),
            Setting("start_at", .choice, \.start, "Where to start reading the files that exist on the first start."),
            Setting("poll", .seconds, \.pollSeconds, "Interval for polling open files."),
            Setting("rescan", .seconds, \.rescanSeconds, "Interval for discovering new files."),
            Setting(
                "rotate_wait", .seconds, \.rotateWaitSeconds,
                "Idle time after which a rotated or deleted file is only checked for growth."),
            Setting(
                "partial_line_wait", .seconds, \.partialLineSeconds,
                "Timeout after which a last line without a newline is sent. If unset, it [depends on the file's writers](sources.md#unfinished-lines)."
            ),
            Setting(
                "ignore_older", .seconds, \.ignoreOlderSeconds,
                "Skips files that were last modified longer ago than this, unless logship was stopped then."),
            Setting(
                "positions_from", .text, \.positionsFrom,
                "Promtail's `positions.yaml`: the first start resumes each file from it."),
        ] + FormatOptions.settings.map { $0.at(\.format) }

    package mutating func check(_ section: Section) throws(ConfigError) {
        if paths.isEmpty && targetFiles.isEmpty { throw section.error("paths", "is missing: expected a list of file globs") }
        pollSeconds = max(0.01, pollSeconds)
    }

    /// The labels of a file's lines.
    package func labels(of path: String, target: Fields) -> Fields {
        var labels = target
        if labelsPods {
            for label in PodPath.labels(path) where labels.index(of: label.name) == nil { labels.set(label.name, label.value) }
        }
        labels.set("filename", path)
        return labels
    }

    package var followsFiles: Bool { true }

    func targetLookup(labels: Fields, say: @escaping (String) -> Void) -> FileTargetLookup {
        let targets = TargetFiles(self, labels: labels, say: say).poll(now: 0, hasNewNames: false)
        return FileTargetLookup(self, targets: targets ?? [])
    }

    package func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler {
        let labels = flow.baseLabels
        let lookup = targetLookup(labels: labels, say: flow.world.say)
        return { path in path.flatMap(lookup.labels).map { BackfillLabels($0) } ?? lookup.assumedLabels(of: path, base: labels) }
    }

    package var summary: String {
        "files \((paths + targetFiles.map { "listed in " + $0 }).joined(separator: ", ")) as \(format.format.rawValue)"
    }

    package func open(_ place: SourcePlace) throws -> any Source { try FileSource(self, place) }
}
