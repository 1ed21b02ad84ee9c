import Glibc
import TestSupport
import Testing

@Suite struct HouseTests {
    /// What a person reads in one sitting; longer ones are cut by aspect.
    static let linesMax = 500

    @Test func `no source file is longer than a person reads in one sitting`() {
        let long = (Repository.files(below: "Sources", endingIn: "") + Repository.files(below: "Tests", endingIn: ".swift"))
            .filter { file in [".swift", ".c", ".cpp", ".h"].contains { file.hasSuffix($0) } }
            .compactMap { file -> String? in
                let lines = (Repository.text(file) ?? "").split(whereSeparator: \.isNewline).count
                return lines > HouseTests.linesMax ? "\(file): \(lines) lines" : nil
            }
        #expect(long == [])
    }

    @Test func `every file of format constants is named in docs/format`() {
        let documents = Repository.files(below: "docs/format", endingIn: ".md").compactMap { Repository.text($0) }.joined()
        let formats = ["ObjectStores", "LogColumns", "LogWAL", "LogCatalog"].flatMap {
            Repository.files(below: "Sources/Storage/\($0)", endingIn: "Format.swift")
        }
        .map { String($0.split(separator: "/").last!) }
        #expect(!formats.isEmpty)
        #expect(formats.filter { !documents.contains($0) } == [])
    }

    @Test func `every setting stands in config/sigyn.yaml, and nothing else`() throws {
        let table = Repository.files(below: "Sources/Server/ServerConfig", endingIn: ".swift").compactMap { Repository.text($0) }.joined()
        let settings = Set(
            table.split(separator: "Setting(", omittingEmptySubsequences: false).dropFirst().compactMap { part -> String? in
                guard let key = part.firstRange(of: "key: \"") else { return nil }
                return String(part[key.upperBound...].prefix(while: { $0 != "\"" }))
            }.filter { $0.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "." || $0 == "_" } })
        #expect(settings.contains("wal.sync"))
        let documented = Set(ConfigText.keys(try #require(Repository.text("config/sigyn.yaml"))))
        #expect(settings.subtracting(documented) == [])
        #expect(documented.subtracting(settings) == [])
    }

    @Test func `keys of a configuration are read, commented out or not`() {
        let text = """
            # Prose: with a colon.
            auth_enabled: false
            server:
              listen: 127.0.0.1:3100   # where
              # level: the least grave one
              # log_level: info
            # wal:
            #   sync: always
            """
        #expect(ConfigText.keys(text) == ["auth_enabled", "server.listen", "server.log_level", "wal.sync"])
    }

    @Test func `every relative link of the documents leads to a file`() {
        let documents =
            ["README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"]
            + ["docs", "dashboards", "Sources"].flatMap { Repository.files(below: $0, endingIn: ".md") }
        let broken = documents.flatMap { document in
            let folder = document.split(separator: "/").dropLast().joined(separator: "/")
            return Markdown.links(Repository.text(document) ?? "")
                .filter { !$0.contains("://") && !$0.hasPrefix("#") }
                .map { String($0.prefix(while: { $0 != "#" })) }
                .filter { !Repository.exists(folder.isEmpty ? $0 : "\(folder)/\($0)") }
                .map { "\(document): \($0)" }
        }
        #expect(broken == [])
    }

    @Test func `every difference from Loki links to a test that exists`() throws {
        let lines = try #require(Repository.text("docs/compatibility.md")).split(separator: "\n")
        // A definition reads: [label]: ../Tests/FILE "start of the title"
        var labels: Set<Substring> = []
        for definition in lines where definition.hasPrefix("[") {
            let parts = definition.split(separator: " ", maxSplits: 2)
            try #require(parts.count == 3, "\(definition)")
            let source = Repository.text("docs/\(parts[1])") ?? ""
            let keyword = parts[1].hasSuffix(".py") ? "def " : "func `"
            let isDefined = strstr(source, keyword + parts[2].dropFirst().dropLast()) != nil
            #expect(isDefined, "\(definition)")
            labels.insert(parts[0].dropFirst().dropLast(2))
        }
        let differences = lines.filter { $0.hasPrefix("- ") || ($0.hasPrefix("| ") && !$0.hasPrefix("| what |")) }
        #expect(differences.count > 20)
        for difference in differences {
            let links = difference.split(separator: "[test][").dropFirst().map { $0.prefix(while: { $0 != "]" }) }
            #expect(!links.isEmpty && links.allSatisfy(labels.contains), "\(difference)")
        }
    }

    @Test func `README names only targets the Makefile has`() throws {
        let makefile = try #require(Repository.text("Makefile"))
        let readme = try #require(Repository.text("README.md"))
        let rules = Set(
            makefile.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("\t") && $0.contains(":") }
                .map { String($0.prefix(while: { $0 != ":" })) })
        let named = readme.split(whereSeparator: { !$0.isLetter && $0 != "-" && $0 != " " }).flatMap { phrase -> [String] in
            let words = phrase.split(separator: " ").map(String.init)
            return words.count == 2 && words[0] == "make" ? [words[1]] : []
        }
        #expect(named.contains("run") && named.contains("test"))
        #expect(named.filter { !rules.contains($0) } == [])
    }
}

enum Markdown {
    /// Targets of `[text](target)`.
    static func links(_ text: String) -> [String] {
        text.split(separator: "](", omittingEmptySubsequences: false).dropFirst().map {
            String($0.prefix(while: { $0 != ")" && !$0.isNewline }))
        }
    }
}

enum ConfigText {
    /// Dotted keys of a two-level YAML file, those that are commented out too: `server.listen`.
    static func keys(_ text: String) -> [String] {
        var section = ""
        return text.split(whereSeparator: \.isNewline).compactMap { line -> String? in
            let bare = line.drop(while: { $0 == "#" || $0 == " " })
            let name = bare.prefix(while: { $0 != ":" })
            guard !name.isEmpty, name.endIndex < bare.endIndex, name.allSatisfy({ $0.isLowercase || $0.isNumber || $0 == "_" }) else {
                return nil
            }
            let value = bare[name.endIndex...].dropFirst().drop(while: { $0 == " " }).prefix(while: { $0 != "#" })
            // A sentence of a comment may begin with a word and a colon; a value is one word or a list.
            let word = value.split(separator: " ", omittingEmptySubsequences: true)
            guard value.hasPrefix("[") || word.count <= 1 else { return nil }
            let isIndented = line.hasPrefix("  ") || line.hasPrefix("#   ")
            if !isIndented {
                section = value.isEmpty ? String(name) : ""
                return value.isEmpty ? nil : String(name)
            }
            return section.isEmpty ? nil : "\(section).\(name)"
        }
    }
}
