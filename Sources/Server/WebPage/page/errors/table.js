// The rows of the inbox, with the current one and the selected ones.
import { el } from "../common/dom.js";
import { plural, short } from "../common/text.js";
import { sparkline } from "../fields/patterns.js";
import { ago, headlineParts, origin } from "./parts.js";

/**
 * @typedef {import("./api.js").Group} Group
 * @typedef {{href: (group: Group) => string, actions: (group: Group) => HTMLElement[],
 *     selected: () => void}} Hooks
 */

export class Table {
    /** @type {HTMLTableSectionElement} */
    body = el("tbody", {});
    /** @type {Group[]} */
    groups = [];
    /** The index of the row that keys act on; -1 for none. */
    current = -1;
    /** @type {Set<string>} */
    #selected = new Set();
    /** @type {Set<string>} the terms whose change is under way */
    #pending = new Set();
    /** The term at which a range begins. */
    #anchor = "";

    /** @param {Hooks} hooks */
    constructor(hooks) {
        this.hooks = hooks;
    }

    get selection() {
        return this.groups.filter(({ term }) => this.#selected.has(term));
    }

    /** @param {string | undefined} term */
    indexOf(term) {
        return this.groups.findIndex((group) => group.term === term);
    }

    /** @param {Group[]} groups the current row stays, or else its successor takes its place */
    show(groups) {
        const hadFocus = this.body.contains(document.activeElement);
        const term = this.groups[this.current]?.term;
        this.groups = groups;
        const index = this.indexOf(term);
        this.current = index < 0 ? Math.min(this.current, groups.length - 1) : index;
        this.#selected = new Set(this.selection.map((group) => group.term));
        this.body.replaceChildren(...groups.map((group, at) => this.#row(group, at)));
        this.#paint();
        this.hooks.selected();
        if (hadFocus) this.focus();
    }

    /** The link of the current row. */
    get link() {
        return this.body.rows[this.current]?.querySelector("a");
    }

    focus() {
        this.link?.focus({ preventScroll: true });
    }

    /** @param {number} index */
    moveTo(index) {
        this.current = Math.min(Math.max(index, 0), this.groups.length - 1);
        this.focus();
        this.body.rows[this.current]?.scrollIntoView({ block: "nearest" });
    }

    /** @type {(groups: Group[], isSelected: boolean) => void} */
    select(groups, isSelected) {
        for (const { term } of groups) this.#selected[isSelected ? "add" : "delete"](term);
        this.#paint();
        this.hooks.selected();
    }

    /** @param {boolean} isRange includes the rows from the one that was toggled before */
    toggleCurrent(isRange) {
        this.moveTo(this.current);
        const group = this.groups[this.current];
        if (!group) return;
        const anchor = isRange ? this.indexOf(this.#anchor) : -1;
        const ends = [anchor < 0 ? this.current : anchor, this.current];
        const rows = this.groups.slice(Math.min(...ends), Math.max(...ends) + 1);
        this.select(rows, !this.#selected.has(group.term));
        this.#anchor = group.term;
    }

    toggleAll() {
        this.select(this.groups, this.selection.length < this.groups.length);
    }

    /**
     * Dims rows during a change, and moves on at once, so that the next key takes the next row.
     * @type {(groups: Group[], change: (groups: Group[]) => Promise<void>) => Promise<void>}
     */
    async whileChanging(groups, change) {
        const idle = groups.filter(({ term }) => !this.#pending.has(term));
        if (!idle.length) return;
        for (const { term } of idle) this.#pending.add(term);
        const next = this.groups.findIndex(
            ({ term }, index) => index >= this.current && !this.#pending.has(term),
        );
        this.current = Math.max(next, this.current, 0);
        this.focus();
        this.#paint();
        await change(idle);
        for (const { term } of idle) this.#pending.delete(term);
        this.#paint();
    }

    #paint() {
        this.groups.forEach(({ term }, index) => {
            const row = this.body.rows[index];
            row.classList.toggle("current", index === this.current);
            row.classList.toggle("pending", this.#pending.has(term));
            row.getElementsByTagName("input")[0].checked = this.#selected.has(term);
        });
    }

    /** @type {(group: Group, index: number) => HTMLElement} */
    #row(group, index) {
        const headline = group.headline || group.title;
        const makeCurrent = () => {
            this.current = index;
            this.#paint();
        };
        const checkbox = el("input", {
            type: "checkbox",
            "aria-label": `Select ${headline}`,
            onclick: (/** @type {MouseEvent} */ { shiftKey }) => {
                this.current = index;
                this.toggleCurrent(shiftKey);
                checkbox.focus();
            },
        });
        const link = el(
            "a",
            { href: this.hooks.href(group), title: headline, onclick: makeCurrent },
            headlineParts({ ...group, headline: group.template }),
        );
        const isClosed = group.muted || group.state === "resolved";
        return el(
            "tr",
            { class: isClosed ? "closed" : group.state, onfocusin: makeCurrent },
            el("td", { class: "pick" }, el("label", {}, checkbox)),
            el("th", { scope: "row" }, link, origin(group)),
            el("td", { class: "trend" }, sparkline(group.trend)),
            el(
                "td",
                { class: "count", title: `${plural(group.count, "time")} in this range` },
                group.count ? short(group.count) : "–",
            ),
            el("td", { class: "last" }, ago(group.lastSeen)),
            el("td", { class: "first" }, ago(group.firstSeen)),
            el("td", { class: "triage" }, this.hooks.actions(group)),
        );
    }
}
