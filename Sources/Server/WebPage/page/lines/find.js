// Finds text in all loaded lines, also in those that are no elements now, and marks it where it is seen.
import {byId, el} from "../common/dom.js";
import {appendText, bare, plural} from "../common/text.js";

const canMark = typeof Highlight === "function" && CSS.highlights;

/// Adds the surroundings of the first text that the entry has and its row leaves out, such as a frame or a part of the header.
function showExcerpt(row, wanted, name) {
    const line = row.querySelector(":scope > .line"), key = wanted.join("\n");
    if ((line.dataset[name] ?? "") === key || row.classList.contains("open")) return;
    line.dataset[name] = key;
    line.querySelector(`[data-for=${name}]`)?.remove();
    const text = bare(row.entry.text), lower = text.toLowerCase(), shown = row.textContent.toLowerCase();
    const hidden = wanted.find((want) => !shown.includes(want) && lower.includes(want));
    if (!hidden) return;
    const at = lower.indexOf(hidden), excerpt = el("span", {class: "rest", "data-for": name});
    appendText(excerpt, `  …${text.slice(Math.max(0, at - 20), at + hidden.length + 20)}…`);
    line.insertBefore(excerpt, line.querySelector(".rest"));
}

/// Marks texts in the rows that are drawn.
export function mark(rows, texts, name) {
    if (!canMark) return;
    const ranges = [];
    const wanted = texts.map((text) => text.toLowerCase()).filter(Boolean);
    for (const row of rows) {
        showExcerpt(row, wanted, name);
        if (!wanted.length) continue;
        const line = row.querySelector(":scope > .line");
        const walk = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
        for (let node = walk.nextNode(); node; node = walk.nextNode()) {
            const text = node.data.toLowerCase();
            // Some letters are longer in lower case: then places would be wrong.
            if (text.length !== node.length) continue;
            for (const want of wanted) for (let at = text.indexOf(want); at >= 0 && ranges.length < 5000; at = text.indexOf(want, at + want.length)) {
                const range = document.createRange();
                range.setStart(node, at);
                range.setEnd(node, at + want.length);
                ranges.push(range);
            }
        }
    }
    CSS.highlights.set(name, new Highlight(...ranges));
}

export class Find {
    text = "";
    #found = [];

    constructor(list) {
        this.list = list;
        this.box = byId("find");
        this.input = el("input", {type: "search", "aria-label": "Find in the loaded lines", placeholder: "Find in the loaded lines"});
        this.tell = el("span", {"aria-live": "polite"});
        this.input.addEventListener("input", () => { this.text = this.input.value; this.#search(); if (this.#found.length) this.next(0); });
        this.input.addEventListener("keydown", (event) => {
            if (event.key === "Enter") { event.preventDefault(); this.next(event.shiftKey ? -1 : 1); }
            if (event.key === "Escape") { event.preventDefault(); this.close(); }
        });
        const button = (text, label, action) => el("button", {type: "button", class: "small quiet", "aria-label": label, title: label, onclick: action}, text);
        this.box.append(this.input, this.tell, button("↑", "Previous", () => this.next(-1)), button("↓", "Next", () => this.next(1)), button("×", "Close", () => this.close()));
        byId("find-open").addEventListener("click", () => (this.box.hidden ? this.open() : this.close()));
    }

    open() {
        this.box.hidden = false;
        this.input.focus();
        this.input.select();
        this.#search();
    }

    close() {
        this.box.hidden = true;
        this.text = "";
        this.draw();
        byId("lines").focus({preventScroll: true});
    }

    #search() {
        const want = this.text.toLowerCase();
        this.#found = [];
        if (want) this.list.entries.forEach((entry, index) => { if (entry.text.toLowerCase().includes(want)) this.#found.push(index); });
        this.count = this.list.count;
        this.tell.textContent = want ? (this.#found.length ? plural(this.#found.length, "line") : "Not in the loaded lines") : "";
        this.draw();
    }

    /// - Parameter step: 1 the next line that has the text, -1 the one before, 0 the nearest from here on.
    next(step) {
        if (!this.text) return this.open();
        if (this.count !== this.list.count) this.#search();
        if (!this.#found.length) return;
        const {current} = this.list;
        let at = step < 0 ? this.#found.findLastIndex((index) => index < current) : this.#found.findIndex((index) => index >= current + step);
        if (at < 0) at = step < 0 ? this.#found.length - 1 : 0;
        this.list.select(this.#found[at], {center: true});
        this.tell.textContent = `${at + 1} of ${plural(this.#found.length, "line")}`;
    }

    draw() { mark(this.list.rows, [this.text], "here"); }
}
