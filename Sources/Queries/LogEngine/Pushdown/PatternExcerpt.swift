import CShims
import LogScan

/// Accepts a value in which exactly the expected literals of a `pattern` end, and in which the following one does not begin. It replaces
/// the parts between them that are not read with a filler.
///
/// All workers call it for every value, so its texts are in unmanaged memory: they would contend for the reference counts of arrays.
final class PatternExcerpt: SlotExcerpt, @unchecked Sendable {
    // Sendable: nothing is written after `init`.
    struct Expectation: Hashable {
        /// The text of the template around the slot.
        var before: [UInt8]
        var after: [UInt8]
        var literals: [[UInt8]]
        var following: [UInt8]
        /// For each part of a value before, between and after the literals.
        var isRead: [Bool]
    }

    private struct Part {
        var isRead: Bool
        /// What ends it; empty: the end of the value.
        var literal: UnsafeRawBufferPointer
    }

    private static let filler = UInt8(ascii: "0")

    let mayReject = true
    private let before: UnsafeRawBufferPointer
    private let after: UnsafeRawBufferPointer
    private let following: UnsafeRawBufferPointer
    private let parts: UnsafeMutableBufferPointer<Part>

    init(_ expected: Expectation) {
        before = Self.copy(expected.before)
        after = Self.copy(expected.after)
        following = Self.copy(expected.following)
        // Unless an occurrence of a literal can include the filler, each is found where it was.
        let keepsAll = (expected.literals + [expected.following]).joined().contains(Self.filler)
        parts = .allocate(capacity: expected.isRead.count)
        let all = zip(expected.isRead, expected.literals + [[]]).map { Part(isRead: $0 || keepsAll, literal: Self.copy($1)) }
        _ = parts.initialize(fromContentsOf: all)
    }

    deinit {
        for text in parts.map(\.literal) + [before, after, following] { text.deallocate() }
        parts.deallocate()
    }

    private static func copy(_ bytes: [UInt8]) -> UnsafeRawBufferPointer {
        let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: bytes.count, alignment: 1)
        copy.copyBytes(from: bytes)
        return UnsafeRawBufferPointer(copy)
    }

    func write(_ value: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int? {
        if before.isEmpty && after.isEmpty { return write(value.indices, of: value, to: output) }
        return withUnsafeTemporaryAllocation(byteCount: before.count + value.count + after.count, alignment: 1) { text in
            var end = 0
            text.append(before[...], at: &end)
            text.append(value[...], at: &end)
            text.append(after[...], at: &end)
            return write(before.count..<before.count + value.count, of: UnsafeRawBufferPointer(rebasing: text[..<end]), to: output)
        }
    }

    /// - Parameter text: the value between the texts around its slot.
    private func write(_ value: Range<Int>, of text: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int? {
        func find(_ literal: UnsafeRawBufferPointer, from start: Int) -> Int {
            shim_find(text.baseAddress, text.count, start, literal.baseAddress, literal.count)
        }
        var at = 0
        var end = 0
        for part in parts {
            if part.literal.isEmpty && !following.isEmpty && (0..<value.upperBound).contains(find(following, from: at)) { return nil }
            let hit = part.literal.isEmpty ? value.upperBound : find(part.literal, from: at)
            guard hit >= 0, hit + part.literal.count <= value.upperBound else { return nil }
            let capture = (at..<hit).clamped(to: value)
            at = hit + part.literal.count
            if part.isRead {
                output.append(text[capture], at: &end)
            } else if !capture.isEmpty {
                output[end] = Self.filler
                end += 1
            }
            output.append(text[(hit..<at).clamped(to: value)], at: &end)
        }
        return end
    }
}
