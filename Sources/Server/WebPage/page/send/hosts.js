// Snippets for a shell: curl and logship.
import { headers, lines, pushURL, quoted, shellWord } from "./target.js";

/** @typedef {import("./target.js").Target} Target */

/** @type {(target: Target) => string[]} */
function targetSettings({ url, token, tenant }) {
    // logship completes only a URL without a path.
    const settings = { url: `${url}/loki/api/v1/push`, bearer_token: token, tenant };
    const given = Object.entries(settings).filter(([, value]) => value);
    return given.map(([key, value]) => `${key}: ${quoted(value)}`);
}

/** @type {(target: Target, name: string, source: string[]) => string} */
const runAgent = (target, name, source) =>
    lines(
        `(umask 077; cat > logship-${name}.yaml) <<'END'`,
        `state_dir: logship-${name}-state`,
        "service_names: programs",
        "targets:",
        `  - ${targetSettings(target).join("\n    ")}`,
        `labels: {host: "\${HOSTNAME}"}`,
        "sources:",
        source,
        "    detect: true",
        "END",
        `HOSTNAME=$(uname -n) logship run --config logship-${name}.yaml`,
    );

/** @type {Record<string, import("./target.js").Snippet>} */
export const hosts = {
    curl: {
        title: "curl",
        note: "The quickest test. Pipe any output into this command: each line becomes an entry.",
        manual: "reference/http-api:post-sigynapiv1push",
        label: "Run in a shell",
        asks: ["service"],
        text: (target) =>
            lines(
                "echo 'hello, Sigyn' | curl -gsS --fail-with-body --data-binary @- \\",
                headers(target).map((pair) => `  -H ${shellWord(pair.join(": "))} \\`),
                `  ${shellWord(pushURL(target))}`,
            ),
    },
    host: {
        title: "Linux host",
        note:
            "Sends the journal and /var/log, each program as a service. Install the package " +
            "logship first; these commands point it to this server.",
        manual: "start/installing:debian",
        label: "Run on the host",
        asks: [],
        text: (target) =>
            lines(
                "sudo install -m 640 -g logship /dev/null /etc/logship/target.yaml &&",
                "sudo tee /etc/logship/target.yaml >/dev/null <<'END' && sudo systemctl restart logship",
                targetSettings(target),
                "END",
            ),
    },
    files: {
        title: "Log files",
        note:
            "Needs logship, the agent that comes with Sigyn. While it runs, it follows the " +
            "files through rotation, and finds times, levels and stack traces.",
        manual: "how-to/shipping",
        label: "Run on the host",
        asks: ["service", "files"],
        text: (target) =>
            runAgent(target, target.service, [
                "  - type: file",
                `    paths: [${quoted(target.files)}]`,
                `    labels: {service: ${quoted(target.service)}}`,
            ]),
    },
    docker: {
        title: "Docker",
        note:
            "Needs logship, the agent that comes with Sigyn. While it runs, it sends the logs " +
            "of all containers, each as a service.",
        manual: "how-to/containers",
        label: "Run as root, or in the group docker",
        asks: [],
        text: (target) =>
            runAgent(target, "docker", [
                "  - type: docker",
                "    host: unix:///var/run/docker.sock",
            ]),
    },
};
