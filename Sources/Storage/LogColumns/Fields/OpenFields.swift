import LogModel
import LogScan

/// A ``FieldsForm`` whose sequence of pieces is unpacked and checked.
struct OpenFields {
    let form: FieldsForm
    let frames: ColumnFrames
    let codes: Stored<UInt32>
    /// By piece.
    let fieldOfPiece: Stored<Int32>
    /// Of the outer column.
    let count: Int

    init(_ form: FieldsForm, _ frames: ColumnFrames, count: Int) throws(FormatError) {
        (self.form, self.frames, self.count) = (form, frames, count)
        codes = try form.codes.codes(frames, below: form.fieldOfPiece.count)
        fieldOfPiece = frames.memory.copy(form.fieldOfPiece)
        var uses = [Int](repeating: 0, count: form.fieldOfPiece.count)
        uses.withUnsafeMutableBufferPointer { [codes] uses in for code in codes.buffer { uses[Int(code)] &+= 1 } }
        var counts = [Int](repeating: 0, count: form.fields.count + 1)
        for (field, uses) in zip(form.fieldOfPiece, uses) { counts[Int(field) + 1] += uses }
        guard counts[0] == count, zip(form.fields, counts.dropFirst()).allSatisfy({ $0.column.count == $1 }),
            codes.buffer.last.map({ form.fieldOfPiece[Int($0)] < 0 }) == true
        else { throw FormatError(.invalid("pieces that do not add up to their fields"), at: 0) }
    }

    /// Calls `body` for each piece that is marked, with the number of its outer value.
    @inline(__always)
    func forEachPiece(marked marks: [Bool], _ body: (_ piece: Int, _ owner: Int) -> Void) {
        // 1 ends a value, 2 is marked.
        let kinds = frames.memory.copy(
            zip(form.fieldOfPiece, marks).map { field, isMarked -> UInt8 in (field < 0 ? 1 : 0) | (isMarked ? 2 : 0) })
        // Marked pieces are collected without a branch, because their positions are unpredictable.
        withUnsafeTemporaryAllocation(of: (piece: UInt32, owner: UInt32).self, capacity: 128) { found in
            var owner: UInt32 = 0
            for start in stride(from: 0, to: codes.count, by: found.count) {
                var count = 0
                for code in codes[start..<min(codes.count, start + found.count)].buffer {
                    let kind = kinds.buffer[Int(code)]
                    found.initializeElement(at: count, to: (code, owner))
                    count &+= Int(kind >> 1)
                    owner &+= UInt32(kind & 1)
                }
                for at in 0..<count { body(Int(found[at].piece), Int(found[at].owner)) }
            }
        }
    }

    /// For each value of a field the number of its outer value.
    func owners(of field: Int) -> [Int] {
        var owners: [Int] = []
        owners.reserveCapacity(form.fields[field].column.count)
        forEachPiece(marked: form.fieldOfPiece.map { $0 == field }) { owners.append($1) }
        return owners
    }

    /// The outer values that hold a needle without delimiters.
    ///
    /// - Parameter mayHold: false for a column that need not be searched.
    func holding(_ needle: LineNeedle, mayHold: (Column) -> Bool, time: (Int) -> Timestamp) throws(FormatError) -> RowBits {
        var held: [RowBits?] = []
        for (number, field) in form.fields.enumerated() {
            var owners: [Int]?
            func fieldTime(_ value: Int) -> Timestamp {
                if owners == nil { owners = self.owners(of: number) }
                return time(owners![value])
            }
            let isSearched = mayHold(field.column) ? try !field.column.isDictionary(without: needle, frames) : false
            held.append(isSearched ? try OpenColumn(field.column, frames).holding(needle, times: fieldTime) : nil)
        }
        let inText = (0..<form.texts.count).map { piece in form.texts.withBytes(piece) { LineSearch.holds(.needle(needle), $0) } }
        let marks = zip(form.fieldOfPiece, inText).map { $1 || $0 >= 0 && held[Int($0)] != nil }
        var (found, next) = (RowBits(none: count), [Int](repeating: 0, count: held.count))
        guard marks.contains(true) else { return found }
        forEachPiece(marked: marks) { piece, owner in
            let field = Int(fieldOfPiece[piece])
            if inText[piece] || held[field]![next[field]] { found.insert(owner) }
            if field >= 0 { next[field] += 1 }
        }
        return found
    }

    /// The chosen values, put together.
    func written(_ choice: ValueChoice) throws(FormatError) -> StoredTexts {
        let memory = frames.memory
        var (isUsed, bytes) = ([Bool](repeating: choice.picks == nil, count: form.fields.count), 0)
        var starts = [0]
        starts.reserveCapacity(count + 1)
        for (at, code) in codes.buffer.enumerated() where fieldOfPiece.buffer[Int(code)] < 0 { starts.append(at + 1) }
        for pick in choice.picks ?? [] {
            for code in codes[starts[pick]..<starts[pick + 1] - 1].buffer { isUsed[Int(fieldOfPiece[Int(code)])] = true }
        }
        var builder = WriteOps(memory)
        let ops = memory.copy(
            try zip(form.fields, isUsed).map { (field, isUsed) throws(FormatError) -> Stored<WriteOp> in
                guard isUsed else { return .none }
                builder.add(try OpenColumn(field.column, frames), column: 0)
                if field.isQuoted { builder.add(CollectionOfOne(form.syntax.quote)) }
                return builder.finish()
            })
        let all = memory.copy(form.texts.bytes)
        let texts = memory.copy((0..<form.texts.count).map { all[form.texts.range($0)] })
        // The longest value bounds the room; a first guess from the average mostly does.
        let most = choice.wantedCount.multipliedReportingOverflow(by: choice.longest)
        let bytesMax = most.overflow ? Self.bytesMax : min(Self.bytesMax, most.partialValue)
        bytes = min(bytesMax, max(4 << 20, 2 * choice.longest))
        while true {
            if let written = write(choice, starts, texts, ops, capacity: bytes) { return written }
            guard bytes < bytesMax else { throw FormatError(.invalid("cannot render a value"), at: 0) }
            bytes = min(bytesMax, 4 * bytes)
        }
    }

    private static let bytesMax = 1 << 30

    private func write(
        _ choice: ValueChoice, _ starts: [Int], _ texts: Stored<Stored<UInt8>>, _ ops: Stored<Stored<WriteOp>>, capacity: Int
    )
        -> StoredTexts?
    {
        let memory = frames.memory
        var out = LineBuffer(memory.allocate(UInt8.self, capacity), capacity: capacity)
        let ends = memory.allocate(UInt32.self, choice.wantedCount)
        // By field plus one: the number of its next value.
        let next = memory.allocate(Int.self, ops.count + 1)
        next.initialize(repeating: 0, count: ops.count + 1)
        let (codes, fieldOfPiece) = (codes, fieldOfPiece.buffer)
        var passed = 0
        for number in 0..<choice.wantedCount {
            let value = choice.picks?[number] ?? number
            for code in codes[passed..<starts[value]].buffer { next[Int(fieldOfPiece[Int(code)]) &+ 1] &+= 1 }
            passed = starts[value + 1]
            let time = choice.times?[value] ?? 0
            for code in codes[starts[value]..<passed].buffer {
                guard out.append(texts.buffer[Int(code)]) else { return nil }
                let field = Int(fieldOfPiece[Int(code)])
                if field < 0 { break }
                for op in ops.buffer[field].buffer where !op.write(next + field + 1, time: time, to: &out) { return nil }
                next[field &+ 1] &+= 1
            }
            ends[number] = UInt32(truncatingIfNeeded: out.count)
        }
        return StoredTexts(bytes: Stored(out.base, count: out.count), ends: Stored(ends, count: choice.wantedCount))
    }
}
