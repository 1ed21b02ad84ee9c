import LogModel

/// The parts of a request's values.
extension Request {
    /// Returns a target without its scheme and host; it is empty if the URL has no path.
    public static func path(of target: LineText) -> LineText {
        guard target.begins("http"), let (_, rest) = target.prefix(8).cut(at: "://") else {
            return target
        }
        return target[rest.startIndex...].drop { !$0.isOne(of: "/?") }
    }

    /// Writes the path without its query, and with the placeholder for each segment that is an ID.
    /// Nothing is written without a path.
    public static func writeRoute(
        of target: LineText, placeholder: StaticString, _ write: (UnsafeRawBufferPointer) -> Void
    ) {
        var rest = path(of: target).prefix { $0 != UInt8(ascii: "?") }
        let id = UnsafeRawBufferPointer(
            start: placeholder.utf8Start, count: placeholder.utf8CodeUnitCount)
        while rest.begins("/") {
            let segment = rest.dropFirst().prefix { $0 != UInt8(ascii: "/") }
            write(rest.prefix(1).buffer)
            write(isID(segment) ? id : segment.buffer)
            rest = rest[segment.endIndex...]
        }
    }

    /// `17`, `a3f9c2` and `app.5d41402a.js` are IDs; `v2`, `oauth2` and `s3` are names.
    public static func isID(_ segment: LineText) -> Bool {
        let digits = segment.count(where: Bytes.isDigit)
        if digits == 0 { return false }
        return digits > 2 || digits == segment.count || segment.count >= 16
    }

    /// Returns the client in a value of `X-Forwarded-For`; nil unless the value begins with an IP
    /// address.
    public static func firstAddress(in list: LineText) -> LineText? {
        let address = list.prefix { Hex.value($0) != nil || $0.isOne(of: ".:") }
        guard address.endIndex == list.endIndex || list[address.endIndex].isOne(of: ", ") else {
            return nil
        }
        let colons = address.count { $0 == UInt8(ascii: ":") }
        if colons > 1 { return address }
        let dots = address.count { $0 == UInt8(ascii: ".") }
        // A load balancer can append the client's port.
        return dots == 3 ? address.prefix { $0 != UInt8(ascii: ":") } : nil
    }
}
