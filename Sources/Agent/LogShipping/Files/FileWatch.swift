import Glibc
import LogModel

/// Says which files have new bytes and which folders new names, as the kernel tells it (inotify). Where it does not, on file systems of
/// other machines or when there are too many, the caller looks itself.
final class FileWatch {
    private enum Watched {
        case folder
        case file(slot: Int)
        case deleted(name: String)
    }

    private let descriptor: Int32
    private var watched: [Int32: Watched] = [:]
    private var numbers: [Int: Int32] = [:]
    private var mounts = Mounts()
    private var writtenDeleted: [String] = []
    /// Since they were last asked for.
    private(set) var changed: Set<Int> = []
    private(set) var hasNewNames = false
    /// The kernel had more to say than it keeps: anything may have changed.
    private(set) var hasMissedSome = false

    init() { descriptor = inotify_init1(Int32(IN_NONBLOCK) | Int32(IN_CLOEXEC)) }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// False when new names there go unnoticed. A watch follows a folder, not its name, so every scan adds it again.
    func watch(folder: String) -> Bool {
        var info = stat()
        guard descriptor >= 0, stat(folder, &info) == 0, !mounts.isRemote(UInt64(info.st_dev)) else { return false }
        let events = UInt32(IN_CREATE | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE | IN_DELETE_SELF | IN_MOVE_SELF | IN_ATTRIB)
        // Without IN_MASK_ADD, the kernel clears an existing watch's mask before it sets it, and drops the events in between.
        let number = inotify_add_watch(descriptor, folder, events | UInt32(IN_MASK_ADD))
        // A file may have been created between the caller's listing and the first watch.
        if number >= 0 && watched.updateValue(.folder, forKey: number) == nil { hasNewNames = true }
        return number >= 0
    }

    /// False when the file has to be looked at: `slot` never turns up in ``changed``.
    func watch(file: Int32, slot: Int) -> Bool {
        var info = stat()
        guard descriptor >= 0, fstat(file, &info) == 0, !mounts.isRemote(UInt64(info.st_dev)) else { return false }
        // By its descriptor: whatever becomes of its names.
        let number = inotify_add_watch(descriptor, "/proc/self/fd/\(file)", UInt32(IN_MODIFY | IN_ATTRIB | IN_MOVE_SELF | IN_DELETE_SELF))
        if number < 0 { return false }
        watched[number] = .file(slot: slot)
        numbers[slot] = number
        return true
    }

    /// Notices the next write to a deleted file after its descriptor is closed. The watch keeps no disk space in use.
    func watch(deleted file: Int32, name: String) {
        let number = inotify_add_watch(descriptor, "/proc/self/fd/\(file)", UInt32(IN_MODIFY))
        if number >= 0 { watched[number] = .deleted(name: name) }
    }

    /// Takes the names of the deleted files that have been written since the last call.
    func takeWrittenDeleted() -> [String] { exchange(&writtenDeleted, with: []) }

    func isLocal(_ node: FileNode) -> Bool { !mounts.isRemote(node.device) }

    func forget(slot: Int) {
        guard let number = numbers.removeValue(forKey: slot), case .file(slot)? = watched[number] else { return }
        watched[number] = nil
        inotify_rm_watch(descriptor, number)
    }

    /// Waits until something has changed, or for so long.
    func wait(seconds: Double) {
        guard descriptor >= 0 else { return OwnThread.sleep(seconds: seconds) }
        var polled = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        if poll(&polled, 1, Int32(seconds * 1000)) > 0 { take() }
    }

    /// Takes what has changed since the last call.
    func takeChanges() -> (files: Set<Int>, names: Bool, missed: Bool) {
        take()
        defer { (changed, hasNewNames, hasMissedSome) = ([], false, false) }
        return (changed, hasNewNames, hasMissedSome)
    }

    private func take() {
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while descriptor >= 0 {
            let count = read(descriptor, &buffer, buffer.count)
            if count <= 0 { return }
            buffer.withUnsafeBytes { bytes in
                var at = 0
                let head = MemoryLayout<inotify_event>.size
                while at + head <= count {
                    let event = bytes.loadUnaligned(fromByteOffset: at, as: inotify_event.self)
                    at += head + Int(event.len)
                    take(event)
                }
            }
        }
    }

    private func take(_ event: inotify_event) {
        if event.mask & UInt32(IN_Q_OVERFLOW) != 0 { hasMissedSome = true }
        switch watched[event.wd] {
        case .folder:
            hasNewNames = true
            guard event.mask & UInt32(IN_IGNORED | IN_MOVE_SELF) != 0 else { return }
            watched[event.wd] = nil
            inotify_rm_watch(descriptor, event.wd)
        case .file(let slot):
            changed.insert(slot)
            if event.mask & UInt32(IN_ATTRIB | IN_MOVE_SELF | IN_DELETE_SELF) != 0 { hasNewNames = true }
        case .deleted(let name):
            guard event.mask & UInt32(IN_MODIFY | IN_IGNORED) != 0 else { return }
            if event.mask & UInt32(IN_MODIFY) != 0 { writtenDeleted.append(name) }
            watched[event.wd] = nil
            inotify_rm_watch(descriptor, event.wd)
        case nil: break
        }
    }
}

/// Which file systems lie on other machines: nobody tells what changes there.
struct Mounts {
    private var kinds: [UInt64: Bool] = [:]

    private static let remote = [
        "nfs", "cifs", "smb", "fuse", "9p", "ceph", "afs", "lustre", "gpfs", "vboxsf", "virtiofs", "ocfs2", "gfs2",
    ]

    mutating func isRemote(_ device: UInt64) -> Bool {
        if let known = kinds[device] { return known }
        kinds[device] = false
        guard let text = try? FileView.text("/proc/self/mountinfo") else { return false }
        // `36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root rw,errors=continue` (man 5 proc)
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ")
            guard words.count > 4, let dash = words.firstIndex(of: "-"), dash + 1 < words.count else { continue }
            let numbers = words[2].split(separator: ":").compactMap { UInt64($0) }
            guard numbers.count == 2 else { continue }
            let (major, minor) = (numbers[0], numbers[1])
            // As glibc's makedev puts them together (man 3 makedev).
            let device = (major & 0xFFFF_F000) << 32 | (major & 0xFFF) << 8 | (minor & 0xFFFF_FF00) << 12 | minor & 0xFF
            kinds[device] = Self.remote.contains { words[dash + 1].hasPrefix($0) }
        }
        return kinds[device] ?? false
    }
}
