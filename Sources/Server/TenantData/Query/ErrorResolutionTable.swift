import Documents
import LogCatalog
import LogEngine
import LogModel
import Logging
import LokiAPI
import ServerSupport

/// When users have resolved groups of errors (docs/format/rules.md#resolved-errors). Changes must
/// run in ``DocumentStore/change(_:)``.
public struct ErrorResolutionTable: Sendable {
    private struct Resolution: Document {
        var key: ErrorKey
        var time: Timestamp

        init(_ key: ErrorKey, at time: Timestamp) {
            self.key = key
            self.time = time
        }

        init(id: String, stored text: String) throws(FormatError) {
            let bytes = Array(text.utf8)
            guard ChecksummedJSON.isIntact(bytes) else {
                throw FormatError(.invalid("checksum mismatch"), at: 0)
            }
            let json = try JSONValue(parsing: bytes)
            guard json["v"]?.integer == 1 else {
                throw FormatError(.invalid("unknown version"), at: 0)
            }
            guard let service = json["service"]?.string,
                let fingerprint = json["fingerprint"]?.string, let time = json["resolved"]?.integer
            else { throw FormatError(.invalid("a member is missing"), at: 0) }
            self.init(ErrorKey(service: service, fingerprint: fingerprint), at: time)
        }

        var stored: String {
            let json = JSONValue.members([
                ("v", .number("1")), ("service", .text(key.service)),
                ("fingerprint", .text(key.fingerprint)),
                ("resolved", .number("\(time)")),
            ])
            return String(decoding: ChecksummedJSON.encode(json), as: UTF8.self)
        }
    }

    /// Of a tenant; beyond it the oldest are forgotten.
    private static let countMax = 2000

    private let table: DocumentTable<Resolution>

    public init(store: DocumentStore, log: Logger) {
        table = DocumentTable(kind: .resolvedError, store: store, log: log)
    }

    public func all(of tenant: String) -> [ErrorKey: Timestamp] {
        Dictionary(table.values(of: tenant).map { ($0.key, $0.time) }, uniquingKeysWith: max)
    }

    /// Blocks until the change is durable.
    ///
    /// - Parameter time: nil reopens the group.
    public func set(_ key: ErrorKey, resolved time: Timestamp?, tenant: String) throws(APIError) {
        let serviceHash = Hex.text(Array(SecretHash.sha256(Array(key.service.utf8)).prefix(8)))
        let own = DocumentKey(tenant, key.fingerprint + "-" + serviceHash)
        let others = table.rows(of: tenant).filter { $0.key != own.id }.sorted {
            $0.value?.time ?? .min > $1.value?.time ?? .min
        }
        let oldest = others.dropFirst(Self.countMax - 1).map { DocumentKey(tenant, $0.key) }
        do throws(CatalogError) {
            try table.commit(
                time.map { [own: Resolution(key, at: $0)] } ?? [:],
                removing: time == nil ? [own] : oldest)
        } catch { throw APIError(503, error.message + "\n") }
    }
}
