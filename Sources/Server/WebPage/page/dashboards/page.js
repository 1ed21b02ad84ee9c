// The list of dashboards, or the one that the address names.
import { byId, el, notice } from "../common/dom.js";
import { linkTo, rangeState, scope, shownRange, update } from "../common/state.js";
import { plural } from "../common/text.js";
import { showBoard, variable } from "./board.js";
import { createBoard } from "./dialogs.js";
import { shippedBoards } from "./shipped.js";
import { authorsOf, hasBoards, listBoards } from "./stored.js";

/** @typedef {import("./stored.js").Board} Board */

const titlesNamed = 4;

/** @param {Board & {hasData?: boolean}} board */
function item({ id, name, description, panels, author, createdBy, hasData = true }) {
    const href = linkTo("dashboards", { dashboard: id, ...rangeState() });
    const titles = panels.slice(0, titlesNamed).map(({ title }) => title);
    const size = hasData ? plural(panels.length, "panel") : "no data in this range";
    return el(
        "li",
        {},
        el("a", { id: `board-${id}`, href }, name),
        el("p", {}, description ?? titles.join(", ")),
        el("small", {}, size, author && ` · ${authorsOf({ author, createdBy })}`),
    );
}

/** @type {(own: Board[], shipped: Board[]) => HTMLElement} */
function list(own, shipped) {
    const onclick = () => createBoard("New dashboard", "", []);
    const create = el("button", { type: "button", class: "strong", onclick }, "New dashboard");
    const services = el("a", { href: linkTo("services") }, "Services");
    const advice = [
        "Your team has no dashboard yet. ",
        services,
        " already shows the traffic, failures and latency of each service.",
    ];
    return el(
        "div",
        { class: "board-list" },
        el("div", {}, el("h2", {}, "Dashboards"), hasBoards() && create),
        own.length ? el("ul", {}, own.map(item)) : el("p", {}, advice),
        el("h3", {}, "Included with Sigyn"),
        el("ul", {}, shipped.map(item)),
    );
}

/** @param {import("../app.js").Context} context */
export async function showPage({ box, state, signal, isRefresh, go, show, progress }) {
    const range = shownRange();
    const isShipped = /^[a-z]{1,20}$/.test(state.dashboard);
    const choice = { name: variable("name"), points: variable("points") };
    const [{ dashboards, warnings }, shipped] = await Promise.all([
        isShipped ? { dashboards: [], warnings: [] } : listBoards(signal),
        isShipped || !state.dashboard ? shippedBoards({ ...range, signal }, choice) : [],
    ]);
    const board = [...dashboards, ...shipped].find(({ id }) => id === state.dashboard);
    if (state.dashboard && !board) {
        const text = "This dashboard was deleted, or you may not read it.";
        await go({ dashboard: "" });
        return notice(text);
    }
    notice(warnings.join("\n"));
    if (!isRefresh) for (const body of box.querySelectorAll(".panel > div")) body.scrollTop = 0;
    // A zoom or an edit keeps its panel in sight.
    if (box.dataset.id !== state.dashboard) box.scrollTop = 0;
    box.dataset.id = state.dashboard;
    byId("result").classList.remove("stale");
    if (!board) {
        box.dataset.layout = "";
        return box.replaceChildren(list(dashboards, shipped));
    }
    document.title = `${board.name} · Sigyn`;
    const context = { ...range, zone: scope.zone, filter: variable("filter"), signal, go, show };
    await showBoard(box, board, context, progress);
    // The wall view has chosen a refresh.
    if (!signal.aborted) update("dashboards");
}
