// Text of strangers, made fit for eyes: colours of terminals become classes, what is invisible is shown, nothing is ever markup.
import {el} from "./dom.js";

/// Longer lines end here until they are opened.
export const lineMax = 2000;

/** @type {(text: string, length: number) => string} keeps both ends, since a traceback ends with its exception */
export const shortened = (text, length) => (text.length > length ? `${text.slice(0, length / 2)}…${text.slice(-length / 2)}` : text);

// Control characters but tab, marks that turn the direction of text, invisible ones, halves of pairs.
const strange = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u00ad\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;
const isStrange = new RegExp(strange.source);
// ESC [ … letter, ESC ] … BEL or ESC \, and other short sequences.
const escapes = /\u001b(?:\[([0-9;:]*)[ -/]*([@-~])|\][^\u0007\u001b]*(?:\u0007|\u001b\\)?|[ -/]*[0-~])/g;

const nameOf = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/// Appends `text` to an element; invisible characters as \\u202e, and line feeds as a sign unless they may break the line.
export function appendText(parent, text, breaks = false) {
    if (!isStrange.test(text)) return void parent.append(text);
    let from = 0;
    for (const match of text.matchAll(strange)) {
        if (breaks && match[0] === "\n") continue;
        if (match.index > from) parent.append(text.slice(from, match.index));
        parent.append(el("span", {class: "odd"}, match[0] === "\n" ? "⏎" : nameOf(match[0])));
        from = match.index + 1;
    }
    if (from < text.length) parent.append(text.slice(from));
}

/**
 * An element with text from a log, whose invisible characters are shown.
 * @type {(name: string, properties: object, text: string) => HTMLElement}
 */
export function quoted(name, properties, text) {
    const element = el(name, properties);
    appendText(element, text);
    return element;
}

/// A line as its author's terminal would have coloured it.
export function appendLine(parent, text, breaks = false) {
    if (!text.includes("\u001b")) return appendText(parent, text, breaks);
    let from = 0, classes = new Set();
    const flush = (to) => {
        if (to <= from) return;
        const target = classes.size ? parent.appendChild(el("span", {class: [...classes].join(" ")})) : parent;
        appendText(target, text.slice(from, to), breaks);
    };
    for (const match of text.matchAll(escapes)) {
        flush(match.index);
        from = match.index + match[0].length;
        if (match[2] === "m") classes = colours(classes, match[1]);
    }
    flush(text.length);
}

/// What a sequence of colour codes makes of the classes before it.
function colours(before, codes) {
    const classes = new Set(before);
    const drop = (...prefixes) => { for (const name of classes) if (prefixes.some((prefix) => name.startsWith(prefix))) classes.delete(name); };
    const list = (codes || "0").split(/[;:]/).map(Number);
    for (let i = 0; i < list.length; i++) {
        const code = list[i];
        if (code === 0) classes.clear();
        else if (code === 1) classes.add("a-bold");
        else if (code === 3) classes.add("a-italic");
        else if (code === 4) classes.add("a-under");
        else if (code === 22) drop("a-bold");
        else if (code === 23) drop("a-italic");
        else if (code === 24) drop("a-under");
        else if (code === 39) drop("a-fg");
        else if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) { drop("a-fg"); classes.add(`a-fg${code % 10}`); }
        // 256 and true colours would need styles made of the text; their arguments are passed over.
        else if (code === 38 || code === 48) i += list[i + 1] === 5 ? 2 : 4;
    }
    return classes;
}

/// The line without its colours, as the eye reads it.
export const bare = (text) => (text.includes("\u001b") ? text.replace(escapes, "") : text);

const levels = new Map([
    ["fatal", "critical"], ["critical", "critical"], ["crit", "critical"], ["emerg", "critical"], ["emergency", "critical"], ["alert", "critical"],
    ["panic", "critical"], ["error", "error"], ["err", "error"], ["eror", "error"], ["warn", "warn"], ["warning", "warn"], ["wrn", "warn"],
    ["info", "info"], ["inf", "info"], ["information", "info"], ["informational", "info"], ["notice", "info"], ["debug", "debug"], ["dbg", "debug"],
    ["severe", "error"], ["trace", "trace"], ["trc", "trace"],
]);
/// The least grave first, as bars are stacked.
export const levelOrder = ["unknown", "trace", "debug", "info", "warn", "error", "critical"];
/// One of `levelOrder`, whatever the program called it.
export const levelClass = (name) => levels.get(String(name ?? "").toLowerCase()) ?? "unknown";

const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
export function bytes(count) {
    let unit = 0;
    while (count >= 1024 && unit < units.length - 1) { count /= 1024; unit++; }
    return `${unit && count < 100 ? Number(count.toPrecision(3)) : Math.round(count)} ${units[unit]}`;
}

const grouped = new Intl.NumberFormat("en-US", {maximumFractionDigits: 2});
const small = new Intl.NumberFormat("en-US", {maximumSignificantDigits: 3});
const compact = new Intl.NumberFormat("en-US", {notation: "compact", maximumSignificantDigits: 3});
/// 17,992; 0.00125: small numbers keep three digits that say something.
export const number = (value) => (typeof value !== "bigint" && !Number.isFinite(value) ? String(value) : (value < 1 && value > -1 ? small : grouped).format(value));
/// 17,992 as 18K, for narrow places.
export const short = (value) => (Number.isFinite(value) ? (Math.abs(value) >= 10000 ? compact.format(value) : number(value)) : String(value));
export const percent = (share) => `${share >= 0.0995 ? Math.round(share * 100) : Number((share * 100).toPrecision(2))}%`;
export const plural = (count, word) => `${number(count)} ${word}${count === 1 ? "" : "s"}`;
