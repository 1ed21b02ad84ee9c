import CShims
import HTTPTransport
import LogModel

/// How new objects are stored. What is nil is left to the bucket.
public struct S3WriteOptions: Sendable, Equatable {
    /// `AES256` or `aws:kms`.
    public var encryption: String?
    public var kmsKeyID: String?
    public var storageClass: String?
    /// Object Lock needs `Content-MD5`.
    public var sendsChecksums = false

    public init() {}

    /// For the request that creates an object.
    var headers: [HTTPHeader] {
        [
            ("x-amz-server-side-encryption", encryption), ("x-amz-server-side-encryption-aws-kms-key-id", kmsKeyID),
            ("x-amz-storage-class", storageClass),
        ].compactMap { name, value in value.map { HTTPHeader(name, $0) } }
    }

    /// For each request with object data.
    func checksum(of body: [UInt8]) throws(AWSError) -> [HTTPHeader] {
        guard sendsChecksums else { return [] }
        var digest = [UInt8](repeating: 0, count: 64)
        let count = shim_digest("MD5", body, body.count, &digest)
        guard count > 0 else { throw AWSError(.refused, "s3.content_md5 is set, but OpenSSL does not offer MD5") }
        return [HTTPHeader("Content-MD5", Base64.encoded(Array(digest[..<count])))]
    }
}
