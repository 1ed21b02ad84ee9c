import TestSupport
import Testing

/// The parts of the module Rules, as "Path of an alert" in ARCHITECTURE.md describes them.
@Suite struct RuleLayerTests {
    private static let rules = "Sources/Queries/Rules/"

    /// Returns the files below a folder whose code, without its comments, has one of these words.
    private func files(below folder: String, using words: Set<String>) -> [String] {
        Repository.files(below: folder, endingIn: ".swift").filter { path in
            let text = Repository.text(path) ?? ""
            let code = words.flatMap { SwiftText.code(of: text, containing: $0) }
            return code.contains { line in
                line.split { !$0.isLetter }.contains { words.contains(String($0)) }
            }
        }
    }

    @Test func `only their own folder names the kinds of rule`() {
        let users = files(
            below: "Sources", using: ["RecordingRule", "AlertingRule", "ErrorEventRule"])
        #expect(!users.isEmpty)
        #expect(users.filter { !$0.hasPrefix(Self.rules + "Evaluation/Kinds/") } == [])
    }

    @Test(arguments: ["Notifications", "Delivery"])
    func `notifications do not depend on the evaluation`(folder: String) {
        let evaluation: Set = ["GroupRun", "RuleRun", "RuleKind", "RuleStep", "AlertReview"]
        #expect(!files(below: Self.rules + "Evaluation", using: evaluation).isEmpty)
        #expect(files(below: Self.rules + folder, using: evaluation) == [])
    }

    @Test func `the evaluation neither plans notifications nor looks for causes`() {
        let planning: Set = ["NotificationPlanner", "DirectPlan", "CauseFinder"]
        #expect(files(below: Self.rules + "Evaluation", using: planning) == [])
    }
}
