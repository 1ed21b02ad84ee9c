// Guesses what an unfinished text is, for colors, completions and the layout of a form. What runs
// is decided by the server.
import { tokens } from "../logql/query.js";

const aggregation =
    /^(sum|avg|min|max|count|std\w+|sort\w*|\w*(top|bottom)k|vector|\w*rate\w*|\w+_\w+)$/;

/** @param {string} text returns its words and signs */
const codeOf = (text) => tokens(text).filter(({ kind }) => kind !== "space");

/** @param {string} text whether it begins with a function of LogQL */
export function looksLikeMetric(text) {
    const [name, next] = codeOf(text).filter((_, at, all) =>
        all.slice(0, at + 1).some((token) => token.text !== "("),
    );
    return (
        aggregation.test(name?.text ?? "") &&
        /^(\(|by|without)$/.test(next?.text ?? "") &&
        text.includes("(")
    );
}

/** @param {string} text */
export const looksLikeLogQL = (text) => /^\s*\{(?!\s*["$(])/.test(text) || looksLikeMetric(text);

/** @type {(text: string) => {lines: string, rest: string} | null} the text around `| stats` */
export function aroundStats(text) {
    const code = codeOf(text);
    const at = code.findIndex(
        (token, index) => token.text === "stats" && code[index - 1]?.text === "|",
    );
    if (at < 0) return null;
    const lines = text.slice(0, code[at - 1].start).trimEnd();
    return { lines, rest: text.slice(code[at].end).trimStart() };
}
