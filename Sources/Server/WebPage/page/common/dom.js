// Elements without markup: every text becomes a text node, so nothing that a log line says can be more than text.

/// An element: el("button", {class: "quiet", onclick: run}, "Run"). Properties that are functions listen, false and null are left out.
export function el(name, properties, ...children) {
    const element = document.createElement(name);
    for (const [key, value] of Object.entries(properties ?? {})) {
        if (typeof value === "function") element.addEventListener(key.slice(2), value);
        else if (key.startsWith("aria-") && value != null) element.setAttribute(key, value);
        else if (value !== false && value != null) element.setAttribute(key, value === true ? "" : value);
    }
    element.append(...children.flat(Infinity).filter((child) => child != null && child !== false));
    return element;
}

/** The attributes of an input whose text the browser must not correct. */
export const verbatim = {autocomplete: "off", autocapitalize: "off", spellcheck: "false"};

/** @type {(content: unknown, onclick: (event: Event) => unknown, properties?: object) => HTMLButtonElement} */
export const button = (content, onclick, properties) => el("button", {type: "button", onclick, ...properties}, content);

/** @type {(choices: Iterable<string[]>, selected?: string, properties?: object) => HTMLSelectElement} a choice is a value and its text */
export const dropDown = (choices, selected, properties) =>
    el("select", properties, [...choices].map(([value, text]) => el("option", {value, selected: value === selected}, text)));

/** @type {(titles: string[]) => HTMLElement} a column without a title holds buttons */
export const tableHead = (titles) => el("thead", {}, el("tr", {}, titles.map((title) => (title ? el("th", {scope: "col"}, title) : el("td", {})))));

export function svg(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
    element.append(...children);
    return element;
}

/** @param {string} text in which backticks enclose code */
export const withCode = (text) =>
    text.split("`").map((part, index) => (index % 2 ? el("code", {}, part) : part));

export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * Shows a message above the result, or with no text removes it.
 * @type {(text: string, action?: (() => void) | null, label?: string, isCalm?: boolean) => void} `isCalm`: progress, not an error
 */
export const notice = (text, action, label, isCalm = false) => {
    const box = byId("notice");
    box.classList.toggle("calm", isCalm);
    box.hidden = !text;
    box.replaceChildren(...(text ? [el("span", {}, text)] : []), ...(action ? [el("button", {type: "button", class: "small", onclick: action}, label)] : []));
};

const laterSheets = ["dashboards/dashboard", "fields/patterns", "lines/trace", "shell/menu", "stats/stats", "later"];
let laterStyles;
/**
 * Loads a module on demand, with the styles that the first view does not need. The module must not await at its top level:
 * WebKit would let a second import use it too early.
 * @template T
 * @param {() => Promise<T>} load
 * @returns {Promise<T | undefined>} undefined when the server is gone
 */
export async function later(load) {
    laterStyles ??= Promise.all(laterSheets.map((name) => new Promise((onload, onerror) => document.head.append(el("link", {rel: "stylesheet", href: `ui/${name}.css`, onload, onerror})))))
        .catch(() => { laterStyles = null; });
    const [module] = await Promise.all([load().catch(() => void notice("The server does not respond.")), laterStyles]);
    return module;
}

/** @param {string} view "lines", or the element that takes their place */
export function showView(view) {
    document.body.dataset.view = view;
    for (const id of ["chart", "patterns", "dashboard", "usage", "page"]) byId(id).hidden = id !== view;
}

/// Shows a card in place of the lines, or with nothing the lines again.
export function card(title, ...children) {
    document.body.classList.remove("bare");
    const box = byId("state");
    box.hidden = !title;
    document.body.classList.toggle("carded", Boolean(title));
    byId("scroller").hidden = Boolean(title);
    if (!title) return void box.replaceChildren();
    const made = el("div", {class: "card"}, el("h2", {}, title), children);
    box.replaceChildren(made);
    return made;
}

let said = 0, sayLater;
/// For screen readers, in the one status line; what follows quickly is said once, after five seconds.
export function say(text) {
    clearTimeout(sayLater);
    const now = () => { said = Date.now(); byId("status").textContent = text; };
    const wait = said + 5000 - Date.now();
    if (wait <= 0) now(); else sayLater = setTimeout(now, wait);
}

let toastTimer;
/// A short word about what was done, for eyes and screen readers.
export function toast(text) {
    const box = byId("toast");
    box.textContent = text;
    box.hidden = false;
    clearTimeout(toastTimer);
    toastTimer = setTimeout(() => { box.hidden = true; }, 2500);
}

export async function copy(text, what = "Copied") {
    try {
        await navigator.clipboard.writeText(text);
    } catch {
        // Without TLS browsers lend the clipboard to a selection only.
        const box = el("textarea", {class: "away", "aria-hidden": "true"});
        box.value = text;
        (document.querySelector("dialog[open]") ?? document.body).append(box);
        const before = document.activeElement;
        box.select();
        document.execCommand("copy");
        box.remove();
        before?.focus();
    }
    toast(what);
}
