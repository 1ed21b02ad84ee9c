extension RangeFunction {
    static let lastOverTime = RangeFunction(
        ofSamples: .windows { samples, _, result in
            samples.eachWindow { point, window in result[point] = samples.values[window.upperBound - 1] }
        }, dependsOnOrder: true)
}
