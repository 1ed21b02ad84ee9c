import AlloySyntax
import LogModel
import LogShipping

/// A configuration that was converted from Promtail or Alloy.
public struct Conversion {
    public let yaml: String
    /// Differences that cannot ship more data, or unmasked data.
    public let notes: [String]
    /// What a person must decide: logship rejects the result while it has the key `unresolved`.
    public let unresolved: [String]

    /// Converts a file of either agent.
    ///
    /// - Parameter clientURL: Promtail's `-client.url`.
    public static func convert(_ bytes: [UInt8], clientURL: String? = nil) throws(ConfigError) -> Conversion {
        let text = try ConfigError.text(of: bytes)
        return AlloyConverter.recognizes(text)
            ? try AlloyConverter.convert(try AlloyParser.parse(text)) : try PromtailConverter.convert(text, clientURL: clientURL)
    }

    /// Converts the `*.alloy` files of a directory as one configuration. Like Alloy, it does not search subdirectories.
    ///
    /// - Parameter read: returns the bytes of a file, or nil if it cannot be read.
    public static func convert(directory: String, read: (String) -> [UInt8]?) throws(ConfigError) -> Conversion {
        let names: [String]
        do throws(FileFailure) { names = try FolderNames.list(directory).filter { $0.hasSuffix(".alloy") } } catch {
            throw ConfigError("cannot read the directory: \(error.text)")
        }
        if names.isEmpty { throw ConfigError("the directory has no *.alloy files; for Promtail, name its file") }
        var root = AlloyBlock()
        for name in names {
            guard let bytes = read("\(directory)/\(name)") else { throw ConfigError("cannot read \(name)") }
            do throws(ConfigError) {
                let file = try AlloyParser.parse(try ConfigError.text(of: bytes))
                root.attributes += file.attributes
                root.blocks += file.blocks
            } catch { throw ConfigError("\(name): \(error)") }
        }
        return try AlloyConverter.convert(root)
    }

    init(_ tree: YAMLTree, _ report: ConversionReport) throws(ConfigError) {
        // A component that several sources use is reported once.
        var seen: Set<String> = []
        notes = report.notes.filter { seen.insert($0).inserted }
        seen = []
        unresolved = report.unresolved.filter { seen.insert($0).inserted }
        var head = YAMLTree()
        head.set("unresolved", unresolved.map { YAMLTree.text($0.replacing("${", with: "$${")) })
        let comments = notes.map { "# - \(String($0.map { $0.isNewline ? " " : $0 }))\n" }.joined()
        let notesText = notes.isEmpty ? "" : "# Not carried over:\n\(comments)\n"
        let unresolvedText = head.isEmpty ? "" : try head.yaml() + "\n"
        yaml = try notesText + unresolvedText + tree.yaml()
    }
}
