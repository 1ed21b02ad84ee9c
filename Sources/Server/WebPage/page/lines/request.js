// What a row shows of an access log after its headline: the duration, and the other fields.
import { number } from "../common/text.js";

/** Fields with the duration, and their unit in milliseconds. */
const durationUnits = {
    target_s: 1000,
    time_taken: 1000,
    request_time: 1000,
    total_ms: 1,
    duration_ms: 1,
    responseTime: 1,
};

/** @param {number} milliseconds */
const durationText = (milliseconds) =>
    milliseconds < 1000 ? `${number(milliseconds)} ms` : `${number(milliseconds / 1000)} s`;

/**
 * @param {import("../logql/search.js").Entry} entry
 * @param {string[][]} fields of the line
 */
export function requestDetails({ metadata, text, reading }, fields) {
    const { headline = "", fromMetadata, seconds, format } = reading ?? {};
    const values = { ...(fromMetadata ? metadata : Object.fromEntries(fields)) };
    if (seconds && !fromMetadata) values.time_taken = seconds;
    // A load balancer logs -1 if no target has responded.
    const [key = "", unit = 0] =
        Object.entries(durationUnits).find(([name]) => Number(values[name] || -1) >= 0) ?? [];
    const duration = key && ` in ${durationText(values[key] * unit)}`;
    if (format === "text" && !fromMetadata) return { duration, details: [[text]] };
    const words = headline.split(" ").filter((word) => !word.includes("://"));
    const details = Object.entries(values).filter(
        ([name, value]) =>
            ![key, "route", "detected_level"].includes(name) && !words.includes(value),
    );
    return { duration, details };
}
