// Saved queries and the query history, both kept in the browser.
import {byId, el, menuKeys, popUp} from "../common/dom.js";
import {kept, view} from "../common/state.js";

/** @typedef {{name: string, query: string, columns: string[] | null, split: string, order: string}} Saved */

/**
 * @param {string} current the text of the query box
 * @param {(query: string, changes?: object) => void} show
 */
export function openQueries(current, show) {
    const opener = byId("history"), menu = menuKeys(el("div", {class: "menu queries", role: "group", "aria-label": "Saved queries and history"}));
    const panel = popUp(menu, opener, {align: "right"});
    const name = el("input", {"aria-label": "Name for this query", placeholder: "Name for this query", required: true, autocomplete: "off"});
    /** @returns {Saved[]} */
    const saved = () => kept.get("saved", []);
    /** @param {Saved[]} all */
    const store = (all) => { kept.set("saved", all); fill(); name.focus(); };
    /** @param {Event} event */
    const onsubmit = (event) => {
        event.preventDefault();
        const entry = {name: name.value.trim(), query: current, columns: view.columns, split: view.split, order: view.order};
        name.value = "";
        store([...saved().filter((other) => other.name !== entry.name), entry].sort((a, b) => a.name.localeCompare(b.name)));
    };
    /** @type {(query: string, changes?: object, title?: string) => HTMLElement} */
    const item = (query, changes, title) => el("button", {type: "button", class: "query", onclick: () => { panel.close(); show(query, changes); }}, title && el("b", {}, title), query);
    const fill = () => {
        /** @type {string[]} */
        const history = kept.get("queries", []);
        menu.replaceChildren(el("h2", {}, "Saved queries", el("small", {}, "in this browser")),
            ...saved().map(({name, query, ...changes}) => el("div", {class: "saved"}, item(query, changes, name),
                el("button", {type: "button", "aria-label": `Remove ${name}`, title: "Remove", onclick: () => store(saved().filter((other) => other.name !== name))}, "×"))),
            current && el("form", {onsubmit}, name, el("button", {}, "Save")), el("hr", {}), el("h2", {}, "Query history"), ...history.map((query) => item(query)));
    };
    fill();
    menu.style.width = `${byId("editor").offsetWidth}px`;
    panel.place();
    (menu.querySelector("button.query") ?? name).focus();
}
