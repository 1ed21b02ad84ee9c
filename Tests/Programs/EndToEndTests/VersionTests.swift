import TestSupport
import Testing

extension EndToEnd {
    @Suite struct VersionTests {
        private func version(of program: String) throws -> [Substring] {
            let folder = TemporaryFolder()
            let child = try ChildProcess(program, ["--version"], output: "\(folder.path)/out", error: "\(folder.path)/err")
            #expect(child.wait() == .status(0))
            return withExtendedLifetime(folder) { child.output.split(whereSeparator: \.isWhitespace) }
        }

        @Test func `all programs report the changelog's version and the same commit`() throws {
            let changelog = try #require(Repository.text("CHANGELOG.md")).split(separator: "\n")
            let number = try #require(changelog.first { $0.hasPrefix("## ") }).split(separator: " ")[1]
            let commit = try #require(try version(of: Programs.sigyn).last)
            let pattern = Repository.exists(".git") ? #"\([0-9a-f]{7,}(-dirty)?\)"# : #"\(.+\)"#
            #expect(try Regex(pattern).wholeMatch(in: commit) != nil, "\(commit)")
            for name: Substring in ["sigyn", "logq", "logship"] {
                #expect(try version(of: "\(Programs.folder)/\(name)") == [name, number, commit])
            }
        }
    }
}
