import LogModel
import YAMLInput
import Yams

/// Where Promtail was in each file: `positions: {/var/log/a.log: "4090"}`.
enum PromtailPositions {
    /// Offsets in files by path, and Unix times of containers by `cursor-ID`.
    static func read(_ path: String) throws(ConfigError) -> [String: Int64] {
        try texts(path).compactMapValues { Int64($0) }.filter { $0.value >= 0 }
    }

    /// - Throws: ``ConfigError`` when the file cannot be read; one that is not there says nothing.
    static func texts(_ path: String) throws(ConfigError) -> [String: String] {
        let text: String
        do throws(FileFailure) { text = try FileView.text(path) } catch {
            if error.code == 2 { return [:] }
            throw ConfigError("positions_from: \(path): \(error.text)")
        }
        if text.allSatisfy(\.isWhitespace) { return [:] }
        guard let root = try? YAMLInput.root(text), let positions = root.mapping?["positions"]?.mapping else {
            throw ConfigError("positions_from: \(path) is not a Promtail positions file")
        }
        // Alloy's keys are mappings of `path` and `labels`.
        return Dictionary(positions.map { (($0.key.mapping?["path"] ?? $0.key).scalar?.string ?? "", $0.value.scalar?.string ?? "") }) {
            $1
        }
    }
}
