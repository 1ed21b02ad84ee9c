// The parts of what follows `| stats`. Only the server parses them.
import { send } from "../common/api.js";

/**
 * @typedef {{lines: string, measures: string[], names: string[], groups: string[], time: string,
 *     filters: string[], compares: string[], sort: string, limit: string, measureUses: number[][],
 *     filterUses: number[][], withErrorRate: string | null}} Clause
 *     each part as typed, or empty; the uses are the indexes of the measures that a part refers to
 */

/** @type {(query: string) => Promise<Clause>} reads no lines */
export async function loadClause(query) {
    const response = await send("sigyn/api/v1/stats", { form: { query, parse: true } });
    return (await response.json()).clause;
}

/** @param {Clause} clause returns what follows `| stats` */
export function clauseText({ measures, groups, time, filters, compares, sort, limit }) {
    const by = [...groups, time].filter(Boolean).join(", ");
    const stages = [
        `${measures.join(", ")}${by && ` by ${by}`}`,
        ...filters.map((filter) => `filter ${filter}`),
        ...compares.map((period) => `compare ${period}`),
        sort && `sort ${sort}`,
        limit && `head ${limit}`,
    ];
    return stages.filter(Boolean).join(" | ");
}

/** @param {Clause} clause for outcomes, `withErrorRate` has the failure rate */
export const addsFailureRate = ({ withErrorRate }) =>
    / as failure_rate\b/.test(withErrorRate ?? "");
