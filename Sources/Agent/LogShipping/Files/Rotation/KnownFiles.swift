/// Entries of closed files, by what finds them: their number on the disk, and their name before rotation.
struct KnownFiles {
    private let entries: [Positions.Entry]
    private var byNode: [FileNode: [Int]] = [:]
    private var byRoot: [String: [Int]] = [:]
    /// Those that a file goes on from.
    private var used: Set<Int> = []

    init(_ entries: [Positions.Entry]) {
        self.entries = entries
        for (index, entry) in entries.enumerated() {
            byNode[entry.identity.node, default: []].append(index)
            let root = Rotation.root(Rotation.name(entry.path))
            byRoot[root, default: []].append(index)
            let first = Rotation.root(Rotation.name(entry.name))
            if first != root { byRoot[first, default: []].append(index) }
        }
    }

    /// Entries of that file, and of those that rotation may have made it of.
    func candidates(
        _ file: some ObservedFile, _ path: String, name: String? = nil
    ) -> (same: [Positions.Entry], related: [Positions.Entry]) {
        let same = (byNode[file.node] ?? []).filter { !used.contains($0) && entries[$0].identity.isSame(as: file) }
        let related = (byRoot[Rotation.root(Rotation.name(name ?? path))] ?? []).filter {
            !used.contains($0) && !entries[$0].identity.isSame(as: file)
        }
        return (same.map { entries[$0] }, related.map { entries[$0] })
    }

    func isUsed(_ entry: Positions.Entry) -> Bool {
        (byNode[entry.identity.node] ?? []).contains { used.contains($0) && entries[$0] == entry }
    }

    /// Entries of other files in a folder.
    func neighbours(of path: String, _ file: some ObservedFile) -> [Positions.Entry] {
        let folder = Rotation.folder(path)
        return entries.indices.filter {
            !used.contains($0) && !entries[$0].identity.isSame(as: file) && Rotation.folder(entries[$0].name) == folder
        }
        .map { entries[$0] }
    }

    mutating func use(_ entries: [Positions.Entry]) {
        for entry in entries { for index in byNode[entry.identity.node] ?? [] where self.entries[index] == entry { used.insert(index) } }
    }
}
