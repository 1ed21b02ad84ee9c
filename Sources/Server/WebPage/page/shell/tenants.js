// Selecting a tenant: those of the credential, or any by name.
import {el} from "../common/dom.js";
import {menuKeys, popUp} from "../common/popups.js";
import {kept, scope} from "../common/state.js";

/**
 * @param {string[] | null} allowed null if the credential is for any tenant
 * @param {(tenant: string) => void} select
 * @returns {HTMLElement[]}
 */
export function tenantChoices(allowed, select) {
    /** @type {string[]} */
    const recent = kept.get("tenants", []);
    /** @param {string} tenant */
    const choose = (tenant) => {
        kept.set("tenants", [tenant, ...recent.filter((other) => other !== tenant)].slice(0, 10));
        select(tenant);
    };
    const name = el("input", {id: "tenant", autocapitalize: "off", spellcheck: "false", required: true});
    const onsubmit = (/** @type {Event} */ event) => { event.preventDefault(); choose(name.value.trim()); };
    return [
        ...(allowed ?? recent).map((tenant) => el("button", {type: "button", "aria-pressed": tenant === scope.tenant, onclick: () => choose(tenant)}, tenant)),
        ...(allowed ? [] : [el("form", {onsubmit}, el("label", {}, "Tenant", name), el("button", {class: "strong"}, "Continue"))]),
    ];
}

/** @type {(opener: HTMLElement, session: {multiTenant?: boolean, tenants?: string[] | null}, select: (tenant: string) => void) => void} */
export function openTenants(opener, {multiTenant, tenants = null}, select) {
    const menu = menuKeys(el("div", {class: "menu", role: "group", "aria-label": "Select tenant"}));
    const panel = popUp(menu, opener, {align: "right"});
    const choose = (/** @type {string} */ tenant) => { panel.close(); select(tenant); };
    // Without tenants the only other place is the audit log.
    menu.append(...(multiTenant ? tenantChoices(tenants, choose) : [el("button", {type: "button", onclick: () => choose("")}, "Leave the audit log")]));
    panel.place();
    menu.querySelector("button, input").focus();
}
