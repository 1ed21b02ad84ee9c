import ArgumentParser
import ServerSupport
import SigynServer

/// `sigyn doctor`: what keeps a server from running well.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Diagnose problems with the configuration, certificates, storage and machine.",
        discussion: """
            Changes no data, so the server may keep running. It uses the package's configuration by default, and as root the server's \
            user. Lines marked `missing` name what production lacks. Exit status: 1 if a line is marked `wrong`, and otherwise 0.
            """)

    @OptionGroup var options: ConfigOptions

    @Flag(name: .shortAndLong, help: "Print only warnings and errors.")
    var quiet = false

    func run() throws {
        var doctor = Doctor(try options.loadAsServerUser())
        doctor.run()
        for finding in doctor.findings where !quiet || [.warning, .wrong].contains(finding.grade) {
            print(finding.grade.rawValue + String(repeating: " ", count: 9 - finding.grade.rawValue.utf8.count) + finding.text)
        }
        let wrong = doctor.findings.count { $0.grade == .wrong }
        if wrong > 0 { throw CommandFailure(sentence: wrong == 1 ? "1 problem found" : "\(wrong) problems found") }
    }
}
