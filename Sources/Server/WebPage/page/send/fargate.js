// The snippet for ECS and Fargate. Its options are those of docs/how-to/ecs.md.
import {
    allow,
    arn,
    findAccount,
    networkCheck,
    resourceName,
    script,
    storeToken,
    tokenParameter,
} from "./aws.js";
import { lokiAddress } from "./target.js";

/** @typedef {import("./target.js").Target} Target */

const routerGroup = "/ecs/log-router";
const pushPath = "/loki/api/v1/push";
const metadata = [
    "task=$ecs_task_arn",
    "task_definition=$ecs_task_definition",
    "partial_id=$partial_id",
    "partial_ordinal=$partial_ordinal",
    "partial_last=$partial_last",
];
const removedKeys = [
    "ecs_cluster",
    "container_name",
    "source",
    "ecs_task_arn",
    "ecs_task_definition",
    "container_id",
    "ec2_instance_id",
    "partial_message",
    "partial_id",
    "partial_ordinal",
    "partial_last",
];

/** @type {(target: Target) => string} */
function permissions(target) {
    const log = {
        Action: ["logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents"],
        Resource: arn(target, "logs", `log-group:${routerGroup}:*`),
    };
    const token = {
        Action: "ssm:GetParameters",
        Resource: arn(target, "ssm", `parameter${tokenParameter(target)}`),
    };
    return script(
        target,
        findAccount,
        `ROLE=$(aws ecs describe-task-definition --task-definition ${target.task} \\`,
        "  --query taskDefinition.executionRoleArn)",
        `[ "$ROLE" != None ] || { echo 'Give the task an execution role first.' >&2; exit 1; }`,
        target.token && storeToken(target),
        allow(`"\${ROLE##*/}"`, resourceName(target), target.token ? [log, token] : [log]),
    );
}

/** @param {Target} target */
const router = ({ region, service }) => ({
    name: "log-router",
    image: "public.ecr.aws/aws-observability/aws-for-fluent-bit:3",
    essential: true,
    memoryReservation: 100,
    firelensConfiguration: { type: "fluentbit" },
    logConfiguration: {
        logDriver: "awslogs",
        options: {
            "awslogs-group": routerGroup,
            "awslogs-create-group": "true",
            "awslogs-region": region,
            "awslogs-stream-prefix": service,
        },
    },
});

/** @param {Target} target JSON omits the undefined members */
function logConfiguration(target) {
    const { service, token, tenant } = target;
    const { host, port, path, hasTLS } = lokiAddress(target);
    const options = {
        Name: "loki",
        host,
        port,
        uri: path === pushPath ? undefined : path,
        tls: hasTLS ? "on" : "off",
        ...(hasTLS && { "tls.verify_hostname": "on" }),
        http_user: token ? "ecs" : undefined,
        tenant_id: tenant || undefined,
        labels: `job=ecs, service_name=${service}, cluster=$ecs_cluster, stream=$source`,
        structured_metadata: metadata.join(", "),
        remove_keys: removedKeys.join(", "),
        drop_single_key: "raw",
        retry_limit: "no_limits",
    };
    const secret = { name: "http_passwd", valueFrom: tokenParameter(target) };
    return { logDriver: "awsfirelens", options, secretOptions: token ? [secret] : undefined };
}

/** @type {import("./target.js").Snippet} */
export const fargate = {
    title: "Fargate",
    note:
        "For ECS on Fargate or EC2. A Fluent Bit container in the task sends the application's " +
        "output to Sigyn, instead of CloudWatch Logs.",
    manual: "how-to/ecs",
    isRemote: true,
    asks: () => ["service", "task", "region", "url", "token"],
    blocks: (target) => [
        {
            label: "Prepare the task's execution role: run with the AWS CLI",
            text: permissions(target),
        },
        {
            label: "Add this container to the task definition's containerDefinitions",
            text: JSON.stringify(router(target), null, 2),
        },
        {
            label: "Make this your container's logConfiguration, and deploy the new revision",
            text: JSON.stringify(logConfiguration(target), null, 2),
        },
    ],
    checks: (target) => [
        "The service must run the new revision. If its tasks stop, the ECS console shows the " +
            "reason: `ResourceInitializationError` means that the execution role lacks a " +
            "permission, or that the task cannot reach AWS's services.",
        "A task needs a public address or NAT to pull Fluent Bit's image.",
        `\`aws logs tail ${routerGroup} --region ${target.region}\` shows the server's responses.`,
        networkCheck(target, "The tasks"),
    ],
};
