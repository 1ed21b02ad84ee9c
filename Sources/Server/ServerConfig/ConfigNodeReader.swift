import LogModel
import YAMLInput
import Yams

/// Reads the YAML nodes of one file, and reports a problem with its place.
package protocol ConfigNodeReader {
    /// The file's name in errors.
    var name: String { get }
}

extension ConfigNodeReader {
    package func mapping(_ node: Node, _ otherwise: String) throws(ConfigError) -> Node.Mapping {
        guard case .mapping(let mapping) = node else { throw error(node, otherwise) }
        return mapping
    }

    package func error(_ node: Node, _ problem: String) -> ConfigError { ConfigError(ConfigFile.place(node, in: name), problem) }
}
