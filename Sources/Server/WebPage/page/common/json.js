// Reads JSON as it stands: numbers keep all their digits, names their order, and none of them is a property of anything.

const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const string = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y;
const literal = /true|false|null/y;
const blank = /[ \t\n\r]*/y;
const depthMax = 500;

/// `{kind: "object", pairs: [[name, value]]}`, `{kind: "array", items}`, or `{kind: "string" | "number" | "literal", text}`; null for what is no JSON.
export function readJSON(text) {
    let at = 0;
    const take = (pattern) => {
        pattern.lastIndex = at;
        const found = pattern.exec(text);
        if (found) at = pattern.lastIndex;
        return found?.[0];
    };
    const sign = (character) => {
        take(blank);
        if (text[at] !== character) return false;
        at++;
        return true;
    };
    const many = (end, one) => {
        const list = [];
        if (sign(end)) return list;
        do { const next = one(); if (!next) return null; list.push(next); } while (sign(","));
        return sign(end) ? list : null;
    };
    const value = (depth) => {
        if (depth > depthMax) return null;
        if (sign("{")) {
            const pairs = many("}", () => {
                take(blank);
                const name = take(string);
                const inner = name !== undefined && sign(":") ? value(depth + 1) : null;
                return inner && [JSON.parse(name), inner];
            });
            return pairs && {kind: "object", pairs};
        }
        if (sign("[")) {
            const items = many("]", () => value(depth + 1));
            return items && {kind: "array", items};
        }
        const quoted = take(string);
        if (quoted !== undefined) return {kind: "string", text: JSON.parse(quoted)};
        const digits = take(number);
        if (digits) return {kind: "number", text: digits};
        const word = take(literal);
        return word ? {kind: "literal", text: word} : null;
    };
    const all = value(0);
    take(blank);
    return all && at === text.length ? all : null;
}

/// The JSON object that the line is; null for any other line.
export const readObject = (text) => (text.length <= 1 << 20 && /^\s*\{/.test(text) ? readJSON(text) : null);

/// The object inside Docker's JSON wrapper; null if there is none.
export function readWrapped(object) {
    const log = object?.pairs.find(([name, {kind}]) => name === "log" && kind === "string");
    return log ? readObject(log[1].text.trimEnd()) : null;
}
