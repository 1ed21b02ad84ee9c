// One occurrence of an error at a time: its trace, its request and its fields.
import { button, copy, el } from "../common/dom.js";
import { copyLink } from "../common/state.js";
import { quoted } from "../common/text.js";
import { fieldsOf } from "../lines/line.js";
import { traceView } from "../lines/trace.js";
import { termName } from "../logql/plain.js";
import { loadOccurrence } from "./api.js";
import { exactTime, problem } from "./parts.js";
import { rawView, requestSection } from "./request.js";
import { secretOffer } from "./secrets.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {"oldest" | "older" | "newer" | "newest"} Step
 */

/** @type {[Step, string, string][]} with label and key */
const steps = [
    ["oldest", "Oldest", "G"],
    ["older", "‹ Older", "j"],
    ["newer", "Newer ›", "k"],
    ["newest", "Newest", "g"],
];
const fieldsMax = 60;
/** Longer values are in the raw line. */
const valueLengthMax = 300;

/** @param {Entry} entry */
function fieldsSection(entry) {
    const attached = Object.entries({ ...entry.labels, ...entry.metadata });
    const pairs = [...attached.map(([name, value]) => [termName(name), value]), ...fieldsOf(entry)];
    const fields = pairs
        .filter(([, value]) => value && value.length <= valueLengthMax && !value.includes("\n"))
        .map(([name, value]) => [name.replace(/^@|_extracted$/, ""), value])
        .map(([name, value]) => [
            `${name}=${value}`,
            [quoted("dt", {}, name), quoted("dd", {}, value)],
        ]);
    const unique = Object.values(Object.fromEntries(fields)).slice(0, fieldsMax);
    const list = unique.map((field) => el("div", {}, field));
    return el("section", {}, el("h3", {}, "Fields"), el("dl", { class: "tags" }, list));
}

/** @param {Entry} entry OpenTelemetry has the trace beside the line */
const rawText = ({ text, metadata }) =>
    [text, metadata.exception_stacktrace].filter(Boolean).join("\n");

export class Occurrences {
    /** @type {import("./api.js").Occurrence | undefined} */
    shown;
    #isRaw = false;
    #loading = new AbortController();
    #time = el("h3", { "aria-live": "polite" }, "Occurrence");
    #problems = el("div", {});
    #text = el("div", {});
    #context = el("div", {});
    #steps = steps.map(([step, label, key]) =>
        button(label, () => this.#step(step), { title: `The ${step} occurrence (${key})` }),
    );
    #raw = button("Raw", () => {
        this.#isRaw = !this.#isRaw;
        this.#showText();
    });

    /**
     * @param {import("../app.js").Context} page
     * @param {() => void} changed
     */
    constructor(page, changed) {
        this.page = page;
        this.changed = changed;
        page.signal.addEventListener("abort", () => this.#loading.abort());
        this.keys = {
            ...Object.fromEntries(steps.map(([step, , key]) => [key, () => this.#step(step)])),
            c: () => this.shown && copy(rawText(this.shown.entry), "Line copied"),
            l: () => copyLink({ at: this.shown?.at }),
        };
        const tools = [this.#raw, button("Copy", this.keys.c), button("Copy link", this.keys.l)];
        const bar = el(
            "div",
            { class: "stepper" },
            el("div", { class: "arrows", role: "group", "aria-label": "Occurrences" }, this.#steps),
            this.#time,
            el("div", { class: "tools" }, tools),
        );
        const content = [bar, this.#problems, this.#text, this.#context];
        this.box = el("div", { class: "occurrence" }, content);
    }

    /**
     * Shows an occurrence, and puts it in the address.
     * @param {string} at
     */
    async go(at) {
        if (await this.load(at)) this.page.update({ at: at === "newest" ? null : this.shown?.at });
    }

    /** @type {(at: string) => Promise<boolean>} whether it has succeeded */
    async load(at) {
        this.#loading.abort();
        this.#loading = new AbortController();
        const { signal } = this.#loading;
        try {
            this.shown = await loadOccurrence(this.page.state.term, at, signal);
        } catch (error) {
            if (signal.aborted) return false;
            const text = `Cannot read the occurrence: ${/** @type {Error} */ (error).message}`;
            this.#problems.replaceChildren(problem(text, () => this.go(at)));
            return false;
        }
        const { entry, warnings } = this.shown;
        const isSubstitute = at.includes("-") && at !== this.shown.at;
        if (isSubstitute) warnings.push("The linked occurrence is gone. This is the nearest one.");
        this.#problems.replaceChildren(...warnings.map((text) => problem(text)));
        this.#problems.append(...secretOffer(this.shown, this.page.session));
        this.#time.textContent = exactTime(entry.time);
        // A button that became `disabled` would lose the focus.
        steps.forEach(([step], index) => {
            this.#steps[index].setAttribute("aria-disabled", `${!this.#target(step)}`);
        });
        this.#showText();
        this.#context.replaceChildren(requestSection(entry, signal), fieldsSection(entry));
        this.changed();
        return true;
    }

    /** @param {Step} step */
    #target(step) {
        const { older, newer } = this.shown ?? {};
        return { oldest: older && step, older, newer, newest: newer && step }[step];
    }

    /** @param {Step} step */
    #step(step) {
        const at = this.#target(step);
        if (at) this.go(at);
    }

    #showText() {
        if (!this.shown) return;
        const { entry } = this.shown;
        const trace = traceView(entry);
        this.#raw.hidden = !trace;
        this.#raw.setAttribute("aria-pressed", `${this.#isRaw}`);
        this.#text.replaceChildren(trace && !this.#isRaw ? trace : rawView(rawText(entry)));
    }
}
