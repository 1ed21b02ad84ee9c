// The dialogs that add and edit a receiver. They send only what the user has changed, so secrets
// and settings without a field are kept.
import { el } from "../common/dom.js";
import { advanced, checkbox, field, formDialog, input, select } from "./forms.js";
import { api, noticeWarnings } from "./parts.js";
import { kinds, pageMatchers } from "./receiver-kinds.js";

/**
 * @typedef {Record<string, any>} Settings by the keys of the receivers file
 * @typedef {{name: string, kind: string, settings: Settings, source?: string, address?: string,
 *     secrets?: string[], revision?: string, tested?: boolean, error?: string}} Entry
 * @typedef {import("./forms.js").Values} Values
 * @typedef {import("./parts.js").Context} Context
 * @typedef {import("./receiver-kinds.js").Setting} Setting
 * @typedef {{element: unknown, write: (values: Values, patch: Settings) => void}} Part
 */

/** @type {Setting} */
const tenants = { key: "tenants", label: "Tenants", type: "list", example: "All tenants" };

/** @type {Record<string, string>} */
const optionalSecrets = {
    basic_auth: "user name and password",
    bearer_token: "bearer token",
    body: "body",
    headers: "headers",
};

/** @type {Record<string, string>} */
export const routes = {
    all: "Every alert",
    pages: "Pages only",
    matching: "Alerts that match a selector",
    rest: "Alerts that no selector matches",
    both: "Matching alerts, and those that no selector matches",
};

/** @param {string} name */
export const pathOf = (name) => `admin/receivers/${encodeURIComponent(name)}`;

/** @param {Settings} settings */
export function routeOf(settings) {
    if (settings.default) return settings.matchers ? "both" : "rest";
    if (!settings.matchers) return "all";
    return settings.matchers === pageMatchers ? "pages" : "matching";
}

/** @param {unknown} value a text or a list */
export const textOf = (value) => [value ?? []].flat().join(", ");

/** @param {string} line */
function parseHeader(line) {
    const colon = line.indexOf(":");
    if (colon < 1) throw new Error("Invalid header: expected Name: value on each line.");
    return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
}

/** @type {(text: string, type: Setting["type"]) => unknown} null removes the setting */
function parse(text, type) {
    if (!text.trim()) return null;
    if (type === "list") return text.split(/[\s,]+/).filter(Boolean);
    if (type === "headers")
        return Object.fromEntries(
            text
                .trim()
                .split(/[\r\n]+/)
                .map(parseHeader),
        );
    return type ? text : text.trim();
}

/** @type {(setting: Setting, entry: Entry) => Part} */
function flagPart({ key, label, standard }, entry) {
    const before = entry.settings[key] ?? standard;
    return {
        element: checkbox(key, label, before),
        write(values, patch) {
            if (key in values !== before) patch[key] = key in values;
        },
    };
}

/** @type {(setting: Setting, entry: Entry) => Part} */
function textPart({ key, label, type, isRequired, example, hint }, entry) {
    const [outer, inner] = key.split(".");
    const isKept = entry.secrets?.includes(outer);
    const before = textOf(entry.settings[key]);
    const attributes = {
        required: Boolean(isRequired) && !isKept,
        placeholder: isKept ? "Saved. Leave empty to keep it." : example,
        ...(type === "password" && { type, autocomplete: "new-password" }),
    };
    const control =
        type === "template" || type === "headers"
            ? el("textarea", { name: key, rows: 3, spellcheck: "false", ...attributes })
            : input(key, { value: before, ...attributes });
    return {
        element: field(label, control, hint),
        write(values, patch) {
            if (values[key] === before) return;
            const value = parse(values[key], type);
            patch[outer] = inner ? { ...patch[outer], [inner]: value } : value;
        },
    };
}

/** @type {(key: string) => Part} */
const removalPart = (key) => ({
    element: checkbox(`remove-${key}`, `Remove the saved ${optionalSecrets[key]}`),
    write(values, patch) {
        if (values[`remove-${key}`]) patch[key] = null;
    },
});

/** @type {(settings: Settings) => Part} */
function routePart(settings) {
    const choice = select("route", Object.entries(routes), routeOf(settings));
    const before = textOf(settings.matchers);
    const selector = input("matchers", { value: before, placeholder: '{service_name="shop"}' });
    const selectorField = field("Selector", selector, "It is matched against the alert's labels.");
    const update = () => {
        selector.required = ["matching", "both"].includes(choice.value);
        selectorField.hidden = !selector.required;
    };
    choice.addEventListener("change", update);
    update();
    const hint = "A page is an alert with the severity page or critical.";
    return {
        element: [field("Gets", choice, hint), selectorField],
        write({ route, matchers }, patch) {
            if (route === routeOf(settings) && matchers === before) return;
            patch.default = ["rest", "both"].includes(route) || null;
            patch.matchers = route === "pages" ? pageMatchers : null;
            if (selector.required) patch.matchers = matchers.trim();
        },
    };
}

/** @type {(entry: Entry, context: Context) => Part} */
function editor(entry, { session }) {
    const kind = kinds[entry.kind];
    const partOf = (/** @type {Setting} */ setting) =>
        setting.type === "flag" ? flagPart(setting, entry) : textPart(setting, entry);
    const main = kind.main.map(partOf);
    if (!kind.gets) main.push(routePart(entry.settings));
    if (session.multiTenant && entry.kind !== "heartbeat") main.push(partOf(tenants));
    const removable = (entry.secrets ?? []).filter((key) => key in optionalSecrets);
    const more = [...kind.more.map(partOf), ...removable.map(removalPart)];
    const elements = (/** @type {Part[]} */ parts) => parts.map((part) => part.element);
    return {
        element: el("div", { class: "form" }, elements(main), advanced("More", elements(more))),
        write(values, patch) {
            for (const part of [...main, ...more]) part.write(values, patch);
        },
    };
}

/** @type {(kind: string, taken: string[]) => string} */
function freeName(kind, taken) {
    let name = kind;
    for (let number = 2; taken.includes(name); number += 1) name = `${kind}-${number}`;
    return name;
}

/** @type {(taken: string[], context: Context) => void} */
export function openAddDialog(taken, context) {
    const choices = Object.entries(kinds).map(([value, { title }]) => [value, title]);
    const kind = select("kind", choices);
    const name = input("name", { required: true });
    const box = el("div", {});
    const showKind = () => {
        const settings = kind.value === "pagerduty" ? { matchers: pageMatchers } : {};
        const part = editor({ name: "", kind: kind.value, settings }, context);
        // The default value applies only until the user types a name.
        name.defaultValue = freeName(kind.value, taken);
        box.replaceChildren(/** @type {HTMLElement} */ (part.element));
        return part;
    };
    let current = showKind();
    kind.addEventListener("change", () => {
        current = showKind();
    });
    formDialog("Add a receiver", [field("Kind", kind), field("Name", name), box], {
        submit: "Add receiver",
        async run(values) {
            const json = { kind: values.kind };
            current.write(values, json);
            const added = await api(pathOf(values.name.trim()), { json });
            await context.refresh();
            noticeWarnings(added);
        },
    });
}

/** @type {(entry: Entry, context: Context) => void} */
export function openEditDialog(entry, context) {
    const { element, write } = editor(entry, context);
    formDialog(`Edit ${entry.name}`, element, {
        submit: "Save",
        async run(values) {
            const json = { revision: entry.revision };
            write(values, json);
            const change = api(pathOf(entry.name), { method: "PUT", json });
            // After a conflict, the next edit needs the current revision.
            noticeWarnings(await change.finally(() => context.refresh()));
        },
    });
}
