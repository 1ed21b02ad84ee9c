import ArgumentParser
import SigynServer

/// `sigyn doctor`: what keeps a server from running well.
struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Look at configuration, certificates, data, bucket and the machine, and say what is wrong.",
        discussion: "Changes no data; a server may run. Exit status: 0 when a server can run, 1 when something is wrong.")

    @OptionGroup var options: ConfigOptions

    @Flag(name: .shortAndLong, help: "Say only what is not as it should be.")
    var quiet = false

    func run() throws {
        var doctor = Doctor(try options.load())
        doctor.run()
        for finding in doctor.findings where !quiet || finding.grade != .fine {
            print(finding.grade.rawValue + String(repeating: " ", count: 9 - finding.grade.rawValue.utf8.count) + finding.text)
        }
        let wrong = doctor.findings.count { $0.grade == .wrong }
        if wrong > 0 { throw CommandFailure(sentence: wrong == 1 ? "one thing is wrong" : "\(wrong) things are wrong") }
    }
}
