// The page "Send logs": a token, a snippet that contains it, and the first line.
import { checklist } from "../admin/checklist.js";
import { field, form, input, select } from "../admin/forms.js";
import { action, api, copyable, section, showSheet, styles } from "../admin/parts.js";
import { request } from "../common/api.js";
import { el, withCode } from "../common/dom.js";
import { isLocal, manualLink, pageLink } from "../common/links.js";
import { scope } from "../common/state.js";
import { loadStyles } from "../common/styles.js";
import { askTenant } from "../shell/states.js";
import { agents } from "./agents.js";
import { Arrival } from "./arrival.js";
import { beanstalk } from "./beanstalk.js";
import { fargate } from "./fargate.js";
import { fields, tenantPattern } from "./fields.js";
import { hosts } from "./hosts.js";
import { languages } from "./languages.js";
import { balancer, lambda } from "./readers.js";
import { headers, isLoopback, pushURL } from "./target.js";

/**
 * @typedef {import("../admin/parts.js").Page} Page
 * @typedef {import("./target.js").FieldName} FieldName
 * @typedef {import("./fields.js").Field} Field
 */

const ownStyles = loadStyles("send/send.css");
const aws = { fargate, lambda, beanstalk, alb: balancer };
/** @type {Record<string, import("./target.js").Snippet>} */
const snippets = { ...aws, ...hosts, ...languages, ...agents };
const groups = { AWS: aws, Hosts: hosts, Applications: languages, "Other agents": agents };
const guides = {
    Kubernetes: "how-to/kubernetes",
    "More of AWS": "how-to/aws",
    Syslog: "reference/sources:syslog",
    Elasticsearch: "how-to/elasticsearch",
};
const here = new URL(".", location.href).href.replace(/\/$/, "");

/** What was entered. It outlasts a change of snippet, but is never stored: it has the token. */
const entered = /** @type {import("./target.js").Target} */ ({
    ...Object.fromEntries(Object.entries(fields).map(([name, { initial }]) => [name, initial])),
    tenant: "",
});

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
    const taken = new Set([...tokens, ...users].map(({ name }) => name.toLowerCase()));
    let name = wanted;
    for (let count = 2; taken.has(name.toLowerCase()); count += 1) name = `${wanted}-${count}`;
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
    #box = el("div", { class: "steps" });
    #code = el("div", {});
    #result = el("div", {});
    #checks = el("ul", {});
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
    }

    get #asks() {
        return this.snippet.asks(entered);
    }

    get #needsToken() {
        return Boolean(this.page.session.name) && this.#asks.includes("token");
    }

    get #sender() {
        if (this.snippet.sender) return this.snippet.sender(entered);
        if (this.#asks.includes("service"))
            return { label: "service_name", value: entered.service };
        return undefined;
    }

    /** @type {(name: FieldName) => HTMLInputElement} */
    #input(name) {
        /** @type {Field} */
        const { pattern, rule } = fields[name];
        const oninput = () => {
            entered[name] = control.value.trim();
            this.#showCode();
        };
        const onchange = () => this.#sender?.value === entered[name] && this.#watch();
        const rules = { pattern: `\\s*${pattern}\\s*`, required: name !== "token", title: rule };
        const control = input(name, { value: entered[name], ...rules, oninput, onchange });
        if (name === "url") control.type = "url";
        this.#inputs.push(control);
        return control;
    }

    /** @type {(name: FieldName, choices: string[][]) => HTMLSelectElement} */
    #menu(name, choices) {
        const menu = select(name, choices, entered[name]);
        menu.addEventListener("change", () => {
            entered[name] = menu.value;
            // A choice can add and remove fields and steps.
            this.#showSteps();
            this.#box.querySelector(`select[name=${name}]`)?.focus();
        });
        return menu;
    }

    /** @param {FieldName} name */
    #field(name) {
        /** @type {Field} */
        const { label, hint, choices } = fields[name];
        if (choices) return field(label, this.#menu(name, choices), hint);
        const publicAddress = manualLink("a public address", "start/production:tls");
        const isPrivate = name === "url" && isLoopback(entered.url);
        const note = isPrivate ? ["Other machines need ", publicAddress, "."] : hint;
        return field(label, this.#input(name), note);
    }

    #tokenStep() {
        const token = this.#input("token");
        token.ariaLabel = "Token";
        token.placeholder = "Paste an existing token";
        if (!this.page.session.manages) {
            const tenant = entered.tenant && ` for the tenant ${entered.tenant}`;
            const note = `Ask an administrator for a token with the role Sender${tenant}. They create it in Admin, under Tokens.`;
            return section("Get a token", { note }, el("div", { class: "form" }, token));
        }
        const note = el("span", { role: "status" }, "It can send logs, but not read them.");
        const run = async () => {
            const created = await createToken(this.#sender?.value ?? this.name);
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
        const lacksToken = this.#needsToken && !entered.token;
        const token = lacksToken ? "TOKEN" : entered.token;
        const target = { ...entered, token, url: entered.url.replace(/\/+$/, "") };
        const blocks = this.snippet.blocks(target).map(({ label, text }) => {
            const block = copyable(text, lacksToken ? "Preview: get a token first" : label);
            if (this.name === "curl")
                block.querySelector("button")?.before(action("Send from here", sendTestLine));
            for (const button of block.querySelectorAll("button")) button.disabled = lacksToken;
            return block;
        });
        this.#code.replaceChildren(...this.#addressWarnings(), ...blocks);
        const checks = this.snippet.checks?.(target) ?? [];
        this.#checks.replaceChildren(...checks.map((text) => el("li", {}, withCode(text))));
    }

    #addressWarnings() {
        if (!this.snippet.isRemote || !isLoopback(entered.url)) return [];
        const text =
            `AWS cannot reach ${entered.url}. Above, enter the server's address in your network; ` +
            "for Sigyn's stack, that is its output Url.";
        return [el("p", { class: "wrong" }, text)];
    }

    #watch() {
        const arrival = new Arrival(this.#sender);
        this.#result.replaceChildren(arrival.box);
        return arrival.watch();
    }

    #showSteps() {
        const { title, note, manual, checks } = this.snippet;
        const explanation = [`${note} `, manualLink("More in the manual", manual)];
        const services = ["All senders are listed under ", pageLink("Services", "services"), "."];
        this.#inputs = [];
        const details = this.#asks
            .filter((name) => name !== "token")
            .map((name) => this.#field(name));
        const help =
            checks &&
            el("div", { class: "checks" }, el("h4", {}, "If nothing arrives"), this.#checks);
        const steps = [
            section("Describe the sender", {}, el("div", { class: "form details-row" }, details)),
            ...(this.#needsToken ? [this.#tokenStep()] : []),
            section(`Copy the snippet: ${title}`, { note: explanation }, this.#code),
            section("See it arrive", {}, this.#result, el("p", {}, services), help),
        ];
        this.#box.replaceChildren(...steps);
        this.#showCode();
    }

    async render() {
        this.#showSteps();
        await this.#watch();
        return this.#box;
    }
}

/** @param {Page} page */
export async function showPage(page) {
    const { box, signal, session } = page;
    // This fails for the same reason as the session did, such as a missing sign-in.
    if (!session.permissions) Object.assign(session, await api("session", { signal }));
    const only = session.tenants?.length === 1 ? session.tenants[0] : "";
    const tenant = session.multiTenant ? scope.tenant || only : "";
    const isOneTenant = new RegExp(`^${tenantPattern}$`).test(tenant);
    if (session.multiTenant && !isOneTenant) return askTenant(session.tenants, page.selectTenant);
    // The audit log takes no pushes.
    if (scope.tenant && !session.multiTenant) return location.replace("#/send");
    if (tenant !== entered.tenant) Object.assign(entered, { tenant, token: "" });
    // Through a tunnel, the page's own address is not the senders'.
    entered.url ||= (isLocal && session.pushURL) || here;
    const first = isLoopback(entered.url) ? "curl" : "fargate";
    const name = Object.hasOwn(snippets, page.state.section) ? page.state.section : first;
    const [guide] = await Promise.all([checklist(page), styles, ownStyles]);
    // Last, because it polls only while it is shown.
    const content = await new Steps(name, page).render();
    if (signal.aborted) return;
    const heading = el("div", { class: "controls" }, el("h2", {}, "Send logs"));
    const columns = el("div", { class: "sending" }, navigation(name), content);
    showSheet(box, guide, heading, columns);
}
