import AWS

/// Collects an object and puts it: in one piece when it is small, else part by part, each as soon as it is full.
final class S3ObjectWriter: ObjectWriter {
    private let store: S3Store
    private let name: String
    private let overwrites: Bool
    /// What is not uploaded yet.
    private var held: [UInt8] = []
    private var upload: S3Upload?
    private var parts: [S3Part] = []
    private var bytes = 0

    private static let smallBytes = 1 << 20

    init(_ store: S3Store, _ name: String, overwrites: Bool = false) {
        self.overwrites = overwrites
        self.store = store
        self.name = name
    }

    private var bucket: String { store.location.bucket }
    private var key: String { store.location.key(name) }

    func append(_ more: [UInt8]) throws(ObjectStoreError) {
        // An object that comes in one piece is not copied, and a large one not each time it has doubled.
        if held.count > Self.smallBytes { held.reserveCapacity(2 * store.partBytes + Self.smallBytes) }
        if held.isEmpty { held = more } else { held.append(contentsOf: more) }
        bytes += more.count
        // The last part stays here: a finish that broke is compared with it.
        while held.count >= 2 * store.partBytes {
            try put(part: Array(held.prefix(store.partBytes)))
            held.removeFirst(store.partBytes)
        }
    }

    private func put(part: [UInt8]) throws(ObjectStoreError) {
        do throws(AWSError) {
            if upload == nil { upload = try store.client.startUpload(bucket, key) }
            parts.append(try store.client.uploadPart(upload!, number: parts.count + 1, part))
        } catch { throw ObjectStoreError(error) }
    }

    func finish() throws(ObjectStoreError) {
        let end = held
        // Cloudflare R2 rejects an upload whose last part is larger than the others.
        if upload != nil && held.count > store.partBytes {
            try put(part: Array(held.prefix(store.partBytes)))
            held.removeFirst(store.partBytes)
        }
        do throws(AWSError) {
            if let upload {
                parts.append(try store.client.uploadPart(upload, number: parts.count + 1, held))
                try committing { (condition) throws(AWSError) in try store.client.complete(upload, parts, condition) }
            } else {
                try committing { (condition) throws(AWSError) in try store.client.put(bucket, key, held, condition) }
            }
        } catch {
            guard try isOurs(after: error, end: end) else { throw failure(error) }
        }
        upload = nil
    }

    private func committing(_ write: (S3Condition) throws(AWSError) -> Void) throws(AWSError) {
        if overwrites { try write(.always) } else { try store.creating(write) }
    }

    /// An answer was lost and the repeated call found the name taken, or the upload gone: by whom?
    private func isOurs(after error: AWSError, end: [UInt8]) throws(ObjectStoreError) -> Bool {
        let isTaken = error.kind == .preconditionFailed
        let isGone = upload != nil && error.kind == .notFound && error.code == "NoSuchUpload"
        guard isTaken || isGone else { return false }
        do throws(ObjectStoreError) {
            let there = try store.open(name)
            // Formats end in what checks all before: equal ends and equal sizes are equal objects.
            guard try there.size() == bytes else { return false }
            return try there.read(bytes - end.count..<bytes) == end
        } catch {
            if error.kind == .notFound { return false }
            throw error
        }
    }

    private func failure(_ error: AWSError) -> ObjectStoreError {
        guard error.kind == .preconditionFailed else {
            return error.kind == .notFound ? ObjectStoreError(.unavailable, error.description) : ObjectStoreError(error)
        }
        var conflict = ObjectStoreError(
            .unavailable, "\(name) already exists in \(store.location): each server needs its own bucket or prefix")
        conflict.isConflict = true
        return conflict
    }

    func abandon() {
        held = []
        // Best effort: what stays is ended by the bucket's rule on incomplete uploads (docs/reference/object-storage.md).
        if let upload { try? store.client.abort(upload) }
        upload = nil
    }

    deinit { abandon() }
}
