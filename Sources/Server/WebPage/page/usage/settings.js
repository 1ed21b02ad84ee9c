// The retention period, and the rules that were applied on this page.
import { action, badge, table } from "../admin/parts.js";
import { send } from "../common/api.js";
import { el, toast } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { dialog } from "../common/popups.js";
import { percent } from "../common/text.js";
import { parseDuration } from "../common/timeinput.js";

/**
 * @typedef {{period: string, source: "configuration" | "stored" | "file", default: string,
 *     gracePeriod: string}} Retention
 * @typedef {{name: string, action: string, selector: string, rate?: string, by?: string,
 *     enabled: boolean, author: string}} Rule
 * @typedef {{retention: Retention, rules: Rule[], warnings: string[]}} Settings
 */

/** Tells the page that the settings have changed. */
export const settingsChanges = new EventTarget();

/** @param {import("../admin/parts.js").Session} session on an open server, everybody may */
export const maySet = ({ manages, name }) => Boolean(manages) || !name;

/**
 * @param {string} tenant
 * @param {string} path
 * @param {import("../common/api.js").Options} options
 * @returns {Promise<Settings>}
 */
async function request(tenant, path, options) {
    const more = tenant ? { "X-Scope-OrgID": tenant } : undefined;
    return (await send(`sigyn/api/v1/${path}`, { ...options, more })).json();
}

/** @type {(tenant: string, path: string, options: import("../common/api.js").Options) => Promise<void>} */
export async function change(tenant, path, options) {
    await request(tenant, path, options);
    settingsChanges.dispatchEvent(new Event("change"));
}

/** @param {string} period returns nanoseconds, and null for ever */
const lengthOf = (period) => parseDuration(period) || null;

/** @param {string} period */
const periodText = (period) => (lengthOf(period) ? `for ${period}` : "forever");

/** @type {(tenant: string, retention: Retention) => void} */
function askRetention(tenant, { period, source, default: usual, gracePeriod }) {
    const input = el("input", { value: lengthOf(period) ? period : "0", required: true });
    const effect = el("p", { class: "caution", "aria-live": "polite" });
    const problem = el("p", { class: "wrong", role: "alert" });
    const save = el("button", { class: "strong" }, "Save");
    input.oninput = () => {
        const typed = input.value.trim();
        const wanted = typed === "default" ? usual : typed;
        const [length, present] = [wanted, period].map(lengthOf);
        const isShorter = length !== null && (present === null || length < present);
        const when = lengthOf(gracePeriod) ? `after a grace period of ${gracePeriod}` : "at once";
        effect.textContent = isShorter
            ? `Lines older than ${wanted} leave the results now, and are deleted ${when}.`
            : "";
        save.textContent = isShorter ? `Delete lines older than ${wanted}` : "Save";
        save.classList.toggle("destructive", isShorter);
    };
    /** @param {Event} event */
    async function onsubmit(event) {
        event.preventDefault();
        try {
            await change(tenant, "retention", { form: { period: input.value.trim() } });
            box.close();
        } catch (error) {
            problem.textContent = /** @type {Error} */ (error).message;
        }
    }
    const reset = source === "stored" ? `; "default" keeps them ${periodText(usual)}` : "";
    const hint = el("small", {}, `Such as 30d or 1y; 0 keeps them forever${reset}.`);
    const entry = el("div", { class: "entry" }, el("label", {}, "Keep lines for", input), hint);
    const buttons = el("div", { class: "buttons" }, save);
    const box = dialog(
        "Retention",
        el("form", { class: "form", onsubmit }, entry, effect, problem, buttons),
    );
    box.classList.add("narrow");
    input.select();
}

/** @type {(tenant: string, rule: Rule) => unknown[]} */
function ruleRow(tenant, { name, action: kind, selector, rate, by, enabled, author }) {
    const path = `ingest_rules/applied/${encodeURIComponent(name)}`;
    const verb = enabled ? "Switch off" : "Switch on";
    const toggle = () => change(tenant, path, { form: { enabled: !enabled } });
    const remove = async () => {
        await change(tenant, path, { method: "DELETE" });
        toast(`${name} is removed`);
    };
    const effect = kind === "drop" ? "drop all" : `keep ${percent(Number(rate))}`;
    return [
        [name, author && el("small", {}, `by ${author}`)],
        [badge(enabled ? "on" : "off", enabled ? "good" : "")],
        [effect, by && el("small", {}, `by ${by}`)],
        el("code", {}, selector),
        [
            action(verb, toggle, { label: `${verb} ${name}` }),
            action("Remove", remove, { label: `Remove ${name}`, kind: "danger" }),
        ],
    ];
}

/** @type {(tenant: string, signal: AbortSignal) => Promise<unknown[]>} */
export async function settingsContent(tenant, signal) {
    const { retention, rules, warnings } = await request(tenant, "volume_settings", { signal });
    const control =
        retention.source === "file"
            ? ["The overrides file sets this. ", manualLink("Retention", "how-to/reduce-volume")]
            : action("Change…", () => askRetention(tenant, retention), {
                  label: "Change retention",
              });
    const heads = ["Applied rule", "State", "Action", "Lines", ""];
    const rows = rules.map((rule) => ruleRow(tenant, rule));
    return [
        warnings.map((text) => el("p", { class: "wrong" }, text)),
        el(
            "div",
            { class: "buttons retention" },
            el("span", {}, "Lines are kept ", el("b", {}, periodText(retention.period)), "."),
            control,
        ),
        rows.length
            ? table(heads, rows)
            : el("p", {}, "No rule is applied. To drop or sample lines, use Reduce… on a pattern."),
    ];
}
