// What a user or token may do: as text, as fields of a form, and as the server takes it.
import { el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { advanced, checkbox, field, input, select } from "./forms.js";

/**
 * @typedef {{role?: string | null, rights?: string[], tenants?: string[], selectors?: string[],
 *     max_query_lookback?: string}} Grant
 */

const roles = [
    ["viewer", "Viewer", "searches logs"],
    ["editor", "Editor", "searches, and edits alerts"],
    ["admin", "Administrator", "may do everything"],
    ["sender", "Sender", "only sends logs"],
];
const rights = ["read", "push", "rules", "metrics", "admin"];

/** @type {(grant: Grant, hasTenants?: boolean) => unknown[]} */
export function describeGrant(grant, hasTenants) {
    const role = roles.find(([name]) => name === grant.role);
    const tenants = grant.tenants?.includes("*") ? "all" : grant.tenants?.join(", ");
    return [
        role?.[1] ?? grant.rights?.join(", "),
        hasTenants && tenants && el("small", {}, `Tenants: ${tenants}`),
        grant.selectors?.map((text) => el("small", {}, el("code", {}, text))),
        grant.max_query_lookback && el("small", {}, `Only the last ${grant.max_query_lookback}`),
    ];
}

/** @param {Grant} grant */
function roleFields(grant) {
    const choices = roles.map(([name, title, meaning]) => [name, `${title}: ${meaning}`]);
    const role = select("role", [...choices, ["", "Custom permissions"]], grant.role ?? "");
    const boxes = rights.map((name) => checkbox(name, name, grant.rights?.includes(name)));
    const legend = el("legend", {}, "Permissions");
    const custom = el("fieldset", { hidden: Boolean(grant.role) }, legend, boxes);
    role.addEventListener("change", () => {
        custom.hidden = Boolean(role.value);
    });
    return [field("Role", role), custom];
}

/** @type {(grant: Grant, hasTenants?: boolean) => unknown[]} */
export function grantFields(grant, hasTenants) {
    const value = grant.tenants?.join(", ") ?? scope.tenant;
    const tenants = input("tenants", { value, required: true });
    const attributes = { name: "selectors", placeholder: '{service_name="shop"}', rows: 2 };
    const selectors = el("textarea", attributes, grant.selectors?.join("\n"));
    const lookback = input("lookback", { value: grant.max_query_lookback, placeholder: "7d" });
    const limits = advanced(
        "Restrict to some logs",
        field("Streams", selectors, "One selector on each line. Empty: all streams."),
        field("Maximum age", lookback, "Older lines are hidden. Empty: no limit."),
    );
    limits.open = Boolean(selectors.value || lookback.value);
    const hint = "Separated by commas, or * for all.";
    return [
        roleFields(grant),
        (hasTenants || grant.tenants) && field("Tenants", tenants, hint),
        limits,
    ];
}

/** @type {(text: string | undefined, separator: string) => string[] | undefined} */
function listOf(text, separator) {
    const items = text?.split(separator).map((item) => item.trim());
    return items?.some(Boolean) ? items.filter(Boolean) : undefined;
}

/** @type {(values: import("./forms.js").Values) => Grant} */
export const grantOf = (values) => ({
    role: values.role || undefined,
    rights: values.role ? undefined : rights.filter((name) => values[name]),
    tenants: listOf(values.tenants, ","),
    selectors: listOf(values.selectors, "\n"),
    max_query_lookback: values.lookback.trim() || undefined,
});
