import Documents
import Logging

extension RewriteLedger {
    /// Reads each tenant's key from the catalog of a stopped single node. Blocks.
    public static func tagKeys(in directory: String) throws -> @Sendable (String) -> [UInt8]? {
        let documents = DocumentStore(directory: directory, shared: nil)
        let ledger = RewriteLedger(store: documents, log: Logger(label: "sigyn"))
        try documents.reload()
        return { ledger.knownKey(of: $0).map { Array($0.utf8) } }
    }
}
