import LogModel

/// The fields of a JSON document that give its entry's line, timestamp and labels. Nested fields are written with dots.
public struct DocumentFields: Sendable, Equatable {
    /// The first of these that a document has is its line.
    public var message: [String]
    /// The first of these that is a valid time is its timestamp.
    public var time: [String]
    /// Each is `field`, or `label=field`. Of several fields for one label, the first that a document has is used.
    public var labels: [String]

    /// The default for `_bulk`. `_index` is the index of the action or the URL.
    public static let elasticCommonSchema = DocumentFields(
        message: ["message", "log"], time: ["@timestamp", "timestamp"],
        labels: [
            "index=_index", "service.name", "service.environment", "host.name", "dataset=data_stream.dataset", "dataset=event.dataset",
            "namespace=kubernetes.namespace", "namespace=kubernetes.namespace_name", "namespace=kubernetes.pod_namespace",
            "container=kubernetes.container.name", "container=container.name",
        ])

    /// The default for JSON lines.
    static let jsonLines = DocumentFields(message: [], time: ["@timestamp", "timestamp", "time", "ts"], labels: [])

    static let messageParameter = "_message_fields"
    static let timeParameter = "_time_fields"
    static let labelParameter = "_label_fields"

    /// Applies the parameters of a URL, which are lists with commas.
    func overridden(by parameters: FormValues) -> DocumentFields {
        func list(_ name: String) -> [String]? {
            let values = parameters.all(name)
            return values.isEmpty ? nil : values.flatMap { $0.split(separator: ",") }.map(String.init)
        }
        return DocumentFields(
            message: list(Self.messageParameter) ?? message, time: list(Self.timeParameter) ?? time,
            labels: list(Self.labelParameter) ?? labels)
    }

    /// Whether a text names a field.
    public static func isField(_ text: String) -> Bool { normalized(text) != nil }

    /// Whether a text is a valid element of `labels`.
    public static func isLabelField(_ text: String) -> Bool { labelField(text) != nil }

    /// The field's name as metadata, by which it is also recognized: `host.name` is `host_name`.
    static func normalized(_ field: String) -> [UInt8]? {
        guard MetadataName.isReadable(field.utf8) else { return nil }
        var name: [UInt8] = []
        Array(field.utf8).withUnsafeBytes { MetadataName.append($0, to: &name) }
        return name
    }

    static func labelField(_ text: String) -> (label: [UInt8], field: [UInt8])? {
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard let field = normalized(parts[parts.count - 1]) else { return nil }
        if parts.count == 1 { return (field, field) }
        return LabelName.isValid(parts[0]) ? (Array(parts[0].utf8), field) : nil
    }
}
