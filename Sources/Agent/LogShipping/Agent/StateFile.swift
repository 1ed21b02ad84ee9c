import LogModel

/// The JSON files in `state_dir` (docs/format/logship.md).
package enum StateFile {
    /// - Parameters:
    ///   - version: the latest that can be read.
    ///   - remedy: what removing the file does.
    package static func read(_ bytes: [UInt8], path: String, version: Int64, remedy: String) throws(ConfigError) -> JSONValue {
        let document: JSONValue
        do { document = try JSONValue(parsing: bytes) } catch { throw ConfigError("\(path) is corrupt (\(error)); remove it to \(remedy)") }
        guard let found = document["version"]?.integer, (1...version).contains(found) else {
            throw ConfigError("\(path) has an unknown version; use the logship that wrote it, or remove it to \(remedy)")
        }
        return document
    }

    package static func bytes(version: Int, _ members: [(name: String, value: JSONValue)]) -> [UInt8] {
        Array(JSONValue.members([("version", .number("\(version)"))] + members).text.utf8)
    }

    /// Replaces the file. Reports a failure, and returns false.
    package static func write(_ bytes: [UInt8], to path: String, source: String, _ delivery: Delivery) -> Bool {
        do throws(DiskError) { try delivery.world.disk.writeWhole(bytes, to: path) } catch {
            delivery.metrics.add("logship_position_failures_total", [("source", source)])
            delivery.world.say("source \(source): \(error)")
            delivery.health(of: source).record(.state, of: path, .state(error))
            return false
        }
        delivery.health(of: source).record(.state, of: path, nil)
        return true
    }
}
