// "What changed?": how the shown lines, or a spike among them, differ from a baseline. Each finding is a filter.
import {postJSON} from "../common/api.js";
import {el} from "../common/dom.js";
import {dialog} from "../common/popups.js";
import {withUnit} from "../charts/units.js";
import {termName} from "../logql/plain.js";
import {copyLink, linkTo, rangeState, states, update} from "../common/state.js";
import {quote} from "../logql/query.js";
import {appendPattern} from "./placeholders.js";
import {appendText, number, percent, plural} from "../common/text.js";
import {lasting, rangeLabel, second, spoken} from "../common/time.js";

/**
 * @typedef {{kind: string, change: string, name: string, value: string, parsers?: string[], stages?: string[], share: number, baseShare: number, count: number,
 *     expected: number, p50?: number, p99?: number, baseP50?: number, baseP99?: number, service?: string, serviceLabel?: string,
 *     otherServices?: string[], relatedPatterns?: number, start?: string, earlierCount?: number,
 *     headline?: string, place?: string, term?: string}} Change
 * @typedef {{kind: string, start: string, end: string, count: number, expected: number, lasting?: boolean}} Spike
 * @typedef {{lines: number, baseLines: number, sampled: boolean, changes: Change[], baseStart?: string, baseEnd?: string, spikes?: Spike[]}} Comparison
 * @typedef {{from: bigint, to: bigint}} Range
 * @typedef {import("../logql/search.js").Question & {zone: string, isPlain: boolean, narrow: import("../logql/plain.js").Narrow}} Page
 * @typedef {{label: string, parameters: {base_start?: bigint, base_end?: bigint, base_query?: string}, obstacle?: string}} Baseline
 */

const baseFactor = 8n;
const day = 86_400n * second;
/** A baseline is a whole number, at least `unitsMin`, of one of these. */
const units = [day, 3600n * second, 600n * second, 60n * second, 10n * second, second];
const unitsMin = 6n;
/** In a shorter range, a bar of the histogram can be less than two minutes. */
const secondsShownMax = 4n * 3600n * second;
/** @type {Record<string, string>} */
const titles = {new: "New", increase: "Increased", burst: "Burst", shift: "Shifted", decrease: "Decreased", silent: "Silent"};

/** @param {bigint} length */
function rounded(length) {
    const unit = units.find((unit) => length >= unitsMin * unit);
    return unit ? ((length + unit / 2n) / unit) * unit : length;
}

/** @type {(range: Range) => Baseline} */
function previous({from, to}) {
    const length = rounded((to - from) * baseFactor);
    return {label: `Previous ${lasting(length)}`, parameters: {base_start: from - length, base_end: from}};
}

/**
 * @param {import("../logql/plain.js").LogFacts} log
 * @param {Range} range
 * @returns {Baseline[]}
 */
function baselinesOf({selector, stages}, {from, to}) {
    return [
        previous({from, to}),
        {label: "A day earlier", parameters: {base_start: from - day, base_end: to - day}, obstacle: to - from > day ? "The range is longer than a day" : ""},
        {label: "Other lines", parameters: {base_query: selector}, obstacle: stages.length ? "" : "Add a filter first"},
    ];
}

/**
 * The latest spike that is not much smaller than the others. Errors have precedence.
 * @param {Spike[]} spikes
 */
function mainSpike(spikes) {
    const errors = spikes.filter(({kind}) => kind === "errors");
    const candidates = errors.length ? errors : spikes;
    const highest = Math.max(...candidates.map(({count, expected}) => Math.abs(count - expected)));
    return candidates.filter(({count, expected}) => 2 * Math.abs(count - expected) >= highest).at(-1);
}

/**
 * A relative range has moved since the link was made, and its spikes a little with it.
 * @param {Spike[]} spikes
 * @param {bigint} start
 */
function nearestSpike(spikes, start) {
    const distance = (/** @type {Spike} */ spike) => Math.abs(Number(BigInt(spike.start) - start));
    return spikes.reduce((nearest, spike) => (distance(spike) < distance(nearest) ? spike : nearest));
}

/**
 * @param {Change} change
 * @param {boolean} isPlain whether the search takes terms
 * @returns {import("../logql/plain.js").Edit[]}
 */
function editsOf({kind, name, value, term, otherServices, parsers = [], stages}, isPlain) {
    if (kind === "volume") return [];
    if (kind === "number") return [{stages: (stages ?? [...parsers, `${name} ${value}`].map((stage) => `| ${stage}`)).join(" ")}];
    if (kind !== "pattern") return [{field: name, values: [value], sources: kind === "field" ? parsers : [kind]}];
    // A term is shorter, but has only one service, and all levels.
    if (term && isPlain && !otherServices && stages?.at(-1)?.startsWith("| error_variant")) return [{terms: term}];
    return [{stages: stages?.join(" ") ?? `| headline ${quote(value)}`}];
}

/** @param {Spike} spike */
const shape = ({count, expected, lasting: isLasting}) => (count < expected ? "Drop in" : isLasting ? "Lasting rise in" : "Spike of");

/**
 * The baseline's index and the spike's start that the address names, as in `changes=0-1787000000000000000`.
 * @param {string} choice
 * @returns {{index: number, start: bigint | null} | null}
 */
function linkedChoice(choice) {
    const found = /^([0-2])(?:-(\d{1,19}))?$/.exec(choice);
    return found && {index: Number(found[1]), start: found[2] ? BigInt(found[2]) : null};
}

/**
 * @param {Change} found
 * @param {(time: string) => string} timeText
 */
function detail(found, timeText) {
    const {kind, count, expected, service, otherServices = [], relatedPatterns, start, earlierCount, place, term} = found;
    const shown = (/** @type {number | undefined} */ value) => withUnit(value, found.name === "operation_seconds" ? "s" : "");
    const size = kind === "number"
        ? `p50 ${shown(found.baseP50)} → ${shown(found.p50)}, p99 ${shown(found.baseP99)} → ${shown(found.p99)}`
        : `${plural(count, "line")}, expected ${number(expected)}`;
    const parts = [
        service && [service, ...otherServices].join(", "), place, size, start && `since ${timeText(start)}`,
        earlierCount && `happened before: ${plural(earlierCount, "line")} in the baseline`, relatedPatterns && `with ${plural(relatedPatterns, "related pattern")}`,
    ];
    const text = el("small", {});
    appendText(text, parts.filter(Boolean).join(" · "));
    if (term) text.append(" · ", el("a", {href: linkTo("error", {term, ...rangeState()})}, "Open error"));
    return text;
}

/**
 * @param {Change} found
 * @param {(time: string) => string} timeText
 * @param {() => void} onclick
 */
function row(found, timeText, onclick) {
    const {kind, change, name, value, share, baseShare} = found;
    const what = el("code", {});
    if (found.headline) appendText(what, found.headline);
    else if (kind === "pattern") appendPattern(what, value);
    else appendText(what, kind === "volume" ? "all lines" : kind === "number" ? `${name} ${value}` : `${termName(name)} = ${value}`);
    return el("tr", {}, el("td", {class: "kind"}, el("span", {class: `badge ${change}`}, titles[change])),
        el("th", {scope: "row"}, el("button", {type: "button", class: "quiet", title: kind === "pattern" && !found.stages ? "Show these and similar lines" : "Show these lines", onclick}, what), detail(found, timeText)),
        el("td", {}, kind !== "volume" && [el("b", {}, percent(share)), el("small", {}, `baseline ${percent(baseShare)}`)]));
}

/**
 * @param {Comparison} data
 * @param {boolean} hasSpikes
 */
function summary(data, hasSpikes) {
    const hint = hasSpikes ? "Choose a spike above." : "For a short incident, drag over it in the histogram first.";
    if (!data.baseLines) return `The baseline has no lines. ${hint}`;
    const about = data.sampled ? "about " : "";
    const compared = `Compared ${about}${plural(data.lines, "line")} with ${about}${plural(data.baseLines, "baseline line")}${data.sampled ? ", based on a sample" : ""}.`;
    return data.changes.length ? compared : `No significant changes. ${compared} ${hint}`;
}

/**
 * " (23 min with logs)", if the logs begin within the baseline.
 * @param {Baseline} baseline
 * @param {Comparison} data
 */
function coverage({parameters: {base_start: start, base_end: end}}, {baseStart, baseEnd}) {
    if (start === undefined || end === undefined || !baseStart || !baseEnd) return "";
    const length = BigInt(baseEnd) - BigInt(baseStart);
    return 10n * length < 9n * (end - start) ? ` (${lasting(rounded(length))} with logs)` : "";
}

/**
 * The first findings against the preceding time, for another page to show.
 * @param {Page} page
 * @param {{count: number, listed: string[]}} wanted `listed` has the terms of the errors that the page shows already
 * @param {AbortSignal} signal
 */
export async function changeRows({query, from, to, zone, isPlain, narrow}, {count, listed}, signal) {
    const form = {query, start: from, end: to, ...previous({from, to}).parameters};
    /** @type {Comparison} */
    const {changes, baseLines} = (await postJSON("compare", form, signal)).data;
    const timeText = (/** @type {string} */ time) => spoken(BigInt(time), zone, {day: to - from > day});
    const open = (/** @type {Change} */ found) => narrow(editsOf(found, isPlain), {from: from - 2n * (to - from), to});
    const others = changes.filter(({term}) => !term || !listed.includes(term));
    const rows = others.slice(0, count).map((found) => row(found, timeText, () => open(found)));
    return {rows, hasBaseline: baseLines > 0, hasListed: others.length < changes.length};
}

/** @param {Page & import("../logql/search.js").Described} page */
export function openChanges({query, log, from, to, zone, isPlain, narrow}, chosen = "") {
    const heading = el("p", {});
    const ranges = el("div", {role: "group", "aria-label": "Range"});
    const baselines = el("div", {class: "ways", role: "group", "aria-label": "Baseline"});
    const body = el("div", {class: "changes", "aria-live": "polite"});
    const linked = linkedChoice(chosen);
    const linkButton = el("button", {type: "button", class: "small", onclick: () => copyLink()}, "Copy link");
    const box = dialog("What changed?", [heading, ranges, baselines, body, linkButton], onclose);
    const timeText = (/** @type {string} */ time) => spoken(BigInt(time), zone, {day: to - from > day, seconds: to - from < secondsShownMax});
    /** @type {Spike[] | undefined} those of the whole range, once it has been compared */
    let spikes;
    let request = new AbortController();

    function onclose() {
        request.abort();
        if (states.search.changes && !document.querySelector("dialog .changes")) update("search", {changes: ""});
    }

    /** @param {Spike} [spike] */
    const rangeOf = (spike) => (spike ? {from: BigInt(spike.start), to: BigInt(spike.end)} : {from, to});

    /**
     * @param {Spike | undefined} spike
     * @param {number} index of the baseline
     * @param {Comparison} [data]
     */
    function showChoices(spike, index, data) {
        const range = rangeOf(spike);
        update("search", {changes: spike ? `${index}-${spike.start}` : `${index}`});
        const hadFocus = ranges.contains(document.activeElement) ? ranges : baselines.contains(document.activeElement) ? baselines : null;
        heading.textContent = `${spike ? `${shape(spike)} ${spike.kind}: ` : ""}${rangeLabel(range.from, range.to, zone)}`;
        const rangeButtons = [undefined, ...(spikes ?? [])].map((other) => {
            const label = other ? `${other.lasting ? "since " : ""}${timeText(other.start)} · ${number(other.count)} ${other.kind}` : "Whole range";
            const title = other && `${number(other.expected)} expected in ${lasting(BigInt(other.end) - BigInt(other.start))}`;
            return el("button", {type: "button", class: "small", title, "aria-pressed": other === spike, onclick: () => load(other, index)}, label);
        });
        ranges.replaceChildren(spikes?.length ? el("div", {class: "ways"}, "Spikes", rangeButtons) : "");
        baselines.replaceChildren("Baseline", ...baselinesOf(log, range).map((baseline, at) => {
            const properties = {type: "button", class: "small", disabled: Boolean(baseline.obstacle), title: baseline.obstacle || null};
            const label = baseline.label + (data && at === index ? coverage(baseline, data) : "");
            return el("button", {...properties, "aria-pressed": at === index, onclick: () => load(spike, at)}, label);
        }));
        /** @type {HTMLElement | null | undefined} */ (hadFocus?.querySelector("[aria-pressed=true]"))?.focus();
    }

    /**
     * @param {Change} found
     * @param {Spike} [spike]
     */
    function showLines(found, spike) {
        const range = rangeOf(spike);
        box.close();
        // What has stopped is visible only before the range.
        const earlier = {from: range.from - 2n * (range.to - range.from), to: range.to};
        narrow(editsOf(found, isPlain), found.count < found.expected ? earlier : {});
    }

    /**
     * @param {Spike | undefined} spike
     * @param {number} index of the baseline
     */
    async function load(spike, index) {
        request.abort();
        request = new AbortController();
        const {signal} = request;
        const range = rangeOf(spike);
        showChoices(spike, index);
        body.replaceChildren(el("p", {}, "Loading…"));
        try {
            const form = {query, start: range.from, end: range.to, ...baselinesOf(log, range)[index].parameters};
            /** @type {Comparison} */
            const data = (await postJSON("compare", form, signal)).data;
            if (!spikes) {
                spikes = data.spikes ?? [];
                if (linked?.start && spikes.length) return await load(nearestSpike(spikes, linked.start), index);
                // A short incident is lost in a long range, and a range may be longer than all logs before it.
                // A baseline with only seconds of logs keeps its length, but has hardly any lines.
                const hasShortBaseline = BigInt(data.baseEnd ?? 0) - BigInt(data.baseStart ?? 0) < to - from || 10 * data.baseLines < data.lines;
                if (!linked && index === 0 && spikes.length && (hasShortBaseline || !data.changes.length)) return await load(mainSpike(spikes), index);
            }
            showChoices(spike, index, data);
            const rows = data.changes.map((found) => row(found, timeText, () => showLines(found, spike)));
            body.replaceChildren(rows.length ? el("table", {}, el("tbody", {}, rows)) : "", el("p", {class: "summary"}, summary(data, !spike && spikes.length > 0)));
        } catch (error) {
            if (!signal.aborted) body.replaceChildren(el("p", {class: "wrong"}, /** @type {Error} */ (error).message));
        }
    }
    load(undefined, linked?.index ?? 0);
}
