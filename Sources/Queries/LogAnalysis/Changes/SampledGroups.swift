import LineStages
import LogEngine
import LogModel
import LogQL
import PlainSearch

/// The error groups of sampled lines, folded as the list of errors folds them.
struct SampledGroups {
    /// A variant or a family, as its digits.
    private(set) var keys: [[UInt8]] = []
    /// By side and row: an index into `keys`, or nil.
    private(set) var numbers: [[Int32?]] = []
    private let samples: [LineSample]

    private static let bytesPerGroup = 400

    init(_ samples: [LineSample], _ context: QueryContext) throws(QueryError) {
        self.samples = samples
        try context.reserve(8 * samples.reduce(0) { $0 + $1.rows.count })
        var known = TextNumbers()
        var variantsByService: [String: [(number: Int, variant: String)]] = [:]
        var key: [UInt8] = []
        for sample in samples {
            try context.check()
            var ofRows = [Int32?](repeating: nil, count: sample.rows.count)
            for (index, row) in sample.rows.enumerated() {
                guard let variant = sample.group(of: row)?.variant else { continue }
                key.replaceSubrange(key.indices, with: variant)
                Self.appendService(of: row, in: sample, to: &key)
                let number = key.withUnsafeBytes { known.number($0) }
                ofRows[index] = Int32(number)
                guard number == keys.count else { continue }
                try context.reserve(Self.bytesPerGroup)
                keys.append(Array(variant))
                let service = Self.text(key[variant.count...])
                variantsByService[service, default: []].append((number, Self.text(variant)))
            }
            numbers.append(ofRows)
        }
        for variants in variantsByService.values {
            try context.check()
            let families = ErrorFamily.fold(variants.map(\.variant))
            for (number, variant) in variants {
                if let family = families[variant] { keys[number] = Array(family.description.utf8) }
            }
        }
    }

    /// Names a change after the group of one row, and sets the stages that select that group.
    func describe(_ change: inout LineChange, side: Int, row index: Int) {
        let sample = samples[side]
        let row = sample.rows[index]
        guard let group = sample.group(of: row), let number = numbers[side][index] else { return }
        let key = Self.text(keys[Int(number)])
        let fingerprint = ErrorFamily(key) == nil ? Self.text(group.fingerprint) : ""
        var service: [UInt8] = []
        Self.appendService(of: row, in: sample, to: &service)
        change.headline = sample.withText(row) { Self.text($0) }
        change.place = group.place.isEmpty ? nil : Self.text(group.place)
        change.errorTerm =
            ErrorTerm(fingerprint: fingerprint, variant: key, service: Self.text(service)).text
        change.stages = Stage.selectingErrors(fingerprint: "", variant: key).map(\.description)
    }

    private static func appendService(
        of row: LineSample.Row, in sample: LineSample, to bytes: inout [UInt8]
    ) {
        sample.forEachLabel(of: row) { category, name, value in
            if category == .stream && name.elementsEqual(ErrorLabel.service.utf8) { bytes += value }
        }
    }

    private static func text(_ bytes: some Collection<UInt8>) -> String {
        String(decoding: bytes, as: UTF8.self)
    }
}
