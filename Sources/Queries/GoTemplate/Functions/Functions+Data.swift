import LogModel

extension TemplateFunction {
    /// Go's url.QueryEscape.
    public static let urlEncode = TemplateFunction([.string]) { values, context throws(Failure) in
        try context.spend(bytes: bytes(values[0]).count * 3)
        return .text(PercentEncoding.encode(bytes: bytes(values[0]), spaceIsPlus: true))
    }

    static let data: [String: TemplateFunction] = [
        "default": TemplateFunction([.any], rest: .any) { values, _ throws(Failure) in
            guard values.count > 1 else { return values[0] }
            return values[1].isTrue ? values[1] : values[0]
        },
        "fromJson": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(bytes: bytes(values[0]).count * 4)
            return JSONDocument.value(of: bytes(values[0])) ?? .null
        },
        "b64enc": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(bytes: bytes(values[0]).count * 2)
            return .text(Array(Base64.encoded(bytes(values[0])).utf8))
        },
        "b64dec": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(bytes: bytes(values[0]).count)
            return .text(Base64.decodedAsGo(bytes(values[0])))
        },
        "urlencode": urlEncode,
        "urldecode": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(bytes: bytes(values[0]).count)
            var decoded: [UInt8] = []
            let invalid = bytes(values[0]).withUnsafeBytes { PercentEncoding.decode($0, plusIsSpace: true, to: &decoded) }
            if let invalid { throw Failure("invalid URL escape \(String(decoding: GoQuote.quoted(bytes: invalid), as: UTF8.self))") }
            return .text(decoded)
        },
    ]
}
