// The content of a panel: the result of `stats`, the series of a metric query, or lines.
import { stepFor } from "../charts/histogram.js";
import { gridOf, instantOf, legendKey, loadSeries, plot, topSeries } from "../charts/plot.js";
import { formats } from "../charts/units.js";
import { el, notice } from "../common/dom.js";
import { noDataAdvice } from "../common/links.js";
import { short } from "../common/text.js";
import { makeRow, missingFields } from "../lines/line.js";
import { columnsOf, seriesEdits, translate, withDurations } from "../logql/plain.js";
import { cursorOf, stream } from "../logql/search.js";
import { renderStats } from "../stats/result.js";
import { orderOf, resolve, unitOf } from "./resolve.js";

/**
 * @typedef {import("./stored.js").Panel} Panel
 * @typedef {{from: bigint, to: bigint, zone: string, signal: AbortSignal, filter: string,
 *     go: (changes: object) => void,
 *     show: (search: string | import("../logql/plain.js").Translation, changes?: object) => void
 *     }} Context
 * @typedef {(panel: Panel, resolved: import("./resolve.js").Resolved, context: Context,
 *     width: number) => Promise<(Node | string)[]>} Renderer
 */

/** As many series as there are colors. */
const seriesMax = 10;
const linesMax = 50;
const stepsWanted = 60;

/** @type {Record<string, string>} */
export const widths = { small: "Small", medium: "Half width", full: "Full width" };

/** @param {Panel} panel returns none if it is left to its content */
export const widthOf = ({ width = "" }) => (Object.hasOwn(widths, width) ? width : "");

/** @param {string} text */
const note = (text) => el("p", {}, text);

/** @type {Renderer} */
async function metric(panel, { query, search }, { from, to, zone, signal, go, show }, width) {
    const facts = search.metric;
    const grid = gridOf(from, to, Math.max(1, stepFor(from, to, stepsWanted)));
    const durations = { step: instantOf(grid.step), range: instantOf(grid.end - grid.start) };
    // A step includes its start, as the range of lines does.
    const filled = await withDurations(query, { ...durations, offset: 1n }, signal);
    const { series, warnings } = await loadSeries(filled, grid, signal);
    const all = topSeries(facts, series, (labels) => Object.values(labels).join(", ") || "all");
    if (!all.length) return [el("p", {}, noDataAdvice()), ...warnings.map(note)];
    const drawn = all.slice(0, seriesMax).map((one, index) => ({ ...one, color: `c${index}` }));
    const format = formats[unitOf(panel) || facts.unit] ?? short;
    /** @type {(labels: Record<string, string>, from: bigint, to: bigint) => void} */
    function showLines(labels, from, to) {
        const back = BigInt(facts.offset);
        const edits = facts.lines ? seriesEdits(facts, labels) : [];
        translate(facts.lines ?? query, {}, { edits, signal }).then(
            (lines) => show(lines, { from: from - back, to: to - back }),
            (error) => signal.aborted || notice(error.message),
        );
    }
    const keys = drawn.map(({ name, color, labels, max }) =>
        legendKey(color, name, format(max), () => showLines(labels, from, to)),
    );
    const rest = all.length - drawn.length;
    const picture = plot(drawn, {
        title: panel.title,
        grid,
        zone,
        width,
        format,
        height: 180,
        // Stored series may have fewer samples than there are steps.
        connects: facts.readsSeries,
        zoom: (from, to) => go({ from, to }),
        pick: ({ labels }, from, to) => showLines(labels, from, to),
    });
    const omitted = rest > 0 && el("span", {}, `${rest} smaller series not shown`);
    const legend = el("div", { class: "legend" }, el("span", {}, "max"), keys, omitted);
    return [picture, legend, ...warnings.map(note)];
}

/** @type {Renderer} */
async function lines(panel, { query, search }, { from, to, zone, signal, show }) {
    const chosen = columnsOf(search) ?? panel.columns?.split(",").filter(Boolean);
    const forward = (search.order ?? panel.order) === "oldest";
    const limit = Math.min(search.limit ?? linesMax + 1, linesMax + 1);
    /** @type {import("../logql/search.js").Entry[]} */
    const entries = [];
    /** @type {string[]} */
    let warnings = [];
    await stream({ query, from, to, forward, limit }, signal, (batch, status) => {
        entries.push(...batch);
        warnings = status.warnings;
    });
    if (!entries.length) return [el("p", {}, noDataAdvice()), ...warnings.map(note)];
    const services = new Set(entries.map(({ labels }) => labels.service_name));
    const columns = chosen ?? (services.size > 1 ? ["service_name"] : []);
    const rows = entries.slice(0, linesMax).map((entry) => {
        const row = makeRow(entry, { zone, hasDates: false, columns });
        const place = { from, to, order: orderOf(panel), at: cursorOf(entry) };
        row.onclick = () => getSelection()?.isCollapsed && show(search.text, place);
        return row;
    });
    const grid = el("div", { role: "grid", "aria-label": "Lines", tabindex: "0" }, rows);
    const template = `12ch 5ch ${"minmax(0, 16ch) ".repeat(columns.length)}minmax(0, 1fr)`;
    grid.style.setProperty("--template", template);
    const byTime = forward ? "oldest" : "newest";
    const end = search.log.sortField || orderOf(panel).includes(":") ? "first" : byTime;
    const cut =
        entries.length > linesMax && `The ${end} ${linesMax} lines; click the title for all.`;
    return [grid, ...[cut || [], warnings, missingFields(entries, chosen)].flat().map(note)];
}

/**
 * Runs a panel's search, and fills its body. A panel that fails shows its error.
 * @param {Panel} panel
 * @param {HTMLElement} body the last child of the panel's element
 * @param {Context} context
 * @returns {Promise<string>} its search with the filter
 */
export async function fillPanel(panel, body, context) {
    try {
        const resolved = await resolve(panel, context.filter, context);
        const { search, stats } = resolved;
        const isNumber = stats && !stats.by.length && !stats.step && stats.measures.length < 3;
        const size = widthOf(panel) || (isNumber ? "small" : "medium");
        body.parentElement?.setAttribute("data-width", size);
        const width = body.clientWidth;
        const content = stats
            ? renderStats(stats, { ...context, width, isPanel: true })
            : await (search.kind === "metric" ? metric : lines)(panel, resolved, context, width);
        const warnings = ((stats ?? search).warnings ?? []).map(note);
        if (!context.signal.aborted) body.replaceChildren(...content, ...warnings);
        return search.text;
    } catch (thrown) {
        const error = /** @type {import("../common/api.js").Refusal} */ (thrown);
        if (error.status === 401) throw error;
        if (!context.signal.aborted)
            body.replaceChildren(el("p", { class: "wrong" }, error.message));
        return panel.query;
    }
}
