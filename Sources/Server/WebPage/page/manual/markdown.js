// Makes elements of the Markdown that the manual uses. The page's policy forbids parsing HTML.
import { el } from "../common/dom.js";

/** @typedef {(content: unknown, target: string) => unknown} Link makes the element of a link */

const span = new RegExp(
    [
        "(?<ticks>`+)(?<code>.+?)(?<!`)\\k<ticks>(?!`)",
        "(?<image>!)?\\[(?<label>(?:`[^`]*`|[^\\]`])+)\\]\\((?<target>[^)\\s]+)\\)",
        "<(?<url>https?://[^>]+)>",
        "\\*\\*(?<strong>.+?)\\*\\*",
        "\\*(?<emphasis>[^\\s*`][^*`]*)\\*",
        "\\\\(?<escaped>[^\\w\\s])",
    ].join("|"),
    "gs",
);

/** @type {(parts: Record<string, string>, link: Link) => unknown} */
function spanOf({ code, image, label, target, url, strong, emphasis, escaped }, link) {
    if (code) return el("code", {}, code);
    if (label) return !image && link(inline(label, link), target);
    if (url) return link(url, url);
    return escaped ?? el(strong ? "strong" : "em", {}, inline(strong ?? emphasis, link));
}

/** @type {(text: string, link: Link) => unknown[]} */
function inline(text, link) {
    const parts = [];
    let end = 0;
    for (const match of text.matchAll(span)) {
        parts.push(text.slice(end, match.index), spanOf(match.groups ?? {}, link));
        end = match.index + match[0].length;
    }
    return [...parts, text.slice(end)];
}

/** @type {(match: string[], link: Link) => HTMLElement} its anchor is the same as on GitHub */
function heading([, marks, text], link) {
    const element = el(`h${marks.length + 1}`, {}, inline(text, link));
    const words = element.textContent.toLowerCase().replace(/[^\p{L}\w -]/gu, "");
    element.dataset.anchor = words.replaceAll(" ", "-");
    return element;
}

/** @type {(match: string[], link: Link) => HTMLElement} */
function table([text], link) {
    const [head, , ...body] = text.trim().split("\n");
    const rows = [head, ...body].map((line, index) => {
        const texts = line.split(/(?<!\\)\|/).slice(1, -1);
        const cells = texts.map((cell) =>
            el(
                index === 0 && cell.trim() ? "th" : "td",
                {},
                inline(cell.replaceAll("\\|", "|"), link),
            ),
        );
        return el("tr", {}, cells);
    });
    return el("div", { class: "wide", tabindex: "0" }, el("table", {}, rows));
}

/** @type {(match: string[], link: Link) => HTMLElement} */
function list([text], link) {
    const items = text.split(/^(?=\S)/m).map((item) => {
        const width = item.indexOf(" ") + 1;
        const content = item.slice(width).replace(new RegExp(`^ {1,${width}}`, "gm"), "");
        return el("li", {}, markdown(content, link));
    });
    const start = Number.parseInt(text, 10);
    return start ? el("ol", { start }, items) : el("ul", {}, items);
}

/** @type {[RegExp, (match: string[], link: Link) => unknown][]} the last matches any line */
const blocks = [
    [/^\s*\n|^<!--.*?-->/s, () => null],
    [/^(```+)[^\n]*\n(.*?)\n\1\n/s, (match) => el("pre", { tabindex: "0" }, match[2])],
    [/^(#{1,5}) (.*)\n/, heading],
    [/^(?:\|.*\n)+/, table],
    [/^(?:(?:-|\d+\.) .*\n(?:\n* .*\n)*)+/, list],
    [/^(?: {4}.*\n)+/, ([text]) => el("pre", { tabindex: "0" }, text.replace(/^ {4}/gm, ""))],
    [/^[^\n]*\n(?:(?!```|- |1\. |#+ ).+\n)*/, ([text], link) => el("p", {}, inline(text, link))],
];

/** @type {(text: string, link: Link) => unknown[]} */
export function markdown(text, link) {
    const elements = [];
    let rest = `${text}\n`;
    while (rest) {
        for (const [pattern, make] of blocks) {
            const match = pattern.exec(rest);
            if (!match) continue;
            elements.push(make(match, link));
            rest = rest.slice(match[0].length);
            break;
        }
    }
    return elements;
}
