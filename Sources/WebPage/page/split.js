// How the histogram divides its bars: by level, by HTTP status, or by the top values of a field.
import {topValues} from "./counts.js";
import {isLevelKey, numericLevel} from "./message.js";
import {quote, withParsers} from "./query.js";
import {levelClass, levelOrder} from "./text.js";

/**
 * @typedef {import("./counts.js").Field} Field
 * @typedef {Field & {values: Map<string, number>, lines: number}} Summary
 * @typedef {{title: string, color: string, rank: number, condition: string}} Group `condition` is the label filter for its lines
 * @typedef {{name: string, query: string, stages: string, by: string, group: (labels: Record<string, string>) => Group}} Split
 */

const valuesMax = 8;

/**
 * @param {string} query
 * @param {Field} [numeric] a field with levels as numbers, which the server does not detect
 * @returns {Split}
 */
function byLevel(query, numeric) {
    const name = numeric?.name ?? "", narrowed = `\n| label_format level_number=\`{{ regexReplaceAll "(?s)^([0-9]{1,2})$|.+" .${name} "\${1}" }}\``;
    return {
        name: "level", query: withParsers(query, numeric?.sources ?? []), stages: name && narrowed, by: name ? "detected_level, level_number" : "detected_level",
        group: ({detected_level: detected = "", level_number: number = ""}) => {
            const level = levelClass(numericLevel(number) ?? detected);
            const condition = numericLevel(number) ? `${name}=${quote(number)}` : `detected_level=${quote(detected)}${name && ` and ${name}!~"[0-7]|[1-6][0-9]"`}`;
            return {title: level === "unknown" ? "no level" : level, color: level, rank: levelOrder.indexOf(level), condition};
        },
    };
}

/**
 * @param {string} query
 * @param {Field} field
 * @returns {Split}
 */
const byStatus = (query, {name, sources}) => ({
    name: `${name} class`, query: withParsers(query, sources), by: "status_class",
    stages: `\n| label_format status_class=\`{{ regexReplaceAll "(?s)^([1-5])[0-9]{2}$|.+" .${name} "\${1}" }}\``,
    group: ({status_class: digit}) => (digit
        ? {title: `${digit}xx`, color: levelClass(`${digit}00`), rank: Number(digit), condition: `${name}=~"${digit}.."`}
        : {title: "no status", color: "unknown", rank: 0, condition: `${name}!~"[1-5].."`}),
});

/**
 * @param {import("./search.js").Question} question
 * @param {Field} field
 * @param {AbortSignal} signal
 * @returns {Promise<Split>}
 */
async function byField(question, field, signal) {
    const {name, sources} = field, top = (await topValues(question, field, valuesMax, signal)).map(([value]) => value);
    const ranks = top.map((value, index) => `{{ if eq .${name} ${quote(value)} }}${index}{{ end }}`).join("");
    return {
        name, query: withParsers(question.query, sources), stages: `\n| label_format value_rank=${quote(ranks)}`, by: "value_rank",
        group: ({value_rank: rank}) => (rank
            ? {title: top[Number(rank)], color: `c${rank}`, rank: Number(rank), condition: `${name}=${quote(top[Number(rank)])}`}
            : {title: "other", color: "unknown", rank: -1, condition: top.map((value) => `${name}!=${quote(value)}`).join(" and ") || `${name}=""`}),
    };
}

/**
 * @param {import("./search.js").Question} question
 * @param {string} name the chosen field; empty to choose by the loaded lines
 * @param {Summary[]} fields of the loaded lines
 * @param {AbortSignal} signal
 */
export async function chooseSplit(question, name, fields, signal) {
    if (name) return byField(question, fields.find((field) => field.name === name) ?? {name, sources: ["json", "logfmt"]}, signal);
    const numeric = fields.find((field) => isLevelKey(field.name) && [...field.values.keys()].some(numericLevel));
    const levels = fields.find((field) => field.name === "detected_level")?.values ?? new Map();
    const status = fields.find((field) => /(^|_)status(_?code)?$/i.test(field.name) && [...field.values.keys()].some((value) => /^[1-5]\d\d$/.test(value)));
    const hasLevels = numeric || [...levels.keys()].some((level) => levelClass(level) !== "unknown");
    return status && !hasLevels ? byStatus(question.query, status) : byLevel(question.query, numeric);
}
