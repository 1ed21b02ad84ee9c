import LogModel
import LogParsing

/// `geoip`: labels a line with the location or network of an IP address.
///
///     - geoip: {db: /usr/share/GeoIP/GeoLite2-City.mmdb, db_type: city, source: client_ip}
struct GeoIPStage: Stage {
    enum Kind: String, CaseIterable, Sendable { case city, asn }

    var source = ""
    var kind = Kind.city
    private var database: MaxMindDatabase?
    private var hasLoggedFailure = false

    static let type = StageType(
        "geoip", "Adds Promtail's `geoip_*` labels for an IP address.", GeoIPStage(),
        [
            Setting("source", .text, \.source, isRequired: true, "Extracted value with the IP address."),
            Setting("db_type", .choice, \.kind, "Database type."),
            Setting("db", as: "path", "A MaxMind database, which is loaded into memory.", standard: "required") {
                (section, stage) throws(ConfigError) in
                guard let bytes = try section.file("db") else { return }
                do throws(MaxMindDatabase.Failure) { stage.database = try MaxMindDatabase(bytes) } catch {
                    throw section.error("db", "is not a MaxMind database (expected a complete, uncompressed .mmdb file): \(error)")
                }
            },
        ])

    private static let paths: [Kind: [(label: String, path: [String])]] = [
        .city: [
            ("geoip_city_name", ["city", "names", "en"]), ("geoip_country_name", ["country", "names", "en"]),
            ("geoip_continent_name", ["continent", "names", "en"]), ("geoip_continent_code", ["continent", "code"]),
            ("geoip_location_latitude", ["location", "latitude"]), ("geoip_location_longitude", ["location", "longitude"]),
            ("geoip_postal_code", ["postal", "code"]), ("geoip_timezone", ["location", "time_zone"]),
            ("geoip_subdivision_name", ["subdivisions", "names", "en"]), ("geoip_subdivision_code", ["subdivisions", "iso_code"]),
        ],
        .asn: [
            ("geoip_autonomous_system_number", ["autonomous_system_number"]),
            ("geoip_autonomous_system_organization", ["autonomous_system_organization"]),
        ],
    ]

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let database, let address = StageText.value(source, record), let fields = Self.paths[kind] else { return .keep }
        do throws(MaxMindDatabase.Failure) {
            let values = try database.values(of: String(decoding: address, as: UTF8.self), at: fields.map(\.path))
            for case (let field, let value?) in zip(fields, values ?? []) { record.labels.set(field.label, value) }
        } catch {
            context.metrics?.add("logship_geoip_failures_total", [("db_type", kind.rawValue)])
            if !hasLoggedFailure { context.say("cannot read the geoip \(kind) database: \(error); affected lines get no labels from it") }
            hasLoggedFailure = true
        }
        return .keep
    }
}
