import LogModel
import LogShipping

/// The types of sources.
enum SourceTypes {
    static let all: [any SourceType.Type] = [
        FileOptions.self, StdinOptions.self, SyslogOptions.self, QueueOptions.self, BucketOptions.self, LambdaOptions.self,
        LogGroupOptions.self, MetricOptions.self, FirehoseOptions.self, JournalOptions.self, DockerOptions.self, KubernetesOptions.self,
    ]

    static func read<Options: SourceType>(_ type: Options.Type, _ section: Section) throws(ConfigError) -> any SourceType {
        var options = Options()
        try Options.settings.read(section, into: &options)
        try options.check(section)
        return options
    }
}

extension SourceOptions {
    /// Reads one element of `sources`.
    init(_ section: Section, _ index: Int, labels: [Label]) throws(ConfigError) {
        let type = try section.required("type")
        guard let found = SourceTypes.all.first(where: { $0.type == type }) else {
            throw section.error("type", "must be one of \(SourceTypes.all.map { $0.type }.joined(separator: ", ")), not `\(type)`")
        }
        let removed = "legacy_cloudwatch_labels"
        if section.names.contains(removed) { throw section.error(removed, FormatOptions.labelsRemedy) }
        self.init(name: index == 0 ? type : "\(type)\(index)", kind: try SourceTypes.read(found, section))
        self.labels = labels
        try Self.settings.read(section, into: &self)
        try section.finish()
    }
}
