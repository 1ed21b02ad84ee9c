import LogModel

extension ColumnBlock {
    /// Whether all slots of a template are as they must be.
    func holds(_ rules: [SlotRule], _ template: BlockIndex.Template) throws(FormatError) -> Bool {
        for (slot, rule) in rules.enumerated() {
            let column = index.columns[template.columns[slot]]
            let (classes, mayBeEmpty) = (column.stamp.classes, column.stamp.shortest == 0)
            switch rule {
            case .anything: continue
            case .plain(let orEmpty):
                let others: ByteClasses = [.quote, .backslash, .control, .punctuation, .space]
                if !classes.isDisjoint(with: others) || mayBeEmpty && !orEmpty { return false }
            case .unescaped(let orEmpty):
                if !classes.isDisjoint(with: [.backslash, .control]) || mayBeEmpty && !orEmpty { return false }
            case .scalar(let orNull):
                if classes.isSubset(of: [.digit, .dash, .dot]) { continue }
                // A word: every one of them is looked at, as long as they are few.
                guard column.form is ConstantForm || column.form is DictionaryForm,
                    try self.column(template.columns[slot]).areScalars(orNull: orNull)
                else { return false }
            }
        }
        return true
    }

    /// Of each template how its lines are written instead; nil: as they are.
    func projected(by projection: any LineProjection) throws(FormatError) -> [ProjectedTemplate?] {
        var all: [ProjectedTemplate?] = []
        for template in index.templates {
            let known = templates[template.number]
            let projected = projection.projected(known.text)
            // Lines that became longer would not fit where the others do.
            if let projected, projected.texts.reduce(0, { $0 + $1.count }) <= known.bytes.count - known.slots,
                try holds(projected.rules, template)
            {
                all.append(projected)
            } else {
                all.append(nil)
            }
        }
        return all
    }
}
