// Exports a team's dashboard as the JSON that Grafana imports. Its panels run LogQL on a Loki data source that points to Sigyn.
import {notice} from "../common/dom.js";
import {save} from "../lines/export.js";
import {widthOf} from "./panels.js";
import {resolve} from "./resolve.js";
import {iso, states} from "../common/state.js";

/** @typedef {import("../stats/result.js").Stats} Stats */

// biome-ignore lint/suspicious/noTemplateCurlyInString: a variable of Grafana
const datasource = {type: "loki", uid: "${logs}"};
const noBuckets = "LogQL has no buckets, so only Sigyn shows this histogram.";
const height = 9;
/** @type {Record<string, number>} */
const columns = {small: 6, medium: 12, full: 24};

/** @param {number} index */
const refId = (index) => String.fromCharCode(65 + index);

/** @type {(expr: string | null, index?: number, queryType?: string) => object} */
const target = (expr, index = 0, queryType = "range") => ({datasource, expr, queryType, refId: refId(index)});

/** @type {(matcher: string, options: string, unit: string) => object} */
const unitOverride = (matcher, options, unit) => ({matcher: {id: matcher, options}, properties: [{id: "unit", value: unit || "short"}]});

/** @param {Stats} stats */
function table({by, measures, sort, limit}) {
    const renameByName = Object.fromEntries([...by.map(({name, field}) => [field, name]), ...measures.map(({name}, index) => [`Value #${refId(index)}`, name])]);
    return {
        type: "table", targets: measures.map(({logql}, index) => target(logql, index, "instant")),
        fieldConfig: {defaults: {}, overrides: measures.map(({name, unit}) => unitOverride("byName", name, unit))},
        transformations: [
            {id: "merge", options: {}}, {id: "organize", options: {excludeByName: {Time: true}, renameByName}},
            {id: "sortBy", options: {sort: [{field: sort.name, desc: sort.descending}]}}, {id: "limit", options: {limitField: limit}},
        ],
    };
}

/** @param {Stats} stats */
function chart({by, measures, step}) {
    const legend = by.map(({field}) => ` {{${field}}}`).join("");
    return {
        type: "timeseries", interval: `${Math.ceil(step ?? 1)}s`, targets: measures.map(({name, logql}, index) => ({...target(logql, index), legendFormat: name + legend})),
        fieldConfig: {defaults: {}, overrides: measures.map(({unit}, index) => unitOverride("byFrameRefID", refId(index), unit))},
    };
}

/** @param {Stats} stats */
function largeNumbers({measures}) {
    const overrides = measures.map(({name, unit}, index) => ({
        matcher: {id: "byFrameRefID", options: refId(index)},
        properties: [{id: "unit", value: unit || "short"}, {id: "displayName", value: name}],
    }));
    const targets = measures.map(({logql}, index) => target(logql, index, "instant"));
    return {type: "stat", targets, fieldConfig: {defaults: {}, overrides}};
}

/** @type {(resolved: import("./resolve.js").Resolved, order?: string) => {type: string, targets?: object[], options?: object}} */
function content({search, query, stats}, order) {
    const type = search.kind === "metric" ? "timeseries" : "logs";
    if (stats?.measures.some(({logql}) => !logql)) return {type: "text", options: {mode: "markdown", content: noBuckets}};
    if (stats?.step) return chart(stats);
    if (stats) return stats.by.length ? table(stats) : largeNumbers(stats);
    if (type === "timeseries") return {type, targets: [target(query)]};
    return {type, targets: [target(query)], options: {showTime: true, enableLogDetails: true, sortOrder: order === "oldest" ? "Ascending" : "Descending"}};
}

/** @type {(board: import("./stored.js").Board, range: {from: bigint, to: bigint}) => Promise<void>} */
export async function exportBoard(board, {from, to}) {
    const panels = [];
    // The units of `stats` come from the lines, so its panels run.
    let gridPos = {w: 0, h: height, x: 0, y: 0};
    for (const [index, panel] of board.panels.entries()) {
        const w = columns[widthOf(panel) || "medium"], x = gridPos.x + gridPos.w;
        gridPos = x + w > columns.full ? {w, h: height, x: 0, y: gridPos.y + height} : {...gridPos, w, x};
        panels.push({id: index + 1, title: panel.title, description: panel.query, datasource, gridPos, ...content(await resolve(panel, "", {from, to}), panel.order)});
    }
    const isLookback = states.dashboards.from === null && /^\d+[smhdw]$/.test(states.dashboards.typed);
    const dashboard = {
        uid: `sigyn-${board.id}`, title: board.name, tags: ["sigyn"], schemaVersion: 39, editable: true, timezone: "browser",
        time: isLookback ? {from: `now-${states.dashboards.typed}`, to: "now"} : {from: iso(from), to: iso(to)},
        templating: {list: [{type: "datasource", name: "logs", label: "Logs", query: "loki", refresh: 1}, {type: "adhoc", name: "filters", label: "Stream labels", datasource}]},
        panels,
    };
    save([JSON.stringify(dashboard, null, 2)], {extension: "json", type: "application/json"}, "dashboard");
    const leftOut = panels.filter(({type}) => type === "text");
    notice(leftOut.map(({title}) => `Left out of the export: ${title}. ${noBuckets}`).join("\n"));
}
