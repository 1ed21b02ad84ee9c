import LogParsing

/// Finds the target and the `filename` that a source gives to a file, by whichever path the file is named.
package struct FileTargetLookup {
    private let options: FileOptions
    private let targets: [FileTarget]
    /// The files that the globs match now, by their real paths.
    private var followed: [String: (name: String, target: FileTarget)] = [:]

    package init(_ options: FileOptions, targets: [FileTarget]) {
        self.options = options
        self.targets = targets
        for target in targets {
            let found = Glob.expand(target.paths, except: target.exclude + options.exclude, includesHidden: options.includesHidden)
            for path in found.paths {
                let real = Nearby.realpath(path)
                if followed[real] == nil { followed[real] = (path, target) }
            }
        }
    }

    /// A path and its real path, each followed by the paths before rotation.
    package static func spellings(of path: String) -> [String] {
        [path, Nearby.realpath(path)].flatMap { path in
            let name = Rotation.name(path)
            return [path] + Rotation.earlierNames(of: name).map { String(path.dropLast(name.count)) + $0.name }
        }
    }

    /// Returns nil for a file of no target.
    package func labels(of path: String) -> Fields? {
        let paths = Self.spellings(of: path)
        let existing = paths.compactMap { followed[Nearby.realpath($0)] }.first
        let matching = paths.lazy.compactMap { path in targets.first { $0.matches(path) }.map { (name: path, target: $0) } }
        guard let (name, target) = existing ?? matching.first else { return nil }
        return options.labels(of: name, target: target.labels ?? Fields())
    }

    /// Takes any other input for that of the first target.
    ///
    /// - Parameter base: the source's labels, for a source without targets.
    func assumedLabels(of path: String?, base: Fields) -> BackfillLabels {
        var result = BackfillLabels(targets.first?.labels ?? base.withoutInternal)
        if targets.isEmpty || targets.contains(where: { $0.labels != targets[0].labels }) {
            result.problem = "it is none of the source's files, so its labels are not known; name one of them with --label filename=PATH"
        }
        let patterns = targets.flatMap(\.paths).flatMap(Glob.alternatives)
        let onlyPath = patterns.count == 1 && Glob.escaped(patterns[0]) == patterns[0] ? patterns[0] : nil
        if let name = onlyPath ?? path.map(Self.pathBeforeRotation) {
            result.labels = options.labels(of: name, target: result.labels)
        }
        result.isFilenameAssumed = true
        if onlyPath == nil { result.unknown = ["filename"] }
        return result
    }

    private static func pathBeforeRotation(_ path: String) -> String {
        let real = Nearby.realpath(path)
        let name = Rotation.name(real)
        guard Rotation.hasRotatedEnding(name), let earliest = Rotation.earlierNames(of: name).last(where: \.isCertain) else { return real }
        return String(real.dropLast(name.count)) + earliest.name
    }
}
