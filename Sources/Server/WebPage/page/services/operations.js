// A service's routes and jobs: their table, what has become worse, and the lines of one.
import { timeText } from "../alerts/status.js";
import { el } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { address, linkTo } from "../common/state.js";
import { number, quoted } from "../common/text.js";
import { translate } from "../logql/plain.js";
import { cursorOf, read } from "../logql/search.js";
import { linesLink, searchFor } from "./api.js";
import { firstRows, outcomeCells, rateText, section, timeTaken, workOf } from "./parts.js";

/**
 * @typedef {import("./api.js").Operation} Operation
 * @typedef {import("./api.js").Service} Service
 * @typedef {import("./api.js").Range} Range
 */

const rowsAtFirst = 12;
const slowestCount = 10;
/** @type {Record<string, (operation: Operation) => number>} by the heads of the columns */
const orders = {
    Name: ({ slower, failing }) =>
        Math.max(...[slower, failing].map((change) => (change ? (change.end ? 1 : 2) : 0))),
    Traffic: ({ outcomes }) => outcomes,
    "Failure rate": ({ failureRate }) => failureRate ?? 0,
    p95: ({ p95 }) => p95 ?? 0,
};
let order = "Name";

/** @param {Operation} operation */
export const operationName = ({ name }) => name || "(without a name)";

/** @param {Operation} operation its value in the address, where an empty one means none */
export const operationKey = ({ name }) => name || " ";

/** @param {Operation} operation says what has become worse, and since when */
export function worsenings({ slower, failing }) {
    /** @type {[import("./api.js").Worsening | null, string, string, typeof rateText][]} */
    const kinds = [
        [failing, "Fails more", "Failed more", rateText],
        [slower, "Slower", "Was slower", timeTaken],
    ];
    return kinds.flatMap(([change, present, past, format]) => {
        if (!change) return [];
        const start = timeText(BigInt(change.start));
        const when = change.end
            ? `${past} from ${start} to ${timeText(BigInt(change.end))}`
            : `${present} since ${start}`;
        const text = `${when}: ${format(change.usual)} → ${format(change.during)}`;
        return el("small", { class: change.end ? "degraded" : "failing" }, text);
    });
}

/** @type {(service: Service, range: Range) => HTMLElement | false} */
export function operationsSection(service, range) {
    const { operations = [], operationCount = 0 } = service;
    if (!operations.length) return false;
    const slowest = operations.reduce((a, b) => ((b.p95 ?? 0) > (a.p95 ?? 0) ? b : a));
    /** @param {Operation} operation */
    const row = (operation) => {
        const isSlowest = operation === slowest && slowest.p95 !== null && operations.length > 1;
        const href = address({ operation: operationKey(operation) });
        const name = [
            quoted("a", { href }, operationName(operation)),
            isSlowest && el("span", { class: "kind" }, "slowest"),
            worsenings(operation),
        ];
        const cells = outcomeCells(operation, (lines) =>
            linesLink(service, lines, range, operation),
        );
        return el("tr", {}, el("th", { scope: "row" }, name), cells);
    };
    const box = el("div", {});
    function draw() {
        /** @param {Operation} operation */
        const value = (operation) =>
            orders[order](operation) + Number(order === "Name" && operation === slowest) / 2;
        const sorted = [...operations].sort(
            (a, b) => value(b) - value(a) || b.outcomes - a.outcomes,
        );
        const heads = Object.keys(orders).map((title, index) => {
            const onclick = () => {
                order = title;
                draw();
                box.querySelectorAll("button")[index].focus();
            };
            const sort = title === order ? "descending" : null;
            const button = el("button", { type: "button", onclick }, index ? title : "Worst first");
            return el("th", { scope: "col", "aria-sort": sort }, button);
        });
        const body = el("tbody", {});
        const more = firstRows(body, sorted, row, rowsAtFirst);
        const head = el("thead", {}, el("tr", {}, heads));
        box.replaceChildren(el("table", { class: "health-table operations" }, head, body), more);
    }
    draw();
    const hasBoth = service.jobs > 0 && service.jobs < service.outcomes;
    const title = service.jobs ? "Jobs" : "Routes";
    const omitted =
        operationCount > operations.length &&
        el("small", {}, `${number(operations.length)} of ${number(operationCount)}`);
    const unnamed =
        operations.length === 1 &&
        !operations[0].name &&
        el(
            "p",
            {},
            "The lines that end them do not name them. ",
            manualLink("How to log names", "reference/outcomes:log-your-own"),
        );
    return section(hasBoth ? "Routes and jobs" : title, omitted, box, unnamed);
}

/**
 * The slowest requests of a route, or its latest failures.
 * @param {Service} service
 * @param {Operation} operation
 * @param {"slowest" | "failures"} lines
 * @param {Range} range
 * @param {AbortSignal} signal
 */
export async function linesSection(service, operation, lines, range, signal) {
    const text = searchFor(service, lines, operation);
    const { query } = await translate(text, range, { signal });
    const entries = await read({ query, ...range, limit: slowestCount }, signal);
    const rows = entries.map((entry) => {
        const at = lines === "failures" ? cursorOf(entry) : "";
        const seconds = entry.parsed.operation_seconds;
        const href = linkTo("search", { text, ...range, at });
        return el(
            "li",
            {},
            el("time", {}, timeText(BigInt(entry.time))),
            el("b", {}, seconds ? timeTaken(Number(seconds)) : ""),
            quoted("a", { href }, entry.text.slice(0, 400)),
        );
    });
    const work = workOf(operation);
    return section(
        lines === "slowest" ? `Slowest ${work}s` : "Latest failures",
        el("a", { href: linesLink(service, lines, range, operation) }, "Open in Search"),
        el("ul", { class: "examples" }, rows),
    );
}
