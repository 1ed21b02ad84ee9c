// Admin's section about what sends logs: failures, services and agents.
import { Refusal } from "../common/api.js";
import { el, toast, withCode } from "../common/dom.js";
import { manualLink, pageLink } from "../common/links.js";
import { plural } from "../common/text.js";
import { lasting, nowNanoseconds, second, spoken } from "../common/time.js";
import { action, ago, api, badge, empty, messageOf, section, table, warnings } from "./parts.js";

/**
 * @typedef {import("./parts.js").Context} Context
 * @typedef {{tenant: string, service: string, lastLine: string | null,
 *     latenessSeconds: number | null,
 *     rejections: {reason: string, explanation: string, entries: number}[] | null}} Service
 * @typedef {{name: string, notes: string[],
 *     failures: {subject: string, error: string, remedy: string}[]}} Source
 * @typedef {{tenant: string, id: string, host: string, version: string, state: string,
 *     lastReport: string, problem: string, sources: Source[]}} Agent
 */

/** @type {(tenant: string) => HTMLElement | false} */
const owner = (tenant) => tenant !== "fake" && el("small", {}, `Tenant ${tenant}`);

/** @type {(service: Service, zone: string) => unknown} */
function lastLineCell({ lastLine }, zone) {
    if (!lastLine) return "none";
    const time = BigInt(lastLine);
    if (time < nowNanoseconds() + 60n * second) return ago(time, zone);
    return [badge("in the future", "warn"), el("small", {}, spoken(time, zone))];
}

/** @type {(service: Service) => unknown} */
function latenessCell({ latenessSeconds: seconds }) {
    if (seconds === null) return "–";
    if (seconds < 1) return "under 1 s";
    const text = lasting(BigInt(Math.round(seconds)) * second);
    return seconds < 60 ? text : badge(text, "warn");
}

/** @type {(service: Service) => unknown} */
function rejectionsCell({ rejections }) {
    if (!rejections) return "–";
    if (!rejections.length) return "none";
    return rejections.map(({ entries, explanation, reason }) => [
        badge(plural(entries, "line"), "bad"),
        el("small", {}, explanation || reason),
    ]);
}

/** @type {(services: Service[], zone: string) => HTMLElement} */
function serviceTable(services, zone) {
    if (!services.length) {
        return empty("No service has lines from the last 7 days.", pageLink("Send logs", "send"));
    }
    services.sort((a, b) => (b.rejections?.length ?? 0) - (a.rejections?.length ?? 0));
    const rows = services.map((service) => [
        [service.service || "(no service name)", owner(service.tenant)],
        lastLineCell(service, zone),
        latenessCell(service),
        rejectionsCell(service),
    ]);
    return table(["Service", "Last line", "Lateness", "Rejected"], rows);
}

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

/** @type {(error: unknown) => {warnings: string[]}} a failed query must not hide the agents */
function asWarning(error) {
    if (error instanceof Refusal && error.status === 401) throw error;
    return { warnings: [messageOf(error)] };
}

/** @param {Context} context */
export async function render(context) {
    const { signal, zone } = context;
    const [reported, stored] = await Promise.all([
        api("agents", { signal }),
        api("services", { signal }).catch(asWarning),
    ]);
    const failures = reported.agents.flatMap(failureRows);
    const note =
        "Those with lines in the last 7 days. Lateness is the time that lines take to arrive. " +
        "Rejections are shown for a day.";
    const services = stored.services && serviceTable(stored.services, zone);
    return [
        failures.length > 0 && section("Failures", {}, table(["Host", "Problem"], failures)),
        section("Services", { note }, warnings(stored.warnings), services),
        section("Agents", {}, warnings(reported.warnings), agentTable(reported.agents, context)),
    ];
}
