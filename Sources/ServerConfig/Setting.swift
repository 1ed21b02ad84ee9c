import LogModel

/// One setting: where it stands in the YAML, what it holds, and what a user should know of it.
public struct Setting: Sendable {
    /// What a setting holds, and where in ``Config``.
    enum Kind: Sendable {
        case flag(any WritableKeyPath<Config, Bool> & Sendable)
        case text(any WritableKeyPath<Config, String> & Sendable)
        /// A string that may be empty; `type` describes it to users.
        case optionalText(any WritableKeyPath<Config, String> & Sendable, type: String = "path")
        /// A time of RFC 3339 or nothing, which is `.min`.
        case moment(any WritableKeyPath<Config, Timestamp> & Sendable)
        case address(any WritableKeyPath<Config, String> & Sendable)
        case choice(any WritableKeyPath<Config, String> & Sendable, of: [String])
        case list(any WritableKeyPath<Config, [String]> & Sendable, of: Items = .names)
        case count(any WritableKeyPath<Config, Int> & Sendable, in: ClosedRange<Int>)
        /// A URL that may be empty. Its credentials and query are never printed, nor a webhook's path.
        case url(any WritableKeyPath<Config, Secret> & Sendable, isWebhook: Bool = false)
        case urls(any WritableKeyPath<Config, [Secret]> & Sendable)
        /// A size, or `auto`.
        case memoryMax
        /// Mebibytes with a fraction, as Loki's `…_mb` settings.
        case mebibytes(any WritableKeyPath<Config, Double> & Sendable)
        /// Bytes.
        case size(any WritableKeyPath<Config, Int> & Sendable, in: ClosedRange<Int>)
        /// Nanoseconds.
        case duration(any WritableKeyPath<Config, Int64> & Sendable, in: ClosedRange<Int64>)
    }

    /// What a list holds.
    enum Items: String, Sendable {
        case names
        /// Sites of pages, as browsers name them.
        case origins = "origins, e.g. https://logs.example:3000"
        case hosts = "host names, e.g. logs.example or *.example"
        case labels = "labels, e.g. site=lab"
    }

    /// Dotted path in the YAML: `wal.sync`.
    public var key: String
    var kind: Kind
    /// One sentence or two: what it does, and why the default is as it is when that differs from Loki's.
    var meaning: String

    /// `wal.sync_interval` → `SIGYN_WAL_SYNC_INTERVAL`.
    var environmentVariable: String {
        "SIGYN_" + String(key.uppercased().map { $0 == "." ? "_" : $0 })
    }

    var isList: Bool {
        switch kind {
        case .list, .urls: true
        default: false
        }
    }

    /// What the value is, in words of the table and of error messages.
    var type: String {
        switch kind {
        case .flag: "true or false"
        case .text: "string"
        case .optionalText(_, let type): type + ", or empty"
        case .moment: "time, e.g. 2026-08-20T10:00:00Z"
        case .address: "address, HOST:PORT"
        case .choice(_, let choices): choices.joined(separator: ", ")
        case .list(_, let items): "list of \(items.rawValue)"
        case .count(_, let range): range.upperBound == Int.max ? "integer" : "integer, \(range.lowerBound) to \(range.upperBound)"
        case .url: "URL, or empty"
        case .urls: "list of URLs, e.g. http://127.0.0.1:9093"
        case .memoryMax: "size, or auto"
        case .mebibytes: "number of MiB"
        case .size: "size, e.g. 256KiB"
        case .duration: "duration, e.g. 1h"
        }
    }
}
