import HTTPServer
import HTTPTypes
import WorkScheduling

/// Pages of Loki's components that one server does not have: they say so.
enum RingRoutes {
    static let all =
        rings + [
            Route("/memberlist", [.get], .status, .always) { _ in
                .text("no members: Sigyn does not use memberlist; `sigyn catalog show` lists the nodes of a cluster\n")
            },
            // Clients of Loki's compactor ask which deletions a cache knows; our result cache needs no such invalidation.
            Route("/loki/api/v1/cache/generation_numbers", [.get], .status) { _ in .json(Array("\"\"\n".utf8)) },
        ]

    private static let rings = [
        "/ring", "/distributor/ring", "/ingester/ring", "/compactor/ring", "/ruler/ring", "/scheduler/ring", "/indexgateway/ring",
    ].map { path in
        Route(path, [.get], .status, .always) { _ in
            .text("no ring: Sigyn does not use a hash ring; `sigyn catalog show` lists the nodes of a cluster\n")
        }
    }
}
