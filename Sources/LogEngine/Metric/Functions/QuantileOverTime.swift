extension RangeFunction {
    static let quantileOverTime = RangeFunction(
        ofSamples: .windows { (samples, rank, result) throws(QueryError) in try samples.quantiles(rank, &result) }, remainder: .near)
}

extension SampleWindows {
    /// Windows that hold a sample, up to which each window is sorted on its own.
    private static let sortedWindowsMax: Int64 = 4

    /// Ranks are looked up in a tree of counts: a sample costs the logarithm of their number, however long the window.
    fileprivate func quantiles(_ rank: Double, _ result: inout StepSeries) throws(QueryError) {
        if weights.isEmpty && range / grid.step <= Self.sortedWindowsMax { return sortedQuantiles(rank, &result) }
        let values = values
        let byValue = try context.order(of: values) { WindowRanks.isBefore($0, $1) }
        var places = [Int32](repeating: 0, count: values.count)
        for (place, index) in byValue.enumerated() { places[index] = Int32(truncatingIfNeeded: place) }
        var ranks = WindowRanks(sorted: byValue.map { values[$0] })
        var held = 0..<0
        eachWindow { point, window in
            for index in held.lowerBound..<min(window.lowerBound, held.upperBound) { ranks.add(-weight(index), at: Int(places[index])) }
            for index in max(held.upperBound, window.lowerBound)..<window.upperBound { ranks.add(weight(index), at: Int(places[index])) }
            held = window
            result[point] = Self.quantile(rank, count: ranks.total) { ranks.value($0) }
        }
    }

    /// Where windows hardly overlap, sorting each costs less than the tree.
    private func sortedQuantiles(_ rank: Double, _ result: inout StepSeries) {
        var window: [Double] = []
        eachWindow { point, rows in
            window.removeAll(keepingCapacity: true)
            window.append(contentsOf: values[rows])
            window.sort { WindowRanks.isBefore($0, $1) }
            result[point] = Self.quantile(rank, count: window.count) { window[$0] }
        }
    }

    private func weight(_ index: Int) -> Int { weights.isEmpty ? 1 : weights[index] }

    /// Between the two values nearest to the rank, in proportion.
    static func quantile(_ rank: Double, count: Int, _ value: (Int) -> Double) -> Double {
        if rank.isNaN || count == 0 { return .nan }
        if rank < 0 { return -.infinity }
        if rank > 1 { return .infinity }
        let position = rank * Double(count - 1)
        let lower = Int(position)
        let upper = min(lower + 1, count - 1)
        let share = position - Double(lower)
        return value(lower) * (1 - share) + value(upper) * share
    }
}
