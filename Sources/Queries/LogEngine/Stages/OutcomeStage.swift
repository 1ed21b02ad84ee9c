import LineReading
import LogModel
import LogQL

/// `outcomes`: keeps the entries that end a request or a job, and sets labels that describe it.
struct OutcomeStage: PipelineStage {
    let effects = StageEffects(
        reads: OutcomeSource.effects.reads, changes: NameSet(OutcomeLabel.all), readsLine: true,
        filters: true)
    private let source: OutcomeSource
    private let resultName: Int32
    private let operationName: Int32
    private let kindName: Int32
    private let secondsName: Int32

    init(names: inout RowNames) {
        source = OutcomeSource(names: &names)
        resultName = names.number(OutcomeLabel.result)
        operationName = names.number(OutcomeLabel.name)
        kindName = names.number(OutcomeLabel.kind)
        secondsName = names.number(OutcomeLabel.seconds)
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        guard let outcome = source.read(&row) else { return false }
        describe(outcome, named: row.outcomes.name, in: &row.labels)
        return true
    }

    private func describe(_ outcome: Outcome, named name: [UInt8], in labels: inout RowLabels) {
        outcome.result.name.withUTF8Buffer { labels.set(resultName, UnsafeRawBufferPointer($0)) }
        outcome.kind.name.withUTF8Buffer { labels.set(kindName, UnsafeRawBufferPointer($0)) }
        if name.isEmpty {
            labels.remove(operationName)
        } else {
            labels.set(operationName, name)
        }
        if let microseconds = outcome.microseconds {
            Self.withSeconds(microseconds.magnitude) { labels.set(secondsName, $0) }
        } else {
            labels.remove(secondsName)
        }
    }

    /// Calls `body` with the seconds as a decimal number without trailing zeros.
    static func withSeconds(_ microseconds: UInt64, _ body: (UnsafeRawBufferPointer) -> Void) {
        withUnsafeTemporaryAllocation(byteCount: 24, alignment: 1) { text in
            var start = text.count
            func prepend(_ byte: UInt8) {
                start -= 1
                text[start] = byte
            }
            var rest = microseconds
            for _ in 0..<6 {
                let digit = UInt8(rest % 10)
                if digit != 0 || start < text.count { prepend(UInt8(ascii: "0") + digit) }
                rest /= 10
            }
            if start < text.count { prepend(UInt8(ascii: ".")) }
            repeat {
                prepend(UInt8(ascii: "0") + UInt8(rest % 10))
                rest /= 10
            } while rest > 0
            body(UnsafeRawBufferPointer(rebasing: text[start...]))
        }
    }
}
