// The page "Send logs": a token, a snippet that contains it, and the first line.
import { checklist } from "../admin/checklist.js";
import { field, form, input } from "../admin/forms.js";
import { action, api, copyable, section, showSheet, styles } from "../admin/parts.js";
import { request } from "../common/api.js";
import { el } from "../common/dom.js";
import { isLocal, manualLink, pageLink } from "../common/links.js";
import { scope } from "../common/state.js";
import { loadStyles } from "../common/styles.js";
import { askTenant } from "../shell/states.js";
import { agents } from "./agents.js";
import { Arrival } from "./arrival.js";
import { hosts } from "./hosts.js";
import { languages } from "./languages.js";
import { headers, patterns, pushURL } from "./target.js";

/** @typedef {import("../admin/parts.js").Page} Page */

const ownStyles = loadStyles("send/send.css");
const snippets = { ...hosts, ...languages, ...agents };
const groups = { Hosts: hosts, Applications: languages, "Other agents": agents };
const guides = {
    Kubernetes: "how-to/kubernetes",
    AWS: "how-to/aws",
    Syslog: "reference/sources:syslog",
    Elasticsearch: "how-to/elasticsearch",
};
const here = new URL(".", location.href).href.replace(/\/$/, "");

/** What was entered. It outlasts a change of snippet, but is never stored: it has the token. */
const entered = {
    url: here,
    token: "",
    tenant: "",
    service: "my-app",
    files: "/var/log/my-app/*.log",
};

/** @param {string} current */
function navigation(current) {
    const rows = Object.entries(groups).map(([title, group]) => {
        const links = Object.entries(group).map(([name, snippet]) => {
            const link = pageLink(snippet.title, "send", name);
            if (name === current) link.ariaCurrent = "page";
            return link;
        });
        return [el("span", {}, title), links];
    });
    const others = Object.entries(guides).map(([title, path]) => manualLink(title, path));
    const attributes = { class: "senders", "aria-label": "Source of the logs" };
    return el("nav", attributes, rows, el("span", {}, "In the manual"), others);
}

/** @param {string} wanted gets a number if it is taken */
async function createToken(wanted) {
    const [{ tokens }, { users }] = await Promise.all([api("tokens"), api("users")]);
    const taken = new Set([...tokens, ...users].map(({ name }) => name));
    let name = wanted;
    for (let count = 2; taken.has(name); count += 1) name = `${wanted}-${count}`;
    const json = { role: "sender", tenants: entered.tenant ? [entered.tenant] : undefined };
    return api(`tokens/${encodeURIComponent(name)}`, { json });
}

/** Sends what the snippet for curl sends, with its token instead of the user's session. */
function sendTestLine() {
    const more = Object.fromEntries(headers(entered));
    const options = { method: "POST", body: "hello, Sigyn", type: "text/plain", more };
    return request(pushURL({ ...entered, url: here }), options);
}

class Steps {
    #code = el("div", {});
    #result = el("div", {});
    /** @type {HTMLInputElement[]} */
    #inputs = [];

    /**
     * @param {string} name of the snippet
     * @param {Page} page
     */
    constructor(name, page) {
        this.name = name;
        this.snippet = snippets[name];
        this.page = page;
        this.needsToken = Boolean(page.session.name);
    }

    get #service() {
        return this.snippet.asks.includes("service") ? entered.service : "";
    }

    /** @type {(name: keyof entered, title: string) => HTMLInputElement} */
    #input(name, title) {
        const oninput = () => {
            entered[name] = control.value.trim();
            this.#showCode();
        };
        const onchange = () => name === "service" && this.#watch();
        const rules = { pattern: `\\s*${patterns[name]}\\s*`, required: name !== "token", title };
        const control = input(name, { value: entered[name], ...rules, oninput, onchange });
        this.#inputs.push(control);
        return control;
    }

    #details() {
        const { asks } = this.snippet;
        const reach = isLocal
            ? ["Other machines need ", manualLink("a public address", "start/production:tls"), "."]
            : "As the sender reaches it.";
        const service =
            asks.includes("service") &&
            this.#input("service", "A service name has letters, digits, dots and dashes.");
        const files =
            asks.includes("files") &&
            this.#input("files", "The files need an absolute path without $.");
        const url = this.#input("url", "The address must be like https://logs.example.com.");
        url.type = "url";
        return el(
            "div",
            { class: "form details-row" },
            service && field("Service name", service, "You search its logs by this name."),
            files && field("Files", files, "A path, with * for any name."),
            field("Server address", url, reach),
        );
    }

    #tokenStep() {
        const token = this.#input("token", "A token has no spaces or quotes.");
        token.ariaLabel = "Token";
        token.placeholder = "Paste an existing token";
        if (!this.page.session.manages) {
            const tenant = entered.tenant && ` for the tenant ${entered.tenant}`;
            const note = `Ask an administrator for a token with the role Sender${tenant}. They create it in Admin, under Tokens.`;
            return section("Get a token", { note }, el("div", { class: "form" }, token));
        }
        const note = el("span", { role: "status" }, "It can send logs, but not read them.");
        const run = async () => {
            const created = await createToken(this.#service || this.name);
            token.value = entered.token = created.token;
            note.replaceChildren(
                `Created the token ${created.name}. It is shown only until you reload; revoke it under `,
                pageLink("Tokens", "admin", "tokens"),
                `. ${created.warnings?.join(" ") ?? ""}`,
            );
            this.#showCode();
        };
        const create = form([], { submit: "Create token", run });
        return section("Get a token", { note }, el("div", { class: "token-row" }, create, token));
    }

    #showCode() {
        const invalid = this.#inputs.find((control) => !control.validity.valid);
        if (invalid) return this.#code.replaceChildren(el("p", { class: "wrong" }, invalid.title));
        const lacksToken = this.needsToken && !entered.token;
        const token = lacksToken ? "TOKEN" : entered.token;
        const text = this.snippet.text({ ...entered, token, url: entered.url.replace(/\/+$/, "") });
        const block = copyable(
            text,
            lacksToken ? "Preview: get a token first" : this.snippet.label,
        );
        if (this.name === "curl")
            block.querySelector("button")?.before(action("Send from here", sendTestLine));
        for (const button of block.querySelectorAll("button")) button.disabled = lacksToken;
        this.#code.replaceChildren(block);
    }

    #watch() {
        const arrival = new Arrival(this.#service);
        this.#result.replaceChildren(arrival.box);
        return arrival.watch();
    }

    async render() {
        const { title, note, manual } = this.snippet;
        const explanation = [`${note} `, manualLink("More in the manual", manual)];
        const services = [
            "All senders are listed under ",
            pageLink("Services", "admin", "services"),
            ".",
        ];
        const steps = [
            section("Describe the sender", {}, this.#details()),
            this.needsToken && this.#tokenStep(),
            section(`Copy the snippet: ${title}`, { note: explanation }, this.#code),
            section("See it arrive", {}, this.#result, el("p", {}, services)),
        ];
        this.#showCode();
        await this.#watch();
        return el("div", { class: "steps" }, steps);
    }
}

/** @param {Page} page */
export async function showPage(page) {
    const { box, signal, session } = page;
    // This fails for the same reason as the session did, such as a missing sign-in.
    if (!session.permissions) Object.assign(session, await api("session", { signal }));
    const only = session.tenants?.length === 1 ? session.tenants[0] : "";
    const tenant = session.multiTenant ? scope.tenant || only : "";
    const isOneTenant = new RegExp(`^${patterns.tenant}$`).test(tenant);
    if (session.multiTenant && !isOneTenant) return askTenant(session.tenants, page.selectTenant);
    // The audit log takes no pushes.
    if (scope.tenant && !session.multiTenant) return location.replace("#/send");
    if (tenant !== entered.tenant) Object.assign(entered, { tenant, token: "" });
    const name = Object.hasOwn(snippets, page.state.section) ? page.state.section : "curl";
    const [guide] = await Promise.all([checklist(page), styles, ownStyles]);
    // Last, because it polls only while it is shown.
    const content = await new Steps(name, page).render();
    if (signal.aborted) return;
    const heading = el("div", { class: "controls" }, el("h2", {}, "Send logs"));
    const columns = el("div", { class: "sending" }, navigation(name), content);
    showSheet(box, guide, heading, columns);
}
