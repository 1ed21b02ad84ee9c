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

export function svg(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
    element.append(...children);
    return element;
}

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

let laterStyles;
// WebKit resolves a second import of a module before its top-level `await` has ended.
const imports = {};
/** @type {(name: string) => Promise<any>} a module that loads on demand; undefined when the server is gone */
export async function later(name) {
    laterStyles ??= new Promise((onload, onerror) => document.head.append(el("link", {rel: "stylesheet", href: "ui/later.css", onload, onerror})))
        .catch(() => { laterStyles = null; });
    imports[name] ??= import(`../${name}.js`).catch(() => {
        delete imports[name];
        notice("The server does not respond.");
    });
    await laterStyles;
    return imports[name];
}

/** @param {string} view "lines", or the element that takes their place */
export function showView(view) {
    document.body.dataset.view = view;
    for (const id of ["chart", "patterns", "errors", "dashboard", "usage", "page"]) byId(id).hidden = id !== view;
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

/**
 * Puts a panel below what opened it, inside the window, and removes it on Escape or a click elsewhere.
 * @param {HTMLElement} panel
 * @param {HTMLElement} opener
 * @param {{align?: string, onclose?: () => void}} options
 */
export function popUp(panel, opener, {align = "left", onclose} = {}) {
    panel.setAttribute("popover", "auto");
    // In front of everything wherever it stands; near what opened it, screen readers find it.
    opener.closest("header, main").append(panel);
    const place = () => {
        const at = opener.getBoundingClientRect();
        const width = panel.offsetWidth;
        const left = align === "right" ? at.right - width : at.left;
        panel.style.left = `${Math.max(8, Math.min(left, innerWidth - width - 8))}px`;
        panel.style.top = `${at.bottom + 4}px`;
        panel.style.maxHeight = `${innerHeight - at.bottom - 16}px`;
    };
    panel.addEventListener("toggle", (event) => {
        opener.setAttribute("aria-expanded", event.newState === "open");
        if (event.newState === "open") return;
        const hadFocus = panel.contains(document.activeElement) || document.activeElement === document.body;
        panel.remove();
        onclose?.();
        if (hadFocus) opener.focus();
    });
    panel.showPopover();
    place();
    return {close: () => panel.isConnected && panel.hidePopover(), place};
}

/// Up and down, first and last among the buttons of a menu.
export function menuKeys(menu) {
    menu.addEventListener("keydown", (event) => {
        const items = [...menu.querySelectorAll("a, button:not([disabled])")];
        const at = items.indexOf(document.activeElement);
        const to = {ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1}[event.key];
        if (to === undefined) return;
        event.preventDefault();
        items[(to + items.length) % items.length]?.focus();
    });
    return menu;
}

/// A window over the page, closed with Escape, a click beside it, or its button.
export function dialog(title, children, onclose = () => {}) {
    const close = () => box.close();
    const box = el("dialog", {"aria-label": title, onclose: () => { box.remove(); onclose(); }, onclick: (event) => { if (event.target === box) close(); }},
        el("div", {class: "title"}, el("h2", {}, title), el("button", {type: "button", class: "quiet", "aria-label": "Close", title: "Close", onclick: close}, "×")), children);
    document.body.append(box);
    box.showModal();
    return box;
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
