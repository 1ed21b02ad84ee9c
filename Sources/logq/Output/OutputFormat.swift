import ArgumentParser

/// What `--output` may say.
enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case raw, labels, `default`, table, jsonl, csv, chart
}
