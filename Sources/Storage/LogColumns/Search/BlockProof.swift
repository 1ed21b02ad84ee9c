import LogModel
import LogScan

/// Decides from a block's index what its lines cannot hold. Whatever it cannot rule out it takes for possible.
public struct BlockProof {
    let index: BlockIndex
    let filters: (any SkipFilters)?
    let map: (LineNeedle) -> NeedleMap
    /// Of the block in its segment; nil: what is found out is not kept.
    var number: Int?

    /// Why a condition takes out every row; nil: it may leave some.
    public func ruledOut(by conditions: [LineCondition]) -> BlockSkips.Reason? {
        Self.ruledOut(by: RowPredicate(conditions), cachedVerdict)
    }

    func cachedVerdict(_ needle: LineNeedle) -> NeedleMap.Verdict {
        if filters?.mayHaveMarkers(of: needle) == false { return .noneByFilter }
        let map = map(needle)
        guard let number else { return verdict(map) }
        let known = map.verdict(of: number)
        if known != .unknown { return known }
        let found = verdict(map)
        map.note(found, of: number)
        return found
    }

    /// - Parameter templates: those of the segment.
    func mayHaveBackslash(_ templates: [LineTemplate]) -> Bool {
        index.columns.contains { $0.stamp.classes.contains(.backslash) }
            || index.templates.contains { templates[$0.number].bytes.contains(UInt8(ascii: "\\")) }
    }

    /// - Parameter verdict: what is known of a needle in the block.
    static func ruledOut(by predicate: RowPredicate, _ verdict: (LineNeedle) -> NeedleMap.Verdict) -> BlockSkips.Reason? {
        var reason = BlockSkips.Reason.template
        let found = predicate.evaluate(among: OneBlock()) { test, block in
            guard case .line(let factors, let isExact) = test else { return Matches(atMost: block) }
            return matches(factors, isExact: isExact, &reason, verdict)
        }
        return found.possible.isEmpty ? reason : nil
    }

    /// The block is certain if all its rows pass.
    static func matches(
        _ factors: LineFactors, isExact: Bool, _ reason: inout BlockSkips.Reason, _ verdict: (LineNeedle) -> NeedleMap.Verdict
    )
        -> Matches<OneBlock>
    {
        let found = factors.evaluate(among: OneBlock()) { needle -> Matches<OneBlock> in
            switch verdict(needle) {
            case .all: return Matches(exactly: OneBlock())
            case .some, .unknown: return Matches(atMost: OneBlock())
            case .noneByTemplate: break
            case .noneByFilter: reason = .filter
            case .noneByColumn: reason = .column
            }
            return Matches(exactly: OneBlock(isEmpty: true))
        }
        return isExact ? found : Matches(atMost: found.possible)
    }

    private func verdict(_ map: NeedleMap) -> NeedleMap.Verdict {
        var (isEverywhere, isSomewhere, liesAcross) = (true, false, false)
        for template in index.templates {
            let way = map.ways[template.number]
            if way != .inText { isEverywhere = false }
            if way == .inText || way == .open { isSomewhere = true }
            if way == .across { liesAcross = true }
        }
        if isEverywhere { return .all }
        if isSomewhere { return .some }
        let look = PieceProof(map, index, filters: filters)
        if index.columns.indices.contains(where: { look.admits(index.columns[$0].stamp) && look.mayHold(index.columns[$0]) }) {
            return .some
        }
        if liesAcross {
            for template in index.templates
            where map.places[template.number].alignments.contains(where: { isPossible($0, template, look) }) { return .some }
        }
        return look.usedFilter ? .noneByFilter : .noneByTemplate
    }

    /// Whether rows of this template can hold the needle across texts and slots.
    func isPossible(_ alignment: [NeedlePlaces.Piece], _ template: BlockIndex.Template, _ look: PieceProof) -> Bool {
        guard alignment.allSatisfy({ look.admits(index.columns[template.columns[$0.slot]].stamp, $0) }) else { return false }
        return alignment.allSatisfy { piece in
            look.mayHold(index.columns[template.columns[piece.slot]], look.needle.bytes[piece.range], isWhole: piece.isWhole)
        }
    }
}
