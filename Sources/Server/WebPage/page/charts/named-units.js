// The units that names give to bare numbers: the tables of the server's NamedUnit, which a test
// keeps equal.

/** Whole names, by their unit. */
const wholeNames = {
    s:
        "request_time upstream_response_time upstream_connect_time upstream_header_time " +
        "rt urt uct uht time_taken time_to_first_byte",
    ms: "responseTime responseLatency integrationLatency upstream_service_time",
};
/** The last words of names, by their unit. */
const lastWords = {
    s: "s sec secs seconds",
    ms: "ms msec millis milliseconds",
    µs: "us usec micros microseconds",
    ns: "ns nanos nanoseconds",
    deckbytes: "kb kilobytes",
    decmbytes: "mb megabytes",
    decgbytes: "gb gigabytes",
    kbytes: "kib",
    mbytes: "mib",
    gbytes: "gib",
};

/** @type {(table: Record<string, string>, word?: string) => string | undefined} */
const unitIn = (table, word = "") =>
    Object.keys(table).find((unit) => table[unit].split(" ").includes(word));

/** @type {(name: string) => string} "ms" for `duration_ms` and `tookMs`; empty without a unit */
export function unitInName(name) {
    const spaced = name.replace(/iB$/, "ib").replace(/(?<=[a-z])(?=[A-Z])/g, "_");
    const words = spaced.toLowerCase().split(/[_.-]/);
    if (words.includes("per")) return "";
    const unit = unitIn(wholeNames, name) ?? unitIn(lastWords, words.at(-1));
    return unit ?? (words.includes("bytes") ? "bytes" : "");
}
