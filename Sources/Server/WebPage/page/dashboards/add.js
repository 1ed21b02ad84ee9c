// "Add to dashboard": puts the current search, table or chart on one of the team's dashboards.
import {el} from "../common/dom.js";
import {menuKeys, popUp} from "../common/popups.js";
import {loadClause} from "../stats/compose.js";
import {linkTo, rangeState, states} from "../common/state.js";
import {hasBoards, listBoards, saveBoard} from "./stored.js";
import {plural} from "../common/text.js";

const titleMax = 100;

/** @param {import("../logql/plain.js").Translation} search */
async function titleOf({text, kind}) {
    const clause = kind === "stats" && await loadClause(text).catch(() => null);
    if (!clause) return text || "All lines";
    const {lines, measures, groups} = clause;
    return `${lines && `${lines}: `}${measures.join(", ")}${groups.length ? ` by ${groups.join(", ")}` : ""}`;
}

/**
 * @param {HTMLElement} opener
 * @param {import("../logql/plain.js").Translation} search
 * @param {(hash: string) => void} navigate
 */
export async function openAdd(opener, search, navigate) {
    const {text} = search, suggested = await titleOf(search);
    const title = el("input", {value: suggested.replace(/\s+/g, " ").slice(0, titleMax), maxlength: titleMax, autocomplete: "off"});
    const name = el("input", {required: true, autocomplete: "off"});
    const list = el("div", {}), problem = el("p", {class: "wrong", role: "alert"});
    /** @param {Error} error */
    const fail = (error) => { problem.textContent = error.message; };

    /** @param {(board: import("./stored.js").Board) => boolean} isChosen */
    async function add(isChosen) {
        // Read again, so that the panels of others stay.
        const board = (await listBoards()).dashboards.find((each) => each.editable && isChosen(each)) ?? {name: name.value.trim(), panels: []};
        const {order, columns} = states.search;
        const own = {title: title.value.trim() || suggested, query: text, order, columns: columns?.join(",")};
        const {id} = await saveBoard({...board, panels: [...board.panels, own]});
        panel.close();
        navigate(linkTo("dashboards", {dashboard: id, ...rangeState()}));
    }

    /** @param {Event} event */
    const onsubmit = (event) => {
        event.preventDefault();
        add((board) => board.name === name.value.trim()).catch(fail);
    };
    const menu = menuKeys(el("div", {class: "menu queries", role: "group", "aria-label": "Add to dashboard"},
        el("form", {onsubmit: (/** @type {Event} */ event) => event.preventDefault()}, el("label", {}, "Panel title", title)), list,
        el("form", {onsubmit}, el("label", {}, "New dashboard", name), el("button", {class: "strong"}, "Create")), problem));
    menu.style.width = "380px";
    const panel = popUp(menu, opener, {align: "right"});
    if (!hasBoards()) return menu.replaceChildren(el("h2", {}, "A dashboard belongs to one tenant: select one."));
    const boards = (await listBoards().catch(fail))?.dashboards.filter(({editable}) => editable) ?? [];
    list.append(...boards.map(({id, name, panels}) =>
        el("button", {type: "button", onclick: () => add((board) => board.id === id).catch(fail)}, name, el("small", {}, plural(panels.length, "panel")))));
    if (!boards.length) name.value ||= "Our dashboard";
    (list.querySelector("button") ?? name).focus();
}
