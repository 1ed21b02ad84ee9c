import AlloySyntax
import LogShipping
import Yams

/// Targets from one origin, and the components that they have passed.
struct AlloyTargets {
    enum Origin {
        /// Their labels.
        case fixed(Node)
        case discovery(AlloyBlock)
    }

    var origin: Origin
    var rules: [Node] = []
    /// The `local.file_match` that has expanded `__path__`.
    var fileMatch: AlloyBlock?

    /// Follows a `targets` argument back to where the targets come from.
    static func resolve(_ expression: AlloyExpression?, _ path: String, in file: AlloyFile, depth: Int = 0) -> [AlloyTargets] {
        AlloyFile.elements(expression).flatMap { element -> [AlloyTargets] in
            if case .object = element { return file.node(element, path).map { [AlloyTargets(origin: .fixed($0))] } ?? [] }
            guard depth < AlloyFile.chainMax, let (block, _) = file.component(element) else {
                file.unresolved(path, "cannot follow \(AlloyFile.describe(element))")
                return []
            }
            return resolve(block, in: file, depth: depth + 1)
        }
    }

    private static func resolve(_ block: AlloyBlock, in file: AlloyFile, depth: Int) -> [AlloyTargets] {
        let name = block.identifier
        switch block.name {
        case "discovery.relabel":
            file.reportRest(of: block, name, converted: ["targets", "rule"])
            var targets = resolve(block["targets"], "\(name).targets", in: file, depth: depth)
            let rules = file.rules(of: block)
            let readsPath = rules.contains { $0["source_labels"]?.sequence?.contains { $0.scalar?.string == "__path__" } == true }
            if readsPath && targets.contains(where: { $0.fileMatch != nil }) {
                file.unresolved(name, "its rules see the glob as `__path__`, not each file; use a `relabel` stage on `filename`")
            }
            for index in targets.indices { targets[index].rules += rules }
            return targets
        case "local.file_match":
            file.reportRest(of: block, name, converted: ["path_targets", "ignore_older_than"], ignored: ["sync_period"])
            var targets = resolve(block["path_targets"], "\(name).path_targets", in: file, depth: depth)
            for index in targets.indices { targets[index].fileMatch = block }
            return targets
        default: return [AlloyTargets(origin: .discovery(block))]
        }
    }
}
