// Keeps the list filled from a search as the reader scrolls, within a memory limit, and says how much of the result it holds.
import { Refusal } from "../common/api.js";
import { byId, el, later, notice, say } from "../common/dom.js";
import { cursorOf, firstPage, laterPage, Search } from "../logql/search.js";
import { address, sortKey, states } from "../common/state.js";
import { bytes, number, plural } from "../common/text.js";
import { missingFields } from "./line.js";

/** @typedef {import("../logql/search.js").Entry} Entry */

const textMax = 64 << 20;
/** The result of `sort` is a single page of this size. */
export const singlePage = 1000;
const placesMax = 50;

export class Pager {
    /** @type {number | null} the lines that match; null until they are counted */
    total = null;
    /** @type {number | undefined} that of `| limit` */
    limit;
    /** @type {string[] | undefined} those of `| fields` */
    columns;
    #pageSize = singlePage;
    #counted = 0;
    #isInterrupted = false;
    hasFirstPage = false;
    /** @type {Entry[] | null} lines without the parsers for sorting */
    sample = null;
    /** @type {Search | null} */
    #search = null;
    /** @type {AbortController | null} */
    #loading = null;
    #isSinglePage = false;
    #address = "";
    /** @type {Map<string, import("./list.js").Place | null>} where the reader has left each address */
    #places = new Map();

    /**
     * @param {import("./results.js").Results} results
     * @param {import("../charts/histogram.js").Histogram} histogram
     */
    constructor(results, histogram) {
        this.results = results;
        this.list = results.list;
        this.histogram = histogram;
    }

    stop() {
        this.#loading?.abort();
        if (!this.#search) return;
        this.#places.delete(this.#address);
        this.#places.set(this.#address, this.list.savePlace(cursorOf));
        if (this.#places.size > placesMax) this.#places.delete([...this.#places.keys()][0]);
    }

    reset() {
        this.#search = null;
        this.total = null;
        byId("foot").textContent = "";
    }

    /**
     * Returns a function that loads the first page, or the one around the line of the link. After a failure, it continues.
     * @param {import("../logql/search.js").Described} question
     * @param {{signal: AbortSignal, isReturn: boolean}} options `isReturn` restores the reader's place
     * @param {() => void} replacing called before the previous lines are replaced
     * @returns {Promise<(signal: AbortSignal, onBatch: () => void) => Promise<void>>}
     */
    async prepare(question, { signal, isReturn }, replacing) {
        const place = isReturn ? this.#places.get(address({ columns: null })) : null;
        const key = sortKey(),
            at = place?.first ?? states.search.at;
        const module = key || at ? await later(() => import("./seek.js")) : null;
        if (module === undefined) throw new Refusal(0, "The server does not respond.");
        const sorted = key && (await module?.sorted(question, states.search.order, signal));
        const { query, sample } = sorted || { ...question, sample: null };
        const search = new Search({
            ...question,
            query,
            forward: states.search.order === "oldest",
        });
        const isSinglePage = Boolean(key || question.log.sortField || this.limit);
        this.#pageSize = Math.min(this.limit ?? singlePage, singlePage);
        const link = at && !isSinglePage ? await module?.seek(search, at, signal) : null;
        let limit = isSinglePage ? this.#pageSize : firstPage;
        return async (signal, onBatch) => {
            if (limit && !search.isDone)
                await search.next(limit, signal, (entries, isLast) => {
                    limit -= entries.length;
                    if (this.#search !== search) {
                        [this.#search, this.#isSinglePage, this.sample] = [
                            search,
                            isSinglePage,
                            sample,
                        ];
                        [this.total, this.hasFirstPage] = [null, false];
                        this.#address = address({ columns: null });
                        replacing();
                        this.results.show([...(link?.before ?? []), ...entries]);
                    } else if (entries.length) this.results.extend(entries);
                    if (!isLast) onBatch();
                });
            search.isDone ||= isSinglePage;
            const missing = missingFields(this.list.entries, this.columns);
            notice([...search.warnings, ...missing].join("\n"));
            if (this.hasFirstPage) return;
            this.hasFirstPage = true;
            say(`${plural(this.list.count, "line")} shown`);
            if (place) this.list.restorePlace(place, cursorOf);
            else if (at) module?.openLine(this.list, link?.cursor ?? at, isSinglePage);
        };
    }

    /** The query of the list, in its order. */
    get query() {
        return this.#search?.question.query;
    }

    get warnings() {
        return this.#search?.warnings ?? [];
    }

    /** The time in which lines may be missing from the list; null if it has all. */
    get rest() {
        const { isDone, hasPrevious, question, rest } = /** @type {Search} */ (this.#search);
        return hasPrevious || (this.#isSinglePage && this.list.count >= this.#pageSize)
            ? question
            : isDone
              ? null
              : rest;
    }

    /** @param {Entry[]} entries */
    #append(entries) {
        this.list.append(entries);
        this.#report();
    }

    /** @type {(counted: number, isComplete: boolean, isInterrupted: boolean) => void} */
    setCount(counted, isComplete, isInterrupted) {
        [this.total, this.#counted, this.#isInterrupted] = [
            isComplete ? counted : null,
            counted,
            isInterrupted,
        ];
        this.#report();
    }

    #report() {
        const search = this.#search,
            { entries, count } = this.list;
        if (!search) return;
        const { from, to, forward } = search.question,
            isCut =
                this.#isSinglePage &&
                count < (this.total ?? (count < this.#pageSize ? 0 : Number.POSITIVE_INFINITY));
        const isComplete = search.isDone && !search.hasPrevious && !isCut,
            all = isComplete ? count : this.total;
        const known = all ?? Math.max(count, this.#counted),
            lines = plural(known, "line");
        byId("found").replaceChildren(
            el(
                "b",
                {},
                all !== null
                    ? lines
                    : this.#isInterrupted
                      ? `At least ${lines}`
                      : `${number(known)}+ lines`,
            ),
            known > count ? el("span", {}, `, ${number(count)} loaded`) : "",
            search.bytes
                ? ` · ${bytes(search.bytes)} read in ${search.seconds.toFixed(search.seconds < 1 ? 2 : 1)} s`
                : "",
        );
        byId("lines").setAttribute("aria-rowcount", `${all ?? -1}`);
        const end = isCut
            ? `The first ${plural(count, "line")} of the whole range. Narrow the query for others.`
            : "End of results";
        byId("foot").textContent = !this.hasFirstPage
            ? this.#isInterrupted
                ? "Partial result"
                : "Searching…"
            : !count
              ? ""
              : search.isDone
                ? end
                : this.#loading
                  ? "Loading…"
                  : `${forward ? "Newer" : "Older"} lines load as you scroll`;
        if (!count || isComplete || this.#isSinglePage) return this.histogram.loaded(null, null);
        const first = search.hasPrevious ? BigInt(entries[0].time) : forward ? from : to,
            last = search.isDone ? (forward ? to : from) : BigInt(entries[count - 1].time);
        this.histogram.loaded(forward ? first : last, forward ? last : first);
    }

    loadNext() {
        const search = this.#search;
        if (search && !search.isDone)
            this.#load(true, (signal) =>
                search.next(laterPage, signal, (entries) => this.#append(entries)),
            );
    }

    loadPrevious() {
        const search = this.#search;
        if (search?.hasPrevious)
            this.#load(false, async (signal) =>
                this.list.prepend(
                    await search.previous(cursorOf(this.list.entries[0]), laterPage, signal),
                ),
            );
    }

    /** @type {(isAtEnd: boolean, load: (signal: AbortSignal) => Promise<void>) => Promise<void>} */
    async #load(isAtEnd, load) {
        if (this.#loading || this.#isSinglePage || !this.hasFirstPage) return;
        this.#loading = new AbortController();
        const { signal } = this.#loading;
        this.#report();
        try {
            await load(signal);
            this.#trim(isAtEnd);
            // The reader may have reached the new end during the load, and then no scroll event follows.
            this.list.later();
        } catch (error) {
            if (signal.aborted) return;
            notice(
                /** @type {Error} */ (error).message,
                () => {
                    notice("");
                    this.list.draw();
                },
                "Try again",
            );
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
        let count = 0,
            size = entries.reduce((sum, { text }) => sum + text.length, 0);
        for (; count < entries.length - firstPage && size > textMax; count++)
            size -= entries[fromStart ? count : entries.length - 1 - count].text.length;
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
