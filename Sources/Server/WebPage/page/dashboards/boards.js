// Chooses among the team's own dashboards and those that come with Sigyn.
import { postJSON } from "../common/api.js";
import { byId, el, notice } from "../common/dom.js";
import { showDashboard as showBuiltIn } from "./dashboard.js";
import { showOwn } from "./own.js";
import { view } from "../common/state.js";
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
    ].filter(({ id, hasData }) => hasData || id === view.dashboard);
}

/** @type {(board: {id: string, name: string}, context: import("./own.js").Context) => Node} */
function boardButton({ id, name }, context) {
    const properties = {
        type: "button",
        id: `board-${id}`,
        class: "quiet",
        "aria-pressed": id === view.dashboard,
        onclick: () => context.go({ dashboard: id, variables: {} }),
    };
    return el("button", properties, name);
}

/**
 * Returns its title.
 * @param {import("./own.js").Context} context
 * @param {(share: number) => void} progress
 */
export async function showDashboard(context, progress) {
    const isOwn = /^[0-9a-f]{24}$/.test(view.dashboard);
    const { dashboards, warnings } = await listBoards(context.signal).catch((error) => {
        if (isOwn || error.status === 401 || context.signal.aborted) throw error;
        return {
            dashboards: [],
            warnings: [`Cannot list your team's dashboards: ${error.message}`],
        };
    });
    const shipped = await shippedBoards(context);
    const isChosen = (/** @type {{id: string}} */ { id }) => id === view.dashboard;
    const board = view.dashboard === "first" ? dashboards[0] : dashboards.find(isChosen);
    const notes = [...warnings];
    if (isOwn && !board) notes.push("The dashboard of this link has been renamed or deleted.");
    notice(notes.join("\n"));
    view.dashboard = (board ?? shipped.find(isChosen) ?? shipped[0]).id;
    const buttons = [...dashboards, ...shipped].map((each) => boardButton(each, context));
    byId("boards").replaceChildren(...buttons);
    if (board) return showOwn(board, context, progress);
    if (["metrics", "aws"].includes(view.dashboard)) {
        const { showMetrics } = await import("./metrics.js");
        return showMetrics(context, progress);
    }
    if (view.dashboard === "requests") {
        const { showRequests } = await import("./requests.js");
        return showRequests(context, progress);
    }
    return showBuiltIn(context, progress);
}
