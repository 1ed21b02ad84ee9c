// Style sheets that the first view does not need.
import {el} from "./dom.js";

/**
 * Resolves when the sheet applies, or has failed to load: a view without its styles is better than none.
 * @param {string} name its path below the page's folder
 * @returns {Promise<unknown>}
 */
export const loadStyles = (name) => new Promise((done) => document.head.append(el("link", {rel: "stylesheet", href: `ui/${name}`, onload: done, onerror: done})));
