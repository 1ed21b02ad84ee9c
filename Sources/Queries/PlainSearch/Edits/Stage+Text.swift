import LogModel
import LogQL

extension LogQuery {
    /// LogQL that keeps its meaning after stages were added or removed, unlike `description`.
    public var text: String {
        stages.isEmpty ? description : "\(streams) \(stages.text(after: nil))"
    }
}

extension [Stage] {
    /// Returns LogQL in which an empty line filter keeps `!= "a"` apart from a name before it.
    func text(after last: Stage?) -> String {
        let texts = zip([last] + map(Optional.some), self).map { (previous, stage) -> String in
            let text = stage.description
            let isComparison = text.hasPrefix("!=") || text.hasPrefix("!~")
            return isComparison && previous?.endsInName == true ? #"|= "" "# + text : text
        }
        return texts.joined(separator: " ")
    }
}

extension Stage {
    /// Directly after such a stage, `!= "text"` would test a label.
    var endsInName: Bool {
        switch self {
        case .drop(let names), .keep(let names): names.last?.matcher == nil
        case .search(let search): search.alternatives.last?.test == .errors
        default: [Stage.autoparse, .outcomes, .fingerprint, .fingerprintVariant].contains(self)
        }
    }
}

extension Matcher {
    /// Its filter. Only `search` can name a field that is a keyword, such as `offset`.
    var stage: Stage {
        let filter = LabelFilter.string(self)
        return name.asLabelName == name ? .labelFilter(filter) : .searching(name, anyOf: [filter])
    }
}
