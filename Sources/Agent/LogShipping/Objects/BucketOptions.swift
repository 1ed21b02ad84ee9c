import LogParsing

/// A bucket that is listed again and again.
package struct BucketOptions: SourceType {
    var bucket = ""
    var prefixes = [""]
    var aws = AWSPlace()
    package var format = FormatOptions.automatic
    var pollSeconds = 60.0
    /// Each listing reaches back so far before the previous one, and what was read is remembered as long.
    var lookBackSeconds = 48.0 * 3600
    /// At the first start: objects changed since so long ago are read; nil: those of the whole look-back.
    var startSeconds: Double?

    package init() {}

    package static let type = "s3"
    package static let meaning = "Polls an S3 bucket for new objects, which needs only read permission."
    package static let settings: [Setting<BucketOptions>] =
        [
            Setting("bucket", .bucket, \.bucket, isRequired: true, "Bucket name."),
            Setting(
                "prefixes", .texts, \.prefixes, "Key prefixes; `{yyyy}`, `{MM}` and `{dd}` expand to each day of the look-back window."),
            Setting("poll", .seconds, \.pollSeconds, "Interval between bucket listings."),
            Setting(
                "look_back", .seconds, \.lookBackSeconds,
                "Maximum delay until a new object is found. After a stop, all objects of the stop are shipped."),
            Setting("start_from", .seconds, \.startSeconds, "Maximum age of objects to ship on the first start."),
            Setting("aws", AWSPlace.settings, \.aws),
        ] + FormatOptions.settings.map { $0.at(\.format) }

    package var summary: String { "objects of s3://\(bucket), prefixes \(prefixes.joined(separator: ", "))" }
    package var isReadOnly: Bool { false }
    package var isRetained: Bool { true }

    package func open(_ place: SourcePlace) throws -> any Source { try BucketSource(self, place) }
}
