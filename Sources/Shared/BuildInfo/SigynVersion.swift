/// The version of `sigyn`, `logq` and `logship`.
public enum SigynVersion {
    /// `packaging/version` reads this line.
    public static let number = "0.9.0"
    /// The Loki release whose API is implemented; Grafana enables features by it.
    public static let loki = "3.6.0"

    /// The abbreviated Git commit, followed by `-dirty` if the sources differ from it; `unknown` outside a checkout.
    public static var commit: String { builtCommit() }

    /// Returns the output of `--version`.
    public static func line(program: String) -> String { "\(program) \(number) (\(commit))" }
}
