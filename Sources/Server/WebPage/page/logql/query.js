// LogQL's tokens, for colors and completion, and its literals. The server parses queries (plain.js).

const word = /[A-Za-z_][A-Za-z0-9_]*/y;
const space = /(?:\s|#[^\n]*)*/y;
const numeric = /[0-9][0-9a-zA-Z.]*/y;
const signs = ["|=", "|~", "|>", "!=", "!~", "!>", "=~", "==", ">=", "<=", "{", "}", "(", ")", "[", "]", ",", "=", "<", ">", "|", "+", "-", "*", "/", "%", "^"];

/// `{kind, start, end, text}`: kind is space, word, string, number or sign; "?" for what is none, such as a string without its end.
export function tokens(text) {
    const list = [];
    let at = 0;
    const match = (pattern) => {
        pattern.lastIndex = at;
        const found = pattern.exec(text)?.[0] ?? "";
        return found.length;
    };
    while (at < text.length) {
        let kind, length;
        if ((length = match(space))) kind = "space";
        else if ((length = match(word))) kind = "word";
        else if ((length = match(numeric))) kind = "number";
        else if (text[at] === '"' || text[at] === "`") {
            let end = at + 1;
            while (end < text.length && text[end] !== text[at]) end += text[at] === '"' && text[end] === "\\" ? 2 : 1;
            kind = end < text.length ? "string" : "?";
            length = Math.min(end + 1, text.length) - at;
        } else {
            const sign = signs.find((sign) => text.startsWith(sign, at));
            kind = sign ? "sign" : "?";
            length = sign?.length ?? 1;
        }
        list.push({kind, start: at, end: at + length, text: text.slice(at, at + length)});
        at += length;
    }
    return list;
}

/// The text that a string of LogQL stands for.
export function unquote(text) {
    if (text[0] === "`") return text.slice(1, -1);
    return text.slice(1, -1).replace(/\\(x[0-9a-f]{2}|u[0-9a-f]{4}|U[0-9a-f]{8}|[0-7]{3}|.)/gi, (_, code) => {
        const simple = {n: "\n", t: "\t", r: "\r", a: "\u0007", b: "\b", f: "\f", v: "\v"}[code];
        if (simple) return simple;
        if (/^[xuU]./.test(code)) return String.fromCodePoint(Math.min(parseInt(code.slice(1), 16), 0x10ffff));
        return /^[0-7]{3}$/.test(code) ? String.fromCharCode(parseInt(code, 8)) : code;
    });
}

/// A string of LogQL for any text; what an editor cannot show is written by its number.
export function quote(text) {
    return `"${text.replace(/[\\"]/g, "\\$&").replace(/\n/g, "\\n").replace(/\t/g, "\\t").replace(/\r/g, "\\r")
        .replace(/[\u0000-\u001f\u007f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`)}"`;
}

export const escapeRegex = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/// The selector for all streams, from the names of their labels.
export const everything = (names) => `{${["service_name", "job", "app"].find((name) => names.includes(name)) ?? names[0] ?? "service_name"}=~".+"}`;

/// A name as the parsers of the server make it of the keys of nested objects.
export const fieldName = (path) => path.join("_").replace(/[^A-Za-z0-9_]/g, "_").replace(/^(?=[0-9])/, "_");
