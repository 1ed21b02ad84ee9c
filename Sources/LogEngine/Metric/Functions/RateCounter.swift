extension RangeFunction {
    static let rateCounter = RangeFunction(
        ofSamples: .windows { samples, _, result in samples.counterRates(&result) }, dependsOnOrder: true)
}

extension SampleWindows {
    /// As Prometheus' `rate()`: resets are added up, and the rise is extrapolated to the ends of the window where samples come near
    /// them (prometheus.io, "rate()").
    fileprivate func counterRates(_ result: inout StepSeries) {
        var resets = [0.0]
        for index in values.indices.dropFirst() {
            resets.append(resets[index - 1] + (values[index] < values[index - 1] ? values[index - 1] : 0))
        }
        let seconds = Double(range) / 1e9
        eachWindow { point, window in
            let (first, last) = (window.lowerBound, window.upperBound - 1)
            guard last > first else {
                result[point] = 0
                return
            }
            let rise = values[last] - values[first] + resets[last] - resets[first]
            var toStart = Double(times[first] &- grid.time(point) &+ range) / 1e9
            let toEnd = Double(grid.time(point) - times[last]) / 1e9
            let sampled = Double(times[last] - times[first]) / 1e9
            let average = sampled / Double(window.count - 1)
            if toStart >= average * 1.1 { toStart = average / 2 }
            // A counter does not reach back beyond zero.
            if rise > 0 && values[first] >= 0 { toStart = min(toStart, sampled * (values[first] / rise)) }
            var covered = sampled + toStart
            covered += toEnd < average * 1.1 ? toEnd : average / 2
            result[point] = rise * (covered / sampled) / seconds
        }
    }
}
