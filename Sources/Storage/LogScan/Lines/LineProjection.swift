/// Writes shorter lines, of which a parser makes all the labels that a query reads, and no others: what nobody asks for is not put together.
public protocol LineProjection: Sendable {
    /// How lines of this template are written; nil: as they are.
    ///
    /// - Parameter slots: what each of them holds in the block at hand.
    func projected(_ template: TemplateText, slots: () -> [SlotBytes]) -> ProjectedTemplate?

    /// For JSON lines without a template: whether the value at each path matters.
    func uses(of paths: KeyPaths) -> [KeyUse]

    /// The stages make of a line without them what they make of an empty one; nil: none are known.
    var cues: FieldCues? { get }

    /// It takes the place of the cues for shapes.
    var shapes: (any ShapeReader)? { get }
}

/// A template with some of the slots of another. It is a class, because each block takes a reference for each of its templates.
public final class ProjectedTemplate: Sendable {
    /// A slot that is written, and what becomes of its value.
    public struct Slot: Sendable {
        /// Its number in the template as it was.
        public var number: Int
        /// Whether rows that differ in it need lines of their own. Otherwise only `conjuncts`, `key` and `operand` read it.
        public var isDistinguishing: Bool
        /// The positions of the conjuncts of the request's predicate that read it.
        public var conjuncts: [Int]
        /// The position in ``LabelColumns/keys`` of the label that it is a part of, and how many consecutive slots that label has.
        public var key: (position: Int, slotCount: Int)?
        /// The position in ``LabelColumns/operands`` of the label whose only slot it is.
        public var operand: Int?
        /// The text of that label before and after the slot.
        public var before: [UInt8] = []
        public var behind: [UInt8] = []
        /// Set if the query reads only a part of its values.
        public var excerpt: (any SlotExcerpt)?

        /// A value that passes these conjuncts, where nothing else looks at it: it may be written for all that do.
        public var standIn: [UInt8]?

        public init(_ number: Int, isDistinguishing: Bool = true, conjuncts: [Int] = []) {
            self.number = number
            self.isDistinguishing = isDistinguishing
            self.conjuncts = conjuncts
        }
    }

    /// With a zero byte for each slot.
    public let text: [UInt8]
    public let slots: [Slot]
    /// By the slots there were; where one does not hold, lines stay as they are.
    public let rules: [SlotRule]
    /// Lines stay as they are if one of them holds these.
    public let unless: LineFactors?
    /// The numbers of the slots of which the query reads only parts. Where a column stores parts separately, storage makes each a slot
    /// and asks again.
    public let coarseSlots: [Int]
    /// The same with the stand-ins in their slots; none where no slot has one.
    public let withStandIns: [ProjectedTemplate]

    /// - Parameter texts: around the slots, one more than there are slots; without zero bytes.
    public init(texts: [[UInt8]], slots: [Slot], rules: [SlotRule], unless: LineFactors? = nil, coarseSlots: [Int] = []) {
        self.coarseSlots = coarseSlots
        (text, self.slots, self.rules, self.unless) = (Array(texts.joined(separator: [0])), slots, rules.withoutTrailingDefaults, unless)
        if slots.allSatisfy({ $0.standIn == nil }) {
            withStandIns = []
            return
        }
        var fewer = [texts[0]]
        for (slot, text) in zip(slots, texts.dropFirst()) {
            if let standIn = slot.standIn { fewer[fewer.count - 1] += standIn + text } else { fewer.append(text) }
        }
        let written = slots.filter { $0.standIn == nil }
        withStandIns = [ProjectedTemplate(texts: fewer, slots: written, rules: rules, coarseSlots: coarseSlots)]
    }

    /// The same text with a byte in place of one of its slots, only for rendering.
    public func replacing(slotAt index: Int, with byte: UInt8) -> ProjectedTemplate {
        var text = text
        var others = slots
        var place = -1
        for _ in 0...index { place = text[(place + 1)...].firstIndex(of: 0) ?? place }
        text[place] = byte
        others.remove(at: index)
        return ProjectedTemplate(text: text, slots: others)
    }

    /// Only for rendering.
    public init(text: [UInt8], slots: [Slot]) {
        self.text = text
        self.slots = slots
        rules = []
        unless = nil
        coarseSlots = []
        withStandIns = []
    }
}
