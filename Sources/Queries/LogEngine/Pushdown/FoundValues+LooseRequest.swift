import LineReading
import LogModel
import LogScan

/// The requests of a shape whose format depends on values: `GET /cart 200 12 ms` and
/// `Completed 200 OK in 3ms`. The reader gets a line with valid values, and the slots that it has
/// accepted must always be valid.
extension FoundValues {
    private static let statuses: ClosedRange<Int64> = 100...599
    /// A larger number of hours is no duration.
    private static let durations: ClosedRange<Int64> = 0...200_000
    private static let target = ValueRule(sufficient: nil) { Request.isTarget($0[...]) }

    /// Returns whether the lines have a request; nil if the shape does not show that.
    mutating func readLooseRequest(
        inShape example: UnsafeRawBufferPointer, _ view: inout LineView
    ) -> Bool? {
        if Request.hasNumberAfterString(example) || Request.mayBeIIS(example: example) {
            return nil
        }
        let mayHaveWords = Request.mayHaveWords(example: example)
        guard mayHaveWords || Request.mayHaveResponse(example: example) else { return false }
        let target = Request.targetStart(inExample: example).flatMap { places.firstIndex(of: $0) }
        let found = probe(target: target, pairValue: "200")
        // Only a pair, or Tornado's client, lets other values make a request where these do not.
        let hasOneReading = example.end(of: "=") == nil && example.end(of: " (") == nil
        if found == nil && hasOneReading && !Request.mayHaveResponse(example: example) {
            return false
        }
        // The value of a pair need not have a digit.
        guard let request = found,
            request.format == (mayHaveWords ? .words : .response),
            let other = probe(target: target, pairValue: "x"), other.format == request.format,
            other.status == request.status,
            request.status.count == 1, let status = places.firstIndex(of: request.status.lowerBound)
        else { return nil }
        require(.numbers(Self.statuses, length: 3), of: status, &view)
        if request.format == .response {
            for slot in Request.durations(inExample: example).flatMap(slots(in:)) {
                view.require(.numbers(Self.durations, length: nil), of: slot)
            }
        } else if let target {
            require(.each(Self.target), of: target, &view)
        }
        add(request)
        return true
    }

    /// Returns the request of a line with valid values, with its places in the shape.
    private func probe(target: Int?, pairValue: String) -> Request? {
        var line: [UInt8] = []
        var origins: [Int] = []
        var slot = 0
        var followsSign = false
        for (place, byte) in text.enumerated() {
            if byte == 0 {
                line += (slot == target ? "http" : followsSign ? pairValue : "200").utf8
                slot += 1
            } else {
                line.append(byte)
                followsSign = byte == UInt8(ascii: "=") || followsSign && byte > 0x20
            }
            origins += repeatElement(place, count: line.count - origins.count)
        }
        func inShape(_ range: Range<Int>) -> Range<Int> {
            origins[range.lowerBound]..<origins[range.upperBound - 1] + 1
        }
        guard var request = line.withUnsafeBytes({ Request(text: $0) }) else { return nil }
        guard request.format == .words || request.format == .response else { return request }
        request.status = inShape(request.status)
        request.method = request.method.map(inShape)
        request.target = request.target.map(inShape)
        return request
    }
}
