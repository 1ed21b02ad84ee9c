extension SettingsTable {
    static let s3: [Setting<Config>] = [
        Setting(
            key: "s3.region", kind: .optionalText(\.s3.region, type: "region"),
            meaning: "Region of the bucket. Empty uses AWS_REGION, the profile or instance metadata, and us-east-1 with `s3.endpoint`."),
        Setting(
            key: "s3.endpoint", kind: .optionalText(\.s3.endpoint, type: "URL"),
            meaning: "Endpoint URL of an S3-compatible server, such as http://127.0.0.1:8333. Credentials come from the standard AWS chain."
        ),
        Setting(
            key: "s3.addressing", kind: .choice(\.s3.addressing, of: ["auto", "path", "virtual_host"]),
            meaning: "Path-style or virtual-hosted bucket addressing. `auto` uses path style only with a custom endpoint."),
        Setting(
            key: "s3.ca_file", kind: .optionalText(\.s3.caFile),
            meaning: "PEM file with the CA certificates to trust instead of the system's."),
        Setting(
            key: "s3.encryption", kind: .choice(\.s3.encryption, of: ["bucket", "AES256", "aws:kms"]),
            meaning: "Server-side encryption to request; `bucket` uses the bucket's default."),
        Setting(
            key: "s3.kms_key_id", kind: .optionalText(\.s3.kmsKeyID, type: "ID or ARN"),
            meaning: "ID or ARN of the key for SSE-KMS; it implies `aws:kms`."),
        Setting(
            key: "s3.storage_class",
            kind: .choice(\.s3.storageClass, of: ["STANDARD", "INTELLIGENT_TIERING", "STANDARD_IA", "ONEZONE_IA", "GLACIER_IR"]),
            meaning: "Storage class of segments. New segments are soon merged, so classes with a minimum duration cost extra."),
        Setting(
            key: "s3.content_md5", kind: .flag(\.s3.contentMD5),
            meaning: "Send `Content-MD5` with uploads, which a bucket with Object Lock requires."),
        Setting(
            key: "s3.connections_max", kind: .count(\.s3.connectionsMax, in: 1...1000),
            meaning: "Maximum concurrent S3 requests; further ones are queued."),
        Setting(
            key: "s3.timeout", kind: .duration(\.s3.timeout, in: 100_000_000...3_600_000_000_000),
            meaning: "Timeout for one attempt of an S3 request. It must allow the upload of one `s3.part_size`."),
        Setting(
            key: "s3.stall_timeout", kind: .duration(\.s3.stallTimeout, in: 1_000_000_000...3_600_000_000_000),
            meaning:
                "Timeout for an S3 request that transfers no data, in whole seconds. A query fails after about this time if no read receives data."
        ),
        Setting(
            key: "s3.attempts_max", kind: .count(\.s3.attemptsMax, in: 1...20),
            meaning: "Maximum attempts of an S3 request after connection errors, 5xx or SlowDown."),
        Setting(
            key: "s3.hedge_after", kind: .duration(\.s3.hedgeAfter, in: 0...Int64.max),
            meaning:
                "Latency after which a read is hedged with a second request, for at most one read in ten. WAL writes are hedged after at most 500ms. 0 disables hedging."
        ),
        Setting(
            key: "s3.part_size", kind: .size(\.s3.partSize, in: (5 << 20)...(1 << 30)),
            meaning: "Part size of multipart uploads, which are used for segments above twice this size."),
        Setting(
            key: "s3.cache_directory", kind: .optionalText(\.s3.cacheDirectory),
            meaning: "Directory for the cache of bucket reads, one per server. Empty uses `cache` in the data directory."),
        Setting(
            key: "s3.cache_size", kind: .size(\.s3.cacheSize, in: 0...Int.max),
            meaning: "Maximum size of the disk cache of bucket reads; 0 disables it."),
        Setting(
            key: "s3.orphan_grace", kind: .duration(\.s3.orphanGrace, in: 1_000_000_000...Int64.max),
            meaning: "Delay before a merged, expired or erased segment is deleted from the bucket; longer than `limits.query_timeout`."),
    ]
}
