import LogModel
import LogScan

/// Groups the streams of a scan by which of the query's label names they have, and which tests of stream labels they pass.
///
/// Each class of a block is read on its own, so that a stream label with the name of a field costs only its own streams the pushdown.
struct StreamClasses {
    /// Bounds how often a block is read. The last class takes all further streams.
    private static let classesMax = 4

    /// By class, the request with the labels that its streams may have; never empty.
    let requests: [ScanRequest]
    /// The request with the labels that all classes have.
    let common: ScanRequest
    /// By stream; empty if there is only one class.
    private var numbers: [UInt8] = []

    /// What is known of the streams of a class. Names and tests are bits, of which those after the 63rd share one.
    private struct Traits: Equatable {
        var names: UInt64 = 0
        var mayPass: UInt64 = 0
        var mayFail: UInt64 = 0

        static func bit(_ index: Int) -> UInt64 { 1 << UInt64(min(index, UInt64.bitWidth - 1)) }

        mutating func formUnion(_ other: Traits) {
            names |= other.names
            mayPass |= other.mayPass
            mayFail |= other.mayFail
        }

        /// Nil unless all streams have the same.
        func verdict(ofTest index: Int) -> Bool? { (mayPass ^ mayFail) & Self.bit(index) == 0 ? nil : mayPass & Self.bit(index) != 0 }
    }

    init(_ request: ScanRequest, _ hints: ScanHints, streams: StreamList) {
        let names = Array(request.hidableNames(hints))
        /// A label that a layer above adds is not in these streams.
        func streamTest(_ test: RowTest) -> (any LabelPredicate)? {
            test.label.flatMap { $0.origin.place == .stream && !request.streamLabels.contains($0.origin.name) ? $0 : nil }
        }
        let tests = request.predicate.leaves.compactMap(streamTest)
        func bound(_ traits: Traits) -> ScanRequest {
            var request = request
            request.streamLabels.formUnion(names.indices.filter { traits.names & Traits.bit($0) != 0 }.map { names[$0] })
            if tests.isEmpty { return request }
            request.streamLabels.formUnion(tests.indices.filter { traits.verdict(ofTest: $0) == nil }.map { tests[$0].origin.name })
            var index = 0
            request.predicate = request.predicate.given { test in
                guard streamTest(test) != nil else { return nil }
                defer { index += 1 }
                return traits.verdict(ofTest: index)
            }
            return request
        }
        var (classes, numbers) = ([Traits](), [UInt8]())
        if !names.isEmpty || !tests.isEmpty {
            for stream in streams {
                let traits = Self.traits(of: stream, names, tests)
                let number = classes.firstIndex(of: traits) ?? min(classes.count, Self.classesMax - 1)
                if number == classes.count { classes.append(traits) } else { classes[number].formUnion(traits) }
                numbers.append(UInt8(number))
            }
        }
        if classes.isEmpty { classes = [Traits()] }
        common = bound(Traits(names: classes.reduce(UInt64.max) { $0 & $1.names }))
        requests = classes.map(bound)
        if classes.count > 1 { self.numbers = numbers }
    }

    private static func traits(of stream: Labels, _ names: [String], _ tests: [any LabelPredicate]) -> Traits {
        var traits = Traits()
        for (index, name) in names.enumerated() where stream.has(name) { traits.names |= Traits.bit(index) }
        for (index, test) in tests.enumerated() {
            let value = stream[test.origin.name].map { Array($0.utf8) }
            let verdict = value?.withUnsafeBytes { test.verdict(ofLabel: $0) } ?? test.verdict(ofLabel: nil)
            if verdict != .fails { traits.mayPass |= Traits.bit(index) }
            if verdict != .passes { traits.mayFail |= Traits.bit(index) }
        }
        return traits
    }

    /// Returns the class of a stream of the scan.
    func number(of stream: Int) -> Int { numbers.isEmpty ? 0 : Int(numbers[stream]) }
}
