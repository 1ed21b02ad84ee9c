import ArgumentParser
import LogModel

/// Flags that say how long a user or token lasts, and whose it is.
protocol TermOptions: ParsableArguments {
    /// The members of a request, for the flags that are given.
    var members: [(name: String, value: JSONValue)] { get }
}

struct ExpiryOptions: TermOptions {
    @Option(
        help: ArgumentHelp(
            "End of the access: a duration such as 90d, its last day in UTC, or never.",
            valueName: "time"))
    var expires: String?

    var members: [(name: String, value: JSONValue)] {
        expires.map { [("expires", .text($0))] } ?? []
    }
}

struct TokenTermOptions: TermOptions {
    @OptionGroup var expiry: ExpiryOptions

    @Option(
        help: ArgumentHelp(
            "User whose personal token it is, or '' for a service token.", valueName: "user"))
    var owner: String?

    var members: [(name: String, value: JSONValue)] {
        expiry.members + (owner.map { [("owner", $0.isEmpty ? .null : .text($0))] } ?? [])
    }
}
