// What is needed rarely.
import {credentials} from "./api.js";
import {el, menuKeys, popUp} from "./dom.js";
import {kept, shownRange, view} from "./state.js";

const themes = {system: "", light: "light", dark: "dark"};
const applyTheme = () => { document.documentElement.style.colorScheme = themes[kept.get("theme", "system")] ?? ""; };
applyTheme();

/// - Parameter page: `{openKeys(), later(module), run(), show(query)}`.
export async function openMore(opener, {openKeys, later, run, show}) {
    const menu = menuKeys(el("div", {class: "menu", role: "group", "aria-label": "More"}));
    const panel = popUp(menu, opener, {align: "right"});
    const item = (text, action, note) => el("button", {type: "button", onclick: () => { panel.close(); action(); }}, text, note && el("small", {}, note));
    const more = el("div", {});
    menu.append(
        item("Keys", openKeys, "?"), item(kept.get("bars", true) ? "Hide the bars" : "Show the bars", () => { kept.set("bars", !kept.get("bars", true)); run(); }), item("The server", async () => (await later("server"))?.openServer()), more,
        el("hr", {}),
        ...Object.keys(themes).map((name) => el("button", {type: "button", "aria-pressed": kept.get("theme", "system") === name, onclick: () => { kept.set("theme", name); applyTheme(); panel.close(); }},
            {system: "Colours of the system", light: "Light", dark: "Dark"}[name])));
    if (credentials.authorization) menu.append(el("hr", {}), item("Sign out", () => {
        sessionStorage.removeItem("sigyn-authorization");
        // Nothing of what was read stays in the page.
        location.reload();
    }));
    panel.place();
    menu.firstChild.focus();
    const [manage, alerting] = await Promise.all([later("manage"), later("alerting")]);
    const [deletes, rules] = await Promise.all([manage?.offersDeletes(), alerting?.status().catch(() => null)]);
    if (rules && (rules.groups.length || rules.receivers.length)) {
        const failing = alerting.failing(rules);
        more.append(item("Rules", () => alerting.openRules(rules, show), failing ? `${failing} failing` : String(rules.groups.length)));
    }
    if (deletes && manage.canDelete(view.query)) more.append(item("Delete what this finds…", () => manage.openDelete({query: view.query, ...shownRange(), zone: view.zone, done: run})));
    panel.place();
}
