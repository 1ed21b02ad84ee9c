import LogModel

extension ColumnBlock {
    /// Whether all slots of a template are as they must be.
    func holds(_ rules: [SlotRule], _ template: BlockIndex.Template) throws(FormatError) -> Bool {
        for (slot, rule) in rules.enumerated() {
            let stamp = index.columns[template.columns[slot]].stamp
            let (classes, mayBeEmpty) = (stamp.classes, stamp.shortest == 0)
            switch rule {
            case .anything: continue
            case .plain(let orEmpty):
                let others: ByteClasses = [.quote, .backslash, .control, .punctuation, .space]
                if !classes.isDisjoint(with: others) || mayBeEmpty && !orEmpty { return false }
            case .unescaped(let orEmpty):
                if !classes.isDisjoint(with: [.backslash, .control]) || mayBeEmpty && !orEmpty { return false }
            case .closed:
                if classes.contains(.backslash), try column(template.columns[slot]).mayEnd(in: UInt8(ascii: "\\")) { return false }
            case .scalar(let orNull):
                if classes.isSubset(of: [.digit, .dash, .dot]) { continue }
                // A word: every one of them is looked at, as long as they are few.
                let form = index.columns[template.columns[slot]].form
                guard form is ConstantForm || form is DictionaryForm,
                    try self.column(template.columns[slot]).areScalars(orNull: orNull)
                else { return false }
            }
        }
        return true
    }

    /// Of each template how its wanted lines are written instead; nil: as they are.
    ///
    /// - Parameter settled: how many value filters all values of a slot pass.
    func projected(by projection: any LineProjection, in wanted: RowBits, settled: [ValueSearch.Place: Int]) throws(FormatError)
        -> [ProjectedTemplate?]
    {
        var all = [ProjectedTemplate?](repeating: nil, count: index.templates.count)
        var isWanted = [Bool](repeating: wanted.population > count / 8, count: all.count)
        if isWanted.contains(false) { for row in wanted.rows { isWanted[Int(codes[Int(row)])] = true } }
        for (place, template) in index.templates.enumerated() where isWanted[place] {
            let found = projection.projected(templates[template.number].text) {
                template.columns.map { SlotBytes(index.columns[$0].stamp) }
            }
            guard let found, try holds(found.rules, template) else { continue }
            let isSettled = found.slots.allSatisfy {
                $0.standIn == nil || settled[ValueSearch.Place(template: place, slot: $0.number), default: 0] >= $0.filters
            }
            if isSettled { all[place] = found.withStandIns.first { isNoLonger($0, than: template) } }
            if all[place] == nil && isNoLonger(found, than: template) { all[place] = found }
        }
        return all
    }

    /// Lines that became longer would not fit where the others do.
    private func isNoLonger(_ projected: ProjectedTemplate, than template: BlockIndex.Template) -> Bool {
        var room = templates[template.number].bytes.count - template.columns.count
        for column in template.columns { room += min(1, index.columns[column].stamp.shortest) }
        for slot in projected.slots { room -= min(1, index.columns[template.columns[slot.number]].stamp.shortest) }
        return projected.texts.reduce(0) { $0 + $1.count } <= room
    }
}
