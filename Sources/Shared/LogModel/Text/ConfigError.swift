/// An error in the configuration: where it is, and what to write instead.
public struct ConfigError: Error, Equatable, Sendable, CustomStringConvertible {
    /// `config/sigyn.yaml:12:3`, `line 12`, `environment variable SIGYN_WAL_SYNC`, `--listen`; empty for the file as a whole.
    public var place: String
    public var problem: String

    public init(_ place: String, _ problem: String) {
        self.place = place
        self.problem = Secret.redactingURLs(in: problem)
    }

    public init(_ problem: String) { self.init("", problem) }

    public var description: String { place.isEmpty ? problem : "\(place): \(problem)" }
}
