// Keeps the list filled from a search as the reader scrolls, within a memory limit, and says how much of the result it holds.
import {byId, el, notice, say} from "../common/dom.js";
import {magnitude} from "../fields/fields.js";
import {valueOf as fieldValue} from "./line.js";
import {cursorOf, firstPage, laterPage, Search} from "../logql/search.js";
import {view} from "../common/state.js";
import {bytes, number, plural} from "../common/text.js";

/** @typedef {import("../logql/search.js").Entry} Entry */

const textMax = 64 << 20;
export const sortedMax = 5000;

export class Pager {
    /** @type {number | null} the lines that match; null until they are counted */
    total = null;
    /** @type {Search | null} */
    #search = null;
    /** @type {AbortController | null} */
    #loading = null;
    #sortField = "";

    /**
     * @param {import("./results.js").Results} results
     * @param {import("../charts/histogram.js").Histogram} histogram
     */
    constructor(results, histogram) {
        this.results = results;
        this.list = results.list;
        this.histogram = histogram;
    }

    stop() { this.#loading?.abort(); }

    reset() {
        this.#search = null;
        this.total = null;
        byId("foot").textContent = "";
    }

    /**
     * Loads the first page, or the one around the line of the link.
     * @param {import("../logql/search.js").Question} question
     * @param {AbortSignal} signal
     * @param {(share: number) => void} progress
     * @param {() => void} replacing called before the previous lines are replaced
     */
    async start(question, signal, progress, replacing) {
        const search = new Search({...question, forward: view.order === "oldest"}), sortField = view.order.startsWith("by:") ? view.order.slice(3) : "";
        const at = /** @type {string | null} */ (view.at), time = BigInt(at?.split(".")[0] ?? -1);
        const link = at && !sortField && time >= question.from && time < question.to ? await search.seek(at, signal) : null;
        /** @type {Entry[]} */
        let pending = link?.before ?? [];
        await search.next(sortField ? sortedMax : firstPage, signal, (entries) => {
            progress(search.share);
            if (this.#search === search) return this.#append(entries);
            pending = pending.concat(entries);
            if (!sortField && pending.length) this.#replace(search, pending, "", replacing);
        });
        if (sortField) pending = pending.map((entry) => ({entry, key: magnitude(fieldValue(entry, sortField)) || 0})).sort((a, b) => b.key - a.key).map(({entry}) => entry);
        if (this.#search !== search) this.#replace(search, pending, sortField, replacing);
        const partial = sortField && !search.isDone ? [`Only the newest ${number(sortedMax)} lines are sorted. Narrow the query or the range.`] : [];
        notice([...search.warnings, ...partial].join("\n"));
        say(`${plural(this.list.count, "line")} shown`);
        if (at && !sortField) this.#open(link?.id ? `${time}.${link.id}` : "");
    }

    /** @type {(search: Search, entries: Entry[], sortField: string, replacing: () => void) => void} */
    #replace(search, entries, sortField, replacing) {
        [this.#search, this.#sortField, this.total] = [search, sortField, null];
        replacing();
        this.results.show(entries);
        this.#report();
    }

    /** @param {Entry[]} entries */
    #append(entries) {
        this.list.append(entries);
        this.#report();
    }

    /** @param {string} cursor */
    #open(cursor) {
        const index = this.list.entries.findIndex((/** @type {Entry} */ entry) => cursorOf(entry) === cursor);
        if (index < 0) return notice("The linked line no longer exists. These are its neighbors.");
        this.list.select(index, {center: true});
        this.list.toggle(index, true);
        byId("lines").focus({preventScroll: true});
    }

    /** @param {number} total */
    setTotal(total) {
        this.total = total;
        this.#report();
    }

    #report() {
        const search = this.#search, {entries, count} = this.list;
        if (!search) return;
        const {from, to, forward} = search.question, isComplete = search.isDone && !search.hasPrevious, all = isComplete ? count : this.total;
        byId("found").replaceChildren(el("b", {}, all === null ? `${number(count)}+ lines` : plural(all, "line")), all !== null && all > count ? el("span", {}, `, ${number(count)} loaded`) : "",
            search.bytes ? ` · ${bytes(search.bytes)} read in ${search.seconds.toFixed(search.seconds < 1 ? 2 : 1)} s` : "");
        byId("lines").setAttribute("aria-rowcount", `${all ?? -1}`);
        byId("foot").textContent = !count ? "" : search.isDone ? "End of results" : this.#sortField ? "" : this.#loading ? "Loading…" : `${forward ? "Newer" : "Older"} lines load as you scroll`;
        if (!count || isComplete || this.#sortField) return this.histogram.loaded(null, null);
        const first = search.hasPrevious ? BigInt(entries[0].time) : forward ? from : to, last = search.isDone ? (forward ? to : from) : BigInt(entries[count - 1].time);
        this.histogram.loaded(forward ? first : last, forward ? last : first);
    }

    loadNext() {
        const search = this.#search;
        if (search && !search.isDone) this.#load(true, (signal) => search.next(laterPage, signal, (entries) => this.#append(entries)));
    }

    loadPrevious() {
        const search = this.#search;
        if (search?.hasPrevious) this.#load(false, async (signal) => this.list.prepend(await search.previous(cursorOf(this.list.entries[0]), laterPage, signal)));
    }

    /** @type {(isAtEnd: boolean, load: (signal: AbortSignal) => Promise<void>) => Promise<void>} */
    async #load(isAtEnd, load) {
        if (this.#loading || this.#sortField) return;
        this.#loading = new AbortController();
        const {signal} = this.#loading;
        this.#report();
        try {
            await load(signal);
            this.#trim(isAtEnd);
        } catch (error) {
            if (signal.aborted) return;
            notice(/** @type {Error} */ (error).message, () => { notice(""); this.list.draw(); }, "Try again");
            // Not again with every scroll event.
            await new Promise((resolve) => setTimeout(resolve, 2000));
        } finally {
            this.#loading = null;
            this.#report();
        }
    }

    /** @param {boolean} fromStart Beyond the memory limit the farthest lines are dropped; they load again on demand. */
    #trim(fromStart) {
        const entries = /** @type {Entry[]} */ (this.list.entries);
        let count = 0, size = entries.reduce((sum, {text}) => sum + text.length, 0);
        for (; count < entries.length - firstPage && size > textMax; count++) size -= entries[fromStart ? count : entries.length - 1 - count].text.length;
        if (!count || !this.#search) return;
        if (fromStart) {
            this.list.dropFirst(count);
            this.#search.hasPrevious = true;
        } else {
            this.list.dropLast(count);
            this.#search.endAt(entries[entries.length - 1]);
        }
    }
}
