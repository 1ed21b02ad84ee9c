// The search for all lines of the same requests.
import { appended } from "../stats/clause.js";
import { summarise } from "./fields.js";
import { traceKey, valueOf as fieldValue } from "../lines/line.js";
import { phrase } from "../logql/plain.js";
import { escapeRegex, everything, quote, withExtracted, withoutSort } from "../logql/query.js";
import { read } from "../logql/search.js";

/** @typedef {import("../logql/counts.js").Field & {values: Map<string, number>}} Field */

const idsMax = 2000;
const sampledIDs = 100;
const sampledLines = 500;
/** Below the server's limits for a plain search and for LogQL. */
const searchLengthMax = 8000;
const queryLengthMax = 80_000;
/** A shorter value may occur in other text by chance. */
const distinctive = /^[\w=.-]{12,}$/;

/**
 * The search for the lines of all services that have a value of the field in common with a line of
 * the query.
 * @param {import("../logql/search.js").Question} question
 * @param {Field} field
 * @returns {Promise<{text: string, note?: string}>} `note` says what the search cannot find
 */
export async function sameRequests(question, { name, sources }) {
    const inner = withExtracted(withoutSort(question.query), sources);
    const entries = await read({
        ...question,
        query: appended(inner, `| ${name}!="" | distinct ${name}`),
        limit: idsMax + 1,
    });
    const ids = entries.map((entry) => fieldValue(entry, name));
    const selector = everything(Object.keys(entries[0]?.labels ?? {}));
    /** @param {string[]} some */
    const anyOf = (some) =>
        `${selector} | search ${quote(`(?i)${some.map(escapeRegex).join("|")}`)}`;
    const hasAllIDs = ids.length > 0 && ids.length <= idsMax;
    // As words, the IDs are found under any name and in any text.
    if (hasAllIDs && ids.every((id) => distinctive.test(id))) {
        const words = ids.map(phrase).join(" OR ");
        if (words.length <= searchLengthMax) return { text: words };
        if (anyOf(ids).length <= queryLengthMax) return { text: anyOf(ids) };
    }
    // A subquery takes any number of IDs, but needs the names that the services have for them.
    const sample = ids.slice(0, sampledIDs);
    const sampled = await read({ ...question, query: anyOf(sample), limit: sampledLines });
    const distinctiveIDs = sample.filter((id) => distinctive.test(id));
    const others = summarise(sampled).filter((field) => {
        const candidates = traceKey.test(field.name) ? sample : distinctiveIDs;
        return candidates.some((id) => field.values.has(id));
    });
    const names = [...new Set([name, ...others.map((field) => field.name)])];
    const merged =
        names.length > 1 ? ` | label_format ${name}="{{ or .${names.join(" .")} }}"` : "";
    const outer = withExtracted(selector, [...sources, "autoparse"]);
    return {
        text: `${outer}${merged}\n| ${name} in (${appended(inner, ")")}`,
        note:
            `Matched by the field ${names.join(" or ")} only. ` +
            `To find an ID in other text, open one of its lines and choose "Follow trace".`,
    };
}
