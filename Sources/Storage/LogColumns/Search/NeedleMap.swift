import LogModel
import LogScan
import Synchronization

/// A needle held against the templates of a segment, and hashed as its filters want it: worked out once, then asked by every block. What blocks
/// answered is kept, as they never change.
public final class NeedleMap: Sendable {
    /// How it can lie in the lines of a template, other than inside of one slot.
    enum Way: UInt8 {
        case nowhere
        /// Across the border of a text and slots: ``NeedlePlaces/alignments`` says how.
        case across
        /// Nothing was ruled out.
        case open
        /// Every line holds it.
        case inText
    }

    let needle: LineNeedle
    private let templates: [LineTemplate]
    let places: [NeedlePlaces]
    /// By template.
    let ways: [Way]
    let stamp: NeedleStamp
    /// Bits of its grams in a filter of the largest size.
    let grams: [Int]
    /// Its hash as a whole hexadecimal value; nil: it is none.
    let digits: UInt64?
    /// By block.
    private let verdicts: Mutex<[Verdict]>

    /// What is known of a block.
    enum Verdict: UInt8 {
        case unknown
        /// No line holds the needle: templates and stamps say so, a filter, or the columns that were searched.
        case noneByTemplate, noneByFilter, noneByColumn
        case some, all
    }

    /// - Parameters:
    ///   - blocks: how many the segment has.
    ///   - earlier: the same needle in another segment, which mostly has the same templates.
    init(_ needle: LineNeedle, in templates: [LineTemplate], blocks: Int, reusing earlier: NeedleMap? = nil) {
        verdicts = Mutex(Array(repeating: .unknown, count: blocks))
        self.needle = needle
        let bytes = NeedlePlaces.bytes(of: needle)
        self.templates = templates
        let knownTemplates = earlier?.templates ?? []
        let knownPlaces = earlier?.places ?? []
        var known = HashIndex(capacity: knownTemplates.count)
        for template in knownTemplates { known.add(template.text.hash) }
        places = templates.map { template in
            if let number = known.number(template.text.hash, where: { knownTemplates[$0].text == template.text }) {
                return knownPlaces[number]
            }
            return NeedlePlaces(needle, bytes, template: template.bytes, tokenSlots: template.tokenSlots) {
                template.texts.map { Array($0) }
            }
        }
        ways = places.map { $0.isInText ? .inText : $0.isOpen ? .open : $0.alignments.isEmpty ? .nowhere : .across }
        stamp = NeedleStamp(needle.bytes[...], isFolded: needle.isFolded)
        grams = GramFilter.bits(needle.bytes[...])
        digits = KeyFilter.hash(digits: needle.bytes[...])
    }

    /// An estimate.
    var memoryBytes: Int { 512 + 10 * needle.bytes.count + places.reduce(0) { $0 + 32 + 160 * $1.alignments.count } }

    /// By block.
    var allVerdicts: [Verdict] { verdicts.withLock { $0 } }

    func verdict(of block: Int) -> Verdict { verdicts.withLock { $0[block] } }

    func note(_ verdict: Verdict, of block: Int) { verdicts.withLock { $0[block] = verdict } }
}
