// Where a list begins if not at the end of its range: at a linked line, or by a field's order.
import { byId, notice } from "../common/dom.js";
import { summarise } from "../fields/fields.js";
import { parsersFor, translate } from "../logql/plain.js";
import { cursorOf, firstPage, read, stream } from "../logql/search.js";

const sampleSize = 200;

/**
 * The query for the lines in the order of a field, and the sample of them that shows
 * which parsers the field needs.
 * @param {import("../logql/search.js").Described} question
 * @param {string} order such as `by:took`
 * @param {AbortSignal} signal
 */
export async function sorted(question, order, signal) {
    const query = question.log.unsorted;
    const [sample, { log }] = await Promise.all([
        read({ ...question, query, limit: sampleSize }, signal),
        translate(query, {}, { order, signal }),
    ]);
    const field = summarise(sample).find(({ name }) => name === order.split(":")[1]);
    return { sample, query: log.sorted?.[field ? parsersFor(field.sources) : "any"] ?? query };
}

/**
 * Moves a search to the line of a link. Returns its cursor and the entries before it.
 * @param {import("../logql/search.js").Search} search
 * @param {string} link `TIME.ID`
 * @param {AbortSignal} signal
 */
export async function seek(search, link, signal) {
    const { query, from, to, forward } = search.question;
    const [digits, name] = link.split(".");
    const time = BigInt(digits);
    if (time < from || time >= to) return null;
    /** @type {import("../logql/search.js").Entry | undefined} */
    let found;
    await stream({ query, from: time, to: time + 1n }, signal, (entries) => {
        found ??= entries.find((entry) => entry.id === name);
    });
    const cursor = found && cursorOf(found);
    const beside = `${time + (forward ? -1n : 1n)}`;
    const before = await search.previous(cursor ?? beside, firstPage / 2, signal);
    if (before.length) search.endAt(before[before.length - 1]);
    return { cursor, before };
}

/** @type {(list: import("./list.js").List, cursor: string, isSinglePage: boolean) => void} */
export function openLine(list, cursor, isSinglePage) {
    const index = list.entries.map(cursorOf).indexOf(cursor);
    if (index < 0 && isSinglePage) return notice("The linked line is not among these.");
    if (index < 0) return notice("The linked line no longer exists. These are its neighbors.");
    list.select(index, { center: true });
    list.toggle(index, true);
    byId("lines").focus({ preventScroll: true });
}
