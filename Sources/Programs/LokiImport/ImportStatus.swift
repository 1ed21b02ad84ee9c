import LogModel
import ServerSupport
import Synchronization

/// Prints the progress of an import every five seconds, also while a request is slow.
final class ImportStatus: Sendable {
    private let text = Mutex<String?>(nil)

    init() {
        OwnThread.start { [self] in
            while true {
                OwnThread.sleep(seconds: 5)
                text.withLock { if let line = $0 { StandardError.print(line) } }
            }
        }
    }

    /// - Parameter line: nil pauses the output.
    func show(_ line: String?) { text.withLock { $0 = line } }
}
