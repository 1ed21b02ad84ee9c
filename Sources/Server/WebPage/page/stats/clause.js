// The text of a search that ends in `| stats`: its parts, and the search for the lines of one row.
// The server validates it.
import { phrase, termName } from "../logql/plain.js";
import { isPlain, parse, quote, without, withoutSort } from "../logql/query.js";
import { levelClass } from "../common/text.js";

/**
 * @typedef {{lines: string, measures: string[], groups: string[], time: string, filters: string[],
 *     compares: string[], sort: string, limit: string}} Clause
 *     each part as typed, or empty; `time` is such as `time(5m)`
 */

const quotedOrStage =
    /\\.|"(?:[^"\\]|\\.)*"|`[^`]*`|“[^“”]*”|(?:^|[\s=:(-])'[^']*'|(\|\s*stats(?:\s*$|\s+(?=\w|\(+\s*(?:\d|[\w.]+\())(?!in\s*\()))/g;
const quoted = /\\.|"(?:[^"\\]|\\.)*"|`[^`]*`|“[^“”]*”|(?<=^|[\s=:(~,-])'[^']*'/g;
const word = String.raw`[\p{L}\w.@][\p{L}\p{M}\w.@-]*(?:\s*%)?`;
const parentheses = String.raw`\(_*\)`;
const call = String.raw`${word}(?:\s*${parentheses})?`;
const modifiers = String.raw`(?:\s*if\s*${parentheses})?(?:\s*offset\s+${word})?`;
const operand = String.raw`(?:-\s*)?(?:${call}|${parentheses})${modifiers}`;
const item = new RegExp(
    String.raw`${operand}(?:\s*[-+*/]\s*${operand})*(?:\s*as\s+${word})?`,
    "giu",
);
const timeGroup = /^(time\s*\(|bin\s*\(\s*[\d)])/i;

/** @param {string} text gets `_` for each character in quotes or parentheses */
export function masked(text) {
    let depth = 0;
    return text
        .replace(quoted, (found) => "_".repeat(found.length))
        .replace(/./gs, (character) => {
            if (character === ")") depth--;
            const shown = depth > 0 ? "_" : character;
            if (character === "(") depth++;
            return shown;
        });
}

/** @type {(text: string, pattern: RegExp) => string[]} its matches in the masked text, as typed */
const outerMatches = (text, pattern) =>
    [...masked(text).matchAll(pattern)].map(({ 0: found, index }) =>
        text.slice(index, index + found.length).trim(),
    );

/**
 * @type {(text: string, pattern: RegExp, change: (found: string) => string) => string}
 *     the same matches
 */
const replaceOuter = (text, pattern, change) =>
    [...masked(text).matchAll(pattern)].reduceRight(
        (result, { 0: { length }, index }) =>
            result.slice(0, index) +
            change(text.slice(index, index + length)) +
            result.slice(index + length),
        text,
    );

/** @type {(expression: string, name: string) => boolean} whether it refers to a measure */
export const usesName = (expression, name) =>
    expression
        .replace(/\b(?!(?:and|or)\b)[\w.]+\s*\([^()]*\)/gi, " ")
        .split(/[^\p{L}\w.@-]+/u)
        .includes(name);

/**
 * Follows the same rules as the server's `StatsSearch`.
 * @param {string} text
 * @returns {{lines: string, rest: string} | null} null without `stats`
 */
export function splitStats(text) {
    const found =
        /^\s*stats\s+(?=\w+\()/.exec(text) ??
        [...text.matchAll(quotedOrStage)].find((match) => match[1]);
    if (!found) return null;
    return {
        lines: text.slice(0, found.index).trimEnd(),
        rest: text.slice(found.index + found[0].length),
    };
}

/**
 * @param {string} text without `stats`, it counts its lines
 * @returns {Clause}
 */
export function parseClause(text) {
    const { lines, rest } = splitStats(text) ?? { lines: text, rest: "" };
    const [first = "", ...stages] = outerMatches(rest, /(?:\|\||[^|])+/g);
    const byStart = `${masked(first)} by `.search(/(?<=^|[\s,)])by[\s(]/i);
    const grouping = first.slice(byStart + "by".length).trim();
    // Measures may follow groups that are in parentheses.
    const [enclosed] = outerMatches(grouping, /^\(_*\)/g);
    const measures = outerMatches(
        first.slice(0, byStart) + (enclosed ? grouping.slice(enclosed.length) : ""),
        item,
    );
    const groups = outerMatches(enclosed?.slice(1, -1) ?? grouping, new RegExp(call, "gu"));
    const time = groups.filter((group) => timeGroup.test(group)).at(-1) ?? "";
    /** @param {RegExp} keyword */
    const after = (keyword) =>
        stages
            .filter((stage) => keyword.test(stage))
            .map((stage) => stage.replace(keyword, "").trim());
    const limits = after(/^(head|limit)/i).map((count) => count || "10");
    return {
        lines,
        time,
        measures: measures.length ? measures : ["count()"],
        groups: groups.filter((group) => !timeGroup.test(group)),
        filters: after(/^(filter|where)/i),
        compares: after(/^compare/i),
        sort: after(/^sort/i)[0] ?? "",
        limit: limits.sort((a, b) => Number(a) - Number(b))[0] ?? "",
    };
}

/** @type {(lines: string, stage: string) => string} a line feed ends a comment of LogQL */
export function appended(lines, stage) {
    const mayHaveComment = !isPlain(lines) && lines.includes("#");
    return `${lines}${mayHaveComment ? "\n" : " "}${stage}`.trim();
}

/** @type {(lines: string, clause: string) => string} the order of the lines no longer matters */
export function withStats(lines, clause) {
    const unsorted = isPlain(lines)
        ? lines.replace(/\s*\|\s*sort [\w\s,.]+$/, "")
        : withoutSort(lines);
    return appended(unsorted, `| stats ${clause}`);
}

/** @param {Clause} clause */
export function clauseText({ lines, measures, groups, time, filters, compares, sort, limit }) {
    const by = [...groups, time].filter(Boolean).join(", ");
    const stages = [
        `${measures.join(", ")}${by && ` by ${by}`}`,
        ...filters.map((filter) => `filter ${filter}`),
        ...compares.map((period) => `compare ${period}`),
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
export function linesOfRow(text, { by, logql, rows }, { by: values, bucket }) {
    const { lines } = parseClause(text);
    if (!values.length) return lines;
    // A term cannot follow a stage, and cannot spell every value.
    const hasStage = /\||![=~>] /.test(masked(lines));
    const arePrintable = values.every((value) => /^[^\p{Cc}\uFFFD]+$/u.test(value));
    const takesTerms = isPlain(lines) && !hasStage && arePrintable;
    const filters = by.map(({ field, bucket: isBucket }, index) => {
        const value = values[index];
        if (isBucket && bucket) {
            const bounds = bucket.terms.split(" ").map((term) => term.replace(/^[^<>=]+/, field));
            return takesTerms ? bucket.terms : `| search ${bounds.join(" and ")}`;
        }
        if (!takesTerms) return `| ${field}=${quote(value)}`;
        // A term on `level` finds all spellings of that level.
        /** @param {string} other */
        const isSynonym = (other) =>
            levelClass(other) === levelClass(value) && other !== levelClass(value);
        const hasSynonym =
            field === "detected_level" && rows.some((row) => isSynonym(row.by[index]));
        return `${hasSynonym ? field : termName(field)}==${phrase(value)}`;
    });
    return appended(takesTerms ? lines : logql, filters.join(" "));
}

// The error rate of a search. Terms that select failures belong in its numerator, or it would
// always be 100 %.

/** @param {string} condition */
const rateOf = (condition) => `count(${condition}) / count() as error_rate`;
export const errorRate = rateOf("is:error");

const status = String.raw`@?[\w.]*(?:status|status_?code|response_?code)`;
const level = "@?(?:level|detected_level|severity|status)";
const failure = new RegExp(
    `^\\(*(?:${[
        String.raw`is:error|error:[\da-f]{16}`,
        `${level}[:=>~"'(]+(?:warn|err|fatal|crit|panic|alert|emerg)`,
        `${status}[:=>~"'([{]+(?:[45]|399)`,
        `${status}![=~]"?2`,
        `(?:-|not +)${status}[:=]+"?2`,
    ].join("|")})`,
    "i",
);
/** Alternatives are one term. */
const term = /(?:(?:and|&&)\s+)?(?:not\s+)?\S+(?:\s+(?:or|\|\||to)\s+(?:not\s+)?\S+)*\s*/gi;
const leadingAnd = /^(?:and|&&)\s+/i;
const aggregate = /\b(?!(?:and|or)\b)[\w.]+\s*\(_*\)(?:\s*if\s*\()?|^count\b(?!\s*if)/gi;

/** @type {(search: string) => {lines: string, condition: string}} */
function splitFailures(search) {
    const { stages } = parse(search);
    const errors = stages.find(({ label }) => label === "errors");
    if (errors && !stages.some(({ op }) => op === "fingerprint")) {
        return { lines: without(search, errors), condition: "is:error" };
    }
    const outer = masked(search);
    const mixesOperators = /\s(or|\|\|)\s/i.test(outer) && /\s(and|&&)\s/i.test(outer);
    if (!isPlain(search) || mixesOperators) return { lines: search, condition: "" };
    const end = outer.search(/(?<!\S)\|(?!\|)|(?<!\|)\|\s|$/);
    /** @type {string[]} */
    const failures = [];
    const others = replaceOuter(search.slice(0, end), term, (text) => {
        const condition = text.replace(leadingAnd, "").trim();
        if (!failure.test(condition)) return text;
        failures.push(condition);
        return "";
    });
    return {
        lines: (others.replace(leadingAnd, "") + search.slice(end)).trim(),
        condition: failures.join(" "),
    };
}

/** @type {(expression: string, condition: string) => string} each function gets the condition */
function restricted(expression, condition) {
    const inner = replaceOuter(expression, /(?<=(?:^|[-+*/<>=]|\band|\bor)\s*\()_+/gi, (text) =>
        restricted(text, condition),
    );
    return replaceOuter(inner, aggregate, (text) =>
        text.endsWith("(") ? `${text}${condition} ` : `${text} if (${condition})`,
    );
}

/** @type {(clause: Clause) => Clause} its other measures keep their values */
export function withErrorRate(clause) {
    const { lines, condition } = splitFailures(clause.lines);
    if (!condition) return { ...clause, measures: [...clause.measures, errorRate] };
    return {
        ...clause,
        lines,
        sort: "",
        measures: [
            ...clause.measures.map((text) => restricted(text, condition)),
            rateOf(condition),
        ],
        filters: clause.filters.map((text) => restricted(text, condition)),
    };
}

/** @param {string} measure */
export const isErrorRate = (measure) => measure.endsWith(" as error_rate");
