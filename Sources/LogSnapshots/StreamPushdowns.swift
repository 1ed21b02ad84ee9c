import LogModel
import LogScan

/// The pushdowns that apply to each stream of a scan.
///
/// A stream label hides a parsed field or metadata of the same name, so storage cannot decide a filter on that name for such a stream. Streams
/// that hide the same names form a class, and each class of a block is read on its own: the other streams keep their pushdowns.
struct StreamPushdowns {
    struct Pushdown {
        var request: ScanRequest
        var leeway: ScanLeeway
        /// The filtered names that its streams have as labels.
        var hidden: Set<String>
    }

    /// Bounds how often a block is read. The last class takes all further streams.
    private static let classesMax = 4

    /// By class; never empty.
    private(set) var classes: [Pushdown] = []
    /// Has every pushdown that applies to some stream.
    let widest: Pushdown
    /// By stream; empty if there is only one class.
    private var numbers: [UInt8] = []

    init(_ request: ScanRequest, _ leeway: ScanLeeway, streams: StreamList) {
        let filtered = request.valueFilters.flatMap(\.labels) + request.metadataFilters.map(\.name)
        let tested = request.stageTest?.labels ?? []
        let names = Array(Set(filtered + tested + (leeway.measured.map { [$0] } ?? []) + request.lineSources))
        /// A set of names is a mask, in which those after the 63rd share a bit.
        func bit(_ index: Int) -> UInt64 { 1 << UInt64(min(index, UInt64.bitWidth - 1)) }
        func pushdown(hiding mask: UInt64) -> Pushdown {
            let hidden = Set(names.indices.filter { mask & bit($0) != 0 }.map { names[$0] })
            var made = Pushdown(request: request, leeway: leeway, hidden: hidden)
            made.request.valueFilters.removeAll { $0.labels.contains(where: hidden.contains) }
            made.request.metadataFilters.removeAll { hidden.contains($0.name) }
            if let measured = leeway.measured, hidden.contains(measured) { made.leeway.measured = nil }
            if request.lineSources.contains(where: hidden.contains) { (made.request.valueFilters, made.leeway.measured) = ([], nil) }
            if tested.contains(where: hidden.contains) { made.request.stageTest = nil }
            return made
        }
        var (masks, numbers) = ([UInt64](), [UInt8]())
        if !names.isEmpty {
            for stream in streams {
                let mask = names.indices.reduce(UInt64(0)) { stream.has(names[$1]) ? $0 | bit($1) : $0 }
                let number = masks.firstIndex(of: mask) ?? min(masks.count, Self.classesMax - 1)
                if number == masks.count { masks.append(mask) } else { masks[number] |= mask }
                numbers.append(UInt8(number))
            }
        }
        if masks.isEmpty { masks = [0] }
        widest = pushdown(hiding: masks.reduce(.max, &))
        classes = masks.map(pushdown)
        if masks.count > 1 { self.numbers = numbers }
    }

    /// Returns the class of a stream of the scan.
    func number(of stream: Int) -> Int { numbers.isEmpty ? 0 : Int(numbers[stream]) }
}
