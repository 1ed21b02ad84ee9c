import YAMLInput
import Yams

/// Where Promtail was in each file: `positions: {/var/log/a.log: "4090"}`.
enum PromtailPositions {
    /// - Throws: ``ConfigError`` when the file cannot be read; one that is not there says nothing.
    static func read(_ path: String) throws(ConfigError) -> [String: Int64] {
        let text: String
        do throws(FileFailure) { text = try FileView.text(path) } catch {
            if error.code == 2 { return [:] }
            throw ConfigError("positions_from: \(path): \(error.text)")
        }
        var offsets: [String: Int64] = [:]
        guard let root = try? YAMLInput.root(text), let positions = root.mapping?["positions"]?.mapping else {
            throw ConfigError("positions_from: \(path) is no file of positions of Promtail")
        }
        for (path, offset) in positions {
            // Journals have a cursor there.
            if let path = path.scalar?.string, let offset = offset.scalar.flatMap({ Int64($0.string) }), offset >= 0 {
                offsets[path] = offset
            }
        }
        return offsets
    }
}
