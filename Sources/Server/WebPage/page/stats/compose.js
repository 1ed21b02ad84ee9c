// Writes a search that ends in `| stats`. Only the server parses what follows that word.
import { send } from "../common/api.js";
import { isPlain, withoutSort } from "../logql/query.js";

/**
 * @typedef {{lines: string, measures: string[], names: string[], groups: string[], time: string,
 *     filters: string[], compares: string[], sort: string, limit: string, measureUses: number[][],
 *     filterUses: number[][], withErrorRate: string | null}} Clause
 *     each part as typed, or empty; the uses are the indexes of the measures that a part refers to
 */

const quotedOrStage =
    /\\.|"(?:[^"\\]|\\.)*"|`[^`]*`|“[^“”]*”|(?:^|[\s=:(-])'[^']*'|(?:like|=~)\s+\/(?:[^/\\\n]|\\.)*\/|(\|\s*stats(?:\s*$|\s+(?=\w|\(+\s*(?:\d|[\w.]+\())(?!in\s*\()))/gi;

/**
 * Follows the same rules as the server's `StatsSearch`.
 * @param {string} text
 * @returns {{lines: string, rest: string} | null} null without `stats`
 */
export function splitStats(text) {
    const found =
        /^(?:\s|#.*\n)*stats\s+(?=\w+\(|count \(\*)/i.exec(text) ??
        [...text.matchAll(quotedOrStage)].find((match) => match[1]);
    if (!found) return null;
    return {
        lines: text.slice(0, found.index).trimEnd(),
        rest: text.slice(found.index + found[0].length),
    };
}

/** @type {(query: string) => Promise<Clause>} reads no lines */
export async function loadClause(query) {
    const response = await send("sigyn/api/v1/stats", { form: { query, parse: true } });
    return (await response.json()).clause;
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

/** @param {Clause} clause for outcomes, `withErrorRate` has the failure rate */
export const addsFailureRate = ({ withErrorRate }) =>
    / as failure_rate\b/.test(withErrorRate ?? "");
