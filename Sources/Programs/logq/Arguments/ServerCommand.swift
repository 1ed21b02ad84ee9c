/// A command about log lines that reads only a server's.
protocol ServerCommand {
    /// Its query or name, which may have been meant as a file.
    var subject: String? { get }
    var pipeRemedy: String { get }
}

extension ServerCommand {
    var pipeRemedy: String { "this command cannot read a pipe" }
}

extension InstantQueryCommand: ServerCommand {
    var subject: String? { query }
    var pipeRemedy: String { "to read stdin, run `logq query --stdin`" }
}

extension DetectedFieldsCommand: ServerCommand {
    var subject: String? { query }
    var pipeRemedy: String { "to read stdin, run `logq fields`" }
}

// With files or a pipe, `Invocation` turns these two into searches.
extension PatternsCommand: ServerCommand {
    var subject: String? { selector }
    var pipeRemedy: String { LineSource.dashRemedy }
}

extension StatsCommand: ServerCommand {
    var subject: String? { selector }
    var pipeRemedy: String { LineSource.dashRemedy }
}

extension CompareCommand: ServerCommand {
    var subject: String? { query }
}

extension LabelsCommand: ServerCommand {
    var subject: String? { name }
}

extension SeriesCommand: ServerCommand {
    var subject: String? { selectors.first }
}

extension ServicesCommand: ServerCommand {
    var subject: String? { nil }
}

extension VolumeCommand: ServerCommand {
    var subject: String? { asked.selector }
}

extension VolumeRangeCommand: ServerCommand {
    var subject: String? { asked.selector }
}

extension BacktestCommand: ServerCommand {
    var subject: String? { nil }
}
