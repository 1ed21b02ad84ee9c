// What explains an alert: its errors, a deployment and other changes, its lines and its runbook.
import { el } from "../common/dom.js";
import { linkTo, scope } from "../common/state.js";
import { number, quoted } from "../common/text.js";
import { instant, nowNanoseconds, second } from "../common/time.js";
import { parseDuration } from "../common/timeinput.js";
import { problem } from "../errors/parts.js";
import { lineRow } from "../errors/request.js";
import { changeRows } from "../fields/changes.js";
import { translate } from "../logql/plain.js";
import { read } from "../logql/search.js";
import { get, periodOf, selector } from "./api.js";
import { timeText } from "./status.js";
import { isReadable } from "./words.js";

/**
 * @typedef {{search: string, query: string}} Lines
 * @typedef {{term: string, headline: string, place: string, service: string, count: number,
 *     change: string}} CountedError without a change, it is no cause
 * @typedef {{lines: Lines | null, scope: Lines | null, errors: CountedError[], runbook: string,
 *     lastLine?: string,
 *     deployment: {service: string, version: string, at: string} | null, warnings: string[]}} Cause
 * @typedef {{from: bigint, to: bigint}} Range
 * @typedef {import("../app.js").Context} Context
 */

const errorsMax = 5;
const changesMax = 5;
const linesMax = 10;
const minute = 60n * second;
/** What changed shows at the start of an incident. */
const comparedMax = 30n * minute;

/** @type {(title: string, link: unknown, ...content: unknown[]) => HTMLElement} */
export const section = (title, link, ...content) =>
    el(
        "section",
        { "aria-label": title },
        el("div", { class: "caption" }, el("h3", {}, title), link),
        content,
    );

/** @type {(load: () => Promise<Node[]>, signal: AbortSignal) => HTMLElement} fills itself */
function loading(load, signal) {
    const box = el("div", {});
    async function fill() {
        box.replaceChildren(el("p", { class: "loading" }, "Loading…"));
        try {
            box.replaceChildren(...(await load()));
        } catch (error) {
            if (!signal.aborted)
                box.replaceChildren(problem(/** @type {Error} */ (error).message, fill));
        }
    }
    fill();
    return box;
}

/** @type {(error: CountedError, range: Range) => HTMLElement} */
function errorRow({ term, headline, place, service, count, change }, range) {
    const origin = [
        el(
            "span",
            { class: change ? "state new" : "state" },
            change === "new" ? "began with it" : change || "other",
        ),
        quoted("span", { class: "service" }, service),
        place && quoted("code", { class: "place" }, place),
    ];
    return el(
        "li",
        {},
        // A warning has no page of its own.
        term
            ? quoted("a", { href: linkTo("error", { term, ...range }) }, headline)
            : quoted("span", {}, headline),
        el("b", {}, `${number(count)}×`),
        el("div", { class: "origin" }, origin),
    );
}

/** @type {(cause: Cause, text: string, range: Range) => HTMLElement} */
function errorsSection({ errors, warnings }, text, range) {
    const rows = errors.slice(0, errorsMax).map((error) => errorRow(error, range));
    const isUnexplained = !warnings.length && !errors.some(({ change }) => change);
    return section(
        "Top errors",
        el("a", { href: linkTo("errors", { text, ...range }) }, "All errors"),
        isUnexplained && el("p", {}, "No error is new or surging."),
        warnings.map((warning) => problem(warning)),
        el("ul", { class: "top-errors" }, rows),
    );
}

/** @type {(cause: Cause, lines: Lines, range: Range, context: Context) => HTMLElement} */
function changesSection({ deployment, errors }, { search, query }, range, { show, signal }) {
    async function load() {
        /** @type {import("../logql/plain.js").Narrow} */
        const narrow = async (edits, changes) =>
            show(await translate(search, {}, { edits }), changes);
        const question = { query, ...range, zone: scope.zone, isPlain: search !== query, narrow };
        const listed = errors.slice(0, errorsMax).map(({ term }) => term);
        const found = await changeRows(question, { count: changesMax, listed }, signal);
        const { rows, hasBaseline, hasListed } = found;
        if (rows.length) return [el("table", { class: "changes" }, el("tbody", {}, rows))];
        const same = hasListed
            ? "Only the top errors are different."
            : "The lines look as they did before.";
        return [el("p", {}, hasBaseline ? same : "There are no earlier lines to compare with.")];
    }
    const began =
        deployment &&
        `Version ${deployment.version} of ${deployment.service} began at ${timeText(instant(deployment.at))}.`;
    return section(
        "What changed",
        el(
            "a",
            { href: linkTo("search", { text: search, ...range, changes: "0" }) },
            "All changes",
        ),
        began && quoted("p", { class: "deployment" }, began),
        loading(load, signal),
    );
}

/** @type {(cause: Cause, lines: Lines, range: Range, signal: AbortSignal) => HTMLElement} */
function linesSection(cause, { search, query }, range, signal) {
    async function load() {
        const entries = await read({ query, ...range, limit: linesMax }, signal);
        if (!entries.length)
            return [el("p", {}, `None from ${timeText(range.from)} to ${timeText(range.to)}.`)];
        return [
            el(
                "div",
                { class: "lines" },
                entries.map((entry) => lineRow(entry, false)),
            ),
        ];
    }
    const link = el("a", { href: linkTo("search", { text: search, ...range }) }, "Open in Search");
    const typed = isReadable(search) && el("p", {}, quoted("code", {}, search));
    const text = cause.scope?.search ?? search;
    const wider = el(
        "a",
        { class: "wider", href: linkTo("search", { text, ...range }) },
        "All lines of this source",
    );
    const content = [typed, loading(load, signal), text !== search && wider];
    return section("Lines", link, el("div", { class: "related" }, content));
}

/**
 * @param {import("./subject.js").Subject} subject
 * @param {import("./api.js").Rule} rule
 * @param {Context} context
 * @param {Cause} [known] that of the alert's incident
 */
export async function loadEvidence({ name, labels, alert, span }, rule, context, known) {
    const { namespace, group, revision, meaning } = rule;
    const end = span?.end ?? (alert && periodOf(alert)?.to) ?? nowNanoseconds();
    const start = span && span.start < end ? span.start : end - second;
    const identity = {
        namespace,
        group,
        revision,
        name,
        labels: selector({ ...labels, alertname: name }),
    };
    const parameters = new URLSearchParams({ ...identity, start: `${start}`, end: `${end}` });
    /** @type {Cause} */
    const cause = known ?? (await get(`alerts/cause?${parameters}`, context.signal));
    const from = start - (parseDuration(meaning.window ?? "") ?? 5n * minute);
    const compared = { from, to: end < start + comparedMax ? end : start + comparedMax };
    // With the time before it, a histogram shows how it began.
    const around = { from: from - comparedMax, to: end };
    const lines = cause.lines ?? cause.scope;
    return {
        runbook: cause.runbook,
        lastLine: cause.lastLine ? instant(cause.lastLine) : undefined,
        search: lines?.search,
        errors: cause.scope ? errorsSection(cause, cause.scope.search, around) : "",
        changes: cause.scope ? changesSection(cause, cause.scope, compared, context) : "",
        lines: lines ? linesSection(cause, lines, around, context.signal) : "",
    };
}
