// Finds where an access log has the duration of its requests, and in which unit.
import { unitInName } from "../charts/named-units.js";
import { quote } from "../logql/query.js";

/**
 * @typedef {Record<string, string>} Fields
 * @typedef {{origin: string, stages: string, unit: string}} Duration `stages` end in `unwrap`,
 *     and `unit` is empty if it is unknown
 */

/** The fields of ALB, CloudFront, nginx and API Gateway. */
const knownNames = ["target_s", "time_taken", "request_time", "rt", "responseLatency"];
const likelyName =
    /duration|latency|elapsed|took|(response|request)_?time(?!stamp|out)|^total_ms$/i;
/** These measure only a part of a request. */
const partialName = /upstream|origin|integration|db|sql|query|queue|connect|view|cache/i;
const withUnit = /^([\d.]+(ns|µs|us|ms|s|m|h))+$/;
const plainNumber = /^\d+(\.\d+)?(e[-+]?\d+)?$/i;

/** Text formats: what is measured, its unit, and a pattern for both JavaScript and RE2. */
const textFormats = [
    [
        "the target's processing time",
        "s",
        String.raw`^\w+ \S+Z app/\S+ \S+ \S+ \S+ (?<took>[\d.]+) `,
    ],
    ["the column time-taken", "s", String.raw`^[\d-]{10}\t(?:[^\t]*\t){17}(?<took>[\d.]+)\t`],
    ["the time after the status", "s", String.raw`\| *(?<took>\d[\d.hm]*[nµm]?s) \|`],
    ["the milliseconds in the text", "ms", String.raw` (?<took>\d[\d.]*) ?ms(?:ecs)?\b`],
    ["the seconds after the user agent", "s", String.raw`" (?:\d+ )?(?<took>\d+\.\d{3,6})(?: |$)`],
];

/** @type {(name: string, fields: Fields) => string} */
function unitOf(name, fields) {
    const isTraefik = name === "Duration" && fields.DownstreamStatus;
    if (isTraefik) return "ns";
    const isCaddy = name === "duration" && fields.logger?.startsWith("http.log.access");
    if (isCaddy) return "s";
    return unitInName(name);
}

/** @type {(name: string, value: string, unit: string) => {stages: string, unit: string}} */
function unwrapping(name, value, unit) {
    if (withUnit.test(value)) return { stages: `| unwrap duration(${name})`, unit: "s" };
    // A load balancer logs -1 if no target has responded.
    return { stages: `| ${name}!~"-.*" | unwrap ${name}`, unit };
}

/** @type {(entry: import("../logql/search.js").Entry) => Duration | undefined} */
function durationOf({ text, metadata, parsed }) {
    const fields = { ...parsed, ...metadata };
    const likely = Object.keys(fields).filter(
        (key) => likelyName.test(key) && !partialName.test(key),
    );
    const name = [...knownNames, ...likely].find(
        (key) => plainNumber.test(fields[key]) || withUnit.test(fields[key]),
    );
    if (name)
        return {
            origin: `the field ${name}`,
            ...unwrapping(name, fields[name], unitOf(name, fields)),
        };
    for (const [origin, formatUnit, pattern] of textFormats) {
        const value = new RegExp(pattern).exec(text)?.[1];
        if (!value) continue;
        const { stages, unit } = unwrapping("took", value, formatUnit);
        const parser = `| regexp ${quote(pattern.replace("?<", "?P<"))}`;
        return { origin, unit, stages: `${parser} ${stages}` };
    }
}

/**
 * @param {import("../logql/search.js").Entry[]} sample
 * @returns {Duration & {share: number} | undefined} the commonest, with its share of the sample
 */
export function findDuration(sample) {
    const found = sample.flatMap((entry) => durationOf(entry) ?? []);
    const counted = found.map((duration) => {
        const alike = found.filter(({ stages }) => stages === duration.stages);
        return { ...duration, share: alike.length / sample.length };
    });
    return counted.sort((a, b) => b.share - a.share)[0];
}
