/// What a field or an item of metadata says about a request or a job.
enum OutcomeKey: Sendable {
    case method, target, requestLine
    /// The template of the path, such as `/orders/{id}`.
    case route
    /// A status of HTTP, or the result of a job.
    case status
    /// A name that only HTTP's status has.
    case httpStatus
    /// A status only beside a method, or in a response.
    case code
    case userAgent
    /// A client's address, which only a server logs.
    case client
    case duration(LoggedDuration.Unit?)
    /// A key of a program whose durations have this unit.
    case program(LoggedDuration.Unit)
    case message, logger, error
    /// Whether a client or a server has logged the call.
    case side
    case grpcCode, grpcService, grpcMethod, grpcType
    case job, jobResult
    /// Sidekiq's keys.
    case jobClass, jobID
    /// The type of Lambda's records.
    case type
    /// Objects: those of a response, of headers, and of data that does not describe this request.
    case response, headers, data

    /// Case, dots, hyphens and underscores do not count.
    private static let spellings: [(key: OutcomeKey, names: String)] = [
        (.method, "method request_method http_method cs-method http.request.method verb"),
        (
            .target,
            """
            path uri url request_uri request_path cs-uri-stem request_url original_url http.target \
            http.path http.url url.path url.full
            """
        ),
        (.requestLine, "request"),
        (.route, "route http.route route_path route_pattern route_template resource_path"),
        (.status, "status"),
        (
            .httpStatus,
            """
            status_code res.status_code response_code response_status http_status http.status_code \
            http.response.status_code httpRequest.status DownstreamStatus elb_status_code sc-status
            """
        ),
        (.code, "code"),
        (
            .userAgent,
            "user_agent http_user_agent user_agent.original request_User-Agent cs-user-agent"
        ),
        (.client, "remote_addr remote_address remote_ip client_ip client_addr client.address ip"),
        (.duration(nil), "duration latency latency_human elapsed elapsed_time took service"),
        (.duration(.byFraction), "request_time time_taken rt request_duration"),
        (
            .duration(.seconds),
            """
            duration_s duration_sec duration_seconds elapsed_s elapsed_seconds latency_s \
            latency_seconds target_s target_processing_time
            """
        ),
        (
            .duration(.milliseconds),
            """
            duration_ms latency_ms elapsed_ms took_ms time_ms request_time_ms response_time \
            response_time_ms ElapsedMilliseconds responseLatency grpc.time_ms
            """
        ),
        (.duration(.microseconds), "duration_us latency_us elapsed_us"),
        (.duration(.nanoseconds), "duration_ns latency_ns elapsed_ns event.duration grpc.time_ns"),
        // Lograge, Envoy and Serilog; Caddy; Traefik
        (.program(.milliseconds), "controller response_flags @mt MessageTemplate"),
        (.program(.seconds), "resp_headers"),
        (.program(.nanoseconds), "OriginDuration"),
        (.message, "msg message @m log event textPayload"),
        (.logger, "logger logger_name SourceContext Category scope_name"),
        (
            .error,
            """
            err error errors exception exc_info stack stack_trace @x error.message error.type \
            exception.type exception.message cause reason panic thrown throwable err_msg \
            error_msg error_kind error_class error_code exception_class stacktrace traceback backtrace
            """
        ),
        (.side, "span.kind grpc.component"),
        (.grpcCode, "grpc.code grpc_status rpc.grpc.status_code"),
        (.grpcService, "grpc.service rpc.service"),
        (.grpcMethod, "grpc.method rpc.method"),
        (.grpcType, "grpc.method_type"),
        (.job, "job job_name job_class task task_name"),
        (.jobResult, "outcome job_status"),
        (.jobClass, "class"),
        (.jobID, "jid"),
        (.type, "type"),
        (.response, "res response http httpRequest"),
        (.headers, "headers"),
        (.data, "body args params query result upstream file kubernetes"),
    ]

    private static let nameBytesMax = 28
    private static let slotCount = 1024

    /// By the first letter of a name, a bit for its last one. Most other keys are not hashed.
    private static let ends: SIMD32<UInt32> = {
        var ends = SIMD32<UInt32>()
        for name in spellings.flatMap({ $0.names.utf8.split(separator: 0x20) }) {
            let letters = name.filter { !Vocabulary.isIgnored($0) }
            ends[Int(letters[0] & 31)] |= 1 &<< UInt32(letters[letters.count - 1])
        }
        return ends
    }()

    /// An open-addressed table by the hash of a name.
    private static let slots: [(hash: UInt64, key: OutcomeKey?)] = {
        var slots = [(hash: UInt64, key: OutcomeKey?)](repeating: (0, nil), count: slotCount)
        for (key, names) in spellings {
            for hash in names.utf8.split(separator: 0x20).map(Vocabulary.hash) {
                var slot = firstSlot(of: hash)
                while slots[slot].key != nil { slot = (slot + 1) % slotCount }
                slots[slot] = (hash, key)
            }
        }
        return slots
    }()

    private static func firstSlot(of hash: UInt64) -> Int {
        Int(truncatingIfNeeded: hash ^ hash >> 29) & (slotCount - 1)
    }

    init?(_ name: LineText) {
        guard name.count <= Self.nameBytesMax,
            let first = name.buffer.first(where: { !Vocabulary.isIgnored($0) }),
            let last = name.buffer.last(where: { !Vocabulary.isIgnored($0) }),
            Self.ends[Int(first & 31)] &>> UInt32(last) & 1 == 1
        else { return nil }
        let hash = Vocabulary.hash(name.buffer)
        var slot = Self.firstSlot(of: hash)
        while let key = Self.slots[slot].key {
            if Self.slots[slot].hash == hash {
                self = key
                return
            }
            slot = (slot + 1) & (Self.slotCount - 1)
        }
        return nil
    }
}
