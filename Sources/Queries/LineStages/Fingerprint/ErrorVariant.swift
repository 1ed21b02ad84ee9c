import LineReading
import LogModel

/// Refines a fingerprint by the directory of the application's frame and the message's pattern.
///
/// Variants are promised as fingerprints are, so a change of these rules or of their word lists
/// must keep every group that was right (docs/reference/fingerprints.md).
struct ErrorVariant {
    private var reader = EntryReader()
    private var pattern = VariantPattern()

    mutating func add(_ attribute: ErrorFingerprint.Attribute, _ value: UnsafeRawBufferPointer) {
        switch attribute {
        case .type: reader.add(.type, value)
        case .message: reader.add(.message, value)
        case .trace: reader.add(.trace, value)
        case .group: break
        }
    }

    /// Returns the variant of a line whose fingerprint `group` has just computed.
    mutating func read(
        _ line: UnsafeRawBufferPointer, group: borrowing ErrorGroup, fingerprint: UInt64
    ) -> UInt64 {
        reader.read(line)
        guard group.hasVariants else { return fingerprint }
        if group.isStatus { return variantOfRequest(fingerprint) ?? fingerprint }
        var place = group.coversMessage ? 0 : fingerprint
        if reader.frame.isApplication {
            reader.frame.path.withUnsafeBytes { path in
                SourcePath.forEachDirectory(of: path[...]) { place.mix($0) }
                // PHP's fingerprint may have only the files of the callers.
                guard path[...].ends(".php") else { return }
                CodeName.forEachWord(of: SourcePath.fileName(of: path[...])) { place.mix($0) }
            }
        }
        pattern.reset(VariantHash(place: place, isFirstPart: !group.coversMessage))
        if reader.exception.isEmpty {
            reader.headline.withUnsafeBytes { pattern.append(message: $0[...]) }
        } else {
            append(reader.exception)
        }
        return pattern.hash.variant(of: fingerprint)
    }

    /// Refines the status of `GET /cart 500` by its route, if that counts.
    private func variantOfRequest(_ fingerprint: UInt64) -> UInt64? {
        guard reader.isRequest else { return nil }
        return reader.headline.withUnsafeBytes { headline in
            let request = headline[...]
            guard request.ends(" 500") else { return nil }
            let target = request.drop(while: \.isUppercase).trimmed.before(" ")
            let path = Request.path(of: target)
            guard MessageRoute.isRoute(path, in: request) else { return nil }
            var hash = VariantHash(place: fingerprint, isFirstPart: true)
            // As names, the routes of an application that fails everywhere make one family.
            MessageRoute.forEachSegment(of: path) { hash.add(name: $0) }
            return hash.variant(of: fingerprint)
        }
    }

    private mutating func append(_ exception: ExceptionText) {
        exception.message.withUnsafeBytes { message in
            let isData = reader.frame.source.withUnsafeBytes {
                CodeName.isComputedKey(message[...], source: $0[...])
            }
            if isData { return }
            exception.type.withUnsafeBytes { pattern.append(type: $0[...]) }
            pattern.append(message: message[...])
        }
    }
}
