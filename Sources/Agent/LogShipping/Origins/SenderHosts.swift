import Glibc
import LogParsing

/// Replaces the agent's own `host` label on lines that another machine has forwarded.
struct SenderHosts {
    private let ownLabel: String
    private let ownNames: Set<String>
    private var names = BoundedNames()

    init(ownLabel: String) {
        self.ownLabel = ownLabel
        var buffer = [UInt8](repeating: 0, count: 256)
        gethostname(&buffer, buffer.count - 1)
        let machine = String(decoding: buffer.prefix { $0 != 0 }, as: UTF8.self)
        let full = [ownLabel, machine, "localhost", "127.0.0.1", "::1"]
        // rsyslog leaves out the domain.
        ownNames = Set(full + full.map { String($0.prefix { $0 != "." }) })
    }

    mutating func relabel(_ record: inout Record) {
        guard let host = record.senderHost, !ownNames.contains(host),
            record.labels["host"] == ownLabel, record.stillHas(host)
        else { return }
        if names.admits(host) {
            record.labels.set("host", host)
        } else {
            record.labels.remove("host")
            record.metadata.set("host", host)
        }
    }
}

extension Record {
    /// False if a stage has masked or removed the name.
    fileprivate func stillHas(_ host: String) -> Bool {
        (metadata["host"] ?? metadata["sender"]) == host || line.prefix(300).contains(host.utf8)
    }
}
