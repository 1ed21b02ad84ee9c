import CNghttp2

/// The C functions through which nghttp2 reaches an ``HTTP2Session`` and its delegate.
enum HTTP2Callbacks {
    private static let resetStream = NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue

    private static func owner(_ context: UnsafeMutableRawPointer?) -> HTTP2Session? {
        context.map { Unmanaged<HTTP2Session>.fromOpaque($0).takeUnretainedValue() }
    }

    static func install(in callbacks: OpaquePointer?) {
        nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) { _, frame, context in
            guard let frame, shim_nghttp2_opens_request(frame) else { return 0 }
            HTTP2Callbacks.owner(context)?.delegate?.streamOpened(frame.pointee.hd.stream_id)
            return 0
        }
        nghttp2_session_callbacks_set_on_header_callback(callbacks) { _, frame, name, nameCount, value, valueCount, _, context in
            // A gRPC request has no trailers.
            guard let frame, shim_nghttp2_opens_request(frame) else { return HTTP2Callbacks.resetStream }
            let isAccepted = HTTP2Callbacks.owner(context)?.delegate?.receivedHeader(
                name: UnsafeRawBufferPointer(start: name, count: nameCount), value: UnsafeRawBufferPointer(start: value, count: valueCount),
                on: frame.pointee.hd.stream_id)
            return isAccepted == true ? 0 : HTTP2Callbacks.resetStream
        }
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) { _, _, stream, bytes, count, context in
            HTTP2Callbacks.owner(context)?.delegate?.receivedData(UnsafeRawBufferPointer(start: bytes, count: count), on: stream)
            return 0
        }
        nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, context in
            guard let frame, let owner = HTTP2Callbacks.owner(context) else { return 0 }
            owner.hasPreface = true
            if shim_nghttp2_opens_request(frame) { owner.delegate?.headersEnded(on: frame.pointee.hd.stream_id) }
            if shim_nghttp2_ends_stream(frame) { owner.delegate?.requestEnded(on: frame.pointee.hd.stream_id) }
            return 0
        }
        nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) { session, frame, _ in
            guard let frame, shim_nghttp2_ends_stream(frame) else { return 0 }
            let stream = frame.pointee.hd.stream_id
            if nghttp2_session_get_stream_remote_close(session, stream) != 0 { return 0 }
            // The response has ended before the request: tells the client to stop sending (RFC 9113, 8.1).
            return nghttp2_submit_rst_stream(session, 0, stream, NGHTTP2_NO_ERROR.rawValue)
        }
        nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) { _, stream, _, context in
            guard let owner = HTTP2Callbacks.owner(context) else { return 0 }
            owner.unsentBodies[stream] = nil
            owner.delegate?.streamClosed(stream)
            return 0
        }
    }

    /// Copies a response's body into DATA frames, and queues its trailers behind the last.
    static var bodyProvider: nghttp2_data_provider {
        var provider = nghttp2_data_provider()
        provider.read_callback = { session, stream, out, capacity, flags, _, context in
            guard let owner = HTTP2Callbacks.owner(context), var body = owner.unsentBodies[stream] else {
                return Int(HTTP2Callbacks.resetStream)
            }
            let piece = body.bytes.prefix(capacity)
            UnsafeMutableRawBufferPointer(start: out, count: piece.count).copyBytes(from: piece)
            body.bytes = body.bytes.dropFirst(piece.count)
            owner.unsentBodies[stream] = body
            if !body.bytes.isEmpty { return piece.count }
            flags?.pointee |= NGHTTP2_DATA_FLAG_EOF.rawValue | NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
            let result = HTTP2Session.withPairs(body.trailers) { nghttp2_submit_trailer(session, stream, $0, $1) }
            return result == 0 ? piece.count : Int(HTTP2Callbacks.resetStream)
        }
        return provider
    }
}
