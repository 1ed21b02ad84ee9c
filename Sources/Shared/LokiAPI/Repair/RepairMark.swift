import LogModel

/// The metadata that says how an entry was repaired.
enum RepairMark {
    /// Its value lists the kinds, with commas.
    static let kindsName = "sigyn_repaired"
    static let originalTimeName = "sigyn_original_timestamp"
    /// The UTC offset that was assumed for a local time.
    static let zoneName = "sigyn_assumed_zone"

    private static let names = [kindsName, originalTimeName, zoneName]
    private static let valueBytesMax = 80

    /// Marks do not count towards the metadata limits.
    @inline(__always)
    static func isMark(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) -> Bool {
        guard name.count > 1, name[0] == UInt8(ascii: "s"), name[1] == UInt8(ascii: "i") else {
            return false
        }
        return value.count <= valueBytesMax && names.contains { name.elementsEqual($0.utf8) }
    }

    static func isMark(_ pair: Label) -> Bool {
        names.contains(pair.name) && pair.value.utf8.count <= valueBytesMax
    }

    /// Adds kinds to those that the metadata lists already.
    static func add(_ kinds: [RepairKind], to metadata: inout Labels) {
        let listed = (metadata[kindsName] ?? "").split(separator: ",")
        let all = RepairKind.allCases.filter {
            kinds.contains($0) || listed.contains($0.rawValue[...])
        }
        metadata[kindsName] = all.map(\.rawValue).joined(separator: ",")
    }
}

extension EntryColumns {
    /// Marks some rows.
    ///
    /// - Parameter rows: for each row, the pair to add besides the kind; nil leaves the row as it is.
    mutating func mark(as kind: RepairKind, _ rows: (Int) -> Labels?) {
        var marked: [UInt8] = []
        var ends: [UInt32] = []
        var last: (old: ArraySlice<UInt8>, added: Labels, new: Labels)?
        for row in 0..<count {
            let old = metadata[metadataRange(row)]
            if let added = rows(row) {
                if last?.old != old || last?.added != added {
                    var new = old.withUnsafeBytes { Labels(encodedUnchecked: $0) }
                    for pair in added.pairs { new[pair.name] = pair.value }
                    RepairMark.add([kind], to: &new)
                    last = (old, added, new)
                }
                marked += last?.new.encoded ?? []
            } else {
                marked += old
            }
            // Columns address 4 GiB of metadata: a push that has so much goes without marks.
            guard let end = UInt32(exactly: marked.count) else { return }
            ends.append(end)
        }
        (metadata, metadataEnds) = (marked, ends)
    }
}
