import AlloySyntax
import LogShipping
import Yams

/// Follows `forward_to` from a source to the `loki.write` components.
final class AlloyRoutes {
    struct Route {
        /// The components on the way.
        var steps: [AlloyBlock] = []
        var write: AlloyBlock
    }

    private let file: AlloyFile
    /// By component, so that each is converted and reported once.
    private var converted: [String: [Node]] = [:]

    init(_ file: AlloyFile) { self.file = file }

    func routes(from block: AlloyBlock, after steps: [AlloyBlock] = []) -> [Route] {
        let path = "\(block.identifier).forward_to"
        return AlloyFile.elements(block["forward_to"]).flatMap { receiver -> [Route] in
            guard let (next, _) = file.component(receiver) else {
                file.unresolved(path, "cannot follow \(AlloyFile.describe(receiver))")
                return []
            }
            if next.name == "loki.write" { return [Route(steps: steps, write: next)] }
            guard steps.count < AlloyFile.chainMax, !steps.contains(where: { $0.identifier == next.identifier }) else {
                file.unresolved(path, "the components form a cycle, or a chain of more than \(AlloyFile.chainMax)")
                return []
            }
            if next["forward_to"] == nil { file.note(next.identifier, "unsupported; it receives no lines") }
            return routes(from: next, after: steps + [next])
        }
    }

    /// logship's stages for a route.
    ///
    /// - Parameter sourceLabels: those that the source adds to every line.
    func stages(of route: Route, sourceLabels: [Node]) -> [Node] {
        var stages = route.steps.flatMap { self.stages(of: $0) }
        // `loki.write` takes the tenant from this label, and sends no label that begins with `__`.
        if (stages.compactMap { $0["relabel"] } + sourceLabels).contains(where: { Self.mentions("__tenant_id__", $0) }) {
            stages.append(YAMLTree.stage("scope", YAMLTree().node))
            stages.append(YAMLTree.stage("tenant", YAMLTree([("label", "__tenant_id__")]).node))
        }
        if (stages + sourceLabels).contains(where: { Self.mentions("__", $0) }) {
            stages.append(YAMLTree.stage("relabel", YAMLTree([("action", "labeldrop"), ("regex", "__.*")]).node))
        }
        return stages
    }

    private static func mentions(_ text: String, _ node: Node) -> Bool {
        if let pairs = node.mapping { return pairs.contains { mentions(text, $0.key) || mentions(text, $0.value) } }
        return node.sequence?.contains { mentions(text, $0) } ?? (node.scalar?.string.firstRange(of: text) != nil)
    }

    private static func readsMetadata(_ block: AlloyBlock) -> Bool {
        block["source_type"] == .string("structured_metadata") || block.blocks.contains(where: readsMetadata)
    }

    private func stages(of block: AlloyBlock) -> [Node] {
        if let stages = converted[block.identifier] { return stages }
        var stages: [Node] = []
        switch block.name {
        case "loki.process":
            file.reportRest(of: block, block.identifier, converted: Set(["forward_to"] + block.blocks.map(\.name)))
            let theirs = AlloyStages(file: file).stages(in: block, block.identifier)
            stages = PromtailStages.convert(theirs, "\(block.identifier).stage", &file.report)
        case "loki.relabel":
            file.reportRest(of: block, block.identifier, converted: ["forward_to", "rule"], ignored: ["max_cache_size"])
            stages = file.rules(of: block).map { YAMLTree.stage("relabel", $0) }
        case "loki.secretfilter":
            file.unresolved(block.identifier, "unsupported; lines would be shipped unmasked, so add a `redact` stage in its place")
        default: file.unresolved(block.identifier, "unsupported; lines would be shipped without it")
        }
        // A component receives the labels, but not what was extracted before it.
        let scope = YAMLTree([("metadata", Self.readsMetadata(block) ? "true" : nil)])
        if !stages.isEmpty { stages.insert(YAMLTree.stage("scope", scope.node), at: 0) }
        converted[block.identifier] = stages
        return stages
    }
}
