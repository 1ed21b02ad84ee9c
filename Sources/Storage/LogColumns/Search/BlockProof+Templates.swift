import LogScan

/// Verdicts on all rows of a template, which let a query count them without reading the block.
extension BlockProof {
    /// Returns for each template whether its rows pass; nil if that depends on values.
    ///
    /// - Parameter metadataMayHold: whether a metadata value of the block may hold the factors.
    public func templates(
        passing predicate: RowPredicate, metadataMayHold: (LineFactors) throws -> Bool
    ) throws -> [Bool]? {
        let all = RowBits(all: index.templates.count)
        let found = try predicate.evaluate(among: all) { test, places in
            switch test {
            case .line(let factors, let isExact):
                let found = factors.evaluate(among: places) {
                    templates(holding: $0, among: places)
                }
                return isExact ? found : Matches(atMost: found.possible)
            case .metadataValue(let factors):
                return Matches(atMost: try metadataMayHold(factors) ? places : all.without(all))
            case .label, .dynamic, .literals, .stages: return Matches(atMost: places)
            }
        }
        return found.undecided.isEmpty ? index.templates.indices.map { found.certain[$0] } : nil
    }

    private func templates(holding needle: LineNeedle, among places: RowBits) -> Matches<RowBits> {
        var found = Matches(exactly: RowBits(none: places.count))
        switch cachedVerdict(needle) {
        case .noneByTemplate, .noneByFilter, .noneByColumn: return found
        case .all: return Matches(exactly: places)
        case .some, .unknown: break
        }
        let map = map(needle)
        let look = PieceProof(map, index, filters: filters)
        let mayHold = index.columns.map(look.mayHold)
        found.certain = places.filter { map.ways[index.templates[$0].number] == .inText }
        found.possible = places.filter { place in
            let template = index.templates[place]
            switch map.ways[template.number] {
            case .inText, .open: return true
            case .nowhere, .across:
                return template.columns.contains { mayHold[$0] }
                    || map.places[template.number].alignments.contains {
                        isPossible($0, template, look)
                    }
            }
        }
        return found
    }
}
