import AWS
import LogCatalog
import LogModel
import ObjectStores

/// Named bytes in the bucket of the segments.
public struct BucketBytes: NamedBytes {
    private let client: S3Client
    private let location: S3Location

    public init(_ client: S3Client, _ location: S3Location) {
        self.client = client
        self.location = location
    }

    public func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? {
        do throws(AWSError) {
            let object = try client.get(location.bucket, location.key(name))
            return (object.bytes, object.head.entityTag)
        } catch {
            if error.kind == .notFound && error.code != "NoSuchBucket" { return nil }
            throw Self.failure(error)
        }
    }

    func serviceTime(_ name: String) throws(AWSError) -> Timestamp? { try client.serviceTime(location.bucket, location.key(name)) }

    public func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
        let wanted: S3Condition =
            switch condition {
            case .always: .always
            case .ifAbsent: .ifAbsent
            case .ifUnchanged(let tag): .ifUnchanged(entityTag: tag)
            }
        do throws(AWSError) {
            try client.put(location.bucket, location.key(name), bytes, wanted)
            return true
        } catch {
            guard error.kind == .preconditionFailed else { throw Self.failure(error) }
        }
        // Ceph and DigitalOcean Spaces compare `If-Match` with the entity tag without its quotes.
        guard case .ifUnchanged(let tag) = condition, tag.contains("\"") else { return false }
        return try put(name, bytes, .ifUnchanged(tag: tag.filter { $0 != "\"" }))
    }

    public func list(_ prefix: String) throws(CatalogError) -> [String] { try list(prefix, after: "") }

    public func list(_ prefix: String, after name: String) throws(CatalogError) -> [String] {
        let startAfter = name.isEmpty ? nil : location.key(name)
        do throws(AWSError) {
            var names: [String] = []
            try client.listAll(location.bucket, prefix: location.key(prefix), startAfter: startAfter) { object in
                if let name = location.name(object.key) { names.append(name) }
                return true
            }
            return names
        } catch { throw Self.failure(error) }
    }

    public func delete(_ name: String) throws(CatalogError) {
        guard name.hasPrefix("catalog/") || name.hasPrefix(ConditionProbe.prefix) else {
            throw CatalogError(.incompatible, "cannot delete \(name): not an object of the catalog")
        }
        do throws(AWSError) { try client.delete(location.bucket, location.key(name)) } catch { throw Self.failure(error) }
    }

    private static func failure(_ error: AWSError) -> CatalogError {
        CatalogError(error.status == 501 ? .incompatible : .unavailable, error.message)
    }
}
