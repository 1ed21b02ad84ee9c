import LogqLines
import PlainSearch

/// Decides for every command whether its lines come from files, stdin or the server (decision 0096).
///
/// Named files come first. Otherwise text that is piped to logq is read, unless the command line
/// addresses the server. Whenever stdin could have been meant, a note says which of the two is read.
enum LineSource {
    /// How much evidence a command needs that a pipe is meant for it. Scripts of earlier releases
    /// run each of these under cron, under ssh and in loops.
    enum Demand {
        /// None, as for grep.
        case anyPipe
        /// A command writes to it.
        case usedPipe
        /// Moreover, it is not the caller's, as in `while read name; do logq stats "$name"; done`.
        case ownPipe
    }

    static let dashRemedy = "to read stdin, add the file `-`"

    /// Returns the paths to read, or nil for the server.
    static func paths(named: [String], query: String, needs demand: Demand, server: ServerOptions)
        -> [String]?
    {
        if named.isEmpty && !choosesPipe(query: query, needs: demand, server: server) {
            noteServer(argument: nil, remedy: dashRemedy)
            return nil
        }
        Notes.print(server.givenFlags.map { "\($0) does not apply to files" })
        return named.isEmpty ? [LocalInput.standardInput] : named
    }

    /// Returns whether a command without files reads stdin, and says so if it does.
    static func choosesPipe(query: String, needs demand: Demand, server: ServerOptions) -> Bool {
        guard StandardInput.isPiped, !server.namesServer else { return false }
        let hasSelector = !query.isEmpty && !PlainSearch.isPlain(query)
        if demand == .ownPipe && (hasSelector || StandardInput.isInherited) { return false }
        guard demand == .anyPipe || StandardInput.isUsed else {
            // The caller's note covers a pipe that is still open.
            if !StandardInput.mayHaveText {
                Notes.print(["querying the server, because stdin has no text: \(dashRemedy)"])
            }
            return false
        }
        Notes.print(["reading stdin, not the server: to query the server, add </dev/null"])
        return true
    }

    /// Says what a command that queries the server leaves unread.
    ///
    /// - Parameter argument: its query, which may have been meant as a file.
    static func noteServer(argument: String?, remedy: String) {
        if let argument, Operands.isLogFile(argument) {
            Notes.print(["querying the server, not the file \(argument): \(fileRemedy)"])
        }
        if StandardInput.mayHaveText { Notes.print(["querying the server, not stdin: \(remedy)"]) }
    }

    private static let fileRemedy = "to read it, run `logq search WORDS FILE`"
}
