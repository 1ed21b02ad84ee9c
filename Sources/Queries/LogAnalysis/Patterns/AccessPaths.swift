import LogEngine
import LogModel

/// Finds the segments of access log paths that are variable although they look like words, such as user names and article titles.
enum AccessPaths {
    /// A directory with more rare children than this has a variable in their place.
    private static let rareChildrenMax = 20
    /// A child is rare if it has less than this part of its directory's lines.
    private static let rareShare = 0.02
    private static let depthMax = 8
    private static let slash = UInt8(ascii: "/")
    private static let segmentEnds = Array("/ \t\"".utf8)

    /// Returns the masks in the same order, with such segments replaced. Only those of ``AccessMask`` change.
    ///
    /// - Parameter lines: the number of lines of each mask.
    static func grouping(_ masks: ByteTexts, lines: [Int], _ context: QueryContext) throws(QueryError) -> ByteTexts {
        let numbers = (0..<masks.count).filter { masks.bytes[masks.range($0)].first == AccessMask.marker }
        guard numbers.count > rareChildrenMax else { return masks }
        var texts = (0..<masks.count).map { masks.bytes[masks.range($0)] }
        for depth in 0..<depthMax {
            try context.check()
            let segments = numbers.compactMap { number in segment(depth, of: texts[number]).map { (mask: number, range: $0) } }
            // A directory is all of the mask before the segment.
            let directories = Dictionary(grouping: segments) { texts[$0.mask][..<$0.range.lowerBound] }
            for children in directories.values where children.count > rareChildrenMax {
                var counts: [ArraySlice<UInt8>: Int] = [:]
                for child in children { counts[texts[child.mask][child.range], default: 0] += lines[child.mask] }
                let frequentMin = max(2, Int(rareShare * Double(counts.values.reduce(0, +))))
                guard counts.values.count(where: { $0 < frequentMin }) > rareChildrenMax else { continue }
                for child in children where counts[texts[child.mask][child.range], default: 0] < frequentMin {
                    texts[child.mask].replaceSubrange(child.range, with: [LineMask.variable])
                }
            }
        }
        var grouped = ByteTexts()
        for text in texts { grouped.append(text) }
        return grouped
    }

    /// The text after the slash with this number, if there is any.
    private static func segment(_ depth: Int, of mask: ArraySlice<UInt8>) -> Range<Int>? {
        var start = mask.startIndex
        for _ in 0...depth {
            guard let next = mask[start...].firstIndex(of: slash) else { return nil }
            start = next + 1
        }
        let end = mask[start...].firstIndex(where: segmentEnds.contains) ?? mask.endIndex
        return end > start ? start..<end : nil
    }
}
