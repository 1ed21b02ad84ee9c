// Whether lines arrive, and what is refused: the server's own figures, from /metrics.
import {send} from "../common/api.js";
import {el} from "../common/dom.js";
import {bytes, number} from "../common/text.js";

/// Samples of Prometheus' text: `name{labels}` to value.
export function readMetrics(text) {
    const samples = new Map();
    for (const line of text.split("\n")) {
        const match = /^([a-zA-Z_:][\w:]*(?:\{.*\})?) (\S+)/.exec(line);
        if (match) samples.set(match[1], Number(match[2]));
    }
    return samples;
}

const sum = (samples, name) => [...samples].reduce((all, [key, value]) => all + (key === name || key.startsWith(`${name}{`) ? value : 0), 0);
const byLabel = (samples, name, label) => [...samples].filter(([key]) => key.startsWith(`${name}{`)).map(([key, value]) => [new RegExp(`${label}="([^"]*)"`).exec(key)?.[1] ?? "", value]);

/// What arrives, what is refused and what it takes; asked every five seconds as long as it is shown.
export function showServer(box) {
    const body = el("div", {class: "figures"}, el("p", {}, "Loading…"));
    let before = null;
    const figure = (title, value, more) => el("div", {}, el("dt", {}, title), el("dd", {}, value, more && el("small", {}, more)));
    const load = async (isFirst = false) => {
        if (!isFirst && !box.offsetParent) return;
        setTimeout(load, isFirst ? 1000 : 5000);
        let samples;
        try { samples = readMetrics(await (await send("metrics")).text()); } catch (error) { return body.replaceChildren(el("p", {class: "wrong"}, error.message)); }
        const now = {at: Date.now(), lines: sum(samples, "sigyn_push_entries_total"), bytes: sum(samples, "sigyn_push_bytes_total")};
        const rate = (name) => (now[name] - before[name]) / ((now.at - before.at) / 1000);
        const refused = [
            ...byLabel(samples, "sigyn_push_refused_entries_total", "reason").map(([reason, value]) => [`lines: ${reason.replaceAll("_", " ")}`, value]),
            ...byLabel(samples, "sigyn_bound_refusals_total", "setting"),
            ...byLabel(samples, "sigyn_auth_refused_total", "reason").map(([reason, value]) => [`credentials: ${reason}`, value]),
        ].filter(([, value]) => value > 0);
        body.replaceChildren(
            el("dl", {},
                figure("Lines", before ? `${number(Math.round(rate("lines") * 10) / 10)}/s` : "…", `${number(now.lines)} since startup`),
                figure("Bytes", before ? `${bytes(rate("bytes"))}/s` : "…", `${bytes(now.bytes)} since startup`),
                figure("Queries", `${number(sum(samples, "sigyn_queries_running"))} running`, `${number(sum(samples, "sigyn_queries_waiting"))} waiting`),
                figure("Memory", bytes(sum(samples, "process_resident_memory_bytes")), `${bytes(sum(samples, "sigyn_head_bytes"))} not yet flushed`),
                figure("Segments", bytes(sum(samples, "sigyn_segment_bytes")), `${number(sum(samples, "sigyn_segment_entries"))} lines, ${bytes(sum(samples, "sigyn_segment_raw_bytes"))} uncompressed`)),
            el("h3", {}, "Rejected since startup"),
            refused.length ? el("table", {}, el("tbody", {}, refused.map(([reason, value]) => el("tr", {}, el("th", {scope: "row"}, reason), el("td", {}, number(value))))))
                : el("p", {}, "Nothing was rejected."));
        before = now;
    };
    box.append(body);
    load(true);
}
