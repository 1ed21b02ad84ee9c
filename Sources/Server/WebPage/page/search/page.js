// The Search page: the query box, and its result as lines, patterns or a chart.
import { barStart, Histogram, stepFor } from "../charts/histogram.js";
import { byField, chooseSplit, valuesMax } from "../charts/split.js";
import { Tally } from "../charts/tally.js";
import { byId, card, copy, el, later, notice, toast } from "../common/dom.js";
import {
    current,
    kept,
    linkTo,
    moved,
    range,
    rangeState,
    scope,
    shownRange,
    sortKey,
    states,
} from "../common/state.js";
import { nowNanoseconds, spoken } from "../common/time.js";
import { Editor } from "../editor/editor.js";
import { Fields, summarise } from "../fields/fields.js";
import { Find, mark } from "../lines/find.js";
import { traceKey } from "../lines/line.js";
import { isFailure } from "../lines/message.js";
import { Pager } from "../lines/pager.js";
import { Results } from "../lines/results.js";
import { columnsOf, translate } from "../logql/plain.js";
import { firstPage } from "../logql/search.js";
import { listenToKeys } from "../shell/keys.js";
import { draw, tabs } from "./controls.js";

/**
 * @typedef {Omit<import("../app.js").Context, "box" | "session" | "search">} Context
 * @typedef {import("../logql/plain.js").Translation} Search
 * @typedef {import("./controls.js").PageState} PageState
 * @typedef {{tally: Tally, load: Function, isCounting?: boolean, needsTop?: boolean}} Scan
 */

const state = states.search;

/** @param {string} id */
function toggle(id) {
    const isExpanded = byId(id).ariaExpanded !== "true";
    byId(id).ariaExpanded = `${isExpanded}`;
    return isExpanded;
}

export class SearchPage {
    /** @type {PageState} only `set` changes it */
    #shown = {
        search: /** @type {Search} */ ({
            text: "",
            kind: "lines",
            plain: true,
            lines: "",
            query: "",
            terms: /** @type {Search["terms"]} */ ([]),
            parts: /** @type {Search["parts"]} */ ([]),
        }),
        typed: "",
        view: "lines",
        hasResult: false,
        isCurrent: false,
        hasHistogram: false,
        hasRequests: false,
        showsLogQL: false,
    };
    /** @type {import("../lines/live.js").Live | null} */
    live = null;
    /** @type {string[]} */
    wanted = [];
    readAt = 0n;
    /** The address to which Back or Forward has just led. */
    returnsTo = "";
    /** @type {AbortController | undefined} */
    finding;
    /** @type {((reason: string) => void) | null} marks the running search as partial */
    interrupt = null;
    /** @type {Promise<void> | null} */
    counting = null;
    /** @type {Search | null} the translation that the next run need not request */
    prepared = null;
    /** @type {Promise<Search> | null} the search after all clicks, until the page shows it */
    #edited = null;
    /** @type {string | null} its text, once the server has written it */
    #editedText = null;
    /** The changes of the address that those clicks make. */
    #changes = {};
    #pendingEdits = 0;
    /** @type {Promise<void> | null} the run after the last click */
    #applied = null;

    /** @param {import("../app.js").App} app */
    constructor(app) {
        const { go, show } = app;
        const { narrow } = this;
        /**
         * @template T
         * @param {(actions: typeof import("./actions.js"), argument?: T) => Promise<unknown>} run
         * @returns {(argument?: T) => Promise<unknown>}
         */
        const action = (run) => async (argument) => {
            const actions = await later(() => import("./actions.js"));
            return actions && run(actions, argument).catch(app.refused);
        };
        this.app = app;
        this.openChanges = action((actions, /** @type {string | undefined} */ choice) =>
            actions.openChanges(this, choice),
        );
        this.editor = new Editor({
            range,
            run: () => this.submit(),
            changed: (/** @type {string} */ text) => this.set({ typed: text.trim() }),
            history: action((actions) => actions.openQueries(this)),
            left: () => {
                if (app.isRunning) return false;
                if (this.results.list.count) byId("lines").focus({ preventScroll: true });
                byId("inbox")?.focus({ preventScroll: true });
                return document.activeElement !== byId("query");
            },
        });
        this.results = new Results({
            narrow,
            go,
            trace: action((actions, /** @type {any} */ entry) => actions.followTrace(this, entry)),
            nearEnd: () => (app.isRunning && !this.counting) || this.pager.loadNext(),
            nearStart: () => (app.isRunning && !this.counting) || this.pager.loadPrevious(),
            drawn: () => {
                mark(this.results.list.rows, this.wanted, "found");
                if (!byId("find").hidden) find.draw();
            },
        });
        const { results } = this;
        const find = new Find(results.list);
        this.fields = new Fields({
            narrow,
            search: () => this.search,
            question: this.question,
            requests: action((actions, /** @type {any} */ field) =>
                actions.showRequests(this, field),
            ),
        });
        this.histogram = new Histogram({
            narrow,
            zoom: (/** @type {bigint[]} */ ...[from, to]) => go({ from, to }),
        });
        this.pager = new Pager(results, this.histogram);
        listenToKeys({
            app,
            results,
            find,
            hold: () => this.live?.toggle(),
        });

        /** @type {(id: string, action: () => unknown) => void} */
        const on = (id, action) => byId(id).addEventListener("click", () => action());
        const split = /** @type {HTMLSelectElement} */ (byId("split"));
        split.onchange = () => go({ split: split.value });
        for (const direction of ["earlier", "later", "wider"])
            on(direction, () => go(moved(direction)));
        for (const tab of tabs) on(`tab-${tab}`, () => go({ tab }));
        on("changed", this.openChanges);
        on(
            "alert",
            action((actions) => actions.openAlert(this)),
        );
        on(
            "requests",
            action((actions) => actions.showRequests(this)),
        );
        on(
            "export",
            action((actions) => actions.openExport(this)),
        );
        on(
            "pin",
            action((actions) => actions.openAdd(this)),
        );
        on(
            "columns",
            action((actions) => actions.openColumns(this)),
        );
        on("logql-open", () => this.set({ showsLogQL: !this.#shown.showsLogQL }));
        on("logql-edit", () => this.edit(this.search.query));
        on("logql-copy", () => copy(this.search.query, "LogQL copied"));
        on("tools-open", () => document.body.classList.toggle("tools", toggle("tools-open")));
        on("order", () => go({ order: state.order === "newest" ? "oldest" : "newest" }));
        on("wrap", () => results.setWrapped(!results.list.isWrapped));
        on("live", () => show(this.editor.text.trim(), { live: !state.live }));
        on("fresh", () => this.live?.resume());
        on("tail-pause", () => this.live?.toggle());
        on("tail-clear", () => this.live?.clear());
    }

    question = () => ({ query: this.search.query, log: this.search.log, ...shownRange() });

    /**
     * Runs the shown search, or another text, with edits. Quick clicks apply one after the other.
     * @param {import("../logql/plain.js").Edit[] | import("../logql/plain.js").Plan} edits
     * @param {object} [changes]
     * @param {string} [text]
     */
    narrow = (edits, changes, text) => {
        this.#applied = this.#apply(
            Array.isArray(edits) ? () => ({ edits, text }) : edits,
            changes,
        );
        return this.#applied;
    };

    /** While the server writes the search for a click, a promise for the end of its run. */
    get editing() {
        return this.#pendingEdits ? this.#applied : null;
    }

    /** @type {(plan: import("../logql/plain.js").Plan, changes?: object) => Promise<void>} */
    async #apply(plan, changes) {
        const shown = this.search;
        const edited = (this.#edited ?? Promise.resolve(shown)).then(async (search) => {
            const { edits, text = search.text } = await plan(search);
            return edits.length || text !== search.text ? translate(text, {}, { edits }) : search;
        });
        this.#edited = edited;
        Object.assign(this.#changes, changes);
        this.#countEdits(1);
        const [outcome] = await Promise.allSettled([edited]);
        this.#countEdits(-1);
        // The user has clicked again, or has gone on to another search.
        if (this.#edited !== edited) return;
        if (outcome.status === "rejected") {
            this.#dropEdits();
            return void this.app.refused(outcome.reason);
        }
        const all = this.#changes;
        this.#changes = {};
        this.#editedText = outcome.value.text;
        await this.app.show(outcome.value === shown ? shown.text : outcome.value, all);
    }

    #dropEdits() {
        this.#edited = null;
        this.#editedText = null;
        this.#changes = {};
    }

    /** @param {number} index of a part of the shown search */
    #removePart(index) {
        const shown = this.search;
        const { label } = shown.parts[index];
        this.editor.box.focus();
        this.narrow((search) => {
            const { parts } = search;
            const part = search === shown ? parts[index] : parts.find((one) => one.label === label);
            return { edits: [], text: part?.without };
        });
    }

    /** @param {number} change the result is busy while the server writes the next query */
    #countEdits(change) {
        this.#pendingEdits += change;
        byId("result").ariaBusy = `${this.#pendingEdits > 0}`;
    }

    get search() {
        return this.#shown.search;
    }

    get isCurrent() {
        return this.#shown.isCurrent;
    }

    /** @param {Partial<PageState>} changes */
    set(changes) {
        if (changes.isCurrent && !this.isCurrent)
            for (const id of ["patterns", "chart"]) byId(id).scrollTop = 0;
        this.#shown = { ...this.#shown, ...changes };
        draw(this.#shown, (index) => this.#removePart(index));
    }

    /** @param {string} text */
    edit(text) {
        this.editor.box.focus();
        this.app.show(text);
    }

    /** An order by a field belongs to the query that it came with. */
    submit() {
        const isEdited = current.state === state && this.editor.text.trim() !== state.text;
        this.app.go(isEdited && sortKey() ? { order: "newest" } : {});
    }

    stop() {
        this.live?.stop();
        this.live = this.interrupt = this.counting = null;
        this.finding?.abort();
        this.pager.stop();
    }

    clear() {
        this.#dropEdits();
        this.pager.reset();
        this.results.show([]);
        this.set({ view: "lines", isCurrent: false, hasResult: false, hasHistogram: false });
        byId("find").hidden = true;
        card(null);
    }

    /** @type {(search: Search, view: string, context: Context) => void} */
    accept(search, view, { record }) {
        const { text, query, terms, log } = search;
        this.wanted = [log, ...terms].flatMap((part) => part?.words ?? []);
        Object.assign(state, { text, query, log });
        if (!this.#pendingEdits) this.#dropEdits();
        record();
        document.title = text ? `${text.slice(0, 80)} · Sigyn` : "Search · Sigyn";
        const isPaged = view !== "chart" && !state.live;
        const typed = this.editor.text.trim();
        this.set({
            search,
            view,
            typed,
            ...(!isPaged && { hasRequests: false, hasHistogram: false }),
        });
        if (isPaged) return;
        card(null);
        this.pager.reset();
    }

    /** Patterns are complete only after a further request. */
    arrived(isComplete = true) {
        this.set({ hasResult: true, ...(isComplete && { isCurrent: true }) });
        this.editor.right();
        byId("result").classList.remove("stale");
    }

    /** @param {Context} context */
    async run(context) {
        const text = this.editor.text.trim();
        const { changes } = state;
        if (!context.isRefresh) this.set({ isCurrent: false });
        if (text !== state.trace) state.trace = "";
        const prepared = this.prepared?.text === text && !state.trace ? this.prepared : null;
        this.prepared = null;
        if (text !== this.search.text && text !== this.#editedText) this.#dropEdits();
        try {
            const options = { isID: Boolean(state.trace), signal: context.signal };
            await this.#query(prepared ?? (await translate(text, range(), options)), context);
        } catch (error) {
            if (context.signal.aborted) return;
            if (!this.#pendingEdits) this.#dropEdits();
            this.set({ isCurrent: false });
            // A search that needs a sign-in or a retry stays in the address.
            if (/** @type {any} */ (error).status !== 400) {
                state.text = text;
                context.record();
            }
            throw error;
        }
        if (context.signal.aborted) return;
        this.editor.remember();
        if (changes) this.openChanges(changes);
        await this.counting;
    }

    /** @type {(search: Search, context: Context) => Promise<void>} */
    async #query(search, context) {
        const { signal } = context;
        if (search.kind === "stats") {
            const view = await later(() => import("../stats/view.js"));
            return signal.aborted ? undefined : view?.runStats(search, context, this);
        }
        const isMetric = search.kind === "metric";
        if (isMetric && state.live) {
            state.live = false;
            toast("Live tail needs a log query");
        }
        state.order = search.order ?? state.order;
        this.pager.columns = columnsOf(search);
        state.columns = this.pager.columns ?? state.columns;
        this.pager.limit = search.limit;
        this.accept(search, isMetric ? "chart" : state.live ? "lines" : state.tab, context);
        if (!isMetric && !state.live) return this.#lines(context);
        const actions = await later(() => import("./actions.js"));
        await (isMetric ? actions?.runChart : actions?.runTail)?.(this, signal);
    }

    /** @type {(context: Context, isExact?: boolean) => Promise<void>} */
    async #lines(context, isExact) {
        const { signal } = context;
        const { zone } = scope;
        const { from: exact, to, moves } = range();
        // A range that moves begins with a whole bar, if the server's limit allows that.
        const from = moves && !isExact ? barStart(exact, stepFor(exact, to), zone) : exact;
        const tally = new Tally({ ...this.question(), from, to, zone });
        const readAt = nowNanoseconds();
        const isReturn = this.returnsTo === location.hash;
        this.returnsTo = "";
        try {
            const load = await this.pager.prepare(tally.question, { signal, isReturn }, () => {
                state.shown = { from, to };
                this.readAt = readAt;
                this.arrived(state.tab === "lines");
                card(null);
                this.set({ hasHistogram: true });
                byId("firings").replaceChildren();
                performance.mark("first lines");
            });
            await this.#scan({ tally, load }, context);
        } catch (error) {
            if (from === exact || !/time range exceeds/.test(`${error}`)) throw error;
            await this.#lines(context, true);
        }
    }

    /** @type {(scan: Scan, context: Context) => Promise<void>} also continues a partial one */
    async #scan(scan, context) {
        const { signal, progress, isRefresh } = context;
        const { app, search, histogram } = this;
        const { tally } = scan;
        const show = () => {
            this.interrupt = (reason) => this.#showPartial(scan, reason);
            // A refresh keeps the old bars until it has all new ones.
            this.#showCounts(tally, false, isRefresh && histogram.asked !== tally);
            progress(1 - (tally.high - tally.low) / tally.count);
        };
        const take = () => {
            if (!scan.isCounting) this.#takeLines(scan);
            show();
        };
        const fail = (/** @type {any} */ error) => {
            if (signal.aborted) return;
            if (!this.interrupt) throw error;
            this.interrupt(error.message);
            if (error.status === 401) app.refused(error);
        };
        if (tally.split) show();
        try {
            await scan.load(signal, take);
        } catch (error) {
            return fail(error);
        }
        take();
        scan.isCounting = true;
        // A hidden histogram costs nothing.
        if (kept.get("bars", true)) this.counting = this.#count(scan, signal, show).catch(fail);
        if (!this.results.list.count)
            await (await later(() => import("../shell/states.js")))?.nothingFound(
                search,
                tally.question,
                signal,
                app,
            );
        else if (state.tab === "patterns")
            await (await later(() => import("../fields/patterns.js")))?.showPatterns(
                this.question(),
                this.narrow,
                signal,
            );
        if (!signal.aborted) this.set({ isCurrent: true });
    }

    /** @param {Scan} scan */
    #takeLines(scan) {
        const { tally } = scan;
        const { rest, list, hasFirstPage } = this.pager;
        /** @type {import("../logql/search.js").Entry[]} */
        const sample = this.pager.sample ?? list.entries;
        const summary = summarise(sample);
        const hasAll = !rest && sample.length === list.count && list.count <= firstPage;
        this.fields.show(summary, hasAll ? "all" : hasFirstPage ? "" : "partial");
        scan.needsTop =
            state.split && !(hasAll && summary.some(({ name }) => name === state.split));
        const hidesFailures = 4 * sample.filter(isFailure).length > sample.length;
        tally.split = chooseSplit(state.split, summary, hidesFailures);
        tally.countLines(list.entries, scan.needsTop ? tally.question : rest);
        if (!state.split) byId("split").children[0].textContent = tally.split.name;
        const ids = new Set(
            sample.flatMap(({ reading }) => reading?.ids?.map(({ value }) => value) ?? []),
        );
        const isOneRequest = ids.size < 2 && this.search.terms.some(({ kind }) => kind === "id");
        const hasIDs = ids.size || summary.some(({ name }) => traceKey.test(name));
        const { hasSubquery } = tally.question.log;
        this.set({ hasRequests: Boolean(hasIDs) && !isOneRequest && !hasSubquery });
    }

    /** @type {(scan: Scan, signal: AbortSignal, show: () => void) => Promise<void>} */
    async #count(scan, signal, show) {
        const { app } = this;
        const { tally } = scan;
        if (scan.needsTop) {
            const { topValues } = await import("../logql/counts.js");
            const top = await topValues(tally.question, tally.split, valuesMax, signal);
            tally.split = byField(tally.split, top);
            scan.needsTop = false;
        }
        while (!tally.isComplete) {
            await tally.countPiece(signal);
            show();
        }
        const open = () => app.navigate(linkTo("alerts", rangeState()));
        app.counted?.then(async (counts) => {
            if (!counts?.hasRules || signal.aborted) return;
            (await later(() => import("../alerts/history.js")))
                ?.markHistogram(tally, { zone: scope.zone, signal, open })
                .catch(
                    (/** @type {Error} */ { message }) =>
                        signal.aborted ||
                        byId("legend").append(el("span", { class: "wrong" }, message)),
                );
        });
    }

    /** @type {(tally: Tally, isInterrupted: boolean, keepsBars?: boolean) => void} */
    #showCounts(tally, isInterrupted, keepsBars) {
        const { bars, isComplete } = tally;
        if (isComplete || !keepsBars) this.histogram.show(tally, !isComplete && !isInterrupted);
        if (kept.get("bars", true)) this.fields.showLevels(tally);
        const total = bars.flat().reduce((sum, { value }) => sum + value, 0);
        this.pager.setCount(total, isComplete, isInterrupted);
    }

    /** @type {(scan: Scan, reason: string) => void} */
    #showPartial(scan, reason) {
        const { tally, isCounting } = scan;
        const { rest, warnings } = this.pager;
        this.#showCounts(tally, true);
        if (!isCounting) this.set({ isCurrent: false });
        if (!this.isCurrent && state.tab !== "lines") byId(state.tab).replaceChildren();
        const at = (/** @type {bigint} */ time) => spoken(time, scope.zone, { seconds: true });
        let reach = "";
        if (!isCounting && rest)
            reach = `: searched ${state.order === "oldest" ? `up to ${at(rest.from)}` : `back to ${at(rest.to)}`}`;
        else if (!tally.isComplete && tally.high < tally.count)
            reach = `: counted back to ${at(tally.startOf(tally.high))}`;
        const resume = async (/** @type {Context} */ context) => {
            await this.#scan(scan, context);
            await this.counting;
        };
        const text = [`Partial result${reach}.`, reason, ...warnings].join("\n");
        notice(text, () => this.app.resume(resume), "Continue");
    }
}
