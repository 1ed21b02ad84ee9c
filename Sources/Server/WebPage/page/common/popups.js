// Menus, panels and dialogs over the page.
import { button, el } from "./dom.js";

/**
 * Puts a panel below its opener, and removes it on Escape or a click elsewhere.
 * @param {HTMLElement} panel
 * @param {HTMLElement} opener
 * @param {{align?: string, onclose?: () => void}} options
 */
export function popUp(panel, opener, { align = "left", onclose } = {}) {
    panel.setAttribute("popover", "auto");
    // In front of everything wherever it stands; near what opened it, screen readers find it.
    opener.closest("header, main")?.append(panel);
    const place = () => {
        const at = opener.getBoundingClientRect();
        const width = panel.offsetWidth;
        const left = align === "right" ? at.right - width : at.left;
        panel.style.left = `${Math.max(8, Math.min(left, innerWidth - width - 8))}px`;
        panel.style.top = `${at.bottom + 4}px`;
        panel.style.maxHeight = `${innerHeight - at.bottom - 16}px`;
    };
    panel.addEventListener("toggle", (event) => {
        opener.setAttribute("aria-expanded", `${event.newState === "open"}`);
        if (event.newState === "open") return;
        const hadFocus =
            panel.contains(document.activeElement) || document.activeElement === document.body;
        panel.remove();
        onclose?.();
        if (hadFocus) opener.focus();
    });
    panel.showPopover();
    place();
    return { close: () => panel.isConnected && panel.hidePopover(), place };
}

/** @type {(menu: HTMLElement) => any} arrow keys, Home and End move among its items */
export function menuKeys(menu) {
    menu.addEventListener("keydown", (event) => {
        /** @type {any[]} */
        const items = [...menu.querySelectorAll("a, button:not([disabled])")];
        const at = items.indexOf(document.activeElement);
        const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1 }[
            event.key
        ];
        if (to === undefined) return;
        event.preventDefault();
        items[(to + items.length) % items.length]?.focus();
    });
    return menu;
}

/** @type {(title: string, children: any, onclose?: () => void) => any} a modal dialog */
export function dialog(title, children, onclose = () => {}) {
    const close = () => box.close();
    const cross = { class: "quiet", "aria-label": "Close", title: "Close" };
    const box = el(
        "dialog",
        {
            "aria-label": title,
            onclose: () => {
                box.remove();
                onclose();
            },
            onclick: (/** @type {Event} */ event) => {
                if (event.target === box) close();
            },
        },
        el("div", { class: "title" }, el("h2", {}, title), button("×", close, cross)),
        children,
    );
    document.body.append(box);
    box.showModal();
    return box;
}

/**
 * Returns the submit handler of a form. It disables the button meanwhile, and shows a failure.
 * @type {(submit: HTMLButtonElement, problem: HTMLElement, save: () => Promise<unknown>) =>
 *     (event: Event) => Promise<void>}
 */
export const submitting = (submit, problem, save) => async (event) => {
    event.preventDefault();
    submit.disabled = true;
    try {
        await save();
    } catch (error) {
        problem.textContent = /** @type {Error} */ (error).message;
    }
    submit.disabled = false;
};
