// The text of a search that ends in `| stats`: its parts, and the search for the lines of one row. The server validates it.
import {phrase, termName} from "../logql/plain.js";
import {isPlain, quote, withoutSort} from "../logql/query.js";
import {levelClass} from "../common/text.js";

/**
 * @typedef {{lines: string, measures: string[], groups: string[], time: string, filters: string[],
 *     compare: string, sort: string, limit: string}} Clause
 *     each part as typed, or empty; `time` is such as `time(5m)`
 */

const quotedOrStage = /\\.|"(?:[^"\\]|\\.)*"|`[^`]*`|“[^“”]*”|(?:^|[\s=:(-])'[^']*'|(\|\s*stats(?:\s*$|\s+(?=\w|\(+\s*(?:\d|[\w.]+\())(?!in\s*\()))/g;
const quoted = /\\.|"(?:[^"\\]|\\.)*"|`[^`]*`|“[^“”]*”|(?<=^|[\s=:(-])'[^']*'/g;
const word = String.raw`[\p{L}\w@][\p{L}\w.@%-]*`, parentheses = String.raw`\(_*\)`;
const operand = String.raw`-?(?:${word}(?:\s*${parentheses})?|${parentheses})(?:\s*if\s*${parentheses})?`;
const item = new RegExp(String.raw`${operand}(?:\s*[-+*/]\s*${operand})*(?:\s+as\s+${word})?`, "giu");
export const errorRate = "count(is:error) / count() as error_rate";

/** @param {string} text gets `_` for each character in quotes or parentheses */
export function masked(text) {
    let depth = 0;
    return text.replace(quoted, (found) => "_".repeat(found.length)).replace(/./gs, (character) => {
        if (character === ")") depth--;
        const shown = depth > 0 ? "_" : character;
        if (character === "(") depth++;
        return shown;
    });
}

/** @type {(text: string, pattern: RegExp) => string[]} its matches in the masked text, as typed */
const outerMatches = (text, pattern) =>
    [...masked(text).matchAll(pattern)].map(({0: found, index}) => text.slice(index, index + found.length).trim());

/**
 * Follows the same rules as the server's `StatsSearch`.
 * @param {string} text
 * @returns {{lines: string, rest: string} | null} null without `stats`
 */
export function splitStats(text) {
    const found = /^\s*stats\s+(?=\w+\()/.exec(text) ?? [...text.matchAll(quotedOrStage)].find((match) => match[1]);
    return found ? {lines: text.slice(0, found.index).trimEnd(), rest: text.slice(found.index + found[0].length)} : null;
}

/**
 * @param {string} text without `stats`, it counts its lines
 * @returns {Clause}
 */
export function parseClause(text) {
    const {lines, rest} = splitStats(text) ?? {lines: text, rest: ""};
    const [first = "", ...stages] = outerMatches(rest, /(?:\|\||[^|])+/g);
    const byStart = `${masked(first)} by `.search(/(?<=^|[\s,)])by[\s(]/i);
    const measures = outerMatches(first.slice(0, byStart), item);
    const groups = outerMatches(first.slice(byStart + "by".length).replace(/^\s*\((.*)\)$/s, "$1"), item);
    const time = groups.find((group) => /^(time|bin)\s*\(/i.test(group)) ?? "";
    /** @param {RegExp} keyword */
    const after = (keyword) => stages.filter((stage) => keyword.test(stage)).map((stage) => stage.replace(keyword, "").trim());
    return {
        lines, time,
        measures: measures.length ? measures : ["count()"],
        groups: groups.filter((group) => group !== time),
        filters: after(/^(filter|where)/i),
        compare: after(/^compare/i)[0] ?? "",
        sort: after(/^sort/i)[0] ?? "",
        limit: after(/^(head|limit)/i).map((count) => count || "10")[0] ?? "",
    };
}

/** @type {(lines: string, stage: string) => string} a line feed ends a comment of LogQL */
export const appended = (lines, stage) => `${lines}${!isPlain(lines) && lines.includes("#") ? "\n" : " "}${stage}`.trim();

/** @type {(lines: string, clause: string) => string} the order of the lines no longer matters */
export function withStats(lines, clause) {
    const unsorted = isPlain(lines) ? lines.replace(/\s*\|\s*sort [\w\s,.]+$/, "") : withoutSort(lines);
    return appended(unsorted, `| stats ${clause}`);
}

/** @param {Clause} clause */
export function clauseText({lines, measures, groups, time, filters, compare, sort, limit}) {
    const by = [...groups, time].filter(Boolean).join(", ");
    const stages = [
        `${measures.join(", ")}${by && ` by ${by}`}`,
        ...filters.map((filter) => `filter ${filter}`),
        compare && `compare ${compare}`,
        sort && `sort ${sort}`,
        limit && `head ${limit}`,
    ];
    return withStats(lines, stages.filter(Boolean).join(" | "));
}

/**
 * The search for the lines of a row.
 * @param {string} text
 * @param {import("./result.js").Stats} stats its result
 * @param {import("./result.js").Row} row
 */
export function linesOfRow(text, {by, logql, rows}, {by: values, bucket}) {
    const {lines} = parseClause(text);
    if (!values.length) return lines;
    // A term cannot follow a stage, and cannot spell every value.
    const takesTerms = isPlain(lines) && !/\||![=~>] /.test(masked(lines)) && values.every((value) => /^[^\p{Cc}\uFFFD]+$/u.test(value));
    const filters = by.map(({field, bucket: isBucket}, index) => {
        const value = values[index];
        if (isBucket && bucket) {
            const bounds = bucket.terms.split(" ").map((term) => term.replace(/^[^<>=]+/, field));
            return takesTerms ? bucket.terms : `| search ${bounds.join(" and ")}`;
        }
        if (!takesTerms) return `| ${field}=${quote(value)}`;
        // A term on `level` finds all spellings of that level.
        const hasSynonym = field === "detected_level"
            && rows.some((row) => levelClass(row.by[index]) === levelClass(value) && row.by[index] !== levelClass(value));
        return `${hasSynonym ? field : termName(field)}==${phrase(value)}`;
    });
    return appended(takesTerms ? lines : logql, filters.join(" "));
}
