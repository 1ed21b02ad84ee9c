/// What `--output` may say.
package enum OutputFormat: String, CaseIterable, Sendable {
    case raw, labels, `default`, table, jsonl, csv, chart
}
