// Converts the addresses of releases 0.1.0 to 0.6.0, such as `#q=timeout&page=alerts`. They had no
// path, and held the state of all pages at once. Bookmarks and sent notifications still have them.

const pagesWithSections = ["admin", "send", "manual"];
const otherPages = ["errors", "alerts", "usage"];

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
 * The parameters have kept their names, and a route ignores those of other pages.
 * @param {string} hash
 */
export function converted(hash) {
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
