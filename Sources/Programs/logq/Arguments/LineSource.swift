import LogqLines

/// Decides for every command whether its lines come from files, stdin or the server (decision 0096).
///
/// Named files come first. Otherwise a pipe is read, unless the command line addresses the server.
/// Whenever stdin could have been meant, a note says which of the two is read.
enum LineSource {
    /// What a command line without files and connection flags means by a pipe.
    enum Pipe {
        /// The input, even if it is empty, as for grep.
        case input
        /// The input, unless nothing is piped in, as under cron and ssh.
        case inputIfUsed
        /// Nothing, because the command line addresses the server. A loop keeps its input.
        case ignored(remedy: String)
    }

    static let dashRemedy = "to read stdin, add the file `-`"

    /// Returns the paths to read, or nil for the server.
    static func paths(named: [String], pipe: Pipe, server: ServerOptions) -> [String]? {
        let paths = named.isEmpty ? standardInput(pipe, namesServer: server.namesServer) : named
        if paths != nil { Notes.print(server.givenFlags.map { "\($0) does not apply to files" }) }
        return paths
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

    private static func standardInput(_ pipe: Pipe, namesServer: Bool) -> [String]? {
        switch pipe {
        case .ignored(let remedy):
            noteServer(argument: nil, remedy: remedy)
        case _ where namesServer || !StandardInput.isPiped:
            noteServer(argument: nil, remedy: dashRemedy)
        case .inputIfUsed where !StandardInput.awaitText():
            Notes.print(["querying the server, because stdin has no text: \(dashRemedy)"])
        case .input, .inputIfUsed:
            Notes.print(["reading stdin, not the server: to query the server, add </dev/null"])
            return [LocalInput.standardInput]
        }
        return nil
    }
}
