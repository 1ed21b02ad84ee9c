// Links to other pages of the UI. They keep the tenant, and nothing else of the current view.
import { el } from "./dom.js";
import { view } from "./state.js";

/** @param {Record<string, string>} parts empty values are left out */
export function linkTo(parts) {
    const given = Object.entries({ org: view.tenant, ...parts }).filter(([, value]) => value);
    return `#${new URLSearchParams(given)}`.replaceAll("%2F", "/");
}

/** @type {(text: string, page: string, section?: string) => HTMLElement} */
export const pageLink = (text, page, section = "") =>
    el("a", { href: linkTo({ page, section }) }, text);

/**
 * Opens in a new tab, so that a form or a new token stays.
 * @type {(text: string, path: string) => HTMLElement} `path` is below docs/, without ".md"
 */
export const manualLink = (text, path) =>
    el("a", { href: linkTo({ page: "manual", section: path }), target: "_blank" }, text);
