// The inbox: the errors among the lines of a search.
import { Refusal } from "../common/api.js";
import { button, dropDown, el, notice, say } from "../common/dom.js";
import { manualLink, pageLink } from "../common/links.js";
import { address, linkTo, range, rangeState, shownRange } from "../common/state.js";
import { number, plural } from "../common/text.js";
import { second } from "../common/time.js";
import { edited } from "../logql/plain.js";
import { groupsMax, loadGroups, showUnseen } from "./api.js";
import { staleMutes } from "./mutes.js";
import { notificationSwitch } from "./notifications.js";
import { listen, problem, stylesWith } from "./parts.js";
import { Table } from "./table.js";
import { mute, resolution, seen, Triage } from "./triage.js";

/**
 * @typedef {import("./api.js").Group} Group
 * @typedef {import("../app.js").Context} Context
 */

const styles = stylesWith("errors/inbox.css");
const pageSize = 50;
const day = 86_400n * second;
const week = 7n * day;
const filters = new Map([
    ["open", ["Open", "Neither resolved nor muted"]],
    ["new", ["New", "Nobody has looked at it yet"]],
    ["returned", ["Returned", "Occurred again after it was resolved"]],
    ["resolved", ["Resolved", "Not seen since it was resolved"]],
    ["muted", ["Muted", "Notifies nobody"]],
    ["all", ["All", "In any state"]],
]);
const sorts = new Map([
    ["priority", "Priority"],
    ["count", "Count"],
    ["last", "Last seen"],
    ["first", "First seen"],
]);

/** @type {Inbox | undefined} the one that was shown last, whose place Back restores */
let previous;

class Inbox {
    address = address();
    rowsWanted = pageSize;
    scrollTop = 0;
    /** @type {string[]} the terms of rows that keep their order, though one has now been seen */
    order = [];
    /** @type {import("./api.js").Listing} */
    #listing = { groups: [], total: 0, counts: {}, services: [], warnings: [] };
    #loads = 0;
    #shownLoad = 0;
    #filters = el("div", { class: "filters", role: "group", "aria-label": "State" });
    #problems = el("div", {});
    #bulk = el("div", { class: "bulk" });
    #foot = el("div", { class: "foot" });
    #all = el("input", {
        type: "checkbox",
        "aria-label": "Select all",
        onclick: () => this.table.toggleAll(),
    });

    /** @param {Context} context */
    constructor(context) {
        const { state, search, session } = context;
        const { from, to } = shownRange();
        this.context = context;
        this.question = {
            query: search.query,
            start: from,
            end: to,
            state: filters.has(state.state) ? state.state : "open",
            sort: sorts.has(state.sort) ? state.sort : "priority",
            // A short or past range asks only about its own time.
            earlier: Boolean(range().isRelative) && to - from >= day,
        };
        /** @type {Triage} */
        this.triage = new Triage(session, (done) => {
            this.table.select(done, false);
            return this.#reload();
        });
        /** @type {Table} */
        this.table = new Table({
            // After a search, the page opens at an occurrence that matches it.
            href: ({ term, lastSeen, count }) =>
                linkTo("error", {
                    term,
                    ...(count ? rangeState() : { typed: "30d" }),
                    at: search.text ? lastSeen : null,
                }),
            actions: (group) => this.triage.buttons([group], (mark) => this.#toggle(mark, [group])),
            selected: () => this.#showSelection(),
        });
    }

    async load() {
        const turn = ++this.#loads;
        const listing = await loadGroups(this.question, this.rowsWanted, this.context.signal);
        if (turn < this.#shownLoad) return;
        this.#shownLoad = turn;
        this.#listing = listing;
        const places = new Map(this.order.map((term, place) => [term, place]));
        const isSameList = listing.groups.every(({ term }) => places.has(term));
        if (isSameList)
            listing.groups.sort((a, b) => Number(places.get(a.term)) - Number(places.get(b.term)));
        this.table.show(listing.groups);
        this.#problems.replaceChildren(...listing.warnings.map((text) => problem(text)));
        this.#showFilters();
        if (this.question.earlier && !this.context.search.text)
            showUnseen(listing.counts.new + listing.counts.returned);
        this.#foot.replaceChildren(listing.total ? this.#summary() : this.#emptyState());
        say(plural(listing.total, "error"));
    }

    async #reload() {
        const { signal, refresh } = this.context;
        // A later run was stopped, or may have read the list before this change.
        if (signal.aborted) return previous?.address === address() ? refresh() : undefined;
        try {
            await this.load();
        } catch (error) {
            if (signal.aborted) return;
            const text = `This list is out of date: ${/** @type {Error} */ (error).message}`;
            this.#problems.replaceChildren(problem(text, () => this.#reload()));
            this.#problems.scrollIntoView({ block: "nearest" });
        }
    }

    /** @param {number} rowsWanted */
    #extend(rowsWanted) {
        this.rowsWanted = rowsWanted;
        return this.#reload();
    }

    /** @type {(mark: import("./triage.js").Mark, groups?: Group[]) => Promise<void>} */
    #toggle(mark, groups = this.table.selection) {
        const { table, triage } = this;
        const current = table.groups.filter((_, index) => index === table.current);
        const chosen = groups.length ? groups : current;
        return table.whileChanging(chosen, (idle) => triage.toggle(mark, idle));
    }

    #showFilters() {
        const buttons = [...filters].map(([name, [label, title]]) => {
            const choose = () => this.context.go({ state: name === "open" ? "" : name });
            const made = button(label, choose, {
                id: `filter-${name}`,
                title,
                "aria-pressed": name === this.question.state,
            });
            made.append(" ", el("b", {}, number(this.#listing.counts[name])));
            return made;
        });
        this.#filters.replaceChildren(...buttons);
    }

    #showSelection() {
        const { selection, groups } = this.table;
        const hasAll = selection.length > 0 && selection.length === groups.length;
        this.#all.checked = hasAll;
        this.#all.indeterminate = selection.length > 0 && !hasAll;
        this.#bulk.hidden = !selection.length;
        const reach = Math.min(this.#listing.total, groupsMax);
        const selectMore = async () => {
            await this.#extend(reach);
            this.table.select(this.table.groups, true);
        };
        const label = `Select ${reach < this.#listing.total ? "" : "all "}${number(reach)}`;
        this.#bulk.replaceChildren(
            el("b", {}, `${number(selection.length)} selected`),
            ...this.triage.buttons(selection, (mark) => this.#toggle(mark)),
            selection.some(({ state }) => state === "new")
                ? button(seen.verbs[1], () => this.#toggle(seen), { title: `${seen.hint} (s)` })
                : "",
            hasAll && reach > groups.length ? button(label, selectMore, { class: "quiet" }) : "",
        );
    }

    #summary() {
        const { groups, total } = this.#listing;
        if (groups.length < total) {
            const more = button("Show more", () => this.#extend(this.rowsWanted + pageSize));
            return el("p", {}, `${number(groups.length)} of ${plural(total, "error")} `, more);
        }
        const keys = {
            j: "next",
            k: "previous",
            x: "select",
            r: "resolve",
            m: "mute",
            "?": "more",
        };
        const hints = Object.entries(keys).map(([key, text]) => [el("kbd", {}, key), ` ${text}`]);
        return el("p", { class: "keys" }, hints);
    }

    #emptyState() {
        const { counts, warnings } = this.#listing;
        const { state, start, end } = this.question;
        const { search, go } = this.context;
        /** @type {(title: string, text: unknown, ...next: unknown[]) => HTMLElement} */
        const card = (title, text, ...next) =>
            el("div", { class: "empty" }, el("h2", {}, title), el("p", {}, text), next);
        const wider = end - start < week && button("Show the last week", () => go({ typed: "7d" }));
        if (warnings.length) return card("No errors found", "This result may be incomplete.");
        if (counts.all) {
            const tally = ["open", "resolved", "muted"]
                .filter((name) => counts[name])
                .map((name) => `${number(counts[name])} ${name}`);
            const showAll = button("Show all", () => go({ state: "all" }));
            return card(`No ${state} errors`, `${tally.join(", ")}.`, showAll, wider);
        }
        const definition = manualLink("what counts as an error", "reference/logql:errors");
        if (search.text) {
            const clear = button("Clear the search", () => location.assign(address({ text: "" })));
            return card("No errors match this search", ["See ", definition, "."], clear, wider);
        }
        const advice = ["See ", definition, ", or ", pageLink("send logs", "send"), "."];
        return card("No errors in this range", advice, wider);
    }

    /** Adds a service to the search, or removes it. */
    #serviceMenu() {
        const { text, parts } = this.context.search;
        const chosen = parts.find(({ field }) => field === "service_name");
        const { services } = this.#listing;
        if (!chosen && services.length < 2) return null;
        const options = chosen
            ? new Option(chosen.values.join(", "), chosen.label, true, true)
            : services.map((name) => new Option(name, name));
        const onchange = () => {
            const edit = { field: "service_name", values: [menu.value], sources: ["label"] };
            edited(chosen?.without ?? text, menu.selectedIndex ? [edit] : []).then(
                (text) => menu.value === edit.values[0] && location.assign(address({ text })),
                (error) => notice(error.message),
            );
        };
        const menu = el("select", { id: "service", onchange }, new Option("All", ""), options);
        return el("label", {}, "Service", menu);
    }

    #head() {
        const { sort } = this.question;
        /** @param {string} name */
        const sortBy = (name) => this.context.go({ sort: name === "priority" ? "" : name });
        const menu = dropDown(sorts, sort, { id: "sort", onchange: () => sortBy(menu.value) });
        const sortable = [...sorts].slice(1).map(([name, text]) => {
            const order = name === sort ? "descending" : null;
            const choose = () => sortBy(order ? "priority" : name);
            const control = button(text, choose, { id: `sort-${name}`, class: "quiet" });
            return el("th", { scope: "col", class: name, "aria-sort": order }, control);
        });
        return el(
            "tr",
            {},
            el("td", { class: "pick" }, el("label", {}, this.#all)),
            el(
                "td",
                { class: "ordering" },
                this.#bulk,
                el("label", {}, "Sort by", menu),
                this.#serviceMenu(),
            ),
            el("th", { scope: "col", class: "trend" }, "Trend"),
            sortable,
            el("th", { scope: "col", class: "triage" }, el("span", { class: "away" }, "Actions")),
        );
    }

    /** @returns {Record<string, () => unknown>} */
    #keys() {
        const { table } = this;
        const down = () => table.moveTo(table.current + 1);
        const up = () => table.moveTo(table.current - 1);
        return {
            j: down,
            k: up,
            ArrowDown: down,
            ArrowUp: up,
            g: () => table.moveTo(0),
            G: () => table.moveTo(table.groups.length),
            x: () => table.toggleCurrent(false),
            X: () => table.toggleCurrent(true),
            a: () => table.toggleAll(),
            Escape: () => table.select(table.groups, false),
            Enter: () => table.link?.click(),
            r: () => this.#toggle(resolution),
            m: () => this.#toggle(mute),
            s: () => this.#toggle(seen),
            u: () => this.triage.undo(),
        };
    }

    /** @param {HTMLElement} notifications complete, so that the rows do not move later */
    mount(notifications) {
        const { box, signal } = this.context;
        const focusedID = box.contains(document.activeElement) && document.activeElement?.id;
        const staleNotes = el("div", {});
        const head = el("thead", {}, this.#head());
        const table = el("table", { "aria-label": "Errors" }, head, this.table.body);
        const content = [
            el("div", { class: "top" }, this.#filters, notifications),
            this.#problems,
            staleNotes,
            el("div", { class: "list" }, table),
            this.#foot,
            this.triage.box,
        ];
        box.replaceChildren(el("div", { id: "inbox", class: "inbox", tabindex: -1 }, content));
        box.scrollTop = 0;
        if (focusedID) document.getElementById(focusedID)?.focus();
        listen(this.#keys(), signal);
        signal.addEventListener("abort", () => {
            this.scrollTop = box.scrollTop;
        });
        staleMutes(signal)
            .catch((error) =>
                signal.aborted ? [] : [`Cannot check earlier mutes: ${error.message}`],
            )
            .then((texts) => staleNotes.append(...texts.map((text) => problem(text))));
    }

    /** @param {Inbox} earlier the same list, before the user left or refreshed it */
    restore({ table, scrollTop }) {
        const { groups } = this.table;
        // The table finds the current and the selected rows again, as after any change.
        this.table.groups = table.groups;
        this.table.current = table.current;
        this.table.show(groups);
        this.table.select(table.selection, true);
        this.context.box.scrollTop = scrollTop;
        if (document.activeElement === document.body) this.table.focus();
    }
}

/** @param {Context} context */
export async function showPage(context) {
    const inbox = new Inbox(context);
    const earlier = previous?.address === inbox.address ? previous : null;
    inbox.rowsWanted = earlier?.rowsWanted ?? pageSize;
    const isReturn = earlier && !context.box.firstChild;
    if (isReturn) inbox.order = earlier.table.groups.map(({ term }) => term);
    const loadingSwitch = notificationSwitch(context.session, context.signal);
    try {
        if (context.search.kind !== "lines") {
            throw new Refusal(400, "Errors need a search or a log query, without an aggregation.");
        }
        await Promise.all([inbox.load(), styles]);
    } catch (error) {
        // The rows of another search must not pass for the result.
        if (!context.signal.aborted) context.box.replaceChildren();
        throw error;
    }
    const notifications = await loadingSwitch;
    if (context.signal.aborted) return;
    inbox.mount(notifications);
    if (earlier) inbox.restore(earlier);
    previous = inbox;
}
