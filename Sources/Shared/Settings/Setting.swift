import LogModel

/// Where in `Root` a value is stored.
public typealias Place<Root, Value> = any WritableKeyPath<Root, Value> & Sendable

/// One setting of the server or the agent: its key, its type, where it is stored and its description.
///
/// Tables of settings read the configuration and generate its reference.
public struct Setting<Root>: Sendable {
    /// A kind of value, bound to the property that stores it.
    public struct Field: Sendable {
        public let type: String
        public let isList: Bool
        public let isQuoted: Bool
        public let path: any PartialKeyPath<Root> & Sendable
        public let assign: @Sendable ([String], inout Root) throws(InvalidValue) -> Void
        public let items: @Sendable (Root) -> [String]

        /// - Parameter type: replaces the kind's name in the reference.
        public init<Value>(_ kind: ValueKind<Value>, _ path: Place<Root, Value>, type: String? = nil) {
            self.type = type ?? kind.name
            self.path = path
            isList = kind.isList
            isQuoted = kind.isQuoted
            assign = { (items, root) throws(InvalidValue) in root[keyPath: path] = try kind.parse(items) }
            items = { kind.items($0[keyPath: path]) }
        }
    }

    public let key: String
    public let meaning: String
    /// Nil for a setting that only a ``Section`` can set: a mapping, one with its own reader, or the result of ``at(_:)``.
    public var field: Field?
    let read: @Sendable (Section, inout Root) throws(ConfigError) -> Void
    let rows: @Sendable (Root) -> [SettingRow]
}

extension Setting {
    public init(key: String, kind field: Field, isRequired: Bool = false, meaning: String) {
        self.key = key
        self.meaning = meaning
        self.field = field
        read = { (section, root) throws(ConfigError) in
            if let items = try section.items(key, isList: field.isList) {
                do throws(InvalidValue) { try field.assign(items, &root) } catch { throw section.error(key, invalid: error) }
            } else if isRequired {
                throw section.error(key, "is missing: \(meaning)")
            }
        }
        rows = { root in
            let standard = isRequired ? "required" : field.items(root).joined(separator: ", ")
            return [SettingRow(name: key, form: field.type, standard: standard, meaning: meaning)]
        }
    }

    public init<Value>(_ key: String, _ kind: ValueKind<Value>, _ place: Place<Root, Value>, isRequired: Bool = false, _ meaning: String) {
        self.init(key: key, kind: Field(kind, place), isRequired: isRequired, meaning: meaning)
    }

    /// A value that may be unset.
    public init<Value>(_ key: String, _ kind: ValueKind<Value>, _ place: Place<Root, Value?>, _ meaning: String) {
        self.init(key: key, kind: Field(kind.map({ Optional($0) }, back: { $0 }), place), meaning: meaning)
    }

    /// A setting with its own reader. `type` and `standard`, the default, are for the reference.
    public init(
        _ key: String, as type: String, _ meaning: String, standard: String = "",
        read: @escaping @Sendable (Section, inout Root) throws(ConfigError) -> Void
    ) {
        self.init(key: key, meaning: meaning, read: read) { _ in [SettingRow(name: key, form: type, standard: standard, meaning: meaning)] }
    }

    /// A mapping with settings of its own.
    public init<Inner>(_ key: String, _ settings: [Setting<Inner>], _ place: Place<Root, Inner>) {
        self.key = key
        meaning = ""
        read = { (section, root) throws(ConfigError) in
            guard let inner = try section.section(key) else { return }
            try settings.read(inner, into: &root[keyPath: place])
            try inner.finish()
        }
        rows = { root in
            settings.rows(in: root[keyPath: place]).map {
                SettingRow(name: "\(key).\($0.name)", form: $0.form, standard: $0.standard, meaning: $0.meaning)
            }
        }
    }

    /// The same setting where its root is a part of something larger.
    public func at<Outer>(_ place: Place<Outer, Root>) -> Setting<Outer> {
        Setting<Outer>(
            key: key, meaning: meaning, read: { (section, outer) throws(ConfigError) in try read(section, &outer[keyPath: place]) },
            rows: { rows($0[keyPath: place]) })
    }
}

extension Array {
    public func read<Root>(_ section: Section, into root: inout Root) throws(ConfigError) where Element == Setting<Root> {
        for setting in self { try setting.read(section, &root) }
    }

    /// Rows for the reference, with the values of `root` as defaults.
    public func rows<Root>(in root: Root) -> [SettingRow] where Element == Setting<Root> { flatMap { $0.rows(root) } }
}

/// A row of a table in the reference.
public struct SettingRow: Equatable, Sendable {
    public var name: String
    public var form: String
    public var standard: String
    public var meaning: String

    public init(name: String, form: String, standard: String, meaning: String) {
        self.name = name
        self.form = form
        self.standard = standard
        self.meaning = meaning
    }
}
