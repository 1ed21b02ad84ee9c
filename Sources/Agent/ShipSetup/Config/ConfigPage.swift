import HTTPTransport
import LogShipping

/// docs/reference/logship-configuration.md, made of the tables that read the file.
public enum ConfigPage {
    public static var markdown: String {
        var text = """
            # logship configuration

            logship reads one YAML file: `logship run --config FILE`. `logship check --config FILE` validates it, and
            `logship check --markdown` generates this reference. [config/logship.yaml](../../config/logship.yaml) is an example.

            - `${NAME}` and `${NAME:-default}` expand environment variables; `$${` is a literal `${`.
            - Durations: `500ms`, `3s`, `1h30m`, `7d`. Sizes: `256KiB`, `1MB`; KB, MB and GB are multiples of 1024, like KiB, MiB and GiB.
            - Booleans are `true`, `yes`, `on` and their opposites, in any case. Merge keys (`<<: *common`) work. Unknown keys are errors.

            ## General


            """
        text += table(ShipConfig.general.rows(in: ShipConfig()))
        text += "\n## targets\n\nThe servers to push to. Each target receives every line.\n\n"
        text += tableWithLinks(TargetOptions.settings.rows(in: TargetOptions(name: "main", url: "")))
        text += "\n## sources\n\nThe inputs. Every source has a `type` and these settings:\n\n"
        text += table(SourceOptions.settings.rows(in: SourceOptions(name: "", kind: StdinOptions())))
        text += "\n### detect\n\nInstead of `true`, a mapping with these settings also enables detection:\n\n"
        text += table(StageSettings.detectionRows)
        for type in SourceTypes.all { text += source(type) }
        for group in shared { text += "\n### \(group.title)\n\n" + table(group.rows) }
        text +=
            "\n## Stages\n\nEach element of a source's `stages` has one key, the stage name: `- json: {expressions: {level: }}`.\n"
        for stage in StageTypes.all {
            text += "\n### \(stage.name)\n\n\(stage.meaning)\n"
            if !stage.rows.isEmpty { text += "\n" + table(stage.rows) }
        }
        return text
    }

    /// Settings that several types of source have.
    private static let shared: [(title: String, rows: [SettingRow])] = [
        ("Following files", FileOptions.following.rows(in: FileOptions()).dropLast(formatRows.count)),
        ("Formats", formatRows.map(withoutFormatDefault)),
        ("AWS access", [Setting("aws", AWSPlace.settings, \AWSPlace.self)].rows(in: AWSPlace())),
        ("TLS", [Setting("tls", TargetOptions.tls, \TLSOptions.self)].rows(in: TLSOptions())),
    ]
    private static let formatRows = FormatOptions.settings.rows(in: FormatOptions())

    /// Each source type states its own default format, so that the row is the same for all.
    private static func withoutFormatDefault(_ row: SettingRow) -> SettingRow {
        row.name == "format" ? SettingRow(name: row.name, form: row.form, standard: "", meaning: row.meaning) : row
    }

    private static func source<Options: SourceType>(_ type: Options.Type) -> String {
        let rows = Options.settings.rows(in: Options())
        let format = rows.first { $0.name == "format" }.map { " The default `format` is `\($0.standard)`." } ?? ""
        return "\n### type: \(Options.type)\n\n\(Options.meaning)\(format)\n\n" + tableWithLinks(rows.map(withoutFormatDefault))
    }

    /// Links to shared settings instead of repeating them.
    private static func tableWithLinks(_ rows: [SettingRow]) -> String {
        let groups = shared.filter { $0.rows.allSatisfy(rows.contains) }
        let links = groups.map { "[\($0.title)](#\($0.title.lowercased().replacing(" ", with: "-")))" }
        return table(rows.filter { row in !groups.contains { $0.rows.contains(row) } })
            + (links.isEmpty ? "" : "\nMore settings: \(links.joined(separator: ", ")).\n")
    }

    private static func table(_ rows: [SettingRow]) -> String {
        rows.reduce(into: rows.isEmpty ? "" : "| key | default | type | description |\n|---|---|---|---|\n") { text, row in
            let standard = row.standard.isEmpty || row.standard.contains("required") ? row.standard : "`\(row.standard)`"
            text += "| `\(row.name)` | \(escaped(standard)) | \(escaped(row.form)) | \(escaped(row.meaning)) |\n"
        }
    }

    private static func escaped(_ text: String) -> String { String(text.flatMap { $0 == "|" ? ["\\", $0] : [$0] }) }
}
