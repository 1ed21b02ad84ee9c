// Draws the controls of the Search page from its state.
import { byId, el, showView } from "../common/dom.js";
import { current, kept, linkTo, rangeState, sortKey, states } from "../common/state.js";

/**
 * @typedef {object} PageState what the page shows, besides the parameters of its address
 * @property {import("../logql/plain.js").Translation} search the one that ran last
 * @property {string} typed the text of the query box
 * @property {string} view "lines", "patterns" or "chart"
 * @property {boolean} hasResult whether any result has arrived
 * @property {boolean} isCurrent false while the result may be that of another search
 * @property {boolean} hasHistogram
 * @property {boolean} hasRequests whether the lines have IDs of several requests
 * @property {boolean} showsLogQL
 */

const address = states.search;
export const tabs = ["lines", "patterns"];

function orderName() {
    const key = sortKey();
    if (key) return `${key.isDescending ? "Largest" : "Smallest"} ${key.name} first`;
    if (address.log?.sortField) return "Sorted by the query";
    return address.order === "oldest" ? "Oldest first" : "Newest first";
}

/** What the chips were drawn from. Drawing them again would take their focus. */
let drawnChips = "";

/** @type {(state: PageState, removePart: (index: number) => void) => void} */
function drawChips({ search, typed, showsLogQL }, removePart) {
    const { plain, warnings = [] } = search;
    // A log query needs its only matcher.
    const parts = plain || search.parts.length > 1 ? search.parts : [];
    const disabled = typed !== search.text;
    const chips = parts.map(({ label }, index) => {
        const remove = { type: "button", "aria-label": `Remove: ${label}`, title: "Remove" };
        const button = el("button", { ...remove, disabled, onclick: () => removePart(index) }, "×");
        return el("li", {}, el("span", { title: label }, label), button);
    });
    const key = JSON.stringify([parts, disabled]);
    if (key !== drawnChips) byId("parts").replaceChildren(...chips);
    drawnChips = key;
    byId("chips").hidden = !parts.length;
    byId("literal").textContent = warnings.join("\n");
    byId("literal").hidden = !warnings.length;
    byId("logql-open").hidden = !plain;
    byId("logql-open").ariaExpanded = `${showsLogQL}`;
    byId("logql").hidden = !plain || !parts.length || !showsLogQL;
    byId("logql-text").textContent = search.query;
}

/**
 * @param {PageState} state
 * @param {(index: number) => void} removePart runs the search without one of its parts
 */
export function draw(state, removePart) {
    const { search, view, hasResult, isCurrent, hasHistogram, hasRequests } = state;
    const isShown = current.page === "search";
    if (isShown) showView(view);
    drawChips(state, removePart);
    document.body.classList.toggle("live", isShown && address.live);
    byId("live").ariaPressed = address.live;
    for (const tab of tabs) byId(`tab-${tab}`).ariaPressed = `${view === tab}`;
    const errors = linkTo("errors", { text: search.text, ...rangeState() });
    byId("tab-errors").setAttribute("href", errors);
    byId("order").textContent = orderName();
    byId("bar").hidden = !hasResult;
    byId("over-time").hidden = !hasHistogram || !kept.get("bars", true);
    byId("requests").hidden = !hasRequests;
    for (const id of ["export", "pin", "alert", "requests"])
        byId(id).toggleAttribute("disabled", !isCurrent);
}
