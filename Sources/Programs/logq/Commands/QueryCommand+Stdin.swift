import LogqLines

extension QueryCommand {
    /// `--stdin` reads line by line, as logcli does, unless the command needs the entries' times.
    func standardInput(needsTimes: Bool = false) throws(CommandFailure) -> LocalInput {
        var input = try LocalInput(paths: [])
        try times.apply(to: &input)
        input.detects = needsTimes || input.range != nil
        let unused = [
            ("--link", link), ("--parallel", parallel > 1), ("--delay-for", delayFor != 0),
            ("--batch", batch != 1000), ("--step", step != nil && !input.detects),
            ("--stats", stats && hasStats),
        ]
        let names = unused.filter(\.1).map(\.0) + server.givenFlags
        server.warn(names.map { "\($0) has no effect with --stdin" })
        return input
    }
}
