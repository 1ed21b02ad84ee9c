/// Warnings on stderr, which `--quiet` suppresses.
package enum Notes {
    /// Set while the arguments are parsed, before any other thread starts.
    nonisolated(unsafe) package static var isQuiet = false

    package static func print(_ sentences: [String]) {
        if isQuiet { return }
        for sentence in sentences { StandardError.print("logq: \(sentence)") }
    }
}
