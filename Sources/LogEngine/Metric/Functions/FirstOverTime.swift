extension RangeFunction {
    static let firstOverTime = RangeFunction(
        ofSamples: .windows { samples, _, result in
            samples.eachWindow { point, window in result[point] = samples.values[window.lowerBound] }
        }, dependsOnOrder: true)
}
