// The snippet for Elastic Beanstalk. Its hook is that of docs/how-to/send-logs.md.
import {
    allow,
    arn,
    findAccount,
    networkCheck,
    resourceName,
    s3ARN,
    script,
    storeToken,
    tokenParameter,
} from "./aws.js";
import { targetSettings } from "./hosts.js";
import { lines, quoted } from "./target.js";

/** @typedef {import("./target.js").Target} Target */

const hookFolder = ".platform/hooks/predeploy";

/** @type {(target: Target) => string} in Beanstalk's own bucket */
const tarballPath = (target) =>
    `elasticbeanstalk-${target.region}-\${ACCOUNT}/sigyn/${resourceName(target)}.tar.gz`;

/** @type {(target: Target) => string} */
function permissions(target) {
    const tarball = { Action: "s3:GetObject", Resource: s3ARN(target, tarballPath(target)) };
    const token = {
        Action: "ssm:GetParameter",
        Resource: arn(target, "ssm", `parameter${tokenParameter(target)}`),
    };
    const statements = target.token ? [tarball, token] : [tarball];
    return script(
        target,
        findAccount,
        `aws s3 cp ${target.tarball} "s3://${tarballPath(target)}"`,
        target.token && storeToken(target),
        allow(target.beanstalkRole, resourceName(target), statements),
    );
}

/** @type {(target: Target) => string} without the token, because it is committed */
function hook(target) {
    const { region, service, token } = target;
    const settings = targetSettings({ ...target, token: token && "$LOGS_TOKEN" });
    return lines(
        "#!/bin/bash",
        "set -euo pipefail",
        `export AWS_DEFAULT_REGION=${region} AWS_DEFAULT_OUTPUT=text`,
        findAccount,
        `TARBALL=s3://${tarballPath(target)}`,
        token && [
            `LOGS_TOKEN=$(aws ssm get-parameter --name ${tokenParameter(target)} --with-decryption \\`,
            "  --query Parameter.Value)",
        ],
        `
mkdir -p -m 750 /etc/logship
cat > /etc/logship/logship.yaml <<END
state_dir: /var/lib/logship
ephemeral: true
targets:
  - ${settings.join("\n    ")}
sources:
  - type: file
    paths: [/var/log/web.stdout.log]
    format: syslog
    labels: {service: ${quoted(service)}}
END

mkdir -p /etc/systemd/system/logship.service.d
cat > /etc/systemd/system/logship.service.d/beanstalk.conf <<END
[Unit]
Before=web.service
[Service]
AmbientCapabilities=CAP_DAC_READ_SEARCH
CapabilityBoundingSet=CAP_DAC_READ_SEARCH
END

# By default, rsyslog drops what exceeds 20,000 lines in ten minutes.
grep -qi '^[^#]*[ "]ratelimit.interval' /etc/rsyslog.conf ||
  sed -i 's/load="imjournal"/& Ratelimit.Interval="0"/' /etc/rsyslog.conf
systemctl restart rsyslog

cd "$(mktemp -d -p /var/tmp)"
trap 'rm -r "$PWD"' EXIT
aws s3 cp "$TARBALL" - | tar xz --strip-components 1
./install logship`,
    );
}

/** @type {(target: Target) => string} */
const writeHook = (target) =>
    lines(
        `mkdir -p ${hookFolder}`,
        `cat > ${hookFolder}/logship.sh <<'HOOK'`,
        hook(target),
        "HOOK",
        `chmod +x ${hookFolder}/logship.sh`,
    );

/** @type {import("./target.js").Snippet} */
export const beanstalk = {
    title: "Beanstalk",
    note:
        "For Elastic Beanstalk on Amazon Linux 2023. At each deployment, a platform hook installs " +
        "logship, which sends the application's output.",
    manual: "how-to/send-logs:elastic-beanstalk",
    isRemote: true,
    asks: () => ["service", "region", "beanstalkRole", "tarball", "url", "token"],
    blocks: (target) => [
        { label: "Prepare the instances' role: run with the AWS CLI", text: permissions(target) },
        {
            label: "Run in your application's directory; then commit the hook, and deploy",
            text: writeHook(target),
        },
    ],
    checks: (target) => [
        "`eb logs` shows the hook's failures, in `eb-hooks.log`.",
        "On an instance, `sudo journalctl -u logship` has the server's responses.",
        "If the output is not in `/var/log/web.stdout.log`, as with Ruby, PHP and Docker, " +
            "change `paths` in the hook, and remove `format`.",
        networkCheck(target, "The instances"),
    ],
};
