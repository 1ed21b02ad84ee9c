import LogParsing

/// Lines of standard input.
package struct StdinOptions: SourceType {
    package var format = FormatOptions()

    package init() {}
    init(_ format: FormatOptions) { self.format = format }

    package static let type = "stdin"
    package static let meaning = "Reads standard input until it ends: `app | logship run …`."
    package static let settings: [Setting<StdinOptions>] = FormatOptions.settings.map { $0.at(\.format) }

    package var comesAgain: Bool { false }
    package var summary: String { "stdin as \(format.format.rawValue)" }

    package func open(_ place: SourcePlace) throws -> any Source { try StdinSource(format, place) }
}
