// Converts the addresses of earlier releases. Bookmarks and sent notifications still have them.
import { phrase } from "../logql/plain.js";

const pagesWithSections = ["admin", "send", "manual"];
const otherPages = ["errors", "alerts", "usage"];
/** The dashboards that the pages of services have replaced. */
const replacedBoards = ["logs", "errors", "requests"];

/** @param {URLSearchParams} parts */
function pathOf(parts) {
    const [page, section, dashboard] = ["page", "section", "dashboard"].map(
        (name) => parts.get(name) ?? "",
    );
    if (otherPages.includes(page)) return page;
    if (pagesWithSections.includes(page))
        return /^\w[\w/:-]*$/.test(section) ? `${page}/${section}` : page;
    if (dashboard === "first") return "dashboards";
    return /^\w+$/.test(dashboard) ? `dashboards/${dashboard}` : "search";
}

/**
 * Up to 0.6.0, an address such as `#q=timeout&page=alerts` had no path, and held the state of all
 * pages at once. The parameters have kept their names, and a route ignores those of other pages.
 * @param {string} hash
 */
function withPath(hash) {
    const parts = new URLSearchParams(hash.slice(1));
    const path = pathOf(parts);
    // `trace=ID FIELD` took the place of the query.
    const id = /^(\S+)( [A-Za-z_]\w*)?$/.exec(parts.get("trace") ?? "")?.[1];
    parts.set("trace", id ?? "");
    if (id) parts.set("q", id);
    // The Errors page ignored the search.
    if (path === "errors") parts.delete("q");
    if (!parts.has("t")) parts.set("t", "1h");
    return `#/${path}?${parts}`;
}

/** @type {(name: string, values: string[]) => string} */
function anyOf(name, values) {
    const terms = values.filter(Boolean).map((value) => `${name}==${phrase(value)}`);
    return terms.length > 1 ? `(${terms.join(" OR ")})` : terms.join("");
}

/** @param {URLSearchParams} parts returns the variables of a shipped dashboard as terms */
function takeVariables(parts) {
    const [path, search, level] = ["path", "search", "level"].map((variable) =>
        parts.get(`var-${variable}`),
    );
    const terms = [
        ...["service", "lb", "distribution"].map((label) =>
            anyOf(label, parts.getAll(`var-${label}`)),
        ),
        path && `path=~${phrase(path)}`,
        level && `detected_level=~${phrase(level)}`,
        search && phrase(search),
        // Commas could separate conditions.
        ...parts
            .getAll("var-filters")
            .map((text) => text.replace(/("[^"]*")|,\s*/g, (_, quoted) => quoted ?? " ")),
        parts.get("var-filter"),
    ];
    for (const key of [...parts.keys()]) if (/^var-(?!wall$|name$)/.test(key)) parts.delete(key);
    return terms.filter(Boolean).join(" ");
}

/** @type {(board: string, parts: URLSearchParams) => string} returns the path, and changes the parts */
function boardPath(board, parts) {
    const services = parts.getAll("var-service");
    const isFiltered = ["search", "filters", "level"].some((name) => parts.get(`var-${name}`));
    const terms = takeVariables(parts);
    if (!replacedBoards.includes(board)) {
        if (terms) parts.set("var-filter", terms);
        return `dashboards/${board}`;
    }
    if (!parts.has("t")) parts.set("t", "1h");
    if (!isFiltered)
        return services.length === 1 ? `services/${encodeURIComponent(services[0])}` : "services";
    parts.set("q", terms);
    return board === "errors" ? "errors" : "search";
}

/** @param {string} hash */
export function converted(hash) {
    const [, path, query] =
        /^#\/([^?]*)\??(.*)/s.exec(hash.startsWith("#/") ? hash : withPath(hash)) ?? [];
    const parts = new URLSearchParams(query);
    const board = /^dashboards\/([a-z]+)$/.exec(path)?.[1];
    if (board) return `#/${boardPath(board, parts)}?${parts}`;
    // The Search page had the inbox as a tab.
    const isInbox = path === "search" && parts.get("view") === "errors";
    if (isInbox && !parts.has("t")) parts.set("t", "1h");
    return `#/${isInbox ? "errors" : path}?${parts}`;
}
