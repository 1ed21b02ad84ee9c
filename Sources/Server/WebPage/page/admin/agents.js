// Admin's section about the agents that send logs, and their failures.
import { el, toast, withCode } from "../common/dom.js";
import { manualLink, pageLink } from "../common/links.js";
import { plural } from "../common/text.js";
import { action, ago, api, badge, empty, section, table, warnings } from "./parts.js";

/**
 * @typedef {import("./parts.js").Context} Context
 * @typedef {{name: string, notes: string[],
 *     failures: {subject: string, error: string, remedy: string}[]}} Source
 * @typedef {{tenant: string, id: string, host: string, version: string, state: string,
 *     lastReport: string, problem: string, sources: Source[]}} Agent
 */

/** @type {(tenant: string) => HTMLElement | false} */
const owner = (tenant) => tenant !== "fake" && el("small", {}, `Tenant ${tenant}`);

/** @type {(agent: Agent) => unknown[][]} */
function failureRows({ host, tenant, state, problem, sources }) {
    if (state === "stopped") return [];
    /** @type {(name: string, ...content: unknown[]) => unknown[]} */
    const row = (name, ...content) => [
        [host, el("small", {}, name), owner(tenant)],
        el("div", { class: "failure" }, content),
    ];
    const rows = problem ? [row("logship", withCode(`${problem}.`))] : [];
    for (const { name, failures } of sources.filter((source) => source.failures.length)) {
        const lines = failures.map(({ subject, error, remedy }, index) => [
            el("div", { class: "wrong" }, error.includes(subject) ? error : `${subject}: ${error}`),
            remedy !== failures[index + 1]?.remedy && el("div", {}, withCode(`${remedy}.`)),
        ]);
        rows.push(row(`Source ${name}`, lines));
    }
    return rows;
}

/** @type {(agent: Agent, context: Context) => Promise<void>} */
async function forget({ id, host, tenant }, { refresh }) {
    await api(`agents/${id}`, { method: "DELETE", more: { "X-Scope-OrgID": tenant } });
    toast(`${host} is forgotten until it reports again`);
    await refresh();
}

/** @type {(agent: Agent, context: Context) => unknown[]} */
function agentRow(agent, context) {
    const isRunning = agent.state === "running";
    const isFailing = failureRows(agent).length > 0;
    const state = isFailing
        ? badge(isRunning ? "failing" : agent.state, "bad")
        : badge(agent.state, isRunning ? "good" : "");
    const last = el("small", {}, "last report ", ago(BigInt(agent.lastReport), context.zone));
    const notes = agent.sources.flatMap((source) =>
        source.notes.map((note) => el("small", {}, `${source.name}: ${note}`)),
    );
    const details = el("details", {}, el("summary", {}, plural(notes.length, "note")), notes);
    // On an open server, everybody may.
    const mayForget = (context.isAdmin || !context.session.name) && (isFailing || !isRunning);
    const label = `Forget ${agent.host}`;
    return [
        [agent.host, el("small", {}, `logship ${agent.version}`), owner(agent.tenant)],
        [state, !isRunning && last],
        [agent.sources.map(({ name }) => name).join(", "), notes.length > 0 && details],
        mayForget && action("Forget", () => forget(agent, context), { label }),
    ];
}

/** @type {(agents: Agent[], context: Context) => HTMLElement} */
function agentTable(agents, context) {
    if (!agents.length) {
        const link = manualLink("Ship files with logship", "how-to/shipping");
        return empty("No logship that you may see has reported.", link);
    }
    agents.sort((a, b) => failureRows(b).length - failureRows(a).length);
    const rows = agents.map((agent) => agentRow(agent, context));
    return table(["Host", "State", "Sources", ""], rows);
}

/** @param {Context} context */
export async function render(context) {
    const reported = await api("agents", { signal: context.signal });
    const failures = reported.agents.flatMap(failureRows);
    const note = [pageLink("Services", "services"), " shows what has arrived from each service."];
    const agents = agentTable(reported.agents, context);
    return [
        failures.length > 0 && section("Failures", {}, table(["Host", "Problem"], failures)),
        section("Agents", { note }, warnings(reported.warnings), agents),
    ];
}
