import ChangeStatistics
import Glibc
import LogModel

/// A numeric field that has shifted becomes a fact such as `took_ms > 38`, which is then tested like any other.
extension LineFacts {
    /// The values of one name.
    private struct Distribution {
        /// By slice; the last is of the lines that are compared.
        var values = [[(value: Double, weight: Float)]](repeating: [], count: LineFacts.slices + 1)
        var others = 0
        var example = Fact(name: 0, kind: .field)
    }

    /// A quantile must have moved by this factor.
    private static let shiftMin = 1.5
    /// Whole numbers from this size on are IDs, unless their name says that they are measured.
    private static let identifierMin = 100_000.0

    mutating func addNumberShifts() {
        var comparisons: [Int32: (fact: Int32, threshold: Double, isAbove: Bool)] = [:]
        for (name, distribution) in distributions() {
            let sorted = distribution.values.map { $0.sorted { $0.value < $1.value } }
            let (lines, slices) = (sorted[Self.slices], sorted[..<Self.slices].filter { $0.count >= 5 })
            let base = slices.joined().sorted { $0.value < $1.value }
            guard base.count >= 20, distribution.others * 10 < base.count + lines.count else { continue }
            let example = distribution.example
            let hasFractions = base.contains { $0.value != $0.value.rounded() }
            if hasFractions || example.isDuration || FieldRole(name: self.name(name)) == .measurement {
                measurements.insert(name)
            } else if Self.quantile(0.5, base) >= Self.identifierMin {
                continue
            }
            numericNames += 1
            guard lines.count >= 20, !Self.isCounter(slices), let (threshold, isAbove) = Self.threshold(lines, slices) else { continue }
            let text = (isAbove ? "> " : "< ") + Self.decimal(threshold) + (example.isDuration ? "s" : "")
            let fact = addComparison(text, of: name, needsJSON: example.needsJSON, needsLogfmt: example.needsLogfmt)
            quantiles[fact] = ([0.5, 0.99].map { Self.quantile($0, lines) }, [0.5, 0.99].map { Self.quantile($0, base) })
            comparisons[name] = (fact, threshold, isAbove)
        }
        if comparisons.isEmpty { return }
        extendRows { fact, add in
            guard !fact.number.isNaN, let (added, threshold, isAbove) = comparisons[fact.name] else { return }
            if isAbove ? fact.number > threshold : fact.number < threshold { add(added) }
        }
    }

    /// Of the names that have many different numbers.
    private func distributions() -> [(Int32, Distribution)] {
        var counts: [Int32: Int] = [:]
        for fact in facts where !fact.number.isNaN && fact.kind != .label { counts[fact.name, default: 0] += 1 }
        let names = counts.filter { number, count in
            count >= 10 && [.measurement, .unknown].contains(FieldRole(name: name(number)))
        }.keys.sorted().prefix(100)
        var places = [Int](repeating: -1, count: Int(names.last ?? 0) + 1)
        for (place, name) in names.enumerated() { places[Int(name)] = place }
        var found = names.map { _ in Distribution() }
        for row in rows {
            for number in facts(of: row) {
                let fact = facts[Int(number)]
                guard fact.kind != .pattern, fact.name < places.count, case let place = places[Int(fact.name)], place >= 0 else { continue }
                guard !fact.number.isNaN else {
                    found[place].others += 1
                    continue
                }
                found[place].values[Int(row.slice)].append((fact.number, row.weight))
                if fact.needsJSON { found[place].example.needsJSON = true }
                if fact.needsLogfmt { found[place].example.needsLogfmt = true }
                if fact.isDuration { found[place].example.isDuration = true }
            }
        }
        return Array(zip(names, found))
    }

    private typealias Values = [(value: Double, weight: Float)]

    private static func quantile(_ share: Double, _ sorted: Values) -> Double {
        var left = share * sorted.reduce(0) { $0 + Double($1.weight) }
        for (value, weight) in sorted {
            left -= Double(weight)
            if left <= 0 { return value }
        }
        return sorted.last?.value ?? 0
    }

    /// Timestamps and sequence numbers grow all the time.
    private static func isCounter(_ slices: [Values]) -> Bool {
        2 * zip(slices, slices.dropFirst()).count { quantile(0.5, $0) < quantile(0.1, $1) } >= max(1, slices.count - 1)
    }

    /// A quantile of a quiet slice, from which the same quantile of the lines has moved away.
    private static func threshold(_ lines: Values, _ slices: [Values]) -> (Double, isAbove: Bool)? {
        for share in [0.9, 0.99, 0.1] {
            let usual = slices.map { quantile(share, $0) }.sorted { share > 0.5 ? $0 < $1 : $0 > $1 }[slices.count / 3]
            let now = quantile(share, lines)
            guard share > 0.5 ? now > shiftMin * usual : now * shiftMin < usual else { continue }
            guard usual > 0 else { return (0, true) }
            // Two significant digits.
            let unit = pow(10, floor(log10(usual)) - 1)
            return (Double(decimal((usual / unit).rounded() * unit)) ?? usual, share > 0.5)
        }
        return nil
    }

    /// Without an exponent, which a duration cannot have.
    private static func decimal(_ value: Double) -> String {
        guard value < 1e9 else { return value < 1e18 ? "\(Int64(value))" : "\(value)" }
        let (whole, fraction) = Int64((value * 1e9).rounded()).quotientAndRemainder(dividingBy: 1_000_000_000)
        let digits = "\(fraction + 1_000_000_000)".dropFirst().reversed().drop { $0 == "0" }.reversed()
        return "\(whole)" + (digits.isEmpty ? "" : "." + String(digits))
    }
}
