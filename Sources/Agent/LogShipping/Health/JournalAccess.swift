import Glibc
import LogModel

/// Checks that the journal's files can be opened: libsystemd silently skips those that cannot.
struct JournalAccess {
    private static let interval = 3 * Timestamp.nanosecondsPerSecond
    private static let remedy =
        "Add logship's user to the group systemd-journal, and check the source's `path`"

    private var due = Int64.min
    private var isFailing = false

    /// Runs the check if it is due, and returns true if access has just come back.
    ///
    /// - Parameter directory: nil for the system's journal.
    mutating func check(_ directory: String?, health: SourceHealth, clock: WallClock) -> Bool {
        guard clock.monotonic() >= due else { return false }
        due = clock.monotonic() + Self.interval
        let pattern =
            directory.map { Glob.escaped($0) + "/{,*/}*.journal" }
            ?? "/{var,run}/log/journal/*/system.journal"
        let found = Glob.expand([pattern], except: [])
        var failures = found.failures
        if let directory, access(directory, F_OK) != 0, errno == ENOENT {
            failures[directory] = FileFailure(code: ENOENT)
        }
        // Archived files have an `@` in their names, and say nothing about new entries.
        for path in found.paths where !Rotation.name(path).contains("@") {
            do throws(FileFailure) {
                _ = try FileView(path)
                failures = failures.filter { found.failures[$0.key] == nil }
            } catch {
                if error.code != ENOENT { failures[path] = error }
            }
        }
        let problems = failures.mapValues { SourceProblem($0.text, remedy: Self.remedy) }
        health.recordRound(.access, problems)
        health.setNotes(found.paths.isEmpty && failures.isEmpty ? ["No journal files exist"] : [])
        return exchange(&isFailing, with: !failures.isEmpty) && failures.isEmpty
    }
}
