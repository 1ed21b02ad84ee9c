import Glibc
import LogModel
import LogScan

/// Turns the lines of a block into columns: templates first, then the values of each slot.
public final class ColumnBlockEncoder {
    /// What a block became: its frames as they are stored, and its index without the places of its filters.
    public struct Encoded: Sendable {
        public var stored: [UInt8]
        public var index: BlockIndex
        public var grams: [UInt8]
        public var keys: [UInt8]
        public var ids: [UInt64]
        /// Its columns were taken over from other blocks.
        public var isMoved = false
        /// For each row the place of its template; nil if none is a shape.
        public var shapeCodes: [UInt16]?
        var survey: BlockSurvey
    }

    /// How the texts of a block are cut.
    public enum Cut: Sendable {
        case lines, metadata
        /// Not at all.
        case whole

        var syntax: FieldsForm.Syntax? { self == .whole ? nil : self == .lines ? .json : .metadata }
    }

    private var layout = BlockLayout()
    private var parser = LineParser()
    private var miner = TemplateMiner()
    private let zstd: Zstd
    private let level: Int32

    public init(zstd: Zstd, level: Int32) { (self.zstd, self.level) = (zstd, level) }

    /// Of the segment, in the order they came.
    public var templates: [LineTemplate] { layout.known }

    /// Nil: the lines do not come back from the columns as they were. That would be a defect of ours, and rows are always right.
    public func encode(lines: [UInt8], ends: [UInt32], times: [Timestamp], as cut: Cut = .lines) -> Encoded? {
        lines.withUnsafeBufferPointer { buffer in
            times.withUnsafeBufferPointer { timesBuffer -> Encoded? in
                guard let base = buffer.baseAddress, let firstTime = timesBuffer.baseAddress else { return nil }
                var encoder = ColumnEncoder(lines: base, times: firstTime)
                Self.cut(base, ends, cut, &parser, &miner)
                layout.beginBlock(lineBytes: lines.count)
                let codes = miner.codes(&layout)
                var index = BlockIndex(templates: layout.templates, codes: PackedIntegers.encode(codes, into: &encoder.frames))
                miner.forEachColumn(layout, codes: codes, ends: ends) { [whole = layout.wholeColumn] values in
                    let syntax = index.columns.count == whole ? cut.syntax : nil
                    index.columns.append(syntax.map { encoder.encode(whole: values, $0) } ?? encoder.encode(values))
                }
                guard let block = verified(index, encoder.frames.frames, base, ends, times) else { return nil }
                return packed(block, lines: lines, ends: ends, &encoder, isMoved: false)
            }
        }
    }

    /// The same of rows that are columns already, without their lines. Nil: they are better cut anew, or a value does not come back as it was.
    public func encode(_ rows: MovedRows, lineBytes: Int, times: [Timestamp], as cut: Cut = .lines) -> Encoded? {
        // Cursors point into their blocks.
        defer { withExtendedLifetime(rows) {} }
        guard rows.areOfCurrentVersion else { return nil }
        layout.beginBlock(lineBytes: lineBytes)
        guard let codes = rows.codes(&layout), rows.times == times else { return nil }
        return try? times.withUnsafeBufferPointer { timesBuffer -> Encoded? in
            var encoder = ColumnEncoder(lines: Stored<UInt8>.none.buffer.baseAddress!, times: timesBuffer.baseAddress!)
            var index = BlockIndex(templates: layout.templates, codes: PackedIntegers.encode(codes, into: &encoder.frames))
            let columns = try rows.values(layout, codes: codes, lineBytes: lineBytes)
            for values in columns {
                index.columns.append(try encoder.encode(values, whole: index.columns.count == layout.wholeColumn ? cut.syntax : nil))
            }
            let block = try ColumnBlock(index, templates: templates, frames: ColumnFrames(encoder.frames.frames, zstd: zstd), times: times)
            defer { withExtendedLifetime(block) {} }
            guard block.codes.elementsEqual(codes, by: { Int64($0) == $1 }) else { return nil }
            for (number, values) in columns.enumerated() {
                guard try values.stand(in: MovedValues.Source(number, of: block), times: encoder.times) else { return nil }
            }
            try block.render(nil, bytesMax: lineBytes, into: &rendered, ends: &renderedEnds)
            return packed(block, lines: rendered, ends: renderedEnds, &encoder, isMoved: true)
        }
    }

    private static func cut(
        _ lines: UnsafePointer<UInt8>, _ ends: [UInt32], _ cut: Cut, _ parser: inout LineParser, _ miner: inout TemplateMiner
    ) {
        miner.removeAll()
        var marks = ByteMarks(UnsafeBufferPointer(start: lines, count: Int(ends.last ?? 0)))
        var start: UInt32 = 0
        for end in ends {
            let (text, count) = (lines + Int(start), Int(end - start))
            let isCut =
                switch cut {
                case .lines: marks.line(Int(start)..<Int(end)).map({ parser.parse(text, $0) }) == true
                case .metadata: parser.parseMetadata(text, count)
                case .whole: false
                }
            if isCut {
                miner.add(parser.template, parser.templateBytes, slots: parser.slots, parser.slotCount, isShape: parser.isShape)
            } else {
                miner.addWhole()
            }
            start = end
        }
    }

    private func packed(_ block: ColumnBlock, lines: [UInt8], ends: [UInt32], _ encoder: inout ColumnEncoder, isMoved: Bool) -> Encoded {
        var index = block.index
        var stored: [UInt8] = []
        for frame in encoder.frames.frames {
            var bytes = frame.bytes
            if !frame.isRandom && bytes.count > 16 {
                let packed = zstd.compress(bytes, level: level, partBytes: frame.partBytes)
                if packed.count < bytes.count { bytes = packed }
            }
            index.frames.append(ColumnFrames.Range(storedBytes: bytes.count, rawBytes: frame.bytes.count))
            stored.append(contentsOf: bytes)
        }
        let grams = encoder.grams.finish()
        var survey = BlockSurvey(block, grams: encoder.grams)
        var texts = lines.withUnsafeBytes { KeySurvey($0, ends: ends, storedBytes: stored.count + grams.count, keys: encoder.keys) }
        texts.finishIDs(&survey.texts)
        texts.finishWords(&survey.texts)
        encoder.keys = texts.keys
        let hasShapes = index.templates.contains { block.templates[$0.number].text.isShape }
        return Encoded(
            stored: stored, index: index, grams: grams, keys: encoder.keys.finish(), ids: encoder.keys.ids, isMoved: isMoved,
            shapeCodes: hasShapes ? block.codes : nil, survey: survey)
    }

    /// Returns the block if a reader of the columns gets the very lines.
    private func verified(
        _ index: BlockIndex, _ frames: [FrameBuilder.Frame], _ lines: UnsafePointer<UInt8>, _ ends: [UInt32],
        _ times: [Timestamp]
    ) -> ColumnBlock? {
        let bytes = Int(ends.last ?? 0)
        guard
            let block = try? ColumnBlock(
                index, templates: templates, frames: ColumnFrames(frames, zstd: zstd), times: times),
            (try? block.render(nil, bytesMax: bytes, into: &rendered, ends: &renderedEnds)) != nil
        else { return nil }
        return renderedEnds == ends && (bytes == 0 || memcmp(rendered, lines, bytes) == 0) ? block : nil
    }

    private var rendered: [UInt8] = []
    private var renderedEnds: [UInt32] = []
}
