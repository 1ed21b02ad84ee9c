AWSTemplateFormatVersion: "2010-09-09"
Description: A Sigyn cluster on ECS Fargate, with ALB and CloudFront logs shipped by Lambda and alerts sent to SNS (docs/how-to/aws-stack.md).

Parameters:
  VpcId:
    Type: AWS::EC2::VPC::Id
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Private subnets in at least two zones, with a NAT gateway or VPC endpoints.
  ClientCidr:
    Type: String
    AllowedPattern: '[0-9.]+/[0-9]+'
    Description: The addresses that may reach the load balancer, such as the VPC's range.
  ImageRepository:
    Type: String
    Default: sigyn
    Description: The ECR repository, in this account and region, with the image of the Dockerfile.
  ImageTag:
    Type: String
    Default: ""
    Description: The tag of that image; empty runs the package at PackagePrefix on Amazon Linux's public image.
  PackagePrefix:
    Type: String
    Default: ""
    Description: The prefix in CodeBucket to which packaging/aws/deploy has uploaded the programs.
  CodeBucket:
    Type: String
    Default: ""
    Description: The bucket with the package, or with the function's archive.
  CodeKey:
    Type: String
    Default: logship-lambda.zip
  Architecture:
    Type: String
    Default: x86_64
    AllowedValues: [x86_64, arm64]
    Description: The CPU architecture of the machine that built the image and the function.
  AlbLogBucket:
    Type: String
    Default: ""
    Description: An existing bucket in this region with load balancer logs and EventBridge notifications enabled; empty for none.
  CloudFrontLogBucket:
    Type: String
    Default: ""
    Description: The same for CloudFront logs; it may be the same bucket.
  LogBucketKmsKeyArn:
    Type: String
    Default: ""
    Description: The KMS key of these buckets, if they use one.
  RetentionPeriod:
    Type: String
    Default: 30d
    AllowedPattern: '0|[1-9][0-9]*[hdwy]'
    Description: Older logs are deleted; 0 keeps them forever.
  KmsKeyArn:
    Type: String
    Default: ""
    Description: A customer managed key for the new bucket; empty for SSE-S3.
  StorageClass:
    Type: String
    Default: STANDARD
    AllowedValues: [STANDARD, INTELLIGENT_TIERING, STANDARD_IA]
  CertificateArn:
    Type: String
    Default: ""
    Description: An ACM certificate for DomainName. Without one, tokens cross the VPC unencrypted.
  DomainName:
    Type: String
    Default: ""
    Description: The name in the certificate, which you point at the output LoadBalancerName.
  ReceiversSecretArn:
    Type: String
    Default: ""
    Description: A Secrets Manager secret whose text is a receivers file, for PagerDuty, chats and routing (docs/reference/receivers.md).
  ConfigSecretArn:
    Type: String
    Default: ""
    Description: The same for sigyn.yaml. The settings that this stack makes take precedence, except for backup.location.
  OverridesSecretArn:
    Type: String
    Default: ""
    Description: The same for an overrides file.
  CredentialsSecretArn:
    Type: String
    Default: ""
    Description: The same for a credentials file with a block list, to which the stack's tokens are added.
  DataBucket:
    Type: String
    Default: ""
    Description: The bucket of an earlier stack, whose logs this one takes over; empty creates one. Never change it.
  AlertEmail:
    Type: String
    Default: ""
    Description: An address to subscribe to the alerts.
  CloudWatchMetrics:
    Type: String
    Default: ""
    AllowedPattern: "((alb|rds|elasticache|lambda|ec2)(,(alb|rds|elasticache|lambda|ec2))*)?"
    Description: The services whose CloudWatch metrics are polled, such as alb,rds,elasticache,lambda,ec2. AWS charges for each series at each poll.
  NodeCount:
    Type: Number
    Default: 2
    MinValue: 0
  NodeCpu:
    Type: String
    Default: "1024"
  NodeMemory:
    Type: String
    Default: "4096"
  WalObjectInterval:
    Type: String
    Default: 250ms
    AllowedPattern: '[1-9][0-9]*m?s'
    Description: The setting wal.object_interval. A longer one costs fewer S3 requests, and makes busy clients wait longer.
  EnableTunnel:
    Type: String
    Default: "false"
    AllowedValues: ["true", "false"]
    Description: Enables ECS Exec, through which `deploy ui` reaches the web UI from outside the VPC.
  Release:
    Type: String
    Default: unknown
    Description: The version of the package, by which packaging/aws/deploy recognizes a downgrade.

Rules:
  NodesNeedPrograms:
    RuleCondition: !Equals [!Ref ImageTag, ""]
    Assertions:
      - Assert: !Not [!Equals [!Ref PackagePrefix, ""]]
        AssertDescription: Set ImageTag, or use packaging/aws/deploy.
  CodeNeedsBucket:
    RuleCondition: !Equals [!Ref CodeBucket, ""]
    Assertions:
      - Assert: !And [!Equals [!Ref AlbLogBucket, ""], !Equals [!Ref CloudFrontLogBucket, ""], !Equals [!Ref PackagePrefix, ""]]
        AssertDescription: AlbLogBucket, CloudFrontLogBucket and PackagePrefix need CodeBucket.
  CertificateNeedsName:
    RuleCondition: !Not [!Equals [!Ref CertificateArn, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref DomainName, ""]]
        AssertDescription: CertificateArn needs DomainName.

Conditions:
  HasReceivers: !Not [!Equals [!Ref ReceiversSecretArn, ""]]
  HasConfig: !Not [!Equals [!Ref ConfigSecretArn, ""]]
  HasOverrides: !Not [!Equals [!Ref OverridesSecretArn, ""]]
  HasCredentials: !Not [!Equals [!Ref CredentialsSecretArn, ""]]
  CreatesBucket: !Equals [!Ref DataBucket, ""]
  HasAlbLogs: !Not [!Equals [!Ref AlbLogBucket, ""]]
  HasCloudFrontLogs: !Not [!Equals [!Ref CloudFrontLogBucket, ""]]
  HasLogBuckets: !Or [!Not [!Equals [!Ref AlbLogBucket, ""]], !Not [!Equals [!Ref CloudFrontLogBucket, ""]]]
  HasLogKey: !Not [!Equals [!Ref LogBucketKmsKeyArn, ""]]
  HasKey: !Not [!Equals [!Ref KmsKeyArn, ""]]
  HasCertificate: !Not [!Equals [!Ref CertificateArn, ""]]
  HasEmail: !Not [!Equals [!Ref AlertEmail, ""]]
  HasMetrics: !Not [!Equals [!Ref CloudWatchMetrics, ""]]
  HasTunnel: !Equals [!Ref EnableTunnel, "true"]
  RunsPackage: !Equals [!Ref ImageTag, ""]
  IsArm: !Equals [!Ref Architecture, arm64]

Resources:
  # Data. Both survive the deletion of the stack.
  Bucket:
    Type: AWS::S3::Bucket
    Condition: CreatesBucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - !If
            - HasKey
            - {BucketKeyEnabled: true, ServerSideEncryptionByDefault: {SSEAlgorithm: "aws:kms", KMSMasterKeyID: !Ref KmsKeyArn}}
            - {ServerSideEncryptionByDefault: {SSEAlgorithm: AES256}}
      PublicAccessBlockConfiguration: {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      VersioningConfiguration: {Status: Enabled}
      LifecycleConfiguration:
        Rules:
          - Id: sigyn
            Status: Enabled
            NoncurrentVersionExpiration: {NoncurrentDays: 7}  # The seven daily backups need these versions.
            ExpiredObjectDeleteMarker: true
            AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}
  BucketPolicy:
    Type: AWS::S3::BucketPolicy
    Condition: CreatesBucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref Bucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Deny
            Principal: "*"
            Action: s3:*
            Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
            Condition: {Bool: {aws:SecureTransport: "false"}}
  Table:
    Type: AWS::DynamoDB::Table
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{AttributeName: cluster, AttributeType: S}, {AttributeName: key, AttributeType: S}]
      KeySchema: [{AttributeName: cluster, KeyType: HASH}, {AttributeName: key, KeyType: RANGE}]
      PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}

  # Bearer tokens. Nodes read them when they start.
  PushToken:
    Type: AWS::SecretsManager::Secret
    Properties:
      Description: Sigyn token for agents.
      GenerateSecretString: {PasswordLength: 48, ExcludePunctuation: true}
  ReadToken:
    Type: AWS::SecretsManager::Secret
    Properties:
      Description: Sigyn token for queries, rules and metrics.
      GenerateSecretString: {PasswordLength: 48, ExcludePunctuation: true}
  AdminToken:
    Type: AWS::SecretsManager::Secret
    Properties:
      Description: Sigyn token with all permissions.
      GenerateSecretString: {PasswordLength: 48, ExcludePunctuation: true}

  Topic:
    Type: AWS::SNS::Topic
  EmailSubscription:
    Type: AWS::SNS::Subscription
    Condition: HasEmail
    Properties: {TopicArn: !Ref Topic, Protocol: email, Endpoint: !Ref AlertEmail}

  # Network.
  BalancerGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Sigyn load balancer
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: !If [HasCertificate, 443, 80], ToPort: !If [HasCertificate, 443, 80], CidrIp: !Ref ClientCidr}
        - IpProtocol: tcp
          FromPort: !If [HasCertificate, 443, 80]
          ToPort: !If [HasCertificate, 443, 80]
          SourceSecurityGroupId: !Ref FunctionGroup
  FunctionGroup:
    Type: AWS::EC2::SecurityGroup
    Properties: {GroupDescription: logship function, VpcId: !Ref VpcId}
  NodeGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Sigyn nodes
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 3100, ToPort: 3100, SourceSecurityGroupId: !Ref BalancerGroup}
  PeerIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties: {GroupId: !Ref NodeGroup, IpProtocol: tcp, FromPort: 3101, ToPort: 3101, SourceSecurityGroupId: !Ref NodeGroup}
  Balancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties:
      Type: application
      Scheme: internal
      Subnets: !Ref SubnetIds
      SecurityGroups: [!Ref BalancerGroup]
      LoadBalancerAttributes:
        # Above the query timeout, and below the server's idle timeout.
        - {Key: idle_timeout.timeout_seconds, Value: "240"}
  Targets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Properties:
      VpcId: !Ref VpcId
      TargetType: ip
      Protocol: HTTP
      Port: 3100
      HealthCheckPath: /ready
      HealthCheckIntervalSeconds: 15
      HealthyThresholdCount: 2
      # ECS replaces an unhealthy task, which a short S3 outage should not cause.
      UnhealthyThresholdCount: 6
      TargetGroupAttributes:
        - {Key: deregistration_delay.timeout_seconds, Value: "60"}
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: !Ref Balancer
      Protocol: !If [HasCertificate, HTTPS, HTTP]
      Port: !If [HasCertificate, 443, 80]
      Certificates: !If [HasCertificate, [{CertificateArn: !Ref CertificateArn}], !Ref AWS::NoValue]
      SslPolicy: !If [HasCertificate, ELBSecurityPolicy-TLS13-1-2-2021-06, !Ref AWS::NoValue]
      DefaultActions: [{Type: forward, TargetGroupArn: !Ref Targets}]

  # Nodes.
  NodeLogs:
    Type: AWS::Logs::LogGroup
    # After a rollback, it has the cause.
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties: {RetentionInDays: 30}
  ExecutionRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: start
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              # This action has no resource.
              - {Effect: Allow, Action: "ecr:GetAuthorizationToken", Resource: "*"}
              - Effect: Allow
                Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer]
                Resource: !Sub "arn:${AWS::Partition}:ecr:${AWS::Region}:${AWS::AccountId}:repository/${ImageRepository}"
              - {Effect: Allow, Action: ["logs:CreateLogStream", "logs:PutLogEvents"], Resource: !GetAtt NodeLogs.Arn}
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [!Ref PushToken, !Ref ReadToken, !Ref AdminToken]}
              # During an upgrade, a task of the previous release needs its own files.
              - Effect: Allow
                Action: secretsmanager:GetSecretValue
                Resource: !Sub "arn:${AWS::Partition}:secretsmanager:${AWS::Region}:${AWS::AccountId}:secret:sigyn-deploy/${AWS::StackName}/*"
              - !If [HasReceivers, {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref ReceiversSecretArn}, !Ref AWS::NoValue]
              - !If [HasConfig, {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref ConfigSecretArn}, !Ref AWS::NoValue]
              - !If [HasOverrides, {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref OverridesSecretArn}, !Ref AWS::NoValue]
              - !If [HasCredentials, {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref CredentialsSecretArn}, !Ref AWS::NoValue]
  NodeRole:
    Type: AWS::IAM::Role
    # The rule CodeNeedsBucket excludes an empty CodeBucket.
    Metadata: {cfn-lint: {config: {ignore_checks: [W1031]}}}
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: sigyn
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Effect: Allow
                Action: s3:ListBucket
                Resource: !If [CreatesBucket, !GetAtt Bucket.Arn, !Sub "arn:${AWS::Partition}:s3:::${DataBucket}"]
              - Effect: Allow
                Action: [s3:GetObject, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload]
                Resource:
                  - !If [CreatesBucket, !Sub "${Bucket.Arn}/sigyn/*", !Sub "arn:${AWS::Partition}:s3:::${DataBucket}/sigyn/*"]
                  - !If [CreatesBucket, !Sub "${Bucket.Arn}/cluster-backup/*", !Sub "arn:${AWS::Partition}:s3:::${DataBucket}/cluster-backup/*"]
              - Effect: Allow
                Action: s3:GetBucketVersioning
                Resource: !If [CreatesBucket, !GetAtt Bucket.Arn, !Sub "arn:${AWS::Partition}:s3:::${DataBucket}"]
              - Effect: Allow
                Action: [dynamodb:GetItem, dynamodb:PutItem, dynamodb:Query, dynamodb:BatchWriteItem]
                Resource: !GetAtt Table.Arn
              - {Effect: Allow, Action: "sns:Publish", Resource: !Ref Topic}
              - !If
                - HasKey
                - {Effect: Allow, Action: ["kms:GenerateDataKey", "kms:Decrypt"], Resource: !Ref KmsKeyArn}
                - !Ref AWS::NoValue
              - !If
                - RunsPackage
                - Effect: Allow
                  Action: [s3:GetObject, s3:ListBucket]
                  Resource:
                    - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}"
                    - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}/${AWS::StackName}/*"
                - !Ref AWS::NoValue
              - !If
                - HasTunnel
                - Effect: Allow
                  Action: [ssmmessages:CreateControlChannel, ssmmessages:CreateDataChannel,
                           ssmmessages:OpenControlChannel, ssmmessages:OpenDataChannel]
                  Resource: "*"
                - !Ref AWS::NoValue
  Cluster:
    Type: AWS::ECS::Cluster
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      RuntimePlatform: {OperatingSystemFamily: LINUX, CpuArchitecture: !If [IsArm, ARM64, X86_64]}
      Cpu: !Ref NodeCpu
      Memory: !Ref NodeMemory
      TaskRoleArn: !GetAtt NodeRole.Arn
      ExecutionRoleArn: !GetAtt ExecutionRole.Arn
      Volumes: !If [RunsPackage, [{Name: programs}, {Name: data}], !Ref AWS::NoValue]
      ContainerDefinitions:
        - Name: sigyn
          Image: !If
            - RunsPackage
            - public.ecr.aws/amazonlinux/amazonlinux:2023
            - !Sub "${AWS::AccountId}.dkr.ecr.${AWS::Region}.${AWS::URLSuffix}/${ImageRepository}:${ImageTag}"
          User: !If [RunsPackage, "310", !Ref AWS::NoValue]
          DependsOn: !If [RunsPackage, [{ContainerName: download, Condition: SUCCESS}], !Ref AWS::NoValue]
          MountPoints: !If
            - RunsPackage
            - [{SourceVolume: programs, ContainerPath: /opt/sigyn}, {SourceVolume: data, ContainerPath: /var/lib/sigyn}]
            - !Ref AWS::NoValue
          # A limit on the container itself, so that the server finds it in its cgroup.
          Memory: !Ref NodeMemory
          # Only new tasks get ECS Exec, so the definition must change with it.
          LinuxParameters: !If [HasTunnel, {InitProcessEnabled: true}, !Ref AWS::NoValue]
          PortMappings: [{ContainerPort: 3100}, {ContainerPort: 3101}]
          StopTimeout: 30
          Command:
            - sh
            - -ec
            - |
              PATH=$PATH:/opt/sigyn
              umask 077
              cd "$(dirname "$SIGYN_AUTH_CREDENTIALS_FILE")"
              indent=$(printf '%s\n' "$CREDENTIALS" | sed -n 's/^\( *\)- .*/\1/p' | head -n 1)
              credential() { echo "$indent- {token: $1, token_sha256: '$(printf %s "$2" | sha256sum | cut -c1-64)', rights: [$3]}"; }
              {
                printf '%s\n' "${CREDENTIALS:-credentials:}"
                credential push "$PUSH_TOKEN" push
                credential read "$READ_TOKEN" read,rules,metrics
                credential admin "$ADMIN_TOKEN" admin
              } > "$SIGYN_AUTH_CREDENTIALS_FILE"
              if [ -n "$RECEIVERS" ]; then
                printf '%s\n' "$RECEIVERS" > receivers.yaml
                export SIGYN_RULER_RECEIVERS_FILE="$PWD/receivers.yaml"
              fi
              if [ -n "$OVERRIDES" ]; then
                printf '%s\n' "$OVERRIDES" > overrides.yaml
                export SIGYN_LIMITS_PER_TENANT_OVERRIDE_CONFIG="$PWD/overrides.yaml"
              fi
              printf '%s\n' "$CONFIG" > sigyn.yaml
              if grep -Eq '^([^#]*[ {,])?"?location"? *:' sigyn.yaml; then
                echo "backup.location comes from the configuration's secret, not from the stack" >&2
                unset SIGYN_BACKUP_LOCATION SIGYN_BACKUP_SEGMENTS
              fi
              unset PUSH_TOKEN READ_TOKEN ADMIN_TOKEN RECEIVERS CONFIG OVERRIDES CREDENTIALS
              exec sigyn serve --config sigyn.yaml
          Secrets:
            - {Name: PUSH_TOKEN, ValueFrom: !Ref PushToken}
            - {Name: READ_TOKEN, ValueFrom: !Ref ReadToken}
            - {Name: ADMIN_TOKEN, ValueFrom: !Ref AdminToken}
            - !If [HasReceivers, {Name: RECEIVERS, ValueFrom: !Ref ReceiversSecretArn}, !Ref AWS::NoValue]
            - !If [HasConfig, {Name: CONFIG, ValueFrom: !Ref ConfigSecretArn}, !Ref AWS::NoValue]
            - !If [HasOverrides, {Name: OVERRIDES, ValueFrom: !Ref OverridesSecretArn}, !Ref AWS::NoValue]
            - !If [HasCredentials, {Name: CREDENTIALS, ValueFrom: !Ref CredentialsSecretArn}, !Ref AWS::NoValue]
          Environment:
            - {Name: AWS_REGION, Value: !Ref AWS::Region}
            - {Name: SIGYN_AUTH_CREDENTIALS_FILE, Value: /var/lib/sigyn/credentials.yaml}
            - {Name: SIGYN_SERVER_LISTEN, Value: "0.0.0.0:3100"}
            - {Name: SIGYN_STORAGE_DIRECTORY, Value: /var/lib/sigyn}
            - {Name: SIGYN_STORAGE_STORE, Value: !If [CreatesBucket, !Sub "s3://${Bucket}/sigyn", !Sub "s3://${DataBucket}/sigyn"]}
            - {Name: SIGYN_BACKUP_LOCATION, Value: !If [CreatesBucket, !Sub "s3://${Bucket}/cluster-backup", !Sub "s3://${DataBucket}/cluster-backup"]}
            - {Name: SIGYN_BACKUP_SEGMENTS, Value: versions}
            - {Name: SIGYN_WAL_OBJECT_INTERVAL, Value: !Ref WalObjectInterval}
            - {Name: SIGYN_STORAGE_HEAD_MAX, Value: 32MiB}
            - {Name: SIGYN_STORAGE_HEAD_AGE_MAX, Value: 2m}
            - {Name: SIGYN_CATALOG_STORE, Value: !Sub "dynamodb://${Table}/sigyn"}
            - {Name: SIGYN_CLUSTER_LISTEN, Value: "0.0.0.0:3101"}
            - {Name: SIGYN_S3_KMS_KEY_ID, Value: !Ref KmsKeyArn}
            - {Name: SIGYN_S3_STORAGE_CLASS, Value: !Ref StorageClass}
            - {Name: SIGYN_RETENTION_PERIOD, Value: !Ref RetentionPeriod}
            - {Name: SIGYN_RULER_DIRECTORY, Value: !If [RunsPackage, /opt/sigyn/rules, /usr/share/sigyn/rules]}
            - {Name: SIGYN_RULER_SNS_TOPIC_ARN, Value: !Ref Topic}
            - Name: SIGYN_RULER_EXTERNAL_URL
              Value: !If [HasCertificate, !Sub "https://${DomainName}", !Sub "http://${Balancer.DNSName}"]
          LogConfiguration:
            LogDriver: awslogs
            Options: {awslogs-group: !Ref NodeLogs, awslogs-region: !Ref AWS::Region, awslogs-stream-prefix: sigyn}
        - !If
          - RunsPackage
          - Name: download
            Image: public.ecr.aws/aws-cli/aws-cli:latest
            Essential: false
            MountPoints: [{SourceVolume: programs, ContainerPath: /opt/sigyn}, {SourceVolume: data, ContainerPath: /var/lib/sigyn}]
            EntryPoint: [sh, -ec]
            Command:
              - !Sub |
                aws s3 cp --recursive --only-show-errors s3://${CodeBucket}/${PackagePrefix}/ /opt/sigyn
                chmod -R a+rx /opt/sigyn
                chown 310 /var/lib/sigyn
            LogConfiguration:
              LogDriver: awslogs
              Options: {awslogs-group: !Ref NodeLogs, awslogs-region: !Ref AWS::Region, awslogs-stream-prefix: download}
          - !Ref AWS::NoValue
  Service:
    Type: AWS::ECS::Service
    DependsOn: [Listener, PeerIngress]
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DesiredCount: !Ref NodeCount
      EnableExecuteCommand: !If [HasTunnel, true, false]
      HealthCheckGracePeriodSeconds: 120
      DeploymentConfiguration:
        MinimumHealthyPercent: 100
        MaximumPercent: 200
        DeploymentCircuitBreaker: {Enable: true, Rollback: true}
      NetworkConfiguration:
        AwsvpcConfiguration: {Subnets: !Ref SubnetIds, SecurityGroups: [!Ref NodeGroup], AssignPublicIp: DISABLED}
      LoadBalancers: [{ContainerName: sigyn, ContainerPort: 3100, TargetGroupArn: !Ref Targets}]
  # Nodes cannot report that none of them works.
  NoHealthyNodeAlarm:
    Type: AWS::CloudWatch::Alarm
    # Before the service is stable, the metric is missing.
    DependsOn: Service
    Properties:
      AlarmDescription: No Sigyn node is healthy, so pushes, queries and alert rules fail. See the ECS service's events and the nodes' log.
      Namespace: AWS/ApplicationELB
      MetricName: HealthyHostCount
      Dimensions:
        - {Name: LoadBalancer, Value: !GetAtt Balancer.LoadBalancerFullName}
        - {Name: TargetGroup, Value: !GetAtt Targets.TargetGroupFullName}
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 2
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      # Without a registered target, as when no task starts, the load balancer reports nothing instead of 0.
      TreatMissingData: breaching
      AlarmActions: [!Ref Topic]
      OKActions: [!Ref Topic]

  # Access logs: bucket, EventBridge, queue, function.
  DeadLetters:
    Type: AWS::SQS::Queue
    Condition: HasLogBuckets
    Properties: {MessageRetentionPeriod: 1209600, SqsManagedSseEnabled: true}
  Queue:
    Type: AWS::SQS::Queue
    Condition: HasLogBuckets
    Properties:
      # Six times the function's timeout.
      VisibilityTimeout: 1800
      MessageRetentionPeriod: 604800
      SqsManagedSseEnabled: true
      RedrivePolicy: {deadLetterTargetArn: !GetAtt DeadLetters.Arn, maxReceiveCount: 10}
  NewObjects:
    Type: AWS::Events::Rule
    Condition: HasLogBuckets
    Properties:
      EventPattern:
        source: [aws.s3]
        detail-type: [Object Created]
        detail:
          bucket:
            name: [!If [HasAlbLogs, !Ref AlbLogBucket, !Ref AWS::NoValue], !If [HasCloudFrontLogs, !Ref CloudFrontLogBucket, !Ref AWS::NoValue]]
          # AWS's prefix, or CloudFront's ID.DATE. logship tests the whole name.
          object:
            key: [{wildcard: "*AWSLogs/*"}, {wildcard: "*.20*"}]
      Targets: [{Id: queue, Arn: !GetAtt Queue.Arn}]
  QueuePolicy:
    Type: AWS::SQS::QueuePolicy
    Condition: HasLogBuckets
    Properties:
      Queues: [!Ref Queue]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal: {Service: events.amazonaws.com}
            Action: sqs:SendMessage
            Resource: !GetAtt Queue.Arn
            Condition: {ArnEquals: {aws:SourceArn: !GetAtt NewObjects.Arn}}
  DeadLetterAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasLogBuckets
    Properties:
      AlarmDescription: Log files could not be shipped to Sigyn. See the function's log, then redrive the dead-letter queue.
      Namespace: AWS/SQS
      MetricName: ApproximateNumberOfMessagesVisible
      Dimensions: [{Name: QueueName, Value: !GetAtt DeadLetters.QueueName}]
      Statistic: Maximum
      Period: 300
      EvaluationPeriods: 1
      ComparisonOperator: GreaterThanThreshold
      Threshold: 0
      TreatMissingData: notBreaching
      AlarmActions: [!Ref Topic]
  FunctionLogs:
    Type: AWS::Logs::LogGroup
    Condition: HasLogBuckets
    Properties: {RetentionInDays: 30}
  FunctionRole:
    Type: AWS::IAM::Role
    Condition: HasLogBuckets
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: logship
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"], Resource: !GetAtt Queue.Arn}
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref PushToken}
              - {Effect: Allow, Action: ["logs:CreateLogStream", "logs:PutLogEvents"], Resource: !GetAtt FunctionLogs.Arn}
              # Without ListBucket, a deleted object would look forbidden.
              - !If
                - HasAlbLogs
                - Effect: Allow
                  Action: [s3:GetObject, s3:ListBucket]
                  Resource: [!Sub "arn:${AWS::Partition}:s3:::${AlbLogBucket}", !Sub "arn:${AWS::Partition}:s3:::${AlbLogBucket}/*"]
                - !Ref AWS::NoValue
              - !If
                - HasCloudFrontLogs
                - Effect: Allow
                  Action: [s3:GetObject, s3:ListBucket]
                  Resource: [!Sub "arn:${AWS::Partition}:s3:::${CloudFrontLogBucket}", !Sub "arn:${AWS::Partition}:s3:::${CloudFrontLogBucket}/*"]
                - !Ref AWS::NoValue
              - !If [HasLogKey, {Effect: Allow, Action: "kms:Decrypt", Resource: !Ref LogBucketKmsKeyArn}, !Ref AWS::NoValue]
              # Lambda needs these on every resource to attach the function to the VPC; the function's own code does not get them.
              - Effect: Allow
                Action: [ec2:CreateNetworkInterface, ec2:DescribeNetworkInterfaces, ec2:DescribeSubnets, ec2:DeleteNetworkInterface,
                         ec2:AssignPrivateIpAddresses, ec2:UnassignPrivateIpAddresses]
                Resource: "*"
              - {Effect: Deny, Action: "ec2:*", Resource: "*", Condition: {"Null": {"lambda:SourceFunctionArn": "false"}}}
  Function:
    Type: AWS::Lambda::Function
    # The rule CodeNeedsBucket excludes an empty CodeBucket.
    Metadata: {cfn-lint: {config: {ignore_checks: [W1030]}}}
    Condition: HasLogBuckets
    Properties:
      Runtime: provided.al2023
      Handler: logship
      Architectures: [!Ref Architecture]
      MemorySize: 256
      Timeout: 300
      Role: !GetAtt FunctionRole.Arn
      Code: {S3Bucket: !Ref CodeBucket, S3Key: !Ref CodeKey}
      VpcConfig: {SubnetIds: !Ref SubnetIds, SecurityGroupIds: [!Ref FunctionGroup]}
      LoggingConfig: {LogGroup: !Ref FunctionLogs}
      Environment:
        Variables:
          WRITE_ADDRESS: !If [HasCertificate, !Sub "https://${DomainName}/loki/api/v1/push", !Sub "http://${Balancer.DNSName}/loki/api/v1/push"]
          BEARER_TOKEN: !Ref PushToken
  Mapping:
    Type: AWS::Lambda::EventSourceMapping
    Condition: HasLogBuckets
    DependsOn: Service
    Properties:
      EventSourceArn: !GetAtt Queue.Arn
      FunctionName: !Ref Function
      BatchSize: 10
      FunctionResponseTypes: [ReportBatchItemFailures]
      ScalingConfig: {MaximumConcurrency: 4}

  # CloudWatch metrics. A new task reads the last day again, and the server keeps one sample for each timestamp.
  MetricsRole:
    Type: AWS::IAM::Role
    # The rule CodeNeedsBucket excludes an empty CodeBucket.
    Metadata: {cfn-lint: {config: {ignore_checks: [W1031]}}}
    Condition: HasMetrics
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: logship
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              # These actions have no resource.
              - {Effect: Allow, Action: ["cloudwatch:ListMetrics", "cloudwatch:GetMetricData"], Resource: "*"}
              - !If
                - RunsPackage
                - Effect: Allow
                  Action: [s3:GetObject, s3:ListBucket]
                  Resource:
                    - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}"
                    - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}/${AWS::StackName}/*"
                - !Ref AWS::NoValue
  MetricsTask:
    Type: AWS::ECS::TaskDefinition
    Condition: HasMetrics
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      RuntimePlatform: {OperatingSystemFamily: LINUX, CpuArchitecture: !If [IsArm, ARM64, X86_64]}
      Cpu: "256"
      Memory: "512"
      TaskRoleArn: !GetAtt MetricsRole.Arn
      ExecutionRoleArn: !GetAtt ExecutionRole.Arn
      Volumes: !If [RunsPackage, [{Name: programs}, {Name: data}], !Ref AWS::NoValue]
      ContainerDefinitions:
        - Name: logship
          Image: !If
            - RunsPackage
            - public.ecr.aws/amazonlinux/amazonlinux:2023
            - !Sub "${AWS::AccountId}.dkr.ecr.${AWS::Region}.${AWS::URLSuffix}/${ImageRepository}:${ImageTag}"
          User: !If [RunsPackage, "310", !Ref AWS::NoValue]
          DependsOn: !If [RunsPackage, [{ContainerName: download, Condition: SUCCESS}], !Ref AWS::NoValue]
          MountPoints: !If
            - RunsPackage
            - [{SourceVolume: programs, ContainerPath: /opt/sigyn}, {SourceVolume: data, ContainerPath: /var/lib/sigyn}]
            - !Ref AWS::NoValue
          Memory: 512
          Command:
            - sh
            - -ec
            - |
              {
                echo "state_dir: $STATE_DIR"
                echo "ephemeral: true"
                echo 'targets: [{url: "${SIGYN_URL}", bearer_token: "${PUSH_TOKEN}"}]'
                echo "sources: [{type: cloudwatch_metrics, services: [$SERVICES]}]"
              } > "$STATE_DIR/logship.yaml"
              PATH=$PATH:/opt/sigyn
              exec logship run --config "$STATE_DIR/logship.yaml"
          Secrets: [{Name: PUSH_TOKEN, ValueFrom: !Ref PushToken}]
          Environment:
            - {Name: AWS_REGION, Value: !Ref AWS::Region}
            - {Name: STATE_DIR, Value: /var/lib/sigyn}
            - {Name: SERVICES, Value: !Ref CloudWatchMetrics}
            - Name: SIGYN_URL
              Value: !If [HasCertificate, !Sub "https://${DomainName}", !Sub "http://${Balancer.DNSName}"]
          LogConfiguration:
            LogDriver: awslogs
            Options: {awslogs-group: !Ref NodeLogs, awslogs-region: !Ref AWS::Region, awslogs-stream-prefix: logship}
        - !If
          - RunsPackage
          - Name: download
            Image: public.ecr.aws/aws-cli/aws-cli:latest
            Essential: false
            MountPoints: [{SourceVolume: programs, ContainerPath: /opt/sigyn}, {SourceVolume: data, ContainerPath: /var/lib/sigyn}]
            EntryPoint: [sh, -ec]
            Command:
              - !Sub |
                aws s3 cp --recursive --only-show-errors s3://${CodeBucket}/${PackagePrefix}/ /opt/sigyn
                chmod -R a+rx /opt/sigyn
                chown 310 /var/lib/sigyn
            LogConfiguration:
              LogDriver: awslogs
              Options: {awslogs-group: !Ref NodeLogs, awslogs-region: !Ref AWS::Region, awslogs-stream-prefix: download}
          - !Ref AWS::NoValue
  MetricsService:
    Type: AWS::ECS::Service
    Condition: HasMetrics
    DependsOn: Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref MetricsTask
      LaunchType: FARGATE
      DesiredCount: 1
      DeploymentConfiguration:
        DeploymentCircuitBreaker: {Enable: true, Rollback: true}
      NetworkConfiguration:
        AwsvpcConfiguration: {Subnets: !Ref SubnetIds, SecurityGroups: [!Ref FunctionGroup], AssignPublicIp: DISABLED}

Outputs:
  Release:
    Value: !Ref Release
  Url:
    Value: !If [HasCertificate, !Sub "https://${DomainName}", !Sub "http://${Balancer.DNSName}"]
  LoadBalancerName:
    Value: !GetAtt Balancer.DNSName
  PushTokenArn:
    Value: !Ref PushToken
  ReadTokenArn:
    Value: !Ref ReadToken
  AdminTokenArn:
    Value: !Ref AdminToken
  NodeSecurityGroup:
    Value: !Ref NodeGroup
  TopicArn:
    Value: !Ref Topic
  BucketName:
    Value: !If [CreatesBucket, !Ref Bucket, !Ref DataBucket]
  TableName:
    Value: !Ref Table
