/// The rows of each template of a block, and the templates of each column. With them, finding the
/// rows of a column takes time for its values only, however many templates the block has.
struct TemplateLists {
    /// Lists that are stored one after the other.
    private struct Lists {
        var starts: [UInt32]
        var members: [UInt32]

        /// - Parameter forEach: visits each member with its list. It is called twice.
        @inline(__always)
        init(count: Int, _ forEach: ((_ list: Int, _ member: Int) -> Void) -> Void) {
            var next = [UInt32](repeating: 0, count: count + 1)
            forEach { list, _ in next[list &+ 1] &+= 1 }
            for list in 0..<count { next[list &+ 1] &+= next[list] }
            var members = [UInt32](repeating: 0, count: Int(next[count]))
            starts = next
            forEach { list, member in
                members[Int(next[list])] = UInt32(truncatingIfNeeded: member)
                next[list] &+= 1
            }
            self.members = members
        }

        @inline(__always)
        func forEach(of list: Int, _ body: (Int) -> Void) {
            for place in Int(starts[list])..<Int(starts[list &+ 1]) { body(Int(members[place])) }
        }
    }

    private let rows: Lists
    private let templates: Lists

    init(_ index: BlockIndex, codes: [UInt16]) {
        rows = Lists(count: index.templates.count) { visit in
            for row in codes.indices { visit(Int(codes[row]), row) }
        }
        templates = Lists(count: index.columns.count) { visit in
            for place in index.templates.indices {
                for column in index.templates[place].columns { visit(column, place) }
            }
        }
    }

    func insertRows(ofTemplate place: Int, into bits: inout RowBits) {
        rows.forEach(of: place) { bits.insert($0) }
    }

    func insertRows(ofColumn column: Int, into bits: inout RowBits) {
        templates.forEach(of: column) { insertRows(ofTemplate: $0, into: &bits) }
    }
}
