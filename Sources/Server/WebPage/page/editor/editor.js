// The query box: colours behind the text, the place of a mistake, former queries, completion.
import {byId, el} from "../common/dom.js";
import {translate} from "../logql/plain.js";
import {tokens} from "../logql/query.js";
import {looksLikeLogQL} from "./syntax.js";
import {kept} from "../common/state.js";

const formerMax = 50;

/// Where in the text the server found a mistake, as `{start, end}`; null where it does not say. Its columns count Unicode scalars from 1, and
/// for signs such as `|=` the line is 0: then it is the line that has the sign there.
export function mistakeAt(message, text) {
    const [, line, column, rest] = /at line (\d+), col (\d+): ([^]*)/.exec(message) ?? [];
    if (!line) return null;
    const lines = text.split("\n");
    const sign = /unexpected (\S+?),?(?:\s|$)/.exec(rest)?.[1];
    const place = (index) => [...lines[index] ?? ""].slice(0, column - 1).join("").length;
    let index = Number(line) - 1;
    if (index < 0) index = Math.max(0, lines.findLastIndex((line, at) => line.startsWith(sign, place(at))));
    const start = Math.min(text.length, lines.slice(0, index).reduce((sum, line) => sum + line.length + 1, 0) + place(index));
    const token = tokens(text).find((token) => token.kind !== "space" && token.start <= start && token.end > start);
    return {start, end: token?.end ?? start};
}

/// The server's message without what the underline already says, and with what to type instead.
function mistakeText(message) {
    const text = message.replace(/^parse error(?: at line \d+, col \d+)?\s*:\s*/, "").replace("syntax error: ", "").replace("$end", "end of the query").replace("IDENTIFIER", "word");
    const hint = /char literal|expecting STRING/.test(text) ? 'Put text in double quotes: {app="shop"} |= "error"'
        : /^unexpected word/.test(text) ? 'To search for text, type |= "text" after the selector, or type only the words' : "";
    return hint ? `${text}. ${hint}` : text;
}

export class Editor {
    #mistake = null;
    #timer = 0;
    #choices = [];
    #chosen = -1;
    #asked = 0;

    /// - Parameter hooks: `{run(), changed(text), range(), history(), left()}`; the last one is asked when Escape leaves the box, and says whether it went anywhere.
    constructor(hooks) {
        this.hooks = hooks;
        this.box = byId("query");
        this.paint = byId("paint");
        this.list = byId("choices");
        this.box.addEventListener("input", () => this.#typed());
        this.box.addEventListener("scroll", () => { this.paint.scrollTop = this.box.scrollTop; });
        this.box.addEventListener("keydown", (event) => this.#key(event));
        this.box.addEventListener("blur", () => this.#close());
        this.box.addEventListener("click", () => this.#close());
        // Its scroll bar must not take the focus away, which would close it.
        this.list.addEventListener("mousedown", (event) => event.preventDefault());
        byId("history").addEventListener("click", () => hooks.history());
        new ResizeObserver(() => this.#fit()).observe(byId("editor"));
    }

    get text() { return this.box.value; }

    set text(text) {
        if (this.box.value !== text) this.box.value = text;
        this.#mistake = null;
        this.#show();
    }

    #show() {
        const text = this.box.value;
        const parts = [];
        let name = "";
        for (const token of looksLikeLogQL(text) ? tokens(text) : [{kind: "", text}]) {
            const kind = token.kind === "word" ? (/^\s*[=!<>]/.test(text.slice(token.end)) ? "name" : /^\s*\(/.test(text.slice(token.end)) ? "call" : name === "|" ? "call" : "") : token.kind;
            if (token.kind !== "space") name = token.text;
            const wrong = this.#mistake && token.start < this.#mistake.end && token.end > this.#mistake.start;
            parts.push(kind && kind !== "space" || wrong ? el("span", {class: wrong ? `${kind} wrong` : kind}, token.text) : token.text);
        }
        // Of a text that ends too soon there is nothing to underline but the place behind it.
        if (this.#mistake && this.#mistake.start >= text.length) parts.push(el("span", {class: "wrong"}, "  "));
        this.paint.replaceChildren(...parts, "\n");
        this.#fit();
    }

    #fit() {
        this.box.style.height = "auto";
        this.box.style.height = `${this.box.scrollHeight + 2}px`;
        this.paint.scrollTop = this.box.scrollTop;
    }

    #typed() {
        this.#mistake = null;
        byId("mistake").hidden = true;
        this.#show();
        this.hooks.changed(this.text);
        clearTimeout(this.#timer);
        this.#timer = setTimeout(() => this.check(), 300);
        this.#complete();
    }

    /// Asks the server whether it can read the text; an end that is still being typed is no mistake yet.
    async check() {
        const text = this.text;
        if (!looksLikeLogQL(text)) return;
        try {
            await translate(text);
        } catch (error) {
            if (error.status !== 400 || text !== this.text) return;
            const {message} = error;
            if (document.activeElement === this.box && message.includes("$end")) return;
            this.wrong(message);
        }
    }

    /// Underlines the place and says what is wrong there.
    wrong(message) {
        this.#mistake = mistakeAt(message, this.text);
        this.#show();
        const line = byId("mistake");
        line.textContent = mistakeText(message);
        line.hidden = false;
    }

    right() {
        this.#mistake = null;
        byId("mistake").hidden = true;
        this.#show();
    }

    /// Keeps a query that was run, the newest first.
    remember() {
        const text = this.text.trim();
        if (text) kept.set("queries", [text, ...kept.get("queries", []).filter((other) => other !== text)].slice(0, formerMax));
    }

    async #complete(isAskedFor = false) {
        const asked = ++this.#asked;
        const found = await import("./complete.js").then(({candidates}) => candidates(this.text, this.box.selectionStart, this.hooks.range(), isAskedFor)).catch(() => null);
        // What was asked for an older text is of no use.
        if (asked !== this.#asked || document.activeElement !== this.box) return;
        if (!found?.list.length) return this.#close();
        this.#choices = found.list.slice(0, 100);
        this.#from = found.from;
        this.#chosen = -1;
        this.list.replaceChildren(...this.#choices.map(({text, hint}, index) => el("div", {
            role: "option", id: `choice-${index}`, "aria-selected": "false", onpointerdown: (event) => { event.preventDefault(); this.#take(index); },
        }, text, hint && el("small", {}, hint))), ...(found.list.length > 100 ? [el("div", {role: "option", "aria-disabled": "true", "aria-selected": "false"}, `… ${found.list.length - 100} more`)] : []));
        this.list.hidden = false;
        this.#place();
    }
    #from = 0;

    /// Below the word that is being typed: its place is that of the same text in the colours.
    #place() {
        const box = this.box.getBoundingClientRect();
        let left = box.left + 10, top = box.bottom;
        const range = document.createRange();
        let at = this.#from;
        const walk = document.createTreeWalker(this.paint, NodeFilter.SHOW_TEXT);
        for (let node = walk.nextNode(); node; node = walk.nextNode()) {
            if (at <= node.length) {
                range.setStart(node, at);
                range.setEnd(node, Math.min(at + 1, node.length));
                const place = range.getBoundingClientRect();
                if (place.height) { left = place.left; top = Math.min(place.bottom, box.bottom); }
                break;
            }
            at -= node.length;
        }
        this.list.scrollTop = 0;
        this.list.style.top = `${top + 6}px`;
        this.list.style.left = `${Math.max(8, Math.min(left - 14, innerWidth - this.list.offsetWidth - 8))}px`;
    }

    #close() {
        this.#asked++;
        this.list.hidden = true;
        this.#chosen = -1;
        this.box.removeAttribute("aria-activedescendant");
    }

    #choose(index) {
        const count = this.#choices.length;
        this.#chosen = (index + count) % count;
        [...this.list.children].forEach((choice, at) => choice.setAttribute("aria-selected", at === this.#chosen));
        this.list.children[this.#chosen].scrollIntoView({block: "nearest"});
        this.box.setAttribute("aria-activedescendant", `choice-${this.#chosen}`);
    }

    #take(index) {
        const {insert, text, back = 0, from = this.#from} = this.#choices[index];
        this.box.setSelectionRange(from, this.box.selectionStart);
        const written = insert ?? text;
        // The browser's own undo knows of it only so.
        if (!document.execCommand("insertText", false, written)) this.box.setRangeText(written, from, this.box.selectionEnd, "end");
        if (back) this.box.setSelectionRange(this.box.selectionStart - back, this.box.selectionStart - back);
    }

    #key(event) {
        if (event.isComposing) return;
        const isOpen = !this.list.hidden;
        const stop = (action) => { event.preventDefault(); event.stopPropagation(); action(); };
        if (isOpen && event.key === "ArrowDown") return stop(() => this.#choose(this.#chosen + 1));
        if (isOpen && event.key === "ArrowUp") return stop(() => this.#choose(this.#chosen < 0 ? -1 : this.#chosen - 1));
        if (isOpen && event.key === "Escape") return stop(() => this.#close());
        if (isOpen && event.key === "Tab" && !event.shiftKey) return stop(() => this.#take(Math.max(0, this.#chosen)));
        if (event.key === "Escape" && this.hooks.left()) return stop(() => {});
        if (event.key === " " && event.ctrlKey) return stop(() => this.#complete(true));
        if (event.key !== "Enter" || event.shiftKey) return;
        if (isOpen && this.#chosen >= 0) return stop(() => this.#take(this.#chosen));
        stop(() => { this.#close(); clearTimeout(this.#timer); this.hooks.run(); });
    }
}
