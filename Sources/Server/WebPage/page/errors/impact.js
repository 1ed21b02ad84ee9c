// How often an error occurs, and whom it affects.
import { fitted, plot } from "../charts/plot.js";
import { button, el } from "../common/dom.js";
import { linkTo, range, rangeState, scope } from "../common/state.js";
import { number, percent, plural, quoted, short } from "../common/text.js";
import { second } from "../common/time.js";
import { phrase, termName } from "../logql/plain.js";
import { ago, exactTime, headlineParts, origin } from "./parts.js";

/**
 * @typedef {import("./api.js").Detail} Detail
 * @typedef {import("../app.js").Context} Context
 */

const kinds = ["route", "host", "user", "version", "environment", "message"];
const openValuesMax = 3;
const hour = 3600n * second;

/** @param {string} text */
const searchLink = (text) => linkTo("search", { text, ...rangeState() });

/** @param {Detail} detail the count, and the first and last time with their versions */
export function facts({ group }) {
    /** @type {(name: string, value: unknown, ...notes: string[]) => HTMLElement} */
    const fact = (name, value, ...notes) => {
        const lines = notes.filter(Boolean).map((note) => quoted("small", {}, note));
        return el("div", {}, el("dt", {}, name), el("dd", {}, value, lines));
    };
    /** @type {(name: string, time: string, version: string) => HTMLElement} */
    const seen = (name, time, version) =>
        fact(name, ago(time), exactTime(time), version && `version ${version}`);
    const link = { href: searchLink(group.term), title: "Show these lines" };
    return el(
        "dl",
        { class: "facts" },
        fact("Count", el("a", link, short(group.count)), range().label ?? "In this range"),
        seen("First seen", group.firstSeen, group.firstVersion),
        seen("Last seen", group.lastSeen, group.lastVersion),
    );
}

/** @type {(detail: Detail, page: Context, pick: (at: string) => unknown) => HTMLElement} */
export function trend({ group, start, end }, { go }, pick) {
    const box = el("section", { class: "over-time" });
    if (!group.count) {
        const last = BigInt(group.lastSeen);
        const showLast = () => go({ from: last - 23n * hour, to: last + hour });
        box.append(el("p", {}, "It did not occur in this range."));
        box.append(button("Show its last day", showLast));
        return box;
    }
    box.classList.add("drawn");
    const [first, last] = [start, end].map((time) => Number(time) / 1e9);
    const step = (last - first) / group.trend.length;
    const points = new Map(group.trend.map((count, index) => [first + (index + 1) * step, count]));
    const draw = () =>
        plot([{ name: "Occurrences", color: "error", labels: {}, points }], {
            title: "Occurrences",
            grid: { start: first, end: last, step },
            zone: scope.zone,
            width: box.clientWidth,
            height: 120,
            hasBars: true,
            format: (value) => (Number.isInteger(value) ? short(value) : ""),
            hint: "Click to show one",
            zoom: (from, to) => go({ from, to }),
            pick: (_series, _from, to) => pick(`${to}`),
        });
    return fitted(box, draw);
}

/** @param {HTMLElement[]} items all but the first few are folded */
function shortList(items) {
    if (items.length <= openValuesMax + 1) return [el("ul", {}, items)];
    const rest = items.slice(openValuesMax);
    return [
        el("ul", {}, items.slice(0, openValuesMax)),
        el("details", {}, el("summary", {}, `${rest.length} more`), el("ul", {}, rest)),
    ];
}

/** @type {(kind: string, found: import("./api.js").Affected, term: string) => HTMLElement} */
function valuesSection(kind, { field, lines, isSample, distinct, values }, term) {
    const items = values.map(({ value, count }) => {
        const bar = el("i", {});
        bar.style.width = `${(100 * count) / lines}%`;
        const href = field ? searchLink(`${term} ${termName(field)}==${phrase(value)}`) : null;
        const share = el("b", { title: plural(count, "time") }, percent(count / lines));
        return el("li", {}, bar, quoted(href ? "a" : "span", { href, title: value }, value), share);
    });
    const title = `${isSample ? "At least " : ""}${plural(distinct, kind)}`;
    return el("section", { class: `affected ${kind}s` }, el("h3", {}, title), shortList(items));
}

/** @param {Detail} detail */
export function affectedSections({ group, affected }) {
    if (!group.count) return [];
    // A single environment or message is in the title already.
    const known = kinds.filter(
        (kind) => affected[`${kind}s`].distinct > Number(/environment|message/.test(kind)),
    );
    const missing = kinds.slice(0, 3).filter((kind) => !known.includes(kind));
    const sample = kinds.map((kind) => affected[`${kind}s`]).find(({ isSample }) => isSample);
    const notes = [
        sample && `From a sample of ${plural(sample.lines, "line")}.`,
        missing.length &&
            `These lines name no ${missing.join(" or ").replace(/ or(?=.* or)/, ",")}.`,
    ];
    return [
        ...known.map((kind) => valuesSection(kind, affected[`${kind}s`], group.term)),
        el("p", {}, notes.filter(Boolean).join(" ")),
    ];
}

/** @param {Detail} detail */
export function variantsSection({ group, variants }) {
    if (!variants.length) return "";
    const items = variants.map((variant) => {
        const href = linkTo("error", { term: variant.term, ...rangeState() });
        const link = el("a", { href }, headlineParts(variant));
        return el("li", {}, link, el("span", {}, number(variant.count)), origin(variant));
    });
    const title = group.variant && !group.folded ? "Similar errors" : "Errors in this group";
    return el("section", { class: "variants" }, el("h3", {}, title), shortList(items));
}
