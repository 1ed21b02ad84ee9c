/// The written parts of ``ShortHelp``.
enum HelpTexts {
    static let overview = """
        Examples:
          logq timeout                       search the server's last hour
          logq -u shop -p err --since 2d     one service's errors of two days
          logq 502 access.log /var/log/shop  search files, directories or a pipe
          logq 'status>=500 | stats count() by path'
          logq tail                          follow new lines
          logq errors                        errors, grouped by their cause

        Usage: logq [FLAGS] WORDS [FILE...], or logq COMMAND

          Search    search, tail, errors, patterns, compare, searches
          Explore   services, fields, status, labels, series, detected-fields
          LogQL     query, instant-query, fmt
          Volume    usage, stats, volume, volume_range
          Alerts    alerts, rules, silences, receivers
          Manage    delete, redact, queries, users, tokens
          Setup     login, logout, mcp, completions

        The server is --addr URL or $LOKI_ADDR [http://127.0.0.1:3100].
        Exit status: 0 results found, 1 no results, 2 error.
        More: logq search --help, logq COMMAND --help, logq --help-all, man logq
        """

    static let pages = ["search": search, "tail": tail, "query": query]

    private static let search = """
        Examples:
          logq timeout payments NOT retry    all of the words, in any case
          logq 'timed out' 'status>=500'     a phrase, and a condition on a field
          logq -u shop -p err -n 20          a service's last 20 errors
          logq -C2 'refused|reset' app.log   files, directories or a pipe

        Search the server or files. The newest line is printed last.

          -u SERVICE    only this service      --since 2d   start [server: 1h]
          -p LEVEL      this level or worse    --until TIME end, such as 14:20
          -n N          last N [server: 100]   -z ZONE      time zone [UTC]
          -m N          first N                -f           follow new lines
          -E, -e REGEX  regular expression     -A, -B, -C N lines of context
          -F            literal text           -c           count the matches
          -w            whole words            -l           list matching files
          -s            match the case         -n           line numbers, in files
          -v            the other lines        -r           newest first, on a server
          -o FORMAT     table, json or csv     --fields A,B only these fields

        All flags and details: logq help search, or man logq
        """

    private static let tail = """
        Examples:
          logq tail                          all new lines on the server
          logq tail -u shop is:error         one service's errors
          logq tail -n 20 app.log            the end of a file
          logq tail -f timeout app.log       follow a file

        Print the most recent lines, then new ones until interrupted.

          -n N          recent lines to print first [30; 10 of a file]
          -f            follow a file; a server is always followed
          -u SERVICE    only this service
          -p LEVEL      this level or worse
          -o FORMAT     table, json or csv

        All flags and details: logq help tail, or man logq
        """

    private static let query = """
        Examples:
          logq query 'service=shop status>=500 "timed out"'
          logq query '{app="shop"} |= "error"' --since 2d --limit 0
          logq query 'sum by (level) (rate({app="shop"}[5m]))'

        Print the result of a plain search or a LogQL query, with logcli's flags.
        For files, and the flags of grep and journalctl, see logq search --help.

          --since 2d              lookback, one day, or a range [1h]
          --from TIME, --to TIME  start and end, such as 14:20 or now-1h
          -z ZONE                 time zone [UTC]
          --limit N               maximum lines; 0 for all [100]
          --forward               oldest lines first
          -A, -B, -C N            lines of context
          -f                      follow new lines
          -o FORMAT               raw, labels, default, table, jsonl, csv or chart
          --fields A,B            only these fields
          --step 1m               step of a metric query

        All flags and details: logq help query, or man logq
        """

    /// At least one for each other command.
    static let examples = """
        services --since 7d
        fields shop
        fields access.log
        status
        errors --since 1d
        errors service=shop
        errors /var/log/shop
        instant-query 'sum by (app) (rate({env="prod"}[5m]))'
        labels
        labels app
        series '{env="prod"}'
        stats service=shop --since 1d
        volume --since 1d
        volume_range service=shop --since 1d
        patterns service=shop
        detected-fields service=shop status
        compare service=shop --since 10m
        delete create '{app="shop"} |= "secret"' --all-time --dry-run
        delete list
        delete cancel ID
        redact '{app="shop"}' --presets email --all-time --dry-run
        rules check orders.yaml
        rules load orders.yaml
        rules list
        rules test orders_test.yaml
        rules backtest orders.yaml --since 7d
        rules backfill orders.yaml --since 7d
        rules diff orders.yaml
        rules sync orders.yaml
        rules delete orders
        silences add '{alertname="Errors"}' --for 2h --comment 'deploying'
        silences list
        silences expire ID
        receivers add slack
        receivers test
        receivers list
        receivers change payments --set default=true
        receivers remove payments
        receivers show
        receivers route '{alertname="Errors", severity="page"}'
        receivers unrouted
        queries list
        queries cancel ID
        usage show --since 30d
        usage quotas
        usage patterns shop
        usage unqueried
        usage rules
        usage age-rules
        alerts
        alerts --history --since 1d
        users add ann
        users list
        users set ann --role admin
        users reset ann
        users remove ann
        users disable ann
        users enable ann
        users sign-out ann
        users password
        tokens add grafana --role viewer
        tokens list
        tokens set grafana --role viewer
        tokens rotate grafana --overlap 7d
        tokens end-overlap grafana
        tokens remove grafana
        searches
        mcp --profile prod
        login --addr https://logs.example.org
        logout
        fmt '{app="shop"}|="paid"'
        completions bash
        """.split(separator: "\n").map(String.init)
}
