import Yams

/// YAML's merge keys: `<<: *common` and `<<: [*first, *second]`. A mapping's own keys take precedence, then earlier ones in the list.
enum MergeKeys {
    static func resolve(_ node: Node) -> Node {
        switch node {
        case .sequence(var list):
            for index in list.indices { list[index] = resolve(list[index]) }
            return .sequence(list)
        case .mapping(let mapping):
            var (own, inherited) = ([(Node, Node)](), [(Node, Node)]())
            for (key, value) in mapping {
                let value = resolve(value)
                let bases = value.sequence.map(Array.init) ?? [value]
                // An invalid merge stays, and is reported as an unknown key.
                guard key.scalar?.string == "<<", key.scalar?.style == .plain, bases.allSatisfy({ $0.mapping != nil }) else {
                    own.append((key, value))
                    continue
                }
                for case .mapping(let base) in bases { inherited += base.map { ($0.key, $0.value) } }
            }
            var names = Set(own.map { $0.0.scalar?.string })
            let added = inherited.filter { names.insert($0.0.scalar?.string).inserted }
            return .mapping(Node.Mapping(added + own, mapping.tag, mapping.style, mapping.mark))
        default: return node
        }
    }
}
