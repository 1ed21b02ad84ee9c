import LogCatalog
import LogModel
import StoreTools

extension RestoreSummary {
    /// Says what becomes of the managed users, tokens and receivers.
    ///
    /// - Parameter staysClosed: the server needs credentials whatever the backup has.
    func accessLines(
        of state: RuleState, _ inheritance: StoreRestore.Inheritance?, staysClosed: Bool
    ) -> [String] {
        guard let inheritance else {
            return ["  kept: the current users, tokens, sessions and receivers"]
        }
        let ids = state.bodies(of: .credential).keys.map(\.id)
        let credentials = AccessRecords.Kind.allCases.map { kind in
            (kind.rawValue, ids.compactMap(kind.name(in:)))
        }
        let receivers = ("receiver", state.bodies(of: .receiver).keys.map(\.id))
        var lines = (credentials + [receivers]).filter { !$1.isEmpty }.map { noun, names in
            let list = names.sorted().map { GoQuote.quoted($0) }.joined(separator: ", ")
            return "brought back: \(plural(names.count, noun)): \(list)"
        }
        if let time = inheritance.unchangedUntil {
            lines.append("kept: changes to users, tokens and receivers until \(time)")
        } else if !lines.isEmpty {
            lines.append(
                "to repeat: removals and changes of these since \(inheritance.access.asOf), "
                    + "because no server has recorded them in this location")
        }
        if !inheritance.standInChanges.isEmpty {
            lines.append("kept: later changes to them, made on a copy while it stood in")
        }
        lines.append("dropped: all sessions")
        if !AccessRecords.isClosed(state) {
            let result = staysClosed ? "still requires credentials" : "WILL BE OPEN to every client"
            lines.append(
                "authentication: the backup has no users or tokens, and with this configuration "
                    + "the server \(result); `sigyn setup-link` creates an administrator")
        }
        return lines.map { "  " + $0 }
    }
}
