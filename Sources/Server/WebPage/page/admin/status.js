// The server's own figures, from /metrics and /config.
import { Refusal, send } from "../common/api.js";
import { el } from "../common/dom.js";
import { bytes, number } from "../common/text.js";
import { messageOf, warnings } from "./parts.js";

const firstInterval = 1000;
const interval = 5000;

class Metrics {
    time = performance.now();

    /** @param {string} text in Prometheus' format */
    constructor(text) {
        this.samples = [...text.matchAll(/^(\w+)(\{.*\})? (\S+)/gm)];
    }

    /** @type {(name: string) => {label: string, value: number}[]} each with its first label */
    series(name) {
        const own = this.samples.filter((sample) => sample[1] === name);
        return own.map(([, , labels = "", value]) => ({
            label: labels.split('"')[1],
            value: Number(value),
        }));
    }

    /** @param {string} name */
    sum(name) {
        return this.series(name).reduce((total, { value }) => total + value, 0);
    }
}

/** @type {(title: string, value: unknown, note: string) => HTMLElement} */
const figure = (title, value, note) =>
    el("div", {}, el("dt", {}, title), el("dd", {}, value, el("small", {}, note)));

async function retention() {
    try {
        const config = await (await send("config")).text();
        const [settings = ""] = /^retention:\n(?: .*\n)+/m.exec(config) ?? [];
        const period = / period: (\S+)/.exec(settings)?.[1];
        const size = / size_max: (\S+)/.exec(settings)?.[1];
        const limit = size === "0B" ? "no size limit" : `at most ${size}`;
        const age =
            period === "0s" ? "No age limit" : period?.replace(/^(\d\d+|[2-9])d$/, "$1 days");
        return figure("Default retention", age, limit);
    } catch (error) {
        return figure("Default retention", "Unknown", messageOf(error));
    }
}

/** @type {(now: Metrics, before?: Metrics) => HTMLElement[]} */
function activity(now, before) {
    /** @type {(title: string, name: string, format: (value: number) => string) => HTMLElement} */
    const rate = (title, name, format) => {
        const total = `${format(now.sum(name))} since startup`;
        if (!before) return figure(title, "…", total);
        const increase = Math.max(0, now.sum(name) - before.sum(name));
        const perSecond = (increase * 1000) / (now.time - before.time);
        return figure(title, `${format(Number(perSecond.toFixed(1)))}/s`, total);
    };
    const running = number(now.sum("sigyn_queries_running"));
    const waiting = number(now.sum("sigyn_queries_waiting"));
    const memory = bytes(now.sum("process_resident_memory_bytes"));
    return [
        rate("Lines", "sigyn_push_entries_total", number),
        rate("Bytes", "sigyn_push_bytes_total", bytes),
        figure("Queries", `${running} running`, `${waiting} waiting`),
        figure("Memory", memory, `${bytes(now.sum("sigyn_head_bytes"))} not yet flushed`),
    ];
}

/** @param {Metrics} metrics */
function storage(metrics) {
    const size = (/** @type {string} */ name) => bytes(metrics.sum(`sigyn_${name}_bytes`));
    const lines = number(metrics.sum("sigyn_segment_entries"));
    const isFull = metrics.sum("sigyn_disk_free_bytes") < metrics.sum("sigyn_disk_reserve_bytes");
    const free = el("span", { class: isFull && "wrong" }, size("disk_free"));
    return [
        figure("Stored", size("segment"), `${lines} lines, ${size("segment_raw")} uncompressed`),
        figure("Free disk", free, isFull ? "below the reserve" : `of ${size("disk_size")}`),
    ];
}

/** @type {(metrics: Metrics, name: string, title: string) => HTMLElement | string} */
function counts(metrics, name, title) {
    const counted = metrics.series(name).filter(({ value }) => value > 0);
    const parts = counted.map(({ label, value }) => `${label} (${number(value)})`);
    return parts.length ? el("p", {}, `${title}: ${parts.join(", ")}.`) : "";
}

/**
 * Returns figures that update themselves while they are shown.
 * @type {(isAdmin: boolean, signal: AbortSignal) => Promise<HTMLElement>}
 */
export async function serverStatus(isAdmin, signal) {
    const box = el("div", { class: "figures status" });
    const kept = isAdmin && (await retention());
    /** @param {Metrics} [before] */
    const update = async (before) => {
        let now = before;
        try {
            now = new Metrics(await (await send("metrics", { signal })).text());
            const version = figure("Version", now.series("sigyn_build_info")[0]?.label, "");
            box.replaceChildren(
                el("dl", {}, activity(now, before), storage(now), kept, version),
                counts(now, "sigyn_bound_refusals_total", "Limits reached"),
            );
        } catch (error) {
            if (error instanceof Refusal && [401, 403].includes(error.status)) {
                return box.replaceChildren(el("p", {}, "Only administrators see these figures."));
            }
            box.replaceChildren(...warnings([messageOf(error)]));
        }
        setTimeout(
            () => box.offsetParent && update(now),
            now && !before ? firstInterval : interval,
        );
    };
    await update();
    return box;
}
