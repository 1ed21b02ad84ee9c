// The state of each page. Pages share only the tenant and the time zone.
import { copy } from "./dom.js";
import { formatAddress, readState, routes } from "./routes.js";
import { browserZone, second } from "./time.js";
import { parseRange } from "./timeinput.js";

export { iso } from "./routes.js";

/**
 * @typedef {import("./routes.js").State} State
 * @typedef {{from: bigint, to: bigint, isRelative?: boolean, label?: string, moves?: boolean}} Range
 */

export const auditTenant = "@audit";
export const scope = { tenant: "", zone: browserZone };

/** Besides its address, a search has the LogQL `query` for its `text`, and its facts in `log`. */
export const states = Object.fromEntries(
    Object.keys(routes).map((page) => [page, readState(page)]),
);
states.search.query = "";
export const current = { page: "search", state: states.search };

/** @type {(page: string, state?: State) => string} */
export const linkTo = (page, state) => formatAddress(page, { ...scope, ...state });

/** @type {(changes?: State) => string} */
export const address = (changes) => linkTo(current.page, { ...current.state, ...changes });

/** @type {(page: string, changes?: State) => void} adds no history entry */
export function update(page, changes) {
    Object.assign(states[page], changes);
    if (page === current.page) history.replaceState("visited", "", address());
}

/** @param {State} [changes] */
export function copyLink(changes) {
    // Lines are evidence of one time, whereas a dashboard is about the present.
    const fixed = current.page !== "dashboards" && { ...shownRange(), refresh: "", live: false };
    const hash = address({ ...fixed, ...changes });
    copy(new URL(hash, location.href).href, "Link copied");
}

/** The field that the lines are sorted by; null for the order of time. */
export function sortKey() {
    const { order, live } = states.search;
    if (live || !order.includes(":")) return null;
    return { name: order.slice(3), isDescending: order.startsWith("by:") };
}

/** The current page's range, for a link to another. */
export function rangeState() {
    const { typed, from, to } = current.state;
    return typed ? { typed, from, to } : {};
}

/** @type {(exact: Range) => Range} LogQL counts over whole milliseconds, and lines must agree */
const inMilliseconds = (exact) => ({
    ...exact,
    from: exact.from - (exact.from % 1_000_000n),
    to: ((exact.to + 999_999n) / 1_000_000n) * 1_000_000n,
});

/** The current page's range now. */
export function range() {
    const { typed = "1h", from, to } = current.state;
    if (from != null) return inMilliseconds({ from, to });
    const parsed = parseRange(typed, scope.zone) ?? parseRange("1h", scope.zone);
    const exact = inMilliseconds(/** @type {Range} */ (parsed));
    // Whole seconds are cheaper to count.
    const up = (/** @type {bigint} */ time) => ((time + second - 1n) / second) * second;
    const isRounded = exact.moves && exact.to - exact.from > 60n * second;
    return isRounded ? { ...exact, from: up(exact.from), to: up(exact.to) } : exact;
}

/** The range of the result, also when time has gone on. */
export function shownRange() {
    const { from, to } = inMilliseconds(current.state.shown ?? range());
    return { from, to };
}

/** @param {string} direction "earlier", "later" or "wider" */
export function moved(direction) {
    const { from, to } = range();
    const length = to - from;
    if (direction === "wider") return { from: from - length, to: to + length };
    const by = direction === "earlier" ? -length : length;
    return { from: from + by, to: to + by };
}

/** What the browser remembers between visits, if it can. */
export const kept = {
    /** @type {(name: string, otherwise: unknown) => any} */
    get(name, otherwise) {
        try {
            return JSON.parse(localStorage.getItem(`sigyn-${name}`) ?? "null") ?? otherwise;
        } catch {
            return otherwise;
        }
    },
    /** @type {(name: string, value: unknown) => void} */
    set(name, value) {
        try {
            localStorage.setItem(`sigyn-${name}`, JSON.stringify(value));
        } catch {
            /* full, or forbidden */
        }
    },
};

/** @type {Record<string, string>} */
export const themes = { system: "", light: "light", dark: "dark" };
export const applyTheme = () => {
    document.documentElement.style.colorScheme = themes[kept.get("theme", "system")] ?? "";
};
