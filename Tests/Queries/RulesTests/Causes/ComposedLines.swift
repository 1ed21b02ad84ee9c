/// Lines in the forms of common stacks.
enum ComposedLines {
    static func access(_ status: Int, _ path: String = "/cart") -> String {
        #"10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET \#(path) HTTP/1.1" \#(status) 12 "-" "curl""#
    }

    static func nginx(_ message: String) -> String {
        "2026/03/01 10:00:03 [error] 7#7: *9 \(message), client: 10.0.0.7, server: shop"
    }

    static func python(_ exception: String, file: String = "cart") -> String {
        """
        Traceback (most recent call last):
          File "/srv/shop/\(file)/views.py", line 12, in post
            run()
        \(exception)
        """
    }

    static func node(_ exception: String) -> String {
        "\(exception)\n    at quote (/srv/api/quotes.js:27:23)"
    }

    static func java(_ exception: String) -> String {
        "ERROR cannot serve\n\(exception)\n\tat com.inn.Orders.load(Orders.java:12)"
    }

    static func postgres(_ message: String) -> String {
        "2026-03-01 10:00:03.135 UTC [147] shop@shop ERROR:  \(message)"
    }

    static let refused = nginx(
        "connect() failed (111: Connection refused) while connecting to upstream")
    static let timedOut = nginx(
        "upstream timed out (110: Connection timed out) while reading response header from upstream"
    )
    static let railsCompleted =
        "I, [2026-03-01T10:00:03.466307 #114]  INFO -- : Completed 500 Internal Server Error in 40ms"
    static let sidekiqFail =
        "2026-03-01T10:00:03.135Z pid=110 tid=60e class=MailJob jid=05069813d54220cb2f0decb4 "
        + "elapsed=0.014 INFO: fail"
    static let sidekiqException =
        "2026-03-01T10:00:03.136Z pid=110 tid=60e WARN: ActiveRecord::StatementInvalid: "
        + "PG::InsufficientPrivilege: ERROR:  permission denied for table mails"
    static let certificate =
        #"level=error msg="cannot price zone 4: x509: certificate has expired or is not yet valid""#
    static let goPanic = """
        panic: runtime error: index out of range [1] with length 1

        goroutine 7 [running]:
        main.price(0x0)
        \t/srv/rates/main.go:41 +0x1d
        """
    static let keyError = python("KeyError: 'quantity'")
}
