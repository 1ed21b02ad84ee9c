import Glibc
import LogModel
import LogParsing

/// Reads local files once, from start to end: `logship once`, `logship test`.
public final class Backfill {
    /// What became of one file.
    public struct Report: Equatable, Sendable {
        public var path: String
        public var lines = 0
        /// Entries made, the unparsed ones included.
        public var records = 0
        public var unparsed = 0
        public var dropped: [String: Int] = [:]
        /// Why the file was not read to its end.
        public var failure: String?
        /// Nil if detection is off, or the file has an AWS format.
        public var detected: DetectionCounts?
        public var untimed = UntimedCounts()
    }

    private let reader: ObjectReader
    private let ledger: Ledger
    private let isOver: @Sendable () -> Bool
    private let world: World
    /// The directory in which the times of lines without a timestamp are recorded; nil records none.
    public var historyDirectory: String?
    /// The path under which the source would follow the input, if that is not the input's own.
    public var followedPath: String?
    private let source: SourceOptions
    private let labeler: BackfillLabeler

    /// - Parameters:
    ///   - source: its labels, stages and format; of any type.
    ///   - show: gets each record instead of the targets.
    public init(
        _ config: ShipConfig, source: SourceOptions, delivery: Delivery, isStopping: @escaping @Sendable () -> Bool = { false },
        show: ((Record) -> Void)? = nil
    ) {
        var flow = SourceFlow(source, delivery: delivery, limits: config.batch, lineBytesMax: config.lineBytesMax, isStopping: isStopping)
        flow.show = show
        // A file is read whole.
        flow.batcher.mayBeJoined = false
        if source.kind.followsFiles { flow.nameServices(config.serviceNaming) }
        ledger = flow.batcher.ledger
        isOver = isStopping
        world = delivery.world
        _ = flow.pipeline.withDetection { $0.times.isBackfill = true }
        self.source = source
        labeler = source.kind.backfillLabeler(flow)
        var format = source.kind.format
        format.format = source.backfillFormat ?? format.format
        format.unwrapsExports = flow.pipeline.detects
        reader = ObjectReader(format, flow: flow, lineBytesMax: flow.readBytesMax)
        if let syslog = source.kind as? SyslogOptions, source.backfillFormat ?? .syslog == .syslog {
            reader.lines.syslog = SyslogMessages(syslog, flow: flow)
        }
    }

    /// Reads a file; `progress` gets the bytes read so far and the file's size.
    public func read(_ path: String, progress: (Int64, Int64) -> Void) -> Report {
        var report = Report(path: path)
        let descriptor = path == "-" ? dup(0) : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            report.failure = "cannot be opened: \(String(cString: strerror(errno)))"
            return report
        }
        defer { close(descriptor) }
        var info = stat()
        fstat(descriptor, &info)
        let modified = Int64(info.st_mtim.tv_sec).saturatingMultiply(by: .nanosecondsPerSecond).saturatingAdd(Int64(info.st_mtim.tv_nsec))
        let history = path != "-" && info.st_mode & S_IFMT == S_IFREG ? history(of: path, descriptor) : nil
        let ownPath = path == "-" ? Nearby.realpath("/dev/stdin") : path
        var labels = labeler(followedPath ?? (info.st_mode & S_IFMT == S_IFREG ? ownPath : nil))
        let needsFilename = followedPath != nil || source.stageWords.contains("filename")
        if labels.isFilenameAssumed && !needsFilename { labels.labels.remove("filename") }
        if let problem = problem(with: labels) {
            guard reader.lines.flow.show != nil else {
                report.failure = "not shipped: \(problem)"
                return report
            }
            world.say("\(path): the result may differ from that of `logship run`: \(problem)")
        }
        begin(path, time: modified, labels: labels.labels)
        reader.lines.earlierRuns = (history?.runs ?? [])[...]
        _ = reader.lines.flow.pipeline.withDetection {
            $0.times.secondaryTimes = history?.usesSecondaryTimes == false ? .ignored : .beforeFirstTimestamp
        }
        let before = (joined: reader.lines.flow.pipeline.joinedCount, givenTimes: reader.lines.flow.givenTimeCount)
        var buffer = [UInt8](repeating: 0, count: 256 << 10)
        do {
            while true {
                let count = Glibc.read(descriptor, &buffer, buffer.count)
                if count < 0 && errno == EINTR { continue }
                if count < 0 { report.failure = "cannot be read: \(String(cString: strerror(errno)))" }
                if count <= 0 { break }
                let goesOn = try buffer.withBytes { (bytes) throws(ObjectReader.Unreadable) in
                    try reader.take(UnsafeRawBufferPointer(rebasing: bytes[..<count]))
                }
                progress(reader.lines.counts.bytes, Int64(info.st_size))
                if !goesOn {
                    report.failure = "interrupted before the end of the file"
                    break
                }
                reader.lines.flow.tick()
            }
            if report.failure == nil { try reader.end() }
            if report.failure == nil && reader.lines.flow.isOver { report.failure = "interrupted before the end of the file" }
        } catch { report.failure = "\(error)" }
        let counts = reader.lines.counts
        (report.lines, report.records, report.unparsed, report.dropped) = (counts.lines, counts.records, counts.unparsed, counts.dropped)
        report.records -= reader.lines.flow.pipeline.joinedCount - before.joined
        report.untimed = exchange(&reader.lines.flow.untimed, with: UntimedCounts())
        let detected = reader.lines.flow.pipeline.withDetection { exchange(&$0.counts, with: DetectionCounts()) }
        if let detected, detected.entries > 0 { report.detected = detected }
        if let history, !reader.lines.format.isOfAWS, reader.lines.flow.givenTimeCount > before.givenTimes || hasTimesOfDay(detected) {
            do throws(DiskError) { try history.save(BackfillHistory.Run(lines: counts.lines, time: modified)) } catch {
                world.say("\(error); a later run on the grown file may repeat lines without a timestamp")
            }
        }
        return report
    }

    /// Returns why the running source might treat the lines differently, which could leave a secret unmasked.
    private func problem(with labels: BackfillLabels) -> String? {
        if let problem = labels.problem { return problem }
        let given = source.labels.map(\.name) + (followedPath == nil ? [] : ["filename"])
        guard let name = labels.unknown.first(where: { source.stageWords.contains($0) && !given.contains($0) }) else { return nil }
        guard let assumed = labels.labels[name] else {
            return "a stage names the label \(name), which this input lacks; pass --label \(name)=VALUE"
        }
        if source.hasMasks { return "a mask may depend on \(name), and this is none of the source's files; pass --label \(name)=PATH" }
        world.say("\(assumed) is none of the source's files, but stages see it as \(name); pass --label \(name)=PATH to change that")
        return nil
    }

    private func begin(_ path: String, time: Timestamp, labels: Fields) {
        let realPath = path == "-" ? nil : Nearby.realpath(path)
        reader.lines.flow.baseLabels = labels
        reader.begin(key: path, time: time, origin: realPath.map { ("filename", $0) })
        guard source.kind.followsFiles, let name = labels["filename"] else { return }
        var origin = Fields([("filename", name)])
        // The rotated files of one name may have equal lines.
        if let realPath, realPath != Nearby.realpath(name) { origin.set("source_file", realPath) }
        reader.lines.label(asFollowedFile: labels, origin: origin)
    }

    /// A timestamp without a zone may also lack the date, which then comes from the file.
    private func hasTimesOfDay(_ detected: DetectionCounts?) -> Bool { detected?.timestampsWithoutZone ?? 0 > 0 }

    private func history(of path: String, _ descriptor: Int32) -> BackfillHistory? {
        guard let historyDirectory else { return nil }
        let head = FileView.read(descriptor, FileIdentity.headBytesMax, at: 0)
        do { return try BackfillHistory(directory: historyDirectory, path: Nearby.realpath(path), head: head, disk: world.disk) } catch {
            world.say("\(error)")
            return nil
        }
    }

    /// Waits until everything is stored; false when it was stopped before.
    public func finish() -> Bool {
        reader.lines.flow.finish()
        return ledger.settle(unless: { self.isOver() || self.reader.lines.flow.batcher.isClosed })
    }
}
