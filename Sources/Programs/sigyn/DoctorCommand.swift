import ArgumentParser
import ServerSupport
import SigynServer

/// `sigyn doctor`: what keeps a server from running well.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Diagnose problems with the configuration, certificates, storage and machine.",
        discussion: "Changes no data, so the server may keep running. Exit status: 1 if a problem was found, and otherwise 0.")

    @OptionGroup var options: ConfigOptions

    @Flag(name: .shortAndLong, help: "Print only warnings and errors.")
    var quiet = false

    func run() throws {
        var doctor = Doctor(try options.load())
        doctor.run()
        for finding in doctor.findings where !quiet || finding.grade != .fine {
            print(finding.grade.rawValue + String(repeating: " ", count: 9 - finding.grade.rawValue.utf8.count) + finding.text)
        }
        let wrong = doctor.findings.count { $0.grade == .wrong }
        if wrong > 0 { throw CommandFailure(sentence: wrong == 1 ? "1 problem found" : "\(wrong) problems found") }
    }
}
