// The lines as they are shown: columns, wrapping, open lines, what one can do with them.
import {byId, el, later, toast} from "../common/dom.js";
import {makeRow, valueOf} from "./line.js";
import {List} from "./list.js";
import {levelOf} from "./message.js";
import {cursorOf} from "../logql/search.js";
import {copyLink, kept, range, scope, sortKey, states, update} from "../common/state.js";
import {termName} from "../logql/plain.js";
import {written} from "../common/time.js";

const columnMax = 60, serviceColumnMax = 24;

export class Results {
    columns = [];
    hasDates = false;
    /** What the lines are the result of, also while another search runs. */
    source = {query: "", order: ""};

    /// - Parameter hooks: `{narrow(edits), go(changes), trace(entry), nearEnd(), nearStart(), drawn()}`.
    constructor(hooks) {
        this.hooks = hooks;
        this.list = new List(byId("scroller"), byId("lines"), {
            row: (entry) => makeRow(entry, this.shown),
            details: (entry, row) => this.#fillDetails(entry, row),
            charactersPerLine: () => this.#charactersPerLine(),
            onscroll: (first, last) => {
                if (last > this.list.count - 200) hooks.nearEnd();
                if (first < 100) hooks.nearStart();
                hooks.drawn?.();
            },
        });
        this.acts = {
            filter: (name, value, source, isNot) => hooks.narrow([{field: name, values: [value], sources: [source].flat(), exclude: isNot}]),
            column: (name) => this.toggleColumn(name),
            hasColumn: (name) => this.columns.includes(name),
            link: (entry) => copyLink({at: cursorOf(entry)}),
            trace: hooks.trace,
            around: async (entry, row) => (await later(() => import("./around.js")))?.around(entry, row, this.shown, (change) => this.list.stay(entry, change)),
        };
        this.setWrapped(kept.get("wrap", false));
        byId("lines").addEventListener("click", (event) => this.#click(event));
        for (const name of ["pointerover", "focus"]) byId("lines").addEventListener(name, () => this.#loadDetails(), {once: true});
        document.addEventListener("selectionchange", () => this.#selected());
        byId("scroller").addEventListener("scroll", () => byId("offer")?.remove(), {passive: true});
    }

    #details;
    async #loadDetails() { this.#details ??= await later(() => import("./details.js")); }

    async #fillDetails(entry, row) {
        if (!this.#details) await this.#loadDetails();
        this.#details?.fillDetails(entry, row, this.shown, this.acts);
    }

    get shown() { return {zone: scope.zone, hasDates: this.hasDates, columns: this.columns, isRaw: kept.get("raw", false), isForward: states.search.live || states.search.order === "oldest"}; }

    /// Shows other lines; columns that nobody chose are those that tell the lines apart.
    show(entries) {
        const {from, to} = range();
        this.hasDates = written(from, scope.zone).slice(0, 10) !== written(to, scope.zone).slice(0, 10);
        this.#chooseColumns(entries);
        this.source = {query: states.search.query, order: states.search.live ? "oldest" : states.search.order};
        this.list.replace(entries);
    }

    /// The first lines to arrive may not show which columns are needed.
    extend(entries) {
        const before = this.columns.join();
        this.list.append(entries);
        this.#chooseColumns(this.list.entries);
        if (this.columns.join() !== before) this.redraw();
    }

    #chooseColumns(entries) {
        const services = new Set(entries.slice(0, 500).map((entry) => entry.labels.service_name));
        const sorted = sortKey()?.name ?? states.search.log?.sortField;
        this.columns = states.search.columns ?? [...new Set([services.size > 1 && "service_name", sorted].filter(Boolean))];
        this.#template(entries);
    }

    #template(entries) {
        const hasLine = kept.get("line", true) || !states.search.columns?.length;
        const widths = this.columns.map((name) => {
            const longest = entries.slice(0, 300).reduce((most, entry) => Math.max(most, valueOf(entry, name).length), Math.min(name.length + 4, 16));
            return `minmax(0, ${Math.min(name === "service_name" ? serviceColumnMax : columnMax, longest)}ch)`;
        });
        byId("scroller").style.setProperty("--template", [this.hasDates ? "18ch" : "12ch", "5ch", ...(hasLine ? widths : widths.slice(0, -1)), "minmax(0, 1fr)"].join(" "));
        byId("scroller").classList.toggle("columns-only", !hasLine);
        byId("heads").replaceChildren(this.#timeHead(), el("span", {}, "level"), ...this.columns.map((name) => this.#head(name)), hasLine ? el("span", {}, "line") : "");
        byId("heads").hidden = !this.columns.length;
    }

    #timeHead() {
        const onclick = () => this.hooks.go({order: states.search.order === "newest" ? "oldest" : "newest"});
        const arrow = states.search.live ? "" : {newest: "↓", oldest: "↑"}[states.search.order];
        return el("div", {}, el("button", {type: "button", title: "Sort by time", disabled: states.search.live, onclick}, el("span", {}, "time"), arrow));
    }

    /// A click sorts the whole range: the largest first, then the smallest first, then by time again.
    #head(name) {
        const key = sortKey()?.name === name ? sortKey() : null;
        const next = !key ? `by:${name}` : key.isDescending ? `up:${name}` : "newest";
        const sort = el("button", {type: "button", title: `Sort the whole range by ${termName(name)}`, disabled: states.search.live || !/^[A-Za-z_]\w*$/.test(name), onclick: () => this.hooks.go({order: next})},
            el("span", {}, termName(name)), key && (key.isDescending ? "↓" : "↑"));
        const remove = el("button", {type: "button", class: "remove", title: "Remove the column", "aria-label": `Remove the column ${termName(name)}`, onclick: () => this.toggleColumn(name)}, "×");
        return el("div", {class: key && "sorted"}, sort, remove);
    }

    toggleColumn(name) {
        states.search.columns = this.columns.includes(name) ? this.columns.filter((other) => other !== name) : [...this.columns, name];
        this.redraw();
        update("search");
    }

    /// After another zone or other columns.
    redraw() {
        this.#chooseColumns(this.list.entries);
        this.list.layout({redraw: true});
    }

    setWrapped(isWrapped) {
        kept.set("wrap", isWrapped);
        this.list.isWrapped = isWrapped;
        byId("lines").classList.toggle("wrap", isWrapped);
        byId("wrap").setAttribute("aria-pressed", isWrapped);
        this.list.layout({redraw: true});
    }

    #charactersPerLine() {
        const line = el("span", {class: "line"}), letters = el("span", {}, "0".repeat(100));
        const probe = el("div", {class: "row", "aria-hidden": "true"}, el("span", {class: "time"}), el("span", {class: "level"}), this.columns.map(() => el("span", {class: "column"})), line);
        byId("lines").append(probe);
        const width = line.clientWidth;
        line.append(letters);
        letters.style.whiteSpace = "pre";
        const letter = letters.getBoundingClientRect().width / 100;
        probe.remove();
        return Math.max(10, Math.floor((width + 0.01) / (letter || 7)));
    }

    #click(event) {
        const row = event.target.closest(".row");
        if (!row || row.index === undefined || event.target.closest("button, a, summary, .details, .around")) return;
        // Who selects text does not want the line to open.
        if (!getSelection().isCollapsed || event.detail > 1) return;
        this.list.select(row.index);
        this.list.toggle(row.index);
    }

    get entry() { return this.list.entries[this.list.current]; }

    /** @param {number} step */
    async nextError(step) {
        (await later(() => import("../errors/next.js")))?.nextError(this, step);
    }

    /** @param {number} step */
    nextWarning(step) {
        this.next("warning", (entry) => levelOf(entry) === "warn", step);
    }

    /// Selects the next line from the current one that passes a test.
    next(name, isWanted, step) {
        const {entries, current} = this.list;
        for (let at = current + step; at >= 0 && at < entries.length; at += step) {
            if (isWanted(entries[at])) return this.list.select(at, {center: true});
        }
        toast(step > 0 ? `No further ${name} among the loaded lines` : `No ${name} before this line`);
    }

    /// What is selected in a line can be asked for.
    #offerTimer = 0;
    #selected() {
        clearTimeout(this.#offerTimer);
        this.#offerTimer = setTimeout(async () => {
            byId("offer")?.remove();
            if (!getSelection().isCollapsed) (await later(() => import("./selection.js")))?.offerSelection(this.hooks.narrow);
        }, 150);
    }
}

