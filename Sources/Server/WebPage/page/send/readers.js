// Snippets for the logs that AWS stores itself, which Sigyn's stack or logship reads from there.
import { allow, arn, findAccount, networkCheck, policy, s3ARN, script } from "./aws.js";
import { connection, installation } from "./hosts.js";

/**
 * @typedef {import("./target.js").Target} Target
 * @typedef {import("./target.js").Block} Block
 * @typedef {import("./target.js").FieldName} FieldName
 * @typedef {import("./target.js").Snippet} Snippet
 */

const deployLabel = "Run with the AWS CLI, in the directory from which you deployed Sigyn";
const cliLabel = "Run with the AWS CLI";
const agentConfiguration = "/etc/logship/logship.yaml";
const accessLogDays = 90;

/** @type {(subject: FieldName) => Snippet["asks"]} */
const asks =
    (subject) =>
    ({ reader }) =>
        reader === "instance"
            ? [subject, "region", "reader", "role", "system", "url", "token"]
            : [subject, "region", "reader", "stack"];

/**
 * Prints the commands that add a source to the packaged configuration, which ends with its sources.
 * They are printed because only AWS knows some of the settings.
 * @type {(name: string, settings: string) => string[]} the shell expands variables in both
 */
const printSource = (name, settings) => [
    `NAME=$(printf %s "${name}" | tr -c A-Za-z0-9 -)`,
    "cat <<END",
    `sudo grep -qF '{name: $NAME,' ${agentConfiguration} ||`,
    `  echo '  - {name: $NAME, ${settings}}' |`,
    `  sudo tee -a ${agentConfiguration}`,
    "sudo systemctl restart logship",
    "END",
];

/** @type {(target: Target) => string[]} */
function readerChecks(target) {
    if (target.reader === "cluster")
        return ["The log of the stack's Lambda function has its failures."];
    const failures =
        "Admin lists logship's failures, such as a missing permission, under Services.";
    return target.reader === "node"
        ? [failures]
        : [failures, networkCheck(target, "The instances")];
}

/** @type {(target: Target) => string[]} */
const findLogGroup = ({ lambda }) => [
    `LOG_GROUP=$(aws lambda get-function-configuration --function-name ${lambda} \\`,
    `  --query "LoggingConfig.LogGroup || '/aws/lambda/${lambda}'")`,
];

/** @type {(target: Target) => string} */
const pollFromNode = (target) =>
    script(
        target,
        findLogGroup(target),
        `OTHERS=$(aws cloudformation describe-stacks --stack-name ${target.stack} \\`,
        `  --query "Stacks[0].Parameters[?ParameterKey=='LogGroups'].ParameterValue")`,
        `ALL=$(echo "$OTHERS,$LOG_GROUP" | tr , '\\n' | grep . | sort -u | paste -sd , -)`,
        `packaging/aws/deploy --name ${target.stack} "LogGroups=$ALL"`,
    );

/** @type {(target: Target) => string} */
const subscribeCluster = (target) =>
    script(
        target,
        findAccount,
        findLogGroup(target),
        `LOGSHIP=$(aws cloudformation describe-stack-resource --stack-name ${target.stack} \\`,
        "  --logical-resource-id Function --query StackResourceDetail.PhysicalResourceId)",
        `aws lambda get-policy --function-name "$LOGSHIP" 2>/dev/null | grep -q log-groups ||`,
        `  aws lambda add-permission --function-name "$LOGSHIP" --statement-id log-groups \\`,
        `    --action lambda:InvokeFunction --principal logs.amazonaws.com --source-account "$ACCOUNT"`,
        `aws logs put-subscription-filter --log-group-name "$LOG_GROUP" --filter-name sigyn \\`,
        `  --filter-pattern '' --destination-arn "${arn(target, "lambda", `function:\${LOGSHIP}`)}"`,
    );

/** @type {(target: Target, ...commands: (string | string[])[]) => Block[]} */
const readFromInstance = (target, ...commands) => [
    installation(target),
    connection(target),
    {
        label: "Run with your AWS CLI. It prints the last commands for the host",
        text: script(target, ...commands),
    },
];

/** @type {(target: Target) => Block[]} */
function lambdaBlocks(target) {
    if (target.reader === "node") return [{ label: deployLabel, text: pollFromNode(target) }];
    if (target.reader === "cluster") return [{ label: cliLabel, text: subscribeCluster(target) }];
    const name = `lambda-${target.lambda}`;
    const Resource = arn(target, "logs", `log-group:\${LOG_GROUP}:*`);
    const permission = allow(target.role, name, [{ Action: "logs:FilterLogEvents", Resource }]);
    const source = `type: cloudwatch, aws: {region: ${target.region}}, groups: ["$LOG_GROUP"]`;
    const commands = [findAccount, findLogGroup(target), permission];
    return readFromInstance(target, ...commands, printSource("logs$LOG_GROUP", source));
}

/** @type {(target: Target) => string[]} sets BUCKET, and keeps access logs that are already on */
function enableAccessLogs(target) {
    const { balancer, region } = target;
    const delivery = {
        Principal: { Service: "logdelivery.elasticloadbalancing.amazonaws.com" },
        Action: "s3:PutObject",
        Resource: s3ARN(target, `\${BUCKET}/AWSLogs/\${ACCOUNT}/*`),
    };
    const expiry = { Status: "Enabled", Filter: {}, Expiration: { Days: accessLogDays } };
    return [
        findAccount,
        `LB=$(aws elbv2 describe-load-balancers --names ${balancer} \\`,
        "  --query 'LoadBalancers[0].LoadBalancerArn')",
        "setting() {",
        `  aws elbv2 describe-load-balancer-attributes --load-balancer-arn "$LB" \\`,
        `    --query "Attributes[?Key=='access_logs.s3.$1'].Value"`,
        "}",
        "ENABLED=$(setting enabled)",
        `if [ "$ENABLED" != true ]; then`,
        `  BUCKET=sigyn-alb-$ACCOUNT-${region}`,
        `  aws s3api head-bucket --bucket "$BUCKET" --expected-bucket-owner "$ACCOUNT" 2>/dev/null ||`,
        `    aws s3 mb "s3://$BUCKET"`,
        `  aws s3api put-bucket-policy --bucket "$BUCKET" --policy ${policy([delivery])}`,
        `  aws s3api put-bucket-lifecycle-configuration --bucket "$BUCKET" \\`,
        `    --lifecycle-configuration '${JSON.stringify({ Rules: [expiry] })}'`,
        `  aws elbv2 modify-load-balancer-attributes --load-balancer-arn "$LB" --attributes \\`,
        `    Key=access_logs.s3.enabled,Value=true "Key=access_logs.s3.bucket,Value=$BUCKET" \\`,
        "    Key=access_logs.s3.prefix,Value= >/dev/null",
        "fi",
        "BUCKET=$(setting bucket)",
    ];
}

/** @type {(target: Target) => Block[]} */
function balancerBlocks(target) {
    const { reader, region, role, stack } = target;
    if (reader !== "instance") {
        // A cluster gets logship's function with its first bucket, and only from an upgrade.
        const command = reader === "cluster" ? "deploy upgrade" : "deploy";
        const deploy = `packaging/aws/${command} --name ${stack} "AlbLogBucket=$BUCKET"`;
        const label =
            reader === "cluster" ? `${deployLabel}; it also upgrades the cluster` : deployLabel;
        return [{ label, text: script(target, enableAccessLogs(target), deploy) }];
    }
    const Resource = [s3ARN(target, `\${BUCKET}`), s3ARN(target, `\${BUCKET}/*`)];
    const permission = allow(role, "$BUCKET", [
        { Action: ["s3:ListBucket", "s3:GetObject"], Resource },
    ]);
    const folder = [
        "PREFIX=$(setting prefix)",
        `FOLDER=\${PREFIX:+$PREFIX/}AWSLogs/$ACCOUNT/elasticloadbalancing/${region}`,
    ];
    const source = `type: s3, aws: {region: ${region}}, bucket: $BUCKET, prefixes: ["$FOLDER/{yyyy}/{MM}/{dd}/"]`;
    // Load balancers that share a folder share its source, which would otherwise be read twice.
    const name = `alb-$BUCKET\${PREFIX:+-$PREFIX}`;
    const commands = [enableAccessLogs(target), folder, permission];
    return readFromInstance(target, ...commands, printSource(name, source));
}

/** @type {Snippet} */
export const lambda = {
    title: "Lambda",
    note:
        "The function stays as it is, and Sigyn reads its log group. " +
        "CloudWatch Logs still charges for these logs.",
    manual: "how-to/send-logs:lambda",
    asks: asks("lambda"),
    blocks: lambdaBlocks,
    sender: (target) => ({ label: "service_name", value: target.lambda }),
    checks: (target) => [
        "Invoke the function. Its log group exists only after it has run, with a role that may " +
            "write logs, as `AWSLambdaBasicExecutionRole` allows.",
        "If the function has a custom log group, its service has the name of that group.",
        ...(target.reader === "cluster"
            ? [
                  "The cluster has logship's function only with a log bucket: add a load balancer first.",
              ]
            : []),
        ...readerChecks(target),
    ],
};

/** @type {Snippet} */
export const balancer = {
    title: "Load balancer",
    note:
        "Sigyn reads the access logs from S3. If they are off, the commands enable them, with a " +
        `bucket that keeps them for ${accessLogDays} days. A stack reads one such bucket.`,
    manual: "how-to/aws:ship-alb-and-cloudfront-logs",
    asks: asks("balancer"),
    blocks: balancerBlocks,
    sender: (target) => ({ label: "lb", value: target.balancer }),
    checks: (target) => [
        "Send a request to the load balancer, and wait: AWS writes a file every five minutes.",
        "The bucket must have files below `AWSLogs/`, besides `ELBAccessLogTestFile`.",
        ...readerChecks(target),
    ],
};
