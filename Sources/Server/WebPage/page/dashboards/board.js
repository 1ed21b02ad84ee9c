// Shows a dashboard: its panels under one time range and one filter, also for a wall screen.
import { button, byId, el } from "../common/dom.js";
import { copyLink, linkTo, moved, rangeState, states } from "../common/state.js";
import { addPanel, boardMenu, copyBoard, makeMovable, panelMenu } from "./edit.js";
import { fillPanel, widthOf } from "./panels.js";
import { orderOf } from "./resolve.js";
import { authorsOf, hasBoards } from "./stored.js";

/**
 * @typedef {import("./stored.js").Board} Board
 * @typedef {import("./panels.js").Context} Context
 */

const wallRefresh = "30s";
const concurrency = 3;

/** @type {(name: string) => string} */
export const variable = (name) => states.dashboards.variables[name]?.[0] ?? "";

/** @type {(name: string, value: string) => object} the change of state that sets a variable */
const setting = (name, value) => ({
    variables: { ...states.dashboards.variables, [name]: value ? [value] : [] },
});

/** @type {(board: Board, context: Context) => unknown[]} */
function wallHead(board, { filter, zone, go }) {
    const updated = `updated ${new Date().toLocaleTimeString([], { timeZone: zone })}`;
    const facts = [byId("range").textContent, filter, updated].filter(Boolean).join(" · ");
    const refresh = states.dashboards.refresh === wallRefresh ? "" : states.dashboards.refresh;
    const leave = () => go({ ...setting("wall", ""), refresh });
    return [
        el("h2", {}, board.name),
        el("span", {}, facts),
        button("Exit wall view", leave, { class: "quiet" }),
    ];
}

/** @type {(board: Board, context: Context) => unknown[]} */
function head(board, context) {
    const { go } = context;
    const filter = el("input", {
        id: "variable-filter",
        value: context.filter,
        placeholder: "Filter, such as status>=500",
        "aria-label": "Filter",
        spellcheck: "false",
        autocapitalize: "off",
        onchange: () => go(setting("filter", filter.value.trim())),
    });
    const views = [
        { text: "Zoom out", action: () => go(moved("wider")) },
        { text: "Wall view", action: () => go(setting("wall", "1")) },
    ];
    const list = el("a", { href: linkTo("dashboards", rangeState()) }, "Dashboards");
    const author = board.author && el("small", {}, authorsOf(board));
    return [
        el("div", { class: "board-name" }, list, el("h2", {}, board.name), author),
        filter,
        board.editable && button("Add panel", () => addPanel(board, context), { class: "strong" }),
        !board.editable && hasBoards() && button("Make a copy", () => copyBoard(board)),
        button("Copy link", () => copyLink()),
        boardMenu(board, context, views),
    ];
}

/** @type {(board: Board, context: Context) => unknown} */
function foot(board, context) {
    if (board.panels.length || board.note) return board.note;
    const add = board.editable && button("Add the first panel", () => addPanel(board, context));
    return ["This dashboard has no panels. Each panel is a search. ", add];
}

/**
 * @param {HTMLElement} box
 * @param {Board} board
 * @param {Context} context
 * @param {(share: number) => void} progress
 */
export async function showBoard(box, board, context, progress) {
    const focused = document.activeElement?.id;
    const isWall = Boolean(variable("wall"));
    if (isWall) states.dashboards.refresh ||= wallRefresh;
    // A refresh keeps the old values in sight until the new ones are there.
    const layout = JSON.stringify([board.id, board.panels, isWall]);
    if (box.dataset.layout !== layout) {
        box.dataset.layout = layout;
        const sections = board.panels.map((panel) =>
            el(
                "section",
                { class: "panel", "data-width": widthOf(panel) || "medium" },
                el("div", { class: "panel-head" }),
                el("div", {}),
            ),
        );
        box.replaceChildren(el("div", {}), el("div", { class: "panels" }, sections), el("p", {}));
    }
    const [top, panels, bottom] = Array.from(box.children);
    const kind = isWall ? "board-head wall" : "board-head";
    top.replaceWith(el("div", { class: kind }, (isWall ? wallHead : head)(board, context)));
    bottom.replaceWith(el("p", { class: "board-note" }, foot(board, context)));
    const texts = board.panels.map(({ query }) => query);
    const elements = /** @type {HTMLElement[]} */ (Array.from(panels.children));
    board.panels.forEach((panel, index) => {
        const columns = panel.columns?.split(",").filter(Boolean) ?? null;
        const onclick = () => context.show(texts[index], { order: orderOf(panel), columns });
        const title = `${panel.query}\nClick to open it.`;
        const name = el("h3", {}, el("button", { type: "button", title, onclick }, panel.title));
        const isEditable = board.editable && !isWall;
        const menu = isEditable ? panelMenu(board, index, context) : "";
        elements[index].children[0].replaceChildren(name, menu);
        if (isEditable) makeMovable(elements[index], board, index, context);
    });
    if (focused && document.activeElement === document.body) byId(focused)?.focus();
    const queue = [...board.panels.keys()];
    let done = 0;
    async function work() {
        for (let index = queue.shift(); index !== undefined; index = queue.shift()) {
            if (context.signal.aborted) return;
            const body = /** @type {HTMLElement} */ (elements[index].lastElementChild);
            texts[index] = await fillPanel(board.panels[index], body, context);
            progress(++done / elements.length);
        }
    }
    await Promise.all(Array.from({ length: concurrency }, work));
}
