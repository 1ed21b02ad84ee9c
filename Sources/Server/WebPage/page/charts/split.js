// How the histogram divides its bars: by level, by HTTP status, or by the top values of a field.
import {levelClass, levelOrder} from "../common/text.js";

/**
 * @typedef {import("../logql/counts.js").Field} Field
 * @typedef {Field & {values: Map<string, number>, lines: number}} Summary
 * @typedef {{title: string, color: string, rank: number, edit?: import("../logql/plain.js").Edit}} Group
 *     `edit` selects its lines, unless the values that they have do
 * @typedef {{name: string, sources?: string[], values?: string[], by: string, group: (labels: Record<string, string>) => Group}} Split
 *     lines are counted `by` a field; with `values`, all other values are counted as one
 */

export const valuesMax = 8;

/** @type {Record<string, string>} by the first digit */
const statusColors = {1: "trace", 2: "info", 3: "debug", 4: "warn", 5: "error"};

/** @type {Split} */
const byLevel = {
    name: "level", by: "detected_level",
    group: ({detected_level: detected = ""}) => {
        const level = levelClass(detected);
        return {title: level, color: level, rank: levelOrder.indexOf(level)};
    },
};

/**
 * @param {Field} field
 * @returns {Split}
 */
const byStatus = ({name, sources}) => ({
    name: `${name} class`, sources, by: name,
    group: ({[name]: status}) => (/^[1-5]\d\d$/.test(status)
        ? {title: `${status[0]}xx`, color: statusColors[status[0]], rank: Number(status[0]), edit: {stages: `| ${name}=~"${status[0]}.."`}}
        : {title: "no status", color: "unknown", rank: 0, edit: {stages: `| ${name}!~"[1-5].."`}}),
});

/**
 * @param {Field} field
 * @param {[string, number][]} counts
 * @returns {Split}
 */
export function byField({name, sources}, counts) {
    const top = counts.sort((a, b) => b[1] - a[1]).slice(0, valuesMax).map(([value]) => value);
    const others = top.length ? {field: name, values: top, exclude: true} : {field: name, values: [""]};
    return {
        name, sources, by: name, values: top,
        group: ({[name]: value}) => (top.includes(value)
            ? {title: value, color: `c${top.indexOf(value)}`, rank: -top.indexOf(value)}
            : {title: "other", color: "unknown", rank: -valuesMax, edit: others}),
    };
}

/**
 * @param {string} name the chosen field; empty to choose by the loaded lines
 * @param {Summary[]} fields of the loaded lines
 * @param {boolean} hidesFailures whether many of them have failed at a harmless level
 */
export function chooseSplit(name, fields, hidesFailures) {
    const chosen = fields.find((field) => field.name === name);
    if (name) return byField(chosen ?? {name, sources: ["autoparse"]}, [...chosen?.values ?? []]);
    const levels = fields.find((field) => field.name === "detected_level")?.values ?? new Map();
    const status = fields.find((field) => /(^|_)status(_?code)?$/i.test(field.name) && [...field.values.keys()].some((value) => /^[1-5]\d\d$/.test(value)));
    const hasLevels = [...levels.keys()].some((level) => levelClass(level) !== "unknown");
    return status && (!hasLevels || hidesFailures) ? byStatus(status) : byLevel;
}
