// Chooses among the team's own dashboards and those that come with Sigyn.
import { postJSON } from "../common/api.js";
import { byId, el, notice } from "../common/dom.js";
import { showDashboard as showBuiltIn } from "./dashboard.js";
import { showOwn } from "./own.js";
import { address, scope, shownRange, states, update } from "../common/state.js";
import { listBoards } from "./stored.js";

/** @param {import("./own.js").Context} context */
async function shippedBoards({ from, to, signal }) {
    /** @type {string[][]} if these fail, so do the panels, which show the error */
    const [jobs, series] = await Promise.all(
        ["job", "__metric__"].map((name) =>
            postJSON(`label/${name}/values`, { start: from, end: to }, signal).then(
                ({ data }) => data ?? [],
                () => [],
            ),
        ),
    );
    signal.throwIfAborted();
    return [
        { id: "alb", name: "Load balancers", hasData: jobs.includes("aws_alb") },
        { id: "cloudfront", name: "CloudFront", hasData: jobs.includes("aws_cloudfront") },
        { id: "logs", name: "Logs", hasData: true },
        { id: "requests", name: "Requests", hasData: true },
        { id: "errors", name: "Service health", hasData: true },
        { id: "metrics", name: "Metrics", hasData: series.length > 0 },
        { id: "aws", name: "AWS metrics", hasData: series.some((name) => name.startsWith("aws_")) },
    ].filter(({ id, hasData }) => hasData || id === states.dashboards.dashboard);
}

/** @param {{id: string, name: string}} board */
function boardLink({ id, name }) {
    const properties = {
        id: `board-${id}`,
        href: address({ dashboard: id, variables: {} }),
        "aria-current": id === states.dashboards.dashboard,
    };
    return el("a", properties, name);
}

/**
 * Returns its title.
 * @param {import("./own.js").Context} context
 * @param {(share: number) => void} progress
 */
async function showDashboard(context, progress) {
    const isOwn = /^[0-9a-f]{24}$/.test(states.dashboards.dashboard);
    const { dashboards, warnings } = await listBoards(context.signal).catch((error) => {
        if (isOwn || error.status === 401 || context.signal.aborted) throw error;
        return {
            dashboards: [],
            warnings: [`Cannot list your team's dashboards: ${error.message}`],
        };
    });
    const shipped = await shippedBoards(context);
    const isChosen = (/** @type {{id: string}} */ { id }) => id === states.dashboards.dashboard;
    const board = states.dashboards.dashboard ? dashboards.find(isChosen) : dashboards[0];
    const notes = [...warnings];
    if (isOwn && !board) notes.push("This dashboard was renamed or deleted, or is hidden.");
    notice(notes.join("\n"));
    update("dashboards", { dashboard: (board ?? shipped.find(isChosen) ?? shipped[0]).id });
    byId("boards").replaceChildren(...[...dashboards, ...shipped].map(boardLink));
    if (board) return showOwn(board, context, progress);
    if (["metrics", "aws"].includes(states.dashboards.dashboard)) {
        const { showMetrics } = await import("./metrics.js");
        return showMetrics(context, progress);
    }
    if (states.dashboards.dashboard === "requests") {
        const { showRequests } = await import("./requests.js");
        return showRequests(context, progress);
    }
    return showBuiltIn(context, progress);
}

/** @param {import("../app.js").Context} context */
export async function showPage({ box, state, signal, isRefresh, go, show, progress }) {
    if (!isRefresh) for (const body of box.querySelectorAll(".panel > div")) body.scrollTop = 0;
    // A zoom or an edit keeps its panel in sight.
    if (box.dataset.id !== state.dashboard) box.scrollTop = 0;
    byId("result").classList.remove("stale");
    const title = await showDashboard(
        { ...shownRange(), zone: scope.zone, signal, go, show },
        progress,
    );
    if (signal.aborted) return;
    document.title = `${title} · Sigyn`;
    box.dataset.id = state.dashboard;
    // A dashboard may have chosen values for its variables.
    update("dashboards");
}
