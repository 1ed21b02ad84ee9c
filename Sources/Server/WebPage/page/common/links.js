// Links to other pages of the UI.
import { el } from "./dom.js";
import { readState } from "./routes.js";
import { address, linkTo, moved } from "./state.js";

/** Whether the address of this page is of no use on another machine. */
export const isLocal = /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname);

/** @type {(text: string, page: string, section?: string) => HTMLElement} */
export const pageLink = (text, page, section = "") =>
    el("a", { href: linkTo(page, { section }) }, text);

/**
 * Opens in a new tab, so that a form or a new token stays.
 * @type {(text: string, path: string) => HTMLElement} `path` is below docs/, without ".md"
 */
export const manualLink = (text, path) =>
    el("a", { href: linkTo("manual", { section: path }), target: "_blank" }, text);

/** @type {(name: "order" | "split", value?: string) => string} the default if a link would ignore it */
export const searchSetting = (name, value = "") =>
    readState("search", new URLSearchParams({ [name]: value }))[name];

/** What to do about a result without data. */
export const noDataAdvice = () => [
    "No data. Try ",
    el("a", { href: address(moved("wider")) }, "a longer range"),
    " or fewer filters, or ",
    pageLink("send logs", "send"),
    ".",
];
