AWSTemplateFormatVersion: "2010-09-09"
Description: Sigyn and logship on one EC2 instance, with segments and backups in S3. Deploy and change it with packaging/aws/deploy (docs/how-to/aws-stack.md).

# The command reads some parameters that no resource uses.
Metadata: {cfn-lint: {config: {ignore_checks: [W2001]}}}

Parameters:
  VpcId:
    Type: AWS::EC2::VPC::Id
  SubnetId:
    Type: AWS::EC2::Subnet::Id
    Description: A subnet with a route to an internet or NAT gateway.
  ClientCidr:
    Type: String
    AllowedPattern: '[0-9.]+/[0-9]+'
    Description: The addresses that may reach the private address, such as the VPC's range.
  InstanceType:
    Type: String
    Description: A Nitro type with at least 2 GiB of memory, and the architecture of the package.
  ImageId:
    Type: AWS::EC2::Image::Id
    Description: Amazon Linux 2023. It is fixed, so that an automatic replacement starts what the deployment has tested.
  CodeBucket:
    Type: String
  PackagePrefix:
    Type: String
    Description: The prefix in CodeBucket to which packaging/aws/deploy has uploaded the programs.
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
  LogGroups:
    Type: String
    Default: ""
    AllowedPattern: '([A-Za-z0-9_./#-]+[*]?(,[A-Za-z0-9_./#-]+[*]?)*)?'
    Description: The CloudWatch log groups to read, such as /aws/lambda/*,/ecs/shop.
  CertificateSecretArn:
    Type: String
    Default: ""
    Description: A Secrets Manager secret with the PEM certificate chain and key for DomainName. Without one, the node obtains a certificate itself.
  DomainName:
    Type: String
    Default: ""
    AllowedPattern: '[A-Za-z0-9.-]*'
    Description: A name that you point at the output PublicAddress. It enables HTTPS, and opens the server to PublicCidr.
  PublicCidr:
    Type: String
    Default: 0.0.0.0/0
    AllowedPattern: '[0-9.]+/[0-9]+'
    Description: The addresses that may reach the public address, with HTTPS only.
  ReceiversSecretArn:
    Type: String
    Default: ""
    Description: A Secrets Manager secret whose text is a receivers file, for PagerDuty, chats and routing (docs/reference/receivers.md).
  ConfigSecretArn:
    Type: String
    Default: ""
    Description: The same for sigyn.yaml.
  OverridesSecretArn:
    Type: String
    Default: ""
    Description: The same for an overrides file.
  CredentialsSecretArn:
    Type: String
    Default: ""
    Description: The same for a credentials file, to which the stack's tokens are added.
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
  MoveToTable:
    Type: String
    Default: ""
    AllowedPattern: '[A-Za-z0-9_.-]*'
    Description: The table of a cluster stack without nodes. The catalog is moved there, and this node joins that cluster.
  # packaging/aws/deploy sets the rest.
  Configuration:
    Type: String
    Description: The secret with the archive of the node's files, retention and sources.
  AppliedRetention:
    Type: String
    Description: The RetentionPeriod in that archive.
  Release:
    Type: String
    Description: The version of the programs.
  KeepsImage:
    Type: String
    Default: "false"
    Description: Whether ImageId was given, so that an upgrade keeps it.
  UsesAcme:
    Type: String
    Default: "false"
    Description: Whether the node obtains its certificate itself.
  SourceBucketArns:
    Type: String
    Default: ""
    Description: The buckets of logship.yaml, and their objects.
  ReadsCloudWatch:
    Type: String
    Default: "false"
    Description: Whether logship.yaml has log groups or metrics.

Rules:
  RetentionIsApplied:
    Assertions:
      - Assert: !Equals [!Ref RetentionPeriod, !Ref AppliedRetention]
        AssertDescription: Change RetentionPeriod with packaging/aws/deploy, which applies it to the node.
  CertificateNeedsName:
    RuleCondition: !Not [!Equals [!Ref CertificateSecretArn, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref DomainName, ""]]
        AssertDescription: CertificateSecretArn needs DomainName.

Conditions:
  CreatesBucket: !Equals [!Ref DataBucket, ""]
  HasAlbLogs: !Not [!Equals [!Ref AlbLogBucket, ""]]
  HasCloudFrontLogs: !Not [!Equals [!Ref CloudFrontLogBucket, ""]]
  HasLogBuckets: !Or [!Not [!Equals [!Ref AlbLogBucket, ""]], !Not [!Equals [!Ref CloudFrontLogBucket, ""]]]
  HasLogKey: !Not [!Equals [!Ref LogBucketKmsKeyArn, ""]]
  HasLogGroups: !Or [!Not [!Equals [!Ref LogGroups, ""]], !Equals [!Ref ReadsCloudWatch, "true"]]
  HasSourceBuckets: !Not [!Equals [!Ref SourceBucketArns, ""]]
  HasCertificate: !Not [!Equals [!Ref DomainName, ""]]
  HasAcme: !And [!Not [!Equals [!Ref DomainName, ""]], !Equals [!Ref UsesAcme, "true"]]
  HasTable: !Not [!Equals [!Ref MoveToTable, ""]]
  HasEmail: !Not [!Equals [!Ref AlertEmail, ""]]
  HasMetrics: !Or [!Not [!Equals [!Ref CloudWatchMetrics, ""]], !Equals [!Ref ReadsCloudWatch, "true"]]

Resources:
  # Data. The instance creates its volume itself, so that it can replace a lost one, and no stack operation deletes it.
  Bucket:
    Type: AWS::S3::Bucket
    Condition: CreatesBucket
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketEncryption:
        ServerSideEncryptionConfiguration:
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

  # The launch template has only this name, so a new configuration replaces no instance.
  Pointer:
    Type: AWS::SSM::Parameter
    Properties: {Name: !Sub "/sigyn/${AWS::StackName}/configuration", Type: String, Value: !Ref Configuration}

  # Bearer tokens. The node reads them with each configuration.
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

  # Clients use a second interface, which moves from instance to instance and has no public address.
  PrivateGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Sigyn private address
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 3100, ToPort: 3100, CidrIp: !Ref ClientCidr}
  Interface:
    Type: AWS::EC2::NetworkInterface
    Properties: {SubnetId: !Ref SubnetId, GroupSet: [!Ref PrivateGroup]}
  # The first interface has a public address, to reach AWS's services without NAT.
  PublicGroup:
    Type: AWS::EC2::SecurityGroup
    Properties: {GroupDescription: Sigyn public address, VpcId: !Ref VpcId}
  PublicAddress:
    Type: AWS::EC2::EIP
    Condition: HasCertificate
    Properties: {Domain: vpc}
  # A group of its own, so that the previous instance is never open while HTTPS is being enabled.
  HttpsGroup:
    Type: AWS::EC2::SecurityGroup
    Condition: HasCertificate
    Properties:
      GroupDescription: Sigyn public address with HTTPS
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - {IpProtocol: tcp, FromPort: 3100, ToPort: 3100, CidrIp: !Ref PublicCidr}
        # Only Certbot listens here, during a validation, whose addresses are not published.
        - !If [HasAcme, {IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0}, !Ref AWS::NoValue]

  NodeRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement: [{Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: "sts:AssumeRole"}]
      Policies:
        - PolicyName: start
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Effect: Allow
                Action: [s3:GetObject, s3:ListBucket]
                Resource:
                  - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}"
                  - !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}/${AWS::StackName}/*"
              - {Effect: Allow, Action: "s3:PutObject", Resource: !Sub "arn:${AWS::Partition}:s3:::${CodeBucket}/${PackagePrefix}/start.log"}
              - {Effect: Allow, Action: "cloudformation:SignalResource", Resource: !Ref AWS::StackId}
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [!Ref PushToken, !Ref ReadToken, !Ref AdminToken]}
              # The node checks a configuration or a release before the stack names it.
              - Effect: Allow
                Action: secretsmanager:GetSecretValue
                Resource: !Sub "arn:${AWS::Partition}:secretsmanager:${AWS::Region}:${AWS::AccountId}:secret:sigyn-deploy/${AWS::StackName}/*"
              - {Effect: Allow, Action: "ssm:GetParameter", Resource: !Sub "arn:${AWS::Partition}:ssm:${AWS::Region}:${AWS::AccountId}:parameter${Pointer}"}
              - {Effect: Allow, Action: "ec2:DescribeVolumes", Resource: "*"}
              - Effect: Allow
                Action: ec2:CreateVolume
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition: {StringEquals: {aws:RequestTag/sigyn-bucket: !If [CreatesBucket, !Ref Bucket, !Ref DataBucket]}}
              - Effect: Allow
                Action: ec2:CreateTags
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition: {StringEquals: {ec2:CreateAction: CreateVolume}}
              - Effect: Allow
                Action: ec2:AttachVolume
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:volume/*"
                Condition: {StringEquals: {aws:ResourceTag/sigyn-bucket: !If [CreatesBucket, !Ref Bucket, !Ref DataBucket]}}
              - Effect: Allow
                Action: ec2:AttachNetworkInterface
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:network-interface/${Interface}"
              - Effect: Allow
                Action: [ec2:AttachVolume, ec2:AttachNetworkInterface, ec2:AssociateAddress]
                Resource: !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/*"
                Condition: {StringEquals: {aws:ResourceTag/sigyn-stack: !Ref AWS::StackName}}
              - !If
                - HasCertificate
                - Effect: Allow
                  Action: ec2:AssociateAddress
                  Resource:
                    - !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:elastic-ip/${PublicAddress.AllocationId}"
                    - !Sub "arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:network-interface/*"
                - !Ref AWS::NoValue
              # Session Manager and Run Command. AWS's managed policy would also allow reading every SSM parameter.
              - Effect: Allow
                Action: [ssm:UpdateInstanceInformation, ssmmessages:CreateControlChannel, ssmmessages:CreateDataChannel,
                         ssmmessages:OpenControlChannel, ssmmessages:OpenDataChannel]
                Resource: "*"
        - PolicyName: sigyn
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Effect: Allow
                Action: [s3:ListBucket, s3:GetObject, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload,
                         s3:GetBucketVersioning, s3:ListBucketVersions, s3:GetObjectVersion]
                Resource: !If
                  - CreatesBucket
                  - [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
                  - [!Sub "arn:${AWS::Partition}:s3:::${DataBucket}", !Sub "arn:${AWS::Partition}:s3:::${DataBucket}/*"]
              - {Effect: Allow, Action: "sns:Publish", Resource: !Ref Topic}
              - {Effect: Allow, Action: "cloudwatch:PutMetricData", Resource: "*", Condition: {StringEquals: {cloudwatch:namespace: Sigyn}}}
              - !If
                - HasTable
                - Effect: Allow
                  Action: [dynamodb:GetItem, dynamodb:PutItem, dynamodb:Query, dynamodb:BatchWriteItem]
                  Resource: !Sub "arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${MoveToTable}"
                - !Ref AWS::NoValue
              - !If
                - HasLogGroups
                - {Effect: Allow, Action: ["logs:DescribeLogGroups", "logs:DescribeLogStreams", "logs:FilterLogEvents"], Resource: "*"}
                - !Ref AWS::NoValue
              - !If
                - HasMetrics
                - {Effect: Allow, Action: ["cloudwatch:ListMetrics", "cloudwatch:GetMetricData"], Resource: "*"}
                - !Ref AWS::NoValue
              - {Effect: Allow, Action: ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:ChangeMessageVisibility"], Resource: !GetAtt Queue.Arn}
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
              - !If
                - HasSourceBuckets
                - {Effect: Allow, Action: ["s3:GetObject", "s3:ListBucket"], Resource: !Split [",", !Ref SourceBucketArns]}
                - !Ref AWS::NoValue
              - !If [HasLogKey, {Effect: Allow, Action: "kms:Decrypt", Resource: !Ref LogBucketKmsKeyArn}, !Ref AWS::NoValue]
  Profile:
    Type: AWS::IAM::InstanceProfile
    Properties: {Roles: [!Ref NodeRole]}
  LaunchTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref InstanceType
        IamInstanceProfile: {Arn: !GetAtt Profile.Arn}
        MetadataOptions: {HttpTokens: required}
        BlockDeviceMappings:
          - {DeviceName: /dev/xvda, Ebs: {VolumeType: gp3, VolumeSize: 8, Encrypted: true, DeleteOnTermination: true}}
        NetworkInterfaces:
          - DeviceIndex: 0
            AssociatePublicIpAddress: true
            DeleteOnTermination: true
            Groups: [!If [HasCertificate, !Ref HttpsGroup, !Ref PublicGroup]]
        UserData:
          Fn::Base64: !Sub
            - |
              #!/bin/bash
              cat > /etc/sigyn-stack <<'END'
              AWS_REGION='${AWS::Region}'
              AWS_DEFAULT_REGION='${AWS::Region}'
              STACK='${AWS::StackName}'
              BUCKET='${Store}'
              TABLE='${MoveToTable}'
              TOPIC='${Topic}'
              INTERFACE='${Interface}'
              ALLOCATION='${Allocation}'
              URL='${Url}'
              DOMAIN='${DomainName}'
              QUEUE='${Queue}'
              POINTER='${Pointer}'
              PUSH_SECRET='${PushToken}'
              READ_SECRET='${ReadToken}'
              ADMIN_SECRET='${AdminToken}'
              END
              export AWS_DEFAULT_REGION=${AWS::Region}
              instance=$(cat /var/lib/cloud/data/instance-id)
              package=s3://${CodeBucket}/${PackagePrefix}
              start() {
                # A changed policy takes some seconds to apply.
                for attempt in 1 2 3 4 5 6; do
                  if aws s3 cp --recursive --only-show-errors $package/ /opt/sigyn; then
                    chmod -R a+rx /opt/sigyn
                    timeout 45m /opt/sigyn/node/start $instance
                    return
                  fi
                  sleep 10
                done
                return 1
              }
              status=SUCCESS
              if ! start > /var/log/sigyn-start.log 2>&1; then
                status=FAILURE
                journalctl --no-pager --lines 40 --unit sigyn --unit logship >> /var/log/sigyn-start.log
                # The group then tries again with a new instance.
                shutdown -h +15
              fi
              aws s3 cp --only-show-errors /var/log/sigyn-start.log $package/start.log
              # CloudFormation rejects the signal of an automatic replacement.
              aws cloudformation signal-resource --stack-name ${AWS::StackName} --logical-resource-id Node --unique-id $instance --status $status
              [ $status = SUCCESS ]
            - Store: !If [CreatesBucket, !Ref Bucket, !Ref DataBucket]
              Allocation: !If [HasCertificate, !GetAtt PublicAddress.AllocationId, ""]
              Url: !If [HasCertificate, !Sub "https://${DomainName}:3100", !Sub "http://${Interface.PrimaryPrivateIpAddress}:3100"]
  # Unlike a plain instance, a group ends the old instance before it needs the new one, so the volume is free.
  Node:
    Type: AWS::AutoScaling::AutoScalingGroup
    CreationPolicy:
      ResourceSignal: {Count: 1, Timeout: PT50M}
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MinInstancesInService: 0
        MaxBatchSize: 1
        WaitOnResourceSignals: true
        PauseTime: PT50M
        SuspendProcesses: [HealthCheck, ReplaceUnhealthy, AZRebalance, AlarmNotification, ScheduledActions]
    Properties:
      MinSize: "1"
      MaxSize: "1"
      VPCZoneIdentifier: [!Ref SubnetId]
      LaunchTemplate: {LaunchTemplateId: !Ref LaunchTemplate, Version: !GetAtt LaunchTemplate.LatestVersionNumber}
      HealthCheckGracePeriod: 300
      Tags:
        - {Key: Name, Value: !Ref AWS::StackName, PropagateAtLaunch: true}
        - {Key: sigyn-stack, Value: !Ref AWS::StackName, PropagateAtLaunch: true}
  DownAlarm:
    Type: AWS::CloudWatch::Alarm
    DependsOn: Node
    Properties:
      AlarmDescription: Sigyn or logship is down, so logs and alerts are missing. See the Auto Scaling group's activity and the instance's journal.
      Namespace: Sigyn
      MetricName: Up
      Dimensions: [{Name: Stack, Value: !Ref AWS::StackName}]
      Statistic: Maximum
      Period: 60
      EvaluationPeriods: 5
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      TreatMissingData: breaching
      AlarmActions: [!Ref Topic]
      OKActions: [!Ref Topic]

  # Access logs: bucket, EventBridge, queue, logship. The queues always exist, so that a first bucket replaces no instance.
  DeadLetters:
    Type: AWS::SQS::Queue
    Properties: {MessageRetentionPeriod: 1209600, SqsManagedSseEnabled: true}
  Queue:
    Type: AWS::SQS::Queue
    Properties:
      VisibilityTimeout: 300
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
      AlarmDescription: Log files could not be shipped to Sigyn. See logship's journal, then redrive the dead-letter queue.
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

Outputs:
  Url:
    Value: !If [HasCertificate, !Sub "https://${DomainName}:3100", !Sub "http://${Interface.PrimaryPrivateIpAddress}:3100"]
  PublicAddress:
    Condition: HasCertificate
    Value: !Ref PublicAddress
  PrivateAddress:
    Value: !GetAtt Interface.PrimaryPrivateIpAddress
  PushTokenArn:
    Value: !Ref PushToken
  ReadTokenArn:
    Value: !Ref ReadToken
  AdminTokenArn:
    Value: !Ref AdminToken
  TopicArn:
    Value: !Ref Topic
  BucketName:
    Value: !If [CreatesBucket, !Ref Bucket, !Ref DataBucket]
