// What a row shows of an access log: method, path, status and duration first.
import {number} from "../common/text.js";

/** @typedef {import("../logql/search.js").Entry} Entry */

/** The names of each part, the most likely first; the later ones are those of S3 access logs and WAF. */
const partNames = [["method", "operation"], ["path", "uri", "url", "key"], ["status", "action"]];
/** Fields with the duration, and their unit in milliseconds. */
const durationUnits = new Map([["target_s", 1000], ["time_taken", 1000], ["request_time", 1000], ["total_ms", 1], ["duration_ms", 1]]);
/** A shorter line has been rewritten by the query, and is shown as it is. */
const recordLengthMin = 100;
const shownMax = 2000;

/** @param {number} milliseconds */
const durationText = (milliseconds) => (milliseconds < 1000 ? `${number(milliseconds)} ms` : `${number(milliseconds / 1000)} s`);

/**
 * @param {Map<string, string>} values
 * @param {number} partsMin how many of method, path and status must be there
 * @returns {{message: string, rest: string[][]} | null}
 */
function summary(values, partsMin) {
    const used = partNames.flatMap((names) => names.find((name) => values.get(name)) ?? []);
    if (used.length < partsMin) return null;
    const parts = used.map((name) => values.get(name));
    for (const [name, unit] of durationUnits) {
        // A load balancer logs -1 if no target has responded.
        const value = Number(values.get(name) || -1);
        if (!(value >= 0)) continue;
        parts.push(`in ${durationText(value * unit)}`);
        used.push(name);
        break;
    }
    return {message: parts.join(" "), rest: [...values].filter(([name]) => !used.includes(name))};
}

/**
 * The request that a line records, and what else is known of it; null for other lines.
 * @param {Entry} entry
 * @param {[string, string][]} fields of the line
 */
export function requestOf({labels, metadata, text, reading}, fields) {
    if (labels.job?.startsWith("aws_") && text.length >= recordLengthMin) {
        const found = summary(new Map(Object.entries(metadata).filter(([name]) => name !== "detected_level")), 2);
        if (found) return found;
    }
    if (!reading?.isRequest) return null;
    const values = new Map([...Object.entries(reading.fields).filter(([name]) => name !== "route"), ...fields]);
    if (reading.seconds) values.set("time_taken", reading.seconds);
    const found = summary(values, 2);
    return found && reading.format === "text" ? {message: found.message, rest: [[text.slice(0, shownMax)]]} : found;
}
