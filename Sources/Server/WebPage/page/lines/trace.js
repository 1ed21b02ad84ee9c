// A stack trace, with the application's frames open and those of libraries folded.
import { el } from "../common/dom.js";
import { appendLine, plural } from "../common/text.js";

/**
 * @typedef {{kind: string, text: string, path?: string, line?: number, function?: string,
 *     place?: string, source?: string}} Part an exception, a frame, or other text
 */

/** Of a longer run of the application's frames, as in a recursion, only the ends are open. */
const openFramesMax = 12;
/** Longer text between frames is folded. */
const openLinesMax = 4;
const openLengthMax = 320;
const foldedLengthMin = 120;
const libraryNamesMax = 3;
const libraryPaths = [
    /.*(?:(?:site|dist)-packages|node_modules|gems|vendor)[\\/](@[^\\/]+[\\/][^\\/]+|[\w-]+?(?=-\d|[^\w-]))/,
    /\/pkg\/mod\/[^@]*?([^/@]+)(?:\/v\d+)?@/,
    /^(?:(?:org|com|io|net)\/(?:apache\/)?)?(\w+)\/.*\.(?:java|kt|scala)$/,
    /[\\/](python)\d/i,
    /^(node):/,
];
/** Python's sentences between the exceptions of a chain. */
const chainLink = /^((?:During handling of the above|The above exception was the direct).*)/m;
/** Lines that only structure a printed trace. */
const filler =
    /^(Traceback \(most recent call last\):|\[stacktrace\]|Stack trace:|#\d+ \{main\}|"\}|--- End of .* ---)?$/;

/** @type {(name: string, properties: object, text: string) => HTMLElement} */
function textBox(name, properties, text) {
    const box = el(name, properties);
    appendLine(box, text, true);
    return box;
}

/** @param {Part} frame Python marks the failing expression in the line below the source */
function sourceLine({ text, source = "" }) {
    const [, printed = "", markers = ""] = text.split("\n");
    if (!/^ *[~^]+\s*$/.test(markers) || /[^ -~]/.test(printed)) return textBox("pre", {}, source);
    const start = markers.search(/\S/);
    const end = markers.trimEnd().length;
    const marked = el("mark", {}, printed.slice(start, end));
    return el("pre", {}, printed.slice(0, start).trimStart(), marked, printed.slice(end));
}

/** @type {(frame: Part, culprit?: string) => HTMLElement} */
function applicationFrame(frame, culprit) {
    const place = frame.place || frame.text.trim();
    const hasFunction = Boolean(frame.function) && frame.function !== place;
    return el(
        "div",
        { class: place === culprit ? "frame culprit" : "frame" },
        textBox("b", { title: frame.path }, place),
        hasFunction && textBox("span", {}, ` in ${frame.function}`),
        frame.source && sourceLine(frame),
    );
}

/** @type {(summary: string, text: string, open?: boolean) => HTMLElement} */
const fold = (summary, text, open = false) =>
    el("details", { open }, textBox("summary", {}, summary), textBox("pre", {}, text));

/** @param {Part[]} parts */
const printed = (parts) => parts.map(({ text }) => text).join("\n");

/** @type {(frames: Part[], isOpen: boolean) => HTMLElement} */
function libraryFrames(frames, isOpen) {
    const found = frames.map(({ path = "" }) =>
        libraryPaths.map((pattern) => pattern.exec(path.slice(-300))?.[1]).find(Boolean),
    );
    const names = [...new Set(found.filter(Boolean))];
    if (names.length > libraryNamesMax) names.splice(libraryNamesMax, names.length, "…");
    const count = plural(frames.length, "library frame");
    return fold(names.length ? `${count}: ${names.join(", ")}` : count, printed(frames), isOpen);
}

/** @type {(frames: Part[], culprit?: string) => HTMLElement[]} */
function applicationFrames(frames, culprit) {
    const open = (/** @type {Part} */ frame) => applicationFrame(frame, culprit);
    if (frames.length <= openFramesMax) return frames.map(open);
    const end = openFramesMax / 3;
    const middle = frames.slice(end, -end);
    return [
        ...frames.slice(0, end).map(open),
        fold(plural(middle.length, "more frame"), printed(middle)),
        ...frames.slice(-end).map(open),
    ];
}

/** @type {(text: string, kind: string) => HTMLElement | null} an exception, or other text */
function prose(text, kind) {
    const lines = text.split(/\r?\n/).filter((line) => !filler.test(line.trim()));
    if (!lines.length) return null;
    const properties = { class: chainLink.test(text) ? "chain" : kind };
    const whole = lines.join("\n");
    const start = lines.slice(0, openLinesMax).join("\n").slice(0, openLengthMax);
    if (whole.length - start.length < foldedLengthMin) return textBox("pre", properties, whole);
    const box = textBox("pre", properties, `${start}… `);
    const onclick = () => box.replaceWith(textBox("pre", properties, whole));
    box.append(el("button", { type: "button", class: "small", onclick }, "Show all"));
    return box;
}

/**
 * @param {{reading?: {trace?: Part[], place?: string}}} entry
 * @returns {HTMLElement | null} null if the entry has no frames
 */
export function traceView({ reading }) {
    if (!reading?.trace?.length) return null;
    /** @type {Part[][]} neighbors of one kind */
    const runs = [];
    for (const part of reading.trace.filter(({ text }) => !filler.test(text.trim()))) {
        const run = runs.at(-1);
        if (run?.[0].kind === part.kind && part.kind !== "exception") run.push(part);
        else runs.push([part]);
    }
    const hasApplication = runs.some(([{ kind }]) => kind === "application");
    const content = runs.map((run) => {
        if (run[0].kind === "application") return applicationFrames(run, reading.place);
        if (run[0].kind !== "library")
            return printed(run)
                .split(chainLink)
                .map((text) => prose(text, run[0].kind));
        return libraryFrames(run, !hasApplication && run.length <= openFramesMax / 2);
    });
    return el("div", { class: "stack" }, content);
}
