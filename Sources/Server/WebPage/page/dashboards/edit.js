// The menus and gestures that change a dashboard and its panels.
import { el, notice } from "../common/dom.js";
import { menuKeys, popUp } from "../common/popups.js";
import { askName, createBoard, editPanel } from "./dialogs.js";
import { widths } from "./panels.js";
import { deleteBoard, saveBoard } from "./stored.js";

/**
 * @typedef {import("./stored.js").Board} Board
 * @typedef {import("./stored.js").Panel} Panel
 * @typedef {import("./panels.js").Context} Context
 * @typedef {{text: string, action: () => unknown, confirm?: string, isChosen?: boolean}} Item
 *     `confirm` is its text after a first click
 */

const dragType = "application/x-sigyn-panel";

/** @type {(action: () => unknown, context: Context) => Promise<void>} */
async function attempt(action, { go }) {
    try {
        await action();
    } catch (thrown) {
        const { status, message } = /** @type {import("../common/api.js").Refusal} */ (thrown);
        notice(message, status === 409 ? () => go({}) : null, "Reload");
    }
}

/** @type {(label: string, id: string, items: (Item | false)[], context: Context) => HTMLElement} */
function menuButton(label, id, items, context) {
    function onclick() {
        const buttons = items.flatMap((item) => {
            if (!item) return [];
            const { text, action, confirm, isChosen } = item;
            const button = el("button", { type: "button", "aria-pressed": isChosen }, text);
            button.onclick = () => {
                if (confirm && button.textContent !== confirm) {
                    button.textContent = confirm;
                    return button.classList.add("danger");
                }
                panel.close();
                attempt(action, context);
            };
            return button;
        });
        const menu = el("div", { class: "menu", role: "group", "aria-label": label }, buttons);
        const panel = popUp(menuKeys(menu), opener, { align: "right" });
        buttons[0].focus();
    }
    const roles = { "aria-label": label, "aria-haspopup": "true", "aria-expanded": "false" };
    const properties = { type: "button", id, class: "quiet", title: label, onclick, ...roles };
    const opener = el("button", properties, "⋯");
    return opener;
}

/** @type {(board: Board, panels: Panel[], context: Context) => Promise<void>} */
async function store(board, panels, { go }) {
    await saveBoard({ ...board, panels });
    go({});
}

/** @type {(panels: Panel[], at: number, removed: number, ...added: Panel[]) => Panel[]} */
const spliced = (panels, at, removed, ...added) => [
    ...panels.slice(0, at),
    ...added,
    ...panels.slice(at + removed),
];

/** @type {(panels: Panel[], from: number, to: number) => Panel[]} */
const moved = (panels, from, to) => spliced(spliced(panels, from, 1), to, 0, panels[from]);

/** @type {(board: Board, context: Context) => void} */
export const addPanel = (board, context) =>
    editPanel(null, context, (panel) => store(board, [...board.panels, panel], context));

/** @type {(board: Board, index: number, context: Context) => HTMLElement} */
export function panelMenu(board, index, context) {
    const { panels } = board;
    const panel = panels[index];
    const save = (/** @type {Panel[]} */ changed) => store(board, changed, context);
    const replace = (/** @type {Panel} */ changed) => save(spliced(panels, index, 1, changed));
    const sizes = Object.entries(widths).map(([width, text]) => ({
        text,
        isChosen: width === panel.width,
        action: () => replace({ ...panel, width }),
    }));
    const items = [
        { text: "Edit", action: () => editPanel(panel, context, replace) },
        ...sizes,
        index > 0 && { text: "Move earlier", action: () => save(moved(panels, index, index - 1)) },
        index < panels.length - 1 && {
            text: "Move later",
            action: () => save(moved(panels, index, index + 1)),
        },
        { text: "Duplicate", action: () => save(spliced(panels, index, 0, panel)) },
        {
            text: "Remove",
            confirm: "Remove for everyone",
            action: () => save(spliced(panels, index, 1)),
        },
    ];
    return menuButton(`Options of ${panel.title}`, `panel-menu-${index}`, items, context);
}

/**
 * Lets the user drag a panel by its head to the place of another.
 * @type {(element: HTMLElement, board: Board, index: number, context: Context) => void}
 */
export function makeMovable(element, board, index, context) {
    const head = /** @type {HTMLElement} */ (element.firstElementChild);
    head.draggable = true;
    head.ondragstart = ({ dataTransfer }) => dataTransfer?.setData(dragType, `${index}`);
    element.ondragover = (event) => {
        if (!event.dataTransfer?.types.includes(dragType)) return;
        event.preventDefault();
        element.classList.add("target");
    };
    element.ondragleave = () => element.classList.remove("target");
    element.ondrop = (event) => {
        event.preventDefault();
        element.classList.remove("target");
        const from = Number(event.dataTransfer?.getData(dragType));
        if (from === index || !board.panels[from]) return;
        attempt(() => store(board, moved(board.panels, from, index), context), context);
    };
}

/** @param {Board} board */
export const copyBoard = ({ name, panels }) =>
    createBoard("Copy dashboard", `${name} (copy)`, panels);

/** @type {(board: Board, context: Context, more: Item[]) => HTMLElement} */
export function boardMenu(board, context, more) {
    const rename = () =>
        askName("Rename dashboard", board.name, (name) =>
            store({ ...board, name }, board.panels, context),
        );
    const remove = async () => {
        await deleteBoard(board);
        context.go({ dashboard: "", variables: {} });
    };
    const exportIt = async () => (await import("./grafana.js")).exportBoard(board, context);
    const items = [
        ...more,
        { text: "Export for Grafana", action: exportIt },
        board.editable && { text: "Make a copy", action: () => copyBoard(board) },
        board.editable && { text: "Rename", action: rename },
        board.editable && { text: "Delete", confirm: "Delete for everyone", action: remove },
    ];
    return menuButton("Dashboard options", "board-menu", items, context);
}
