import Glibc
import LogModel
import LogParsing

/// Receives syslog over UDP and TCP, on one thread. Its messages cannot be asked for again, so the disk buffer keeps them.
final class SyslogSource: Source {
    private let options: SyslogOptions
    private var flow: SourceFlow
    private let world: World
    private let metrics: Metrics
    private let isReloading: @Sendable () -> Bool
    private var messages: SyslogMessages
    private let udp: SyslogListener?
    private let tcp: SyslogListener?
    private var record = Record()
    private var lastTime: Timestamp = 0
    /// Messages so far: the place of each.
    private var count: Int64 = 0
    private var hasLoggedTLSFailure = false
    private var buffer = [UInt8](repeating: 0, count: 64 << 10)
    private var dropsCheckedAt: Timestamp = 0

    private static let dropCheckInterval = 2 * Timestamp.nanosecondsPerSecond

    init(_ options: SyslogOptions, _ place: SourcePlace) throws {
        self.options = options
        flow = place.flow
        world = flow.world
        metrics = flow.metrics
        isReloading = place.isReloading
        messages = SyslogMessages(options, flow: flow)
        flow.hasAnonymousSlots = true
        func listen(_ kind: String, _ address: String?) throws -> SyslogListener? {
            guard let address else { return nil }
            return try place.listener("syslog over \(kind)", address) {
                let listener = try SyslogListener(address, isTCP: kind == "TCP")
                place.flow.world.say("source \(place.flow.name): syslog over \(kind) on port \(listener.port)")
                return listener
            }
        }
        (udp, tcp) = (try listen("UDP", options.udp), try listen("TCP", options.tcp))
    }

    /// Receives until the agent stops.
    func run() {
        while !flow.isOver {
            wait(milliseconds: 200)
            flow.tick()
            closeIdle()
            if abs(world.clock.now() - dropsCheckedAt) >= Self.dropCheckInterval { reportDrops() }
        }
        // The kernel has accepted these messages, and would discard them with the sockets.
        let deadline = world.clock.monotonic() + .nanosecondsPerSecond
        while !isReloading(), !flow.batcher.isClosed, world.clock.monotonic() < deadline, wait(milliseconds: 0) {}
        reportDrops()
        if !isReloading() { for connection in tcp?.connections ?? [] { connection.framer.rest { give($0, from: connection) } } }
        flow.finish()
    }

    private func reportDrops() {
        dropsCheckedAt = world.clock.now()
        guard let count = udp?.takeDropCount(), count > 0 else { return }
        flow.gaps.report(
            Gap(
                cause: .overflow, subject: "syslog over UDP", error: "the kernel has dropped messages that logship did not read in time",
                remedy: "Send over TCP, or raise net.core.rmem_max", size: Int64(count), unit: .lines))
    }

    /// Returns false if nothing arrived.
    @discardableResult
    private func wait(milliseconds: Int32) -> Bool {
        let listeners = [udp, tcp].compactMap { $0?.descriptor }
        var polled = (listeners + (tcp?.connections ?? []).map(\.descriptor)).map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        guard poll(&polled, nfds_t(polled.count), milliseconds) > 0 else { return false }
        for entry in polled where entry.revents != 0 {
            if entry.fd == udp?.descriptor {
                receiveDatagrams()
            } else if entry.fd == tcp?.descriptor {
                acceptOne()
            } else {
                receive(entry.fd)
            }
        }
        return true
    }

    private func receiveDatagrams() {
        guard let udp = udp?.descriptor else { return }
        for _ in 0..<1024 {
            var address = sockaddr_storage()
            var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
            let count = withUnsafeMutablePointer(to: &address) { address in
                address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    recvfrom(udp, &buffer, buffer.count, Int32(MSG_DONTWAIT), $0, &length)
                }
            }
            if count <= 0 { return }
            let message = Array(buffer[..<count])
            message.withUnsafeBytes { give($0, slot: 0, Sockets.host(address)) }
        }
    }

    private func acceptOne() {
        guard let tcp else { return }
        var address = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let descriptor = withUnsafeMutablePointer(to: &address) { address in
            address.withMemoryRebound(to: sockaddr.self, capacity: 1) { accept(tcp.descriptor, $0, &length) }
        }
        if descriptor < 0 {
            if errno == EMFILE || errno == ENFILE { recordAccept(failure: "too many open files") }
            return
        }
        let session = options.tls?.makeSession()
        if tcp.connections.count >= options.connectionsMax || options.tls != nil && session == nil {
            metrics.add("logship_syslog_refused_total", [("source", flow.name)])
            recordAccept(failure: "too many connections")
            close(descriptor)
            return
        }
        recordAccept(failure: nil)
        // One more byte shows that a message is too long.
        let framer = SyslogFramer(messageBytesMax: min(options.messageBytesMax, 1 << 30) + 1)
        tcp.connections.append(
            SyslogListener.Connection(
                descriptor: descriptor, sender: Sockets.host(address), framer: framer, touchedAt: world.clock.now(), tls: session))
    }

    private func recordAccept(failure: String?) {
        let remedy = "Raise the source's `connections_max`, or logship's limit of open files"
        flow.health.record(.access, of: "syslog over TCP", failure.map { SourceProblem($0, remedy: remedy) })
    }

    private func receive(_ descriptor: Int32) {
        guard let tcp, let index = tcp.connections.firstIndex(where: { $0.descriptor == descriptor }) else { return }
        let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        if count < 0 && (errno == EAGAIN || errno == EINTR) { return }
        let connection = tcp.connections[index]
        var framer = connection.framer
        var part = Array(buffer[..<max(0, count)])
        var status = count > 0 ? SyslogTLSSession.Status.open : .closed
        if count > 0, let tls = connection.tls { status = tls.decrypt(exchange(&part, with: []), into: &part, socket: descriptor) }
        part.withUnsafeBytes { bytes in framer.take(bytes) { give($0, from: connection) } }
        if !part.isEmpty { flow.health.record(.listener, of: "syslog over TLS", nil) }
        if status == .failed { reportTLSFailure(of: connection.sender) }
        guard status == .open else {
            framer.flush { give($0, from: connection) }
            close(descriptor)
            tcp.connections.remove(at: index)
            return
        }
        tcp.connections[index].framer = framer
        tcp.connections[index].touchedAt = world.clock.now()
    }

    private func reportTLSFailure(of sender: String) {
        metrics.add("logship_syslog_tls_failures_total", [("source", flow.name)])
        let remedy = "Check that the certificates are valid, and that senders use TLS and trust `cert_file`"
        flow.health.record(.listener, of: "syslog over TLS", SourceProblem("the handshake with \(sender) failed", remedy: remedy))
        if exchange(&hasLoggedTLSFailure, with: true) { return }
        world.say(
            "source \(flow.name): TLS with \(sender) failed: check that it uses TLS 1.2 or later, trusts cert_file, "
                + "and has a certificate if client_ca_file is set. Further failures are only counted")
    }

    private func closeIdle() {
        guard let tcp else { return }
        let now = world.clock.now()
        for connection in tcp.connections where Double(now - connection.touchedAt) / 1e9 > options.idleSeconds {
            connection.framer.rest { give($0, from: connection) }
            close(connection.descriptor)
            tcp.connections.removeAll { $0.descriptor == connection.descriptor }
        }
    }

    private func give(_ message: UnsafeRawBufferPointer, from connection: SyslogListener.Connection) {
        give(message, slot: Int(connection.descriptor), connection.sender)
    }

    private func give(_ message: UnsafeRawBufferPointer, slot: Int, _ sender: String) {
        if message.isEmpty { return }
        // Equal messages of one moment are two messages: no two have one time.
        lastTime = max(world.clock.now(), lastTime + 1)
        count += 1
        flow.begin(&record, labels: flow.baseLabels, time: lastTime)
        record.slot = slot
        record.start = count
        record.end = count
        var end = min(message.count, options.messageBytesMax)
        while end < message.count && end > max(1, options.messageBytesMax - 3) && UTF8.isContinuation(message[end]) { end -= 1 }
        let outcome = messages.parse(UnsafeRawBufferPointer(rebasing: message[..<end]), from: sender, into: &record)
        if end < message.count { flow.markTruncated(&record) }
        flow.take(outcome, &record, as: .syslog)
    }
}
