import LogModel

extension MovedValues {
    /// Whether a reader of the new column gets the very values.
    ///
    /// - Parameter times: of the new rows.
    func stand(in new: Source, times: UnsafePointer<Timestamp>) throws(FormatError) -> Bool {
        guard new.column.count == count else { return false }
        if let shape = new.column.form as? ShapeForm, are(ShapeForm.self, { $0.separators == shape.separators }) {
            for (number, inner) in new.parts.enumerated() where try !part(number).stand(in: inner, times: times) { return false }
            return true
        }
        if !(sources + [new]).contains(where: { $0.column.form is ShapeForm }) && arePacked(in: new.cursor) { return true }
        var read = self
        (read.sources, read.slices) = ([new], [(0, 0..<count)])
        let (memory, rows) = (ColumnMemory(), rows)
        defer { withExtendedLifetime(memory) {} }
        let (ours, theirs) = (try written(to: memory) { times[Int(rows[$0])] }, try read.written(to: memory) { times[Int(rows[$0])] })

        return ByteOrder.areEqual(ours.ends.raw, theirs.ends.raw) && ByteOrder.areEqual(ours.bytes.raw, theirs.bytes.raw)
    }

    /// Whether that shows without writing them out.
    private func arePacked(in new: ColumnCursor) -> Bool {
        // Of each old text the new one that was found to be equal.
        var equals = sources.map { [Int](repeating: -1, count: $0.cursor.texts.count) }
        var start = 0
        return slices.allSatisfy { source, values in
            defer { start += values.count }
            let old = sources[source].cursor
            if old.texts.count > 0 && new.texts.count > 0 {
                let shift = start - values.lowerBound
                return equals[source].withUnsafeMutableBufferPointer { equals in
                    if old.kind == .constant && new.kind == .constant {
                        return ByteOrder.areEqual(old.texts.bytes.raw, new.texts.bytes.raw)
                    }
                    for value in values where equals[old.text(of: value)] != new.text(of: value + shift) {
                        let (ours, theirs) = (old.text(of: value), new.text(of: value + shift))
                        guard ByteOrder.areEqual(old.texts[ours].raw, new.texts[theirs].raw) else { return false }
                        equals[ours] = theirs
                    }
                    return true
                }
            }
            func isSame<T>(_ old: Stored<T>, _ new: Stored<T>) -> Bool {
                let each = new.count / count
                return ByteOrder.areEqual(
                    old[values.lowerBound * each..<values.upperBound * each].raw, new[start * each..<(start + values.count) * each].raw)
            }
            return (old.kind, old.width, old.isUpper, old.shape) == (new.kind, new.width, new.isUpper, new.shape)
                && isSame(old.numbers, new.numbers) && isSame(old.codes, new.codes) && isSame(old.packed, new.packed)
        }
    }
}
