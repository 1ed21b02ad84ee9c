import LogParsing

/// Lines of standard input.
struct StdinOptions: SourceType {
    var format = FormatOptions()

    init() {}
    init(_ format: FormatOptions) { self.format = format }

    static let type = "stdin"
    static let meaning = "Reads standard input until it ends: `app | logship run …`."
    static let settings: [Setting<StdinOptions>] = FormatOptions.settings.map { $0.at(\.format) }

    var comesAgain: Bool { false }
    var summary: String { "stdin as \(format.format.rawValue)" }

    func open(_ place: SourcePlace) throws -> any Source { try StdinSource(format, place) }
}
