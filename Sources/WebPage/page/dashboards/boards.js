// Chooses among the team's own dashboards and those that come with Sigyn.
import {byId, el, notice} from "../common/dom.js";
import {builtInTabs, showDashboard as showBuiltIn} from "./dashboard.js";
import {ownTabs, showOwn} from "./own.js";
import {view} from "../common/state.js";
import {listBoards} from "./stored.js";

/** @type {Record<string, string>} */
const metricTitles = {metrics: "Metrics", aws: "AWS metrics"};

/** @param {import("./own.js").Context["go"]} go */
const metricTabs = (go) => Object.entries(metricTitles).map(([name, title]) =>
    el("button", {type: "button", id: `board-${name}`, class: "quiet", "aria-pressed": name === view.dashboard, onclick: () => go({dashboard: name, variables: {}})}, title));

/**
 * Returns its title.
 * @param {import("./own.js").Context} context
 * @param {(share: number) => void} progress
 */
export async function showDashboard(context, progress) {
    const isOwn = /^[0-9a-f]{24}$/.test(view.dashboard);
    const {dashboards, warnings} = await listBoards(context.signal).catch((error) => {
        if (isOwn || error.status === 401 || context.signal.aborted) throw error;
        return {dashboards: [], warnings: [`Cannot list your team's dashboards: ${error.message}`]};
    });
    const board = view.dashboard === "first" ? dashboards[0] : dashboards.find(({id}) => id === view.dashboard);
    notice([...warnings, ...isOwn && !board ? ["The dashboard of this link has been renamed or deleted."] : []].join("\n"));
    if (board) view.dashboard = board.id;
    const tabs = [...ownTabs(dashboards, context.go), ...metricTabs(context.go)];
    if (Object.hasOwn(metricTitles, view.dashboard)) return (await import("./metrics.js")).showMetrics(context, progress, tabs);
    if (!board) return showBuiltIn(context, progress, tabs);
    byId("boards").replaceChildren(...tabs, ...builtInTabs(context.go));
    return showOwn(board, context, progress);
}
