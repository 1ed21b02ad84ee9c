// "What changed?": how the shown lines differ from a baseline. Each finding is a filter.
import {postJSON} from "../common/api.js";
import {dialog, el} from "../common/dom.js";
import {parse, quote, selectorOf, withField, withParsers, withStage} from "../logql/query.js";
import {appendPattern, appendText, number, percent, plural} from "../common/text.js";
import {lasting, rangeLabel} from "../common/time.js";

/**
 * @typedef {{kind: string, change: string, name: string, value: string, parsers?: string[], share: number, baseShare: number, count: number,
 *     expected: number, p50?: number, p99?: number, baseP50?: number, baseP99?: number}} Change
 */

const baseFactor = 8n;
/** @type {Record<string, string>} */
const titles = {new: "New", increase: "More", burst: "Burst", shift: "Shifted", decrease: "Fewer", silent: "Silent"};

/**
 * @param {string} query
 * @param {Change} change
 */
function filtered(query, {kind, name, value, parsers = []}) {
    if (kind === "volume") return query;
    if (kind === "pattern") return withStage(query, `|> ${quote(value)}`);
    if (kind === "number") return withStage(withParsers(query, parsers), `| ${name} ${value}`);
    return withField(query, name, value, kind === "field" ? parsers : kind);
}

/** @param {import("../logql/search.js").Question & {zone: string, show: (query: string, changes?: object) => void}} page */
export function openChanges({query, from, to, zone, show}) {
    const body = el("div", {class: "changes", "aria-live": "polite"}), hasFilters = parse(query).stages.length > 0;
    const length = to - from, day = 86_400_000_000_000n;
    /** @type {[string, object, string?][]} */
    const baselines = [
        [`Previous ${lasting(length * baseFactor)}`, {}],
        ["A day earlier", {base_start: from - day, base_end: to - day}, length > day ? "The range is longer than a day" : ""],
        ["Other lines", {base_query: selectorOf(query)}, hasFilters ? "" : "Add a filter first"],
    ];
    const buttons = baselines.map(([label, , obstacle], index) =>
        el("button", {type: "button", class: "small", disabled: Boolean(obstacle), title: obstacle || null, onclick: () => load(index)}, label));
    const box = dialog("What changed?", [el("p", {}, rangeLabel(from, to, zone)), el("div", {class: "ways", role: "group", "aria-label": "Baseline"}, "Baseline", buttons), body]);
    let request = new AbortController();

    /** @param {Change} found */
    function row(found) {
        const {kind, change, name, value, share, baseShare, count, expected} = found, what = el("code", {});
        if (kind === "pattern") appendPattern(what, value);
        else appendText(what, kind === "volume" ? "all lines" : kind === "number" ? `${name} ${value}` : `${name} = ${value}`);
        // What has stopped is visible only before the range.
        const onclick = () => { box.close(); show(filtered(query, found), count < expected ? {from: from - length * 2n, to} : {}); };
        const detail = kind === "number"
            ? `p50 ${number(found.baseP50)} → ${number(found.p50)}, p99 ${number(found.baseP99)} → ${number(found.p99)}` : `${plural(count, "line")}, expected ${number(expected)}`;
        return el("tr", {}, el("td", {class: "kind"}, el("span", {class: `badge ${change}`}, titles[change])),
            el("th", {scope: "row"}, el("button", {type: "button", class: "quiet", title: "Show these lines", onclick}, what), el("small", {}, detail)),
            el("td", {}, kind !== "volume" && [el("b", {}, percent(share)), el("small", {}, `baseline ${percent(baseShare)}`)]));
    }

    /** @param {number} index */
    async function load(index) {
        buttons.forEach((button, at) => { button.setAttribute("aria-pressed", at === index); });
        request.abort();
        request = new AbortController();
        const {signal} = request;
        body.replaceChildren(el("p", {}, "Loading…"));
        try {
            const {data} = await postJSON("compare", {query, start: from, end: to, ...baselines[index][1]}, signal);
            const about = data.sampled ? "about " : "";
            const compared = `Compared ${about}${plural(data.lines, "line")} with ${about}${plural(data.baseLines, "baseline line")}${data.sampled ? ", based on a sample" : ""}.`;
            const none = data.baseLines ? `No significant changes. ${compared} For a short incident, drag over it in the histogram first.` : "The baseline has no lines. Drag over the histogram to select the incident, then compare again.";
            body.replaceChildren(data.changes.length ? el("table", {}, el("tbody", {}, data.changes.map(row))) : "", el("p", {class: "summary"}, data.changes.length ? compared : none));
        } catch (error) {
            if (!signal.aborted) body.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
        }
    }
    load(0);
}
