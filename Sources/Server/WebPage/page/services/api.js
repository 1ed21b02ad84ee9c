// What the server knows of services, and the addresses that lead to their lines.
import { send } from "../common/api.js";
import { linkTo } from "../common/state.js";
import { second } from "../common/time.js";
import { phrase } from "../logql/plain.js";

/**
 * @typedef {Record<string, string>} Labels
 * @typedef {(number | null)[]} Steps
 * @typedef {{name: string, service: string, environment: string, kind: string,
 *     labels: Labels}} Identity
 * @typedef {{outcomes: number, jobs: number, failures: number, failureRate: number | null,
 *     p95: number | null, p50?: number | null, p99?: number | null, outcomeSteps?: number[],
 *     failureSteps?: number[], p95Steps?: Steps, p50Steps?: Steps, p99Steps?: Steps}} Outcomes
 * @typedef {{start: string, end: string | null, usual: number, during: number}} Worsening
 * @typedef {Outcomes & {name: string, slower: Worsening | null,
 *     failing: Worsening | null}} Operation
 * @typedef {Identity & Outcomes & {search: string, state: string, reason: string, version: string,
 *     lastLine: string | null, openErrors: number, newErrors: number, lines: number,
 *     lineSteps: number[], bytes?: number, latenessSeconds: number | null,
 *     rejections: {reason: string, explanation: string, entries: number, last: string}[] | null,
 *     operationCount?: number, operations?: Operation[]}} Service
 * @typedef {{start: string, end: string, origin: string, stepSeconds: number, services: Service[],
 *     namesakes?: Identity[], warnings: string[]}} Health
 * @typedef {Outcomes & {start: string, end: string}} Period
 * @typedef {Identity & {time: string, version: string, previousVersion: string, rollback: boolean,
 *     starts: number, headline: string, before?: Period, after?: Period}} Deployment
 * @typedef {{deployments: Deployment[], total: number, warnings: string[]}} Deployments
 * @typedef {{from: bigint, to: bigint}} Range
 * @typedef {keyof typeof terms} Lines
 */

const emptyShareMax = 0.75;
const shortestStep = 60;
const terms = {
    all: "",
    outcomes: "is:outcome -is:probe",
    failures: "is:(failed OR abandoned) -is:probe",
    slowest: "is:outcome -is:probe | sort operation_seconds desc",
};

/** @type {(route: string, range: Range, signal: AbortSignal, labels?: Labels) => Promise<any>} */
async function load(route, { from, to }, signal, labels) {
    const pairs = Object.entries(labels ?? {}).map(
        ([name, value]) => `${name}=${JSON.stringify(value)}`,
    );
    const form = { start: from, end: to, service: labels && `{${pairs.join(", ")}}` };
    return (await send(`sigyn/api/v1/services/${route}`, { form, signal })).json();
}

/**
 * If the lines begin late in the range, as on a new server, the charts begin with them.
 * @type {(range: Range, signal: AbortSignal, labels?: Labels) => Promise<Health>}
 */
export async function loadHealth(range, signal, labels) {
    /** @type {Health} */
    const health = await load("health", range, signal, labels);
    const { services, origin, stepSeconds } = health;
    const steps = services[0]?.lineSteps ?? [];
    const first = steps.findIndex((_, step) => services.some(({ lineSteps }) => lineSteps[step]));
    if (first < steps.length * emptyShareMax || stepSeconds <= shortestStep) return health;
    const from = BigInt(origin) + BigInt(first * stepSeconds) * second;
    return load("health", { from, to: range.to }, signal, labels);
}

/** @type {(range: Range, signal: AbortSignal, labels?: Labels) => Promise<Deployments>} */
export const loadDeployments = (range, signal, labels) =>
    load("deployments", range, signal, labels);

/** @param {{start: string, end: string}} period */
export const rangeOf = ({ start, end }) => ({ from: BigInt(start), to: BigInt(end) });

/** @param {Identity} service */
export const keyOf = ({ labels }) => JSON.stringify(labels);

/** @type {(service: Identity, changes?: object) => string} */
export function serviceLink({ service, labels }, changes) {
    const { service_name: _, ...others } = labels;
    // Lines without a service have a page too.
    return linkTo("service", { term: service || " ", labels: others, ...changes });
}

/** @type {(service: Service, lines: Lines, operation?: Operation) => string} */
export const searchFor = ({ search }, lines, operation) =>
    [search, operation && `operation==${phrase(operation.name)}`, terms[lines]]
        .filter(Boolean)
        .join(" ");

/** @type {(service: Service, lines: Lines, range: Range, operation?: Operation) => string} */
export const linesLink = (service, lines, range, operation) =>
    linkTo("search", { text: searchFor(service, lines, operation), ...range });
