import LogModel
import LogQL
import LogScan

/// The slots that matter to a `pattern` stage, found by following its literals through a template.
///
/// Most slots cannot hold the literal that is searched for. One that can, such as the request of an access log, is expected to hold certain
/// literals, and storage checks each of its values for that.
///
///     <_> "<_> <path> <_>" <status> <_>    the request "GET /a HTTP/1.1" has two spaces, and no quote before a space
struct PatternSlots: SlotAnalysis {
    private struct Capture {
        /// Nil if the query does not read it.
        var label: String?
        /// What ends it; empty: the end of the line.
        var literal: [UInt8] = []
    }

    private var prefix: [UInt8] = []
    /// Up to the last one that is read.
    private var captures: [Capture] = []
    private let excerpts = TemplateMemo<PatternExcerpt.Expectation, PatternExcerpt>()

    private static let literalBytesMax = 64

    static func canFollow(_ literal: [UInt8]) -> Bool { !literal.contains(0) && literal.count <= literalBytesMax }

    init?(_ text: String, labels: Set<String>) {
        for part in PatternText(parsing: Array(text.utf8)).parts {
            switch part {
            case .capture(let name): captures.append(Capture(label: name.flatMap { labels.contains($0) ? $0 : nil }))
            case .literal(let bytes) where !Self.canFollow(bytes): return nil
            case .literal(let bytes) where captures.isEmpty: prefix = bytes
            case .literal(let bytes): captures[captures.count - 1].literal = bytes
            }
        }
        while let last = captures.last, last.label == nil { captures.removeLast() }
    }

    func fates(in template: [UInt8], _ slots: [SlotBytes], use: ParsedUse?) -> SlotFates? {
        var fates = SlotFates()
        if let differing = zip(template, prefix).first(where: { $0 != $1 }) { return differing.0 == 0 ? nil : fates }
        guard template.count > prefix.count else { return fates }
        let places = template.indices.filter { template[$0] == 0 }
        var (at, next) = (prefix.count, 0)
        // Whether the current capture has begun inside a slot.
        var isBegun = false
        while next < captures.count {
            let capture = captures[next]
            let hit = capture.literal.isEmpty ? nil : template.withUnsafeBytes { Bytes.find(capture.literal, in: $0, from: at) }
            let range = at..<(hit ?? template.count)
            let inside = places.indices.filter { range.contains(places[$0]) }
            if let open = inside.first(where: { Self.mayOverlap(capture.literal, slots[$0], at: places[$0], in: template[at...]) }) {
                if capture.label != nil { fates.keep(inside.prefix { $0 < open }) }
                let before = template[at..<places[open]].reversed().prefix { $0 != 0 }.reversed()
                guard let count = pass(open, slots[open], Array(before), template[(places[open] + 1)...], from: next, &fates) else {
                    return nil
                }
                (at, next, isBegun) = (places[open] + 1, next + count, true)
                continue
            }
            if let label = capture.label, let use, let first = inside.first, !isBegun {
                fates.keep(use.slots(from: first, of: label, value: template[range]))
            } else if capture.label != nil {
                fates.keep(inside)
            }
            guard let hit else { return fates }
            (at, next, isBegun) = (hit + capture.literal.count, next + 1, false)
        }
        fates.span = 0..<at
        return fates
    }

    /// Adds the excerpt of a slot that may hold literals, and returns how many it is expected to hold.
    ///
    /// - Parameters:
    ///   - before: the text of the current capture directly before the slot.
    ///   - rest: the template after the slot.
    private func pass(
        _ slot: Int, _ bytes: SlotBytes, _ before: [UInt8], _ rest: ArraySlice<UInt8>, from first: Int, _ fates: inout SlotFates
    )
        -> Int?
    {
        var literals: [[UInt8]] = []
        for capture in captures[first...] {
            // The first one may begin in the text, as ` "GET ` does.
            let inText =
                literals.isEmpty ? capture.literal.indices.last { before.reversed().starts(with: capture.literal[..<$0].reversed()) } : 0
            let inSlot = capture.literal.dropFirst(inText ?? 0)
            guard !inSlot.isEmpty, inSlot.allSatisfy({ bytes.admits($0) && Self.isUsual($0) }) else { break }
            literals.append(capture.literal)
        }
        let following = captures.dropFirst(first + literals.count).first?.literal ?? []
        let after = rest.prefix { $0 != 0 }
        guard after.count >= following.count - 1 || after.count == rest.count else { return nil }
        let isRead = (first...first + literals.count).map { $0 < captures.count && captures[$0].label != nil }
        let expected = PatternExcerpt.Expectation(
            before: before, after: Array(after.prefix(following.count)), literals: literals, following: following, isRead: isRead)
        var kept = ProjectedTemplate.Slot(slot)
        kept.excerpt = excerpts.value(expected) { PatternExcerpt(expected) }
        fates.coarseSlots.append(slot)
        fates.keep(kept)
        return literals.count
    }

    /// A column does not record which punctuation it has, and a quote in a value is an exception.
    private static func isUsual(_ byte: UInt8) -> Bool { Bytes.isNameByte(byte) || " -.:/".utf8.contains(byte) }

    /// Whether an occurrence of the literal may include the slot, or lie across it where it is empty.
    static func mayOverlap(_ literal: [UInt8], _ slot: SlotBytes, at place: Int, in template: ArraySlice<UInt8>) -> Bool {
        /// Another slot may hold anything.
        func fits(_ part: some Collection<UInt8>, _ text: some Collection<UInt8>) -> Bool {
            guard let differing = zip(part, text).first(where: { $0 != $1 }) else { return text.count >= part.count }
            return differing.1 == 0
        }
        for start in literal.indices where fits(literal[..<start].reversed(), template[..<place].reversed()) {
            let admitted = literal[start...].prefix(while: slot.admits).endIndex
            for end in start...admitted where end > start || slot.mayBeEmpty && start > 0 {
                if fits(literal[end...], template[(place + 1)...]) { return true }
            }
        }
        return false
    }
}
