// The dashboards and rules that read the lines which an ingest rule would drop.
import { incidental, send } from "../common/api.js";
import { translate } from "../logql/plain.js";

const namesMax = 4;

/**
 * @type {(tenant: string, dropped: string, signal: AbortSignal) =>
 *     Promise<{text: string, isWarning: boolean}>}
 */
export async function readers(tenant, dropped, signal) {
    const more = { ...incidental, "X-Scope-OrgID": tenant };
    /** @type {(path: string, form?: object) => Promise<any>} */
    const load = async (path, form) => (await send(path, { form, signal, more })).json();
    /** @type {Map<string, boolean>} */
    const overlaps = new Map();
    /** @param {string[]} queries */
    async function anyOverlaps(queries) {
        for (const query of queries) {
            if (!overlaps.has(query)) {
                const form = { query, since: "24h", limit: 1 };
                const { data } = await load("loki/api/v1/query_range", form);
                overlaps.set(query, data.result.length > 0);
            }
            if (overlaps.get(query)) return true;
        }
        return false;
    }

    /**
     * @type {[{dashboards: import("../dashboards/stored.js").Board[], warnings: string[]},
     *     {rules: import("../alerts/api.js").Rule[]}]}
     */
    const [{ dashboards, warnings }, { rules }] = await Promise.all([
        load("sigyn/api/v1/dashboards"),
        load("sigyn/api/v1/alerts"),
    ]);
    const all = [
        ...rules.map(({ name, expr }) => [`rule ${name}`, expr]),
        ...dashboards.flatMap(({ name, panels }) =>
            panels.map(({ title, query }) => [`dashboard ${name} (${title})`, query]),
        ),
    ];
    const certain = [];
    const possible = [];
    for (const [name, text] of all) {
        try {
            const search = await translate(text, {}, { signal, more, overlap: dropped });
            const common = search.overlaps ?? [];
            if (!(await anyOverlaps(common.map(({ streams }) => streams)))) continue;
            if (await anyOverlaps(common.map(({ lines }) => lines))) certain.push(name);
            else possible.push(name);
        } catch (error) {
            signal.throwIfAborted();
            warnings.push(`Cannot check ${name}: ${/** @type {Error} */ (error).message}`);
        }
    }
    /** @param {string[]} names */
    const listed = (names) => {
        const distinct = [...new Set(names)];
        const rest = distinct.length - namesMax;
        return distinct.slice(0, namesMax).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
    };
    const text = [
        certain.length && `A drop would blind, and a sample would skew: ${listed(certain)}.`,
        possible.length &&
            `These read the same streams, but matched none of these lines in 24 hours: ` +
                `${listed(possible)}.`,
        ...warnings,
    ]
        .filter(Boolean)
        .join("\n");
    return {
        text: text || "None of your dashboards and rules reads these lines.",
        isWarning: Boolean(text),
    };
}
