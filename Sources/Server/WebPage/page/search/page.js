// The Search page: the query box, and its result as lines, patterns, errors or a chart.
import { barStart, Histogram, stepFor } from "../charts/histogram.js";
import { byField, chooseSplit, valuesMax } from "../charts/split.js";
import { Tally } from "../charts/tally.js";
import { byId, card, copy, el, later, notice, showView, toast } from "../common/dom.js";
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
import { Find, mark, wantedBy } from "../lines/find.js";
import { traceKey } from "../lines/line.js";
import { Pager } from "../lines/pager.js";
import { Results } from "../lines/results.js";
import { columnsOf, refined, translate } from "../logql/plain.js";
import { chipStages, parse, wholeRangeStages, withMatcher, without } from "../logql/query.js";
import { firstPage } from "../logql/search.js";
import { listenToKeys } from "../shell/keys.js";

/**
 * @typedef {Omit<import("../app.js").Context, "box" | "session" | "search">} Context
 * @typedef {import("../logql/plain.js").Translation & {errors?: any}} Search
 * @typedef {{tally: Tally, load: Function, isCounting?: boolean, needsTop?: boolean}} Scan
 */

const state = states.search;
const tabs = ["lines", "patterns", "errors"];

/** @type {(text: string) => string[][]} the chips of LogQL, as `[label, the query without it]` */
function partsOf(text) {
    const { isLog, matchers } = parse(text);
    /** @type {any[]} */
    const parts = isLog ? [...matchers, ...chipStages(text)] : [];
    if (parts.length < 2) return [];
    return parts.map((part) => {
        const rest = without(text, part);
        // A selector needs one positive matcher.
        const isValid = parse(rest).matchers.some(({ op }) => op[0] === "=");
        return [
            part.label ?? `${part.name} ${part.op} ${part.value}`,
            isValid ? rest : withMatcher(rest, "service_name", "=~", ".+"),
        ];
    });
}

function orderName() {
    const key = sortKey();
    if (key) return `${key.isDescending ? "Largest" : "Smallest"} ${key.name} first`;
    if (wholeRangeStages(state.query).sort) return "Sorted by the query";
    return state.order === "oldest" ? "Oldest first" : "Newest first";
}

/** @param {string} id */
function toggle(id) {
    const isExpanded = byId(id).ariaExpanded !== "true";
    byId(id).ariaExpanded = `${isExpanded}`;
    return isExpanded;
}

export class SearchPage {
    /** @type {Search} */
    search = { text: "", plain: false, query: "", terms: [] };
    /** @type {import("../lines/live.js").Live | null} */
    live = null;
    /** @type {string[]} */
    wanted = [];
    /** False while the page may still show another search's result. */
    isCurrent = false;
    readAt = 0n;
    /** The address to which Back or Forward has just led. */
    returnsTo = "";
    /** @type {AbortController | undefined} */
    finding;
    /** @type {((reason: string) => void) | null} marks the running search as partial */
    interrupt = null;
    /** @type {Promise<void> | null} */
    counting = null;

    /** @param {import("../app.js").App} app */
    constructor(app) {
        const { go, show } = app;
        const query = this.narrow;
        /** @type {(name: string) => (argument?: unknown) => unknown} */
        const action = (name) => async (argument) =>
            (await later("search/actions"))?.[name](this, argument).catch(app.refused);
        this.app = app;
        this.openChanges = action("openChanges");
        this.editor = new Editor({
            range,
            run: () => this.submit(),
            changed: () => this.showParts(),
            history: action("openQueries"),
            left: () => {
                if (app.isRunning) return false;
                if (this.results.list.count) byId("lines").focus({ preventScroll: true });
                byId("inbox")?.focus({ preventScroll: true });
                return document.activeElement !== byId("query");
            },
        });
        this.results = new Results({
            query,
            go,
            trace: action("followTrace"),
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
            query,
            question: this.question,
            requests: action("showRequests"),
        });
        this.histogram = new Histogram({
            query,
            zoom: (/** @type {bigint[]} */ ...[from, to]) => go({ from, to }),
        });
        this.pager = new Pager(results, this.histogram);
        listenToKeys({
            app,
            results,
            find,
            hold: () => (this.live?.isPaused ? this.live.resume() : this.live?.pause(true)),
        });

        /** @type {(id: string, action: () => unknown) => void} */
        const on = (id, action) => byId(id).addEventListener("click", () => action());
        const split = /** @type {HTMLSelectElement} */ (byId("split"));
        split.onchange = () => go({ split: split.value });
        for (const direction of ["earlier", "later", "wider"])
            on(direction, () => go(moved(direction)));
        for (const tab of tabs) on(`tab-${tab}`, () => go({ tab }));
        on("changed", this.openChanges);
        on("alert", action("openAlert"));
        on("requests", action("showRequests"));
        on("export", action("openExport"));
        on("pin", action("openAdd"));
        on("columns", action("openColumns"));
        on("logql-open", () => {
            toggle("logql-open");
            this.showParts();
        });
        on("logql-edit", () => this.edit(this.search.query));
        on("logql-copy", () => copy(this.search.query, "LogQL copied"));
        on("tools-open", () => document.body.classList.toggle("tools", toggle("tools-open")));
        on("order", () => go({ order: state.order === "newest" ? "oldest" : "newest" }));
        on("wrap", () => results.setWrapped(!results.list.isWrapped));
        on("live", () => show(this.scopedText, { live: !state.live }));
        on("fresh", () => this.live?.resume());
    }

    question = () => ({ query: state.query, ...shownRange() });

    /** @type {(query: string, changes?: object) => unknown} a plain search stays plain */
    narrow = (query, changes) => this.app.show(refined(this.search, query), changes);

    /** @returns {{text: string, query: string}} the search that actions on the result take */
    get shown() {
        return document.body.dataset.view === "errors" ? this.search.errors : this.search;
    }

    /** The text of the query box; unless it was edited, that of the result. */
    get scopedText() {
        const text = this.editor.text.trim();
        return text === this.search.text ? this.shown.text : text;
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
        this.pager.reset();
        this.results.show([]);
        this.setCurrent(false);
        for (const id of ["over-time", "bar", "find"]) byId(id).hidden = true;
        card(null);
    }

    /** @param {boolean} isCurrent */
    setCurrent(isCurrent) {
        if (isCurrent && !this.isCurrent)
            for (const id of ["patterns", "chart"]) byId(id).scrollTop = 0;
        this.isCurrent = isCurrent;
        for (const id of ["export", "pin", "alert", "requests"])
            byId(id).toggleAttribute("disabled", !isCurrent);
    }

    /** A chip for each term or stage. Terms are known only after a run, so the old ones stay. */
    showParts() {
        const { search } = this;
        const { text } = this.editor;
        const isPlain = search.plain && !parse(text).isLog;
        const disabled = isPlain && text.trim() !== search.text;
        const parts = isPlain
            ? search.terms.map((term) => [term.grouped ?? term.text, term.without])
            : partsOf(text);
        const chips = parts.map(([label, rest]) => {
            const remove = { type: "button", "aria-label": `Remove: ${label}`, title: "Remove" };
            const button = el(
                "button",
                { ...remove, disabled, onclick: () => this.edit(rest) },
                "×",
            );
            return el("li", {}, el("span", { title: label }, label), button);
        });
        byId("parts").replaceChildren(...chips);
        byId("chips").hidden = !parts.length;
        byId("literal").textContent = search.warnings?.join("\n") ?? "";
        byId("literal").hidden = !isPlain || !search.warnings?.length;
        byId("logql-open").hidden = !isPlain;
        byId("logql").hidden =
            !isPlain || !parts.length || byId("logql-open").ariaExpanded !== "true";
        byId("logql-text").textContent = search.query;
    }

    /** @param {string} view a tab, or "chart" */
    show(view) {
        showView(view);
        document.body.classList.toggle("live", state.live);
        byId("live").ariaPressed = state.live;
        for (const tab of tabs) byId(`tab-${tab}`).ariaPressed = `${view === tab}`;
        byId("order").textContent = orderName();
        if (view !== "chart" && !state.live) return;
        card(null);
        this.pager.reset();
        byId("requests").hidden = byId("over-time").hidden = true;
    }

    /** @type {(search: Search, view: string, context: Context) => void} */
    accept(search, view, { record }) {
        const { text, query, terms } = search;
        this.search = search;
        this.wanted = [...wantedBy(query), ...terms.flatMap(({ words }) => words ?? [])];
        Object.assign(state, { text, query }, view !== "errors" && { state: "", sort: "" });
        record();
        document.title = text ? `${text.slice(0, 80)} · Sigyn` : "Sigyn";
        this.showParts();
        this.show(view);
    }

    /** Patterns and errors are complete only after a further request. */
    arrived(isComplete = true) {
        if (isComplete) this.setCurrent(true);
        this.editor.right();
        byId("result").classList.remove("stale");
        byId("bar").hidden = false;
    }

    /** @param {Context} context */
    async run(context) {
        const text = this.editor.text.trim();
        const { changes } = state;
        if (!context.isRefresh) this.setCurrent(false);
        if (text !== state.trace) state.trace = "";
        try {
            const isStats =
                /\bstats\b/i.test(text) &&
                (await (await later("stats/view"))?.runStats(text, context, this));
            if (!isStats) await this.#query(text, context);
        } catch (error) {
            if (context.signal.aborted) return;
            this.setCurrent(false);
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

    /** @type {(text: string, context: Context) => Promise<void>} */
    async #query(text, context) {
        const { signal } = context;
        /** @type {Search} */
        const search = await translate(text, range(), { isID: Boolean(state.trace), signal });
        if (state.tab === "errors") {
            search.errors = (await later("errors/tab"))?.errorsOf(search);
            if (!search.errors) return;
        }
        if (signal.aborted) return;
        const { isMetric } = parse(search.query);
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
        await (await later("search/actions"))?.[isMetric ? "runChart" : "runTail"](this, signal);
    }

    /** @type {(context: Context, isExact?: boolean) => Promise<void>} */
    async #lines(context, isExact) {
        const { signal } = context;
        const { zone } = scope;
        const { from: exact, to, moves } = range();
        // A range that moves begins with a whole bar, if the server's limit allows that.
        const from = moves && !isExact ? barStart(exact, stepFor(exact, to), zone) : exact;
        const tally = new Tally({ query: state.query, from, to, zone });
        const readAt = nowNanoseconds();
        const isReturn = this.returnsTo === location.hash;
        this.returnsTo = "";
        try {
            const load = await this.pager.prepare(tally.question, { signal, isReturn }, () => {
                state.shown = { from, to };
                this.readAt = readAt;
                this.arrived(state.tab === "lines");
                card(null);
                byId("over-time").hidden = !kept.get("bars", true);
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
            await (await later("shell/states"))?.nothingFound(search, tally.question, signal, app);
        else if (state.tab === "patterns")
            await (await later("fields/patterns"))?.showPatterns(
                this.question(),
                this.narrow,
                signal,
            );
        else if (state.tab === "errors")
            await (await later("errors/inbox"))?.showPage({
                ...context,
                box: byId("errors"),
                session: await app.connecting,
                search,
            });
        if (!signal.aborted) this.setCurrent(true);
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
        tally.split = chooseSplit(state.query, state.split, summary);
        tally.countLines(list.entries, scan.needsTop ? tally.question : rest);
        if (!state.split) byId("split").children[0].textContent = tally.split.name;
        const ids = new Set(
            sample.flatMap(({ reading }) => reading?.ids?.map(({ value }) => value) ?? []),
        );
        const isOneRequest = ids.size < 2 && this.search.terms.some(({ kind }) => kind === "id");
        const hasIDs = ids.size || summary.some(({ name }) => traceKey.test(name));
        byId("requests").hidden =
            !hasIDs || isOneRequest || Boolean(wholeRangeStages(state.query).subquery);
    }

    /** @type {(scan: Scan, signal: AbortSignal, show: () => void) => Promise<void>} */
    async #count(scan, signal, show) {
        const { app } = this;
        const { tally } = scan;
        if (scan.needsTop) {
            const { topValues } = await import("../logql/counts.js");
            const top = await topValues(tally.question, tally.split, valuesMax, signal);
            tally.split = byField(state.query, tally.split, top);
            scan.needsTop = false;
        }
        while (!tally.isComplete) {
            await tally.countPiece(signal);
            show();
        }
        const open = () => app.navigate(linkTo("alerts", rangeState()));
        app.counted?.then(async (counts) => {
            if (!counts?.hasRules || signal.aborted) return;
            (await later("alerts/history"))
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
        if (!isCounting) this.setCurrent(false);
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
