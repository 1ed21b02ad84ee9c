// Traffic, failures, latency and volume over time, with deployments and incidents marked.
import { fitted, legendKey, plot } from "../charts/plot.js";
import { el } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { scope } from "../common/state.js";
import { bytes, number, short } from "../common/text.js";
import { nowNanoseconds } from "../common/time.js";
import { linesLink, rangeOf, searchFor } from "./api.js";
import { rateSteps, rateText, timeTaken, workOf } from "./parts.js";

/**
 * @typedef {import("./api.js").Lines} Lines
 * @typedef {{health: import("./api.js").Health, service: import("./api.js").Service,
 *     operation?: import("./api.js").Operation, events: import("./events.js").Event[],
 *     context: import("../app.js").Context}} Subject
 * @typedef {{title: string, value: string, note: unknown, lines: Lines, hasBars?: boolean,
 *     format: (value: number) => string, series: [string, string, import("./api.js").Steps][]}}
 *     Chart each series has its name, color and steps
 */

const height = 150;

/** @param {bigint} time */
const secondsOf = (time) => Number(time) / 1e9;

/** @type {(chart: Chart, subject: Subject, width: number) => HTMLElement} */
function picture({ title, lines, hasBars, format, series }, subject, width) {
    const { health, service, operation, events, context } = subject;
    const step = health.stepSeconds;
    const start = secondsOf(BigInt(health.origin));
    const { from, to } = rangeOf(health);
    const all = series.map(([name, color, steps]) => ({
        name,
        color,
        labels: {},
        points: new Map(
            steps.flatMap((value, index) =>
                value === null ? [] : [[start + (index + 1) * step, value]],
            ),
        ),
    }));
    const alerts = events.filter(({ end }) => end !== undefined);
    return plot(all, {
        title,
        width,
        height,
        format,
        hasBars,
        isStacked: hasBars,
        zone: scope.zone,
        grid: { start, end: start + service.lineSteps.length * step, step },
        shaded: alerts
            .filter(({ time }) => time < to)
            .map(({ time, end }) => [
                secondsOf(time),
                Math.min(secondsOf(end ?? nowNanoseconds()), secondsOf(to)),
            ]),
        marks: events.map(({ time, title, end }) => ({
            time: secondsOf(time),
            title,
            isHidden: end !== undefined,
        })),
        zoom: (from, to) => context.go({ from, to }),
        pick: (picked, first, last) =>
            context.show(
                searchFor(service, picked.name === "failed" ? "failures" : lines, operation),
                { from: first > from ? first : from, to: last < to ? last : to },
            ),
    });
}

/** @type {(chart: Chart, subject: Subject) => HTMLElement} */
function figure(chart, subject) {
    const { health, service, operation } = subject;
    const href = linesLink(service, chart.lines, rangeOf(health), operation);
    const area = fitted(el("div", { class: "area" }), (width) => picture(chart, subject, width));
    const caption = el(
        "figcaption",
        {},
        el("span", {}, chart.title),
        el("a", { href, title: "Show the lines" }, chart.value),
        el("small", {}, chart.note),
    );
    return el("figure", {}, caption, area);
}

/** @type {(title: string, text: string) => HTMLElement} */
const missing = (title, text) =>
    el(
        "figure",
        { class: "missing" },
        el("figcaption", {}, el("span", {}, title)),
        el("p", {}, text, " ", manualLink("How to log it", "reference/outcomes:log-your-own")),
    );

/** @param {Subject} subject */
export function volumeChart(subject) {
    const { lines, lineSteps, bytes: size } = subject.service;
    /** @type {Chart} */
    const chart = {
        title: "Lines",
        value: number(lines),
        note: size === undefined ? "" : `${bytes(size)} before compression`,
        lines: "all",
        hasBars: true,
        format: short,
        series: [["lines", "volume", lineSteps]],
    };
    return figure(chart, subject);
}

/** @param {Subject} subject */
export function outcomeCharts(subject) {
    const { health, service, operation } = subject;
    const outcomes = operation ?? service;
    const {
        outcomeSteps,
        failureSteps = [],
        p50Steps = [],
        p95Steps = [],
        p99Steps = [],
    } = outcomes;
    if (!outcomeSteps) {
        const text = "No line in this range says that a request or a job has ended.";
        return [volumeChart(subject), missing("Failure rate and latency", text)];
    }
    const work = workOf(outcomes);
    const { from, to } = rangeOf(health);
    const perMinute = (outcomes.outcomes * 60) / secondsOf(to - from);
    const failed = linesLink(service, "failures", { from, to }, operation);
    /** @type {Chart[]} */
    const [traffic, failures, latency] = [
        {
            title: work === "job" ? "Jobs" : "Requests",
            value: number(outcomes.outcomes),
            note: `${number(Number(perMinute.toPrecision(2)))} a minute`,
            lines: "outcomes",
            hasBars: true,
            format: short,
            series: [
                ["failed", "error", failureSteps],
                ["others", "traffic", outcomeSteps.map((count, at) => count - failureSteps[at])],
            ],
        },
        {
            title: "Failure rate",
            value: rateText(outcomes.failureRate),
            note: el("a", { href: failed }, `${number(outcomes.failures)} failed`),
            lines: "failures",
            format: rateText,
            series: [["failure rate", "error", rateSteps(outcomes)]],
        },
        {
            title: "Latency (p95)",
            value: timeTaken(outcomes.p95),
            note: outcomes.p50 != null && [
                legendKey("c0", `p50 ${timeTaken(outcomes.p50)}`),
                legendKey("c9", `p99 ${timeTaken(outcomes.p99)}`),
            ],
            lines: "slowest",
            format: timeTaken,
            series: [
                ["p99", "c9 dashed", p99Steps],
                ["p50", "c0", p50Steps],
                ["p95", "c2", p95Steps],
            ],
        },
    ];
    return [
        figure(traffic, subject),
        figure(failures, subject),
        outcomes.p95 === null
            ? missing("Latency", `These ${work}s are logged without a duration.`)
            : figure(latency, subject),
    ];
}
