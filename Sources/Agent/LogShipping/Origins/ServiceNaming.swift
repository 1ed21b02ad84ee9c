/// The setting `service_names`.
package enum ServiceNaming: String, CaseIterable, Sendable {
    /// The server chooses among the labels.
    case labels
    case programs
    /// Another name of `programs`.
    case auto
}
