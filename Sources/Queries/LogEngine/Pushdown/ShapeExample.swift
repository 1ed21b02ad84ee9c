import LineReading
import LogModel
import LogScan
import Synchronization

/// One line of a shape, which stands for all (docs/decisions/0108-shapes.md).
enum ShapeExample {
    private static let bell: UInt8 = 0x07
    private static let controlIntroducer: [UInt8] = [0xC2, 0x9B]
    /// Under these keys, a string may hold a line or an object.
    private static let nestingKeys = [#""msg""#, #"essage""#, #""MESSAGE""#, #""log""#].map {
        Array($0.utf8)
    }

    /// Returns the shape as ``AutoParser`` reads it; nil if a control sequence may reach into a slot.
    static func withoutColors(_ shape: [UInt8]) -> [UInt8]? {
        shape.withUnsafeBytes { text in
            guard text[...].contains(AutoParser.escape) else { return shape }
            if text[...].contains(bell) || Bytes.find(controlIntroducer, in: text) != nil {
                return nil
            }
            if LineStructure(text).isObject { return nil }
            var stripped: [UInt8] = []
            // A slot beside a color begins or ends with a letter or a digit.
            Decolorizer.strip(text, into: &stripped) { $0 == 0 || AutoParser.joinsWords($0) }
            return stripped
        }
    }

    /// Whether `autoparse` finds none of some labels in any line of the shape.
    ///
    /// Keys are in the text of a shape, so most are ruled out without parsing.
    static func lacks(_ wanted: WantedFields, _ shape: [UInt8]) -> Bool {
        guard let text = withoutColors(shape) else { return false }
        return TemplateReader.example(of: text).withUnsafeBytes { line in
            if wanted.words.mayOccur(in: line) || SlowQueryLine(line) != nil { return false }
            if wanted.hasNginxName && ColonFields.hasNginxLevel(line) { return false }
            if line[...].contains(UInt8(ascii: "{")),
                nestingKeys.contains(where: { Bytes.find($0, in: line) != nil })
            {
                return false
            }
            guard wanted.hasRequestField else { return true }
            return !Request.mayHaveKeys(line) && !Request.mayOccur(inExample: line)
        }
    }
}

/// Finds the shapes in whose lines `autoparse` finds none of some labels.
final class WantedFields: ShapeReader {
    /// It keeps no text: counting the references to shapes would cost more than all lookups.
    private struct Verdicts {
        var index = HashIndex()
        var entries: [(hash: Int, lacks: Bool)] = []

        func lacks(_ hash: Int) -> Bool? {
            index.number(hash) { entries[$0].hash == hash }.map { entries[$0].lacks }
        }
    }

    private static let verdictsMax = 1 << 16

    fileprivate let words: KeyWords
    fileprivate let hasRequestField: Bool
    fileprivate let hasNginxName: Bool
    private let known = Mutex(Verdicts())

    init(_ labels: Set<String>) {
        words = KeyWords(labels)
        hasRequestField = !RequestField.all(in: labels).isEmpty
        hasNginxName = !labels.isDisjoint(with: ColonFields.nginxNames)
    }

    func lackFields(_ hashes: [Int], text: (Int) -> [UInt8]) -> [Bool] {
        let found = known.withLock { known in hashes.map { known.lacks($0) } }
        return hashes.indices.map { found[$0] ?? examine(text($0), hash: hashes[$0]) }
    }

    private func examine(_ shape: [UInt8], hash: Int) -> Bool {
        let lacks = ShapeExample.lacks(self, shape)
        known.withLock { known in
            if known.entries.count >= Self.verdictsMax { known = Verdicts() }
            known.index.add(hash)
            known.entries.append((hash, lacks))
        }
        return lacks
    }
}
