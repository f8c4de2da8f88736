# This template deploys the Lambda with AWS SAM. Like serverless.yml, it creates a REST API.
# Only the parameter KafkaBrokers is required. The function is VideosFunction, under Resources, and its code is in
# functions/. docs/reference/aws.md shows how to add your own.
#
#   sam build
#   sam local start-api                               http://localhost:3001, without the stage in the path
#   sam deploy --stack-name likes --resolve-s3 --capabilities CAPABILITY_IAM --parameter-overrides LambdaRuntime=provided.al2023 KafkaBrokers=HOST:PORT,…
#
# A plain "sam deploy" or "sam local" does not read this file, but dist/videos.yaml, as samconfig.toml says. Each build
# generates that copy, for one architecture and without the marked parts below, so build after you edit this file.
# A build of a single other function, as in "sam build Hello", does not generate it.
# With an environment or a configuration file that names no template, SAM takes this file, or its copy in .aws-sam/build.
#
# "sam build" needs Go, refuses --use-container, and keeps the last build's ARCH and VERSIONS. Save files that the
# function needs, such as a certificate, in dist/videos before it.
#
# With a function of your own:
# - "sam sync" needs -t template.yaml, which publishes versions, and by default runs on arm64.
# - A Go function takes Runtime: provided.al2023, Metadata: {BuildMethod: go1.x}, and "CGO_ENABLED=0 sam build".
# - For images, nested stacks and esbuild, add -t .aws-sam/build/template.yaml to "sam deploy" and "sam local". SAM then
#   ignores samconfig.toml, so give "sam local" your machine's architecture and Kafka:
#   --docker-network main-net --parameter-overrides Architecture=x86_64 KafkaBrokers=kafka.broker.1.local:9092
AWSTemplateFormatVersion: "2010-09-09"
Transform: AWS::Serverless-2016-10-31
Description: Takes likes over HTTP and puts each durably into Kafka.

# [versions: dist/videos.yaml has these parts only after make build-lambda VERSIONS=on
# AWS's console updates a stack without publishing a version, so the alias would keep its settings.
Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label:
          default: Change parameters only with sam deploy. A change in this console does not reach the live function.
        Parameters: [KafkaBrokers, Anonymous, Listings, ApiKeys, Origin]
# versions]

Parameters:
  Stage:
    Type: String
    Default: dev
    AllowedPattern: "[a-zA-Z0-9_]{1,64}"
  LambdaRuntime:
    Type: String
    Default: provided.al2
    AllowedValues: [provided.al2, provided.al2023]
    Description: >-
      AWS no longer supports provided.al2 (https://docs.aws.amazon.com/lambda/latest/dg/lambda-runtimes.html).
      The function's executable, named bootstrap, runs on both runtimes.
  Architecture:
    Type: String
    Default: arm64
    AllowedValues: [arm64, x86_64]
    Description: The function's architecture. dist/videos.yaml allows only the one of "make build-lambda ARCH=…".
  KafkaBrokers:
    Type: String
    AllowedPattern: '[^:,\s]+:\d+(,[^:,\s]+:\d+)*'
    ConstraintDescription: host:port of some brokers, separated by commas
    Description: host:port of some brokers, separated by commas. This parameter has no default.
  KafkaTls:
    Type: String
    Default: "off"
    AllowedValues: ["off", "on"]
  KafkaTlsCa:
    Type: String
    Default: ""
    Description: >-
      The PEM file of the authority that signed the brokers' certificates. The file is needed only if the system does
      not trust that authority; Amazon MSK needs no file. Save the file as dist/videos/ca.pem, and enter ca.pem.
  KafkaTlsSecret:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[a-z-]+:secretsmanager:.+)?"
    ConstraintDescription: the ARN of a secret in Secrets Manager, not the key itself
    Description: >-
      For brokers that demand a client certificate, the ARN of a secret in Secrets Manager whose text has the
      certificate and its private key in PEM.
  KafkaSasl:
    Type: String
    Default: none
    AllowedValues: [none, plain, scram-sha-256, scram-sha-512, aws-msk-iam]
    Description: For plain or scram-…, set KafkaSecret. For aws-msk-iam, set MskCluster. In both cases, set KafkaTls to "on".
  KafkaSecret:
    Type: String
    Default: ""
    Description: >-
      The ARN of a secret in Secrets Manager with the fields username and password (Amazon MSK's format for SCRAM).
      The function reads the secret for each new connection, so a new password needs no deployment.
  KafkaSecretKey:
    Type: String
    Default: ""
    Description: The ARN of the KMS key that encrypts KafkaSecret or KafkaTlsSecret. An empty value means the default key of Secrets Manager. Amazon MSK does not accept secrets that use the default key.
  MskCluster:
    Type: String
    Default: arn:aws:kafka:::cluster/none/none
    Description: For aws-msk-iam, the ARN of the cluster to which the function's role may write likes.
  Subnets:
    Type: CommaDelimitedList
    Default: ""
    Description: The subnets from which the function reaches brokers in a VPC. Amazon MSK's brokers are always in a VPC.
  SecurityGroups:
    Type: CommaDelimitedList
    Default: ""
    Description: The security groups of the function in that VPC.
  Prefix:
    Type: String
    Default: ""
    AllowedPattern: "[a-zA-Z0-9._-]{0,64}"
    ConstraintDescription: up to 64 letters, digits, dots, dashes and underscores
    Description: The COUNTER_PREFIX of the processors, if they have one. It goes before IngestionTopic and IntentsTopic.
  IngestionTopic:
    Type: String
    Default: video_clicks_ingestion
  Viewers:
    Type: String
    Default: "off"
    AllowedValues: ["off", "on"]
    Description: >-
      If set to "on", the routes under /viewers give each viewer one like per video. They need ApiKeys or tokens, and
      processors with COUNTER_VIEWERS=on. See docs/reference/backend.md#viewers.
  IntentsTopic:
    Type: String
    Default: viewer_intents
    Description: The VIEWER_INTENTS_TOPIC_NAME of the processors.
  Origin:
    Type: String
    Default: "*"
    Description: >-
      The origins whose pages may use the API from a browser, separated by commas. The value * allows all, and
      https://*.example.com allows the subdomains of example.com.
  Anonymous:
    Type: String
    Default: auto
    AllowedValues: [auto, open, single, "off"]
    Description: >-
      What a request without a server key may do. With single, it may add one like; with "off", it may write only
      hearts, with a ticket; with open, it may add or remove any number of likes. auto means "off" with tokens or
      guests, and otherwise single. See docs/access.md.
  VideoIds:
    Type: String
    Default: ""
    Description: A regular expression that the whole id of a liked video must match, such as [0-9]+. If empty, any id.
  Listings:
    Type: String
    Default: auto
    AllowedValues: [auto, public, private]
    Description: With private, the list of videos needs a server key. Give the gateways COUNTER_LISTINGS, too.
  ApiKeys:
    Type: String
    Default: ""
    AllowedPattern: '( *[a-zA-Z0-9._-]{1,64}:[0-9a-fA-F]{64} *(,|$))*'
    ConstraintDescription: NAME:HASH of each server key, as "counter key" prints it, separated by commas
    Description: NAME:HASH of each server key, as "counter key" prints it, separated by commas. Never enter the key itself.
  TokenIssuer:
    Type: String
    Default: ""
    Description: >-
      The claim iss of viewers' tokens; several are separated by commas. Also set TokenAudience, and TokenKeys or
      TokenSecret.
  TokenAudience:
    Type: String
    Default: ""
    Description: The claim aud of viewers' tokens; several are separated by commas.
  TokenViewer:
    Type: String
    Default: sub
    Description: The claim of a token that has the viewer's id.
  TokenKeys:
    Type: String
    Default: ""
    Description: >-
      The URL of the issuer's key set. A function in a VPC reaches it only through a NAT gateway. Without one, save the
      key set as dist/videos/keys.json, and enter keys.json.
  TokenSecret:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[a-z-]+:secretsmanager:.+)?"
    ConstraintDescription: the ARN of a secret in Secrets Manager, not the secret itself
    Description: >-
      The ARN of a secret in Secrets Manager whose text signs your own tokens with HS256, and those of guests. The secret
      must be encrypted with the default key of Secrets Manager.
  TokenSecretIssuer:
    Type: String
    Default: ""
    Description: The claim iss of the tokens that TokenSecret signs, if TokenIssuer belongs to TokenKeys.
  TicketSecret:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[a-z-]+:secretsmanager:.+)?"
    ConstraintDescription: the ARN of a secret in Secrets Manager, not the secret itself
    Description: >-
      The ARN of a secret in Secrets Manager with which your site signs tickets. A like then needs a ticket or a server
      key. The secret must be encrypted with the default key of Secrets Manager. Give the gateways its text, too.
  TicketFor:
    Type: String
    Default: all
    AllowedValues: [all, likes]
    Description: With all, TicketSecret also makes the list of videos private. Give the gateways COUNTER_TICKET_FOR, too.
  Guests:
    Type: String
    Default: "off"
    AllowedValues: ["off", "on"]
    Description: >-
      If set to "on", POST /guests gives a browser the token of a new viewer. It needs Viewers and TokenSecret.
  GuestsPerHour:
    Type: Number
    Default: 60
    MinValue: 0
    MaxValue: 1000000
    Description: >-
      How many new guests one address gets in an hour from each instance of the function; 0 sets no limit. Only
      RequestsPerAddress bounds an address across all instances.
  MemorySize:
    Type: Number
    Default: 256
    MinValue: 128
    MaxValue: 10240
    Description: The function's memory in MB. More memory also gives the function more CPU.
  Timeout:
    Type: Number
    Default: 10
    MinValue: 6
    MaxValue: 29
    Description: The function's time limit in seconds. A like gets its answer within this limit, even if Deadline is longer.
  Deadline:
    Type: String
    Default: 4s
    AllowedPattern: "([1-9]|[12][0-9])s"
    ConstraintDescription: must be whole seconds, from 1s to 29s
    Description: >-
      How long a like waits for Kafka. With 25s and a Timeout of 29, likes outlast the failure of one broker. Each
      waiting like holds an instance. See docs/reference/aws.md.
  Concurrency:
    Type: Number
    Default: 0 # a new account can reserve nothing, and a stack that tried would be rolled back
    MinValue: 0
    Description: >-
      How many instances of the function are reserved, and may run at the same time. With 0, none are reserved, and
      the function shares the account's limit. Of that limit, 100 must stay free. Lambda allows ten requests a second
      for each instance, and a like with its preflight is two requests, so reserve at least RequestsPerSecond / 5. Each
      running instance has up to three connections to each broker. See docs/reference/aws.md.
  RequestsPerSecond:
    Type: Number
    Default: 2500
    MinValue: 1
    Description: >-
      How many requests per second the API accepts for each method of each route; excess requests get status 429. Enter
      at most 5 times Concurrency or, if that is 0, the account's limit. Otherwise Lambda refuses requests, which get
      status 500. The account's quota for all requests together starts at 10000, but at 2500 in some regions.
  Burst:
    Type: Number
    Default: 100
    MinValue: 1
    Description: >-
      How many requests the API accepts at one instant, for each method of each route. Excess requests get status 429.
      Enter at most half of Concurrency or, if Concurrency is 0, half of the account's limit.

  # The features below cost money, and are off by default.
  RequestsPerAddress:
    Type: Number
    Default: 0
    MinValue: 0
    Description: >-
      How many requests AWS WAF lets through from one address in five minutes; excess requests get status 429.
      The value 0 sets no bound and creates no firewall. Any other value must be at least 10.
  AlarmTopic:
    Type: String
    Default: ""
    Description: The ARN of an SNS topic that is notified if likes are refused, or if the function fails, is slow or is throttled.
  Tracing:
    Type: String
    Default: "off"
    AllowedValues: ["off", "on"]
    Description: If set to "on", AWS X-Ray traces a sample of the requests.
  Collector:
    Type: String
    Default: ""
    Description: >-
      The address of an OpenTelemetry collector that takes traces of likes by OTLP over HTTP. If a Lambda layer runs the
      collector, enter http://localhost:4318.
  AccessLog:
    Type: String
    Default: "off"
    AllowedValues: ["off", "on"]
    Description: >-
      If set to "on", the API logs each request. API Gateway needs a role for that. Set the role once per account and region,
      as "CloudWatch log role ARN" in the settings of API Gateway.
  # [parameters
  NoCodeSha256:
    Type: String
    Default: ""
    AllowedValues: [""]
    Description: Leave this empty. It is no setting, but helps SAM to publish a version whenever a parameter changes.
  # parameters]
  ProvisionedConcurrency:
    Type: Number
    Default: 0
    MinValue: 0
    Description: How many instances are kept ready, so that no client waits for a cold start. It must not exceed a Concurrency above 0.
  GradualDeployment:
    Type: String
    Default: "false"
    AllowedValues: ["false", "true"]
    Description: >-
      If set to "true", a new version gets a tenth of the requests for five minutes, and then all requests. If an alarm
      goes off in those minutes, the old version gets all requests again. Alarms exist only if AlarmTopic is set.

# CloudFormation refuses parameters with which the function would not start, or would not count what they mean.
Rules:
  Certificate:
    RuleCondition: !Not [!Equals [!Ref KafkaTlsSecret, ""]]
    Assertions:
      - Assert: !Equals [!Ref KafkaTls, "on"]
        AssertDescription: KafkaTlsSecret needs KafkaTls.
  Tokens:
    RuleCondition: !Or
      - !Not [!Equals [!Ref TokenKeys, ""]]
      - !Not [!Equals [!Ref TokenIssuer, ""]]
      - !Not [!Equals [!Ref TokenAudience, ""]]
      - !And [!Not [!Equals [!Ref TokenSecret, ""]], !Equals [!Ref Guests, "off"]]
    Assertions:
      - Assert: !And [!Not [!Equals [!Ref TokenIssuer, ""]], !Not [!Equals [!Ref TokenAudience, ""]]]
        AssertDescription: Tokens need TokenIssuer and TokenAudience.
      - Assert: !Or [!Not [!Equals [!Ref TokenKeys, ""]], !Not [!Equals [!Ref TokenSecret, ""]]]
        AssertDescription: TokenIssuer and TokenAudience need TokenKeys or TokenSecret.
  KeysAndSecret:
    RuleCondition: !And [!Not [!Equals [!Ref TokenKeys, ""]], !Not [!Equals [!Ref TokenSecret, ""]]]
    Assertions:
      - Assert: !Or [!Not [!Equals [!Ref TokenSecretIssuer, ""]], !Equals [!Ref Guests, "on"]]
        AssertDescription: Beside TokenKeys, TokenSecret needs TokenSecretIssuer or Guests.
  TwoIssuers:
    RuleCondition: !Not [!Equals [!Ref TokenSecretIssuer, ""]]
    Assertions:
      - Assert: !And [!Not [!Equals [!Ref TokenKeys, ""]], !Not [!Equals [!Ref TokenSecret, ""]]]
        AssertDescription: TokenSecretIssuer needs TokenKeys and TokenSecret.
  HiddenCounts:
    RuleCondition: !And [!Not [!Equals [!Ref TicketSecret, ""]], !Equals [!Ref TicketFor, all]]
    Assertions:
      - Assert: !Not [!Equals [!Ref Listings, public]]
        AssertDescription: Beside TicketSecret, public Listings need TicketFor=likes.
  SignedGuests:
    RuleCondition: !Equals [!Ref Guests, "on"]
    Assertions:
      - Assert: !And [!Equals [!Ref Viewers, "on"], !Not [!Equals [!Ref TokenSecret, ""]]]
        AssertDescription: Guests need Viewers and TokenSecret.
  KnownViewers:
    RuleCondition: !Equals [!Ref Viewers, "on"]
    Assertions:
      - Assert: !Or [!Not [!Equals [!Ref ApiKeys, ""]], !Not [!Equals [!Ref TokenIssuer, ""]], !Equals [!Ref Guests, "on"]]
        AssertDescription: Viewers need ApiKeys, tokens or Guests.
      - Assert: !Or [!Not [!Equals [!Ref Anonymous, auto]], !Not [!Equals [!Ref TokenIssuer, ""]], !Equals [!Ref Guests, "on"]]
        AssertDescription: >-
          Anonymous likes would let a viewer like again and again. Set Anonymous to "off", or to single if your site
          sends such likes too.

Conditions:
  HasSecret: !Not [!Equals [!Ref KafkaSecret, ""]]
  HasSecretKey: !Not [!Equals [!Ref KafkaSecretKey, ""]]
  HasTokenSecret: !Not [!Equals [!Ref TokenSecret, ""]]
  HasTicketSecret: !Not [!Equals [!Ref TicketSecret, ""]]
  HasCertificate: !Not [!Equals [!Ref KafkaTlsSecret, ""]]
  ReadsSecrets: !Or [!Condition HasCertificate, !Condition HasSecret, !Condition HasTokenSecret, !Condition HasTicketSecret]
  HasViewers: !Equals [!Ref Viewers, "on"]
  OnArm: !Equals [!Ref Architecture, arm64]
  ByMskIam: !Equals [!Ref KafkaSasl, aws-msk-iam]
  InVpc: !Not [!Equals [!Join ["", !Ref Subnets], ""]]
  HasConcurrency: !Not [!Equals [!Ref Concurrency, "0"]]
  HasFirewall: !Not [!Equals [!Ref RequestsPerAddress, "0"]]
  HasAlarms: !Not [!Equals [!Ref AlarmTopic, ""]]
  IsTraced: !Equals [!Ref Tracing, "on"]
  HasAccessLog: !Equals [!Ref AccessLog, "on"]
  # [versions
  HasProvisioned: !Not [!Equals [!Ref ProvisionedConcurrency, "0"]]
  # versions]

Globals:
  Api:
    # Without OpenApiVersion, SAM creates a second stage, called Stage, which is public and not throttled.
    OpenApiVersion: 3.0.1

Resources:
  Api:
    Type: AWS::Serverless::Api
    Properties:
      StageName: !Ref Stage
      EndpointConfiguration: {Type: REGIONAL}
      TracingEnabled: !If [IsTraced, true, false]
      AccessLogSetting: !If
        - HasAccessLog
        - DestinationArn: !GetAtt Requests.Arn
          Format: >-
            {"requestId":"$context.requestId","ip":"$context.identity.sourceIp","method":"$context.httpMethod",
            "path":"$context.path","status":"$context.status","milliseconds":"$context.responseLatency",
            "error":"$context.error.message"}
        - !Ref AWS::NoValue
      # No parameter may appear in the routes or in GatewayResponses: SAM deploys them to the stage only when their
      # text changes, not when a parameter does.
      #
      # Pages must be able to read the errors of API Gateway itself, such as 429, to tell them from a lost connection.
      # These errors hold nothing private, and API Gateway cannot match a list of origins, so every page may read them.
      GatewayResponses:
        DEFAULT_4XX: &readable
          ResponseParameters:
            Headers:
              Access-Control-Allow-Origin: method.request.header.Origin
              Access-Control-Allow-Credentials: "'true'"
              Access-Control-Expose-Headers: "'Retry-After'"
              Vary: "'Origin'"
        DEFAULT_5XX: *readable
        WAF_FILTERED:
          StatusCode: 429 # instead of 403: the client may try again later
          ResponseParameters:
            Headers:
              Access-Control-Allow-Origin: method.request.header.Origin
              Access-Control-Allow-Credentials: "'true'"
              Access-Control-Expose-Headers: "'Retry-After'"
              Vary: "'Origin'"
              Retry-After: "'60'"
      MethodSettings:
        - ResourcePath: /*
          HttpMethod: "*"
          ThrottlingRateLimit: !Ref RequestsPerSecond
          ThrottlingBurstLimit: !Ref Burst

  VideosFunction:
    Type: AWS::Serverless::Function
    Metadata:
      BuildMethod: makefile
      ProjectRootDirectory: scripts/build/sam
    Properties:
      # The description is the first item of this list. The others make a changed parameter go live: SAM publishes a
      # version only if the text of these properties changes, and "!Ref Anonymous" is the same text for every value.
      # Only in Description does SAM first replace parameters by their values, so list each one that the function uses.
      # AWS::LanguageExtensions would replace them everywhere, but needs a further right to deploy.
      Description: !Select
        - 0
        - [
          Takes likes and puts each durably into Kafka; serves the list of videos.,
          # [parameters: dist/videos.yaml leaves them out, since it has at most one version for each build
          !Ref Subnets, !Ref SecurityGroups, !Ref LambdaRuntime, !Ref Architecture, !Ref MemorySize, !Ref Timeout,
          !Ref Tracing, !Ref KafkaBrokers, !Ref KafkaTls, !Ref KafkaTlsCa, !Ref KafkaTlsSecret, !Ref KafkaSasl,
          !Ref KafkaSecret, !Ref Deadline, !Ref Prefix, !Ref IngestionTopic, !Ref Viewers, !Ref IntentsTopic,
          !Ref Stage, !Ref Origin, !Ref Anonymous, !Ref VideoIds, !Ref Listings, !Ref ApiKeys, !Ref TokenIssuer,
          !Ref TokenAudience, !Ref TokenViewer, !Ref TokenKeys, !Ref TokenSecret, !Ref TokenSecretIssuer, !Ref Guests,
          !Ref GuestsPerHour, !Ref TicketSecret, !Ref TicketFor, !Ref Collector,
          # parameters]
          ]
      CodeUri: dist/lambda
      Handler: bootstrap
      Runtime: !Ref LambdaRuntime
      Architectures: [!Ref Architecture]
      MemorySize: !Ref MemorySize
      Timeout: !Ref Timeout
      Role: !GetAtt Role.Arn # give the function further rights there: SAM ignores Policies beside a Role
      LoggingConfig:
        LogGroup: !Ref Log
        LogFormat: JSON
        SystemLogLevel: WARN # at INFO, Lambda logs three lines per request, which cost more than the request
      Tracing: !If [IsTraced, Active, PassThrough]
      # [versions
      AutoPublishAlias: live
      AutoPublishAliasAllProperties: true
      # SAM replaces the parameters in Description only if this property is set. An empty text would count as not set,
      # so it refers to an empty parameter. dist/videos.yaml has the time of its build here.
      AutoPublishCodeSha256: !Ref NoCodeSha256
      ProvisionedConcurrencyConfig: !If
        - HasProvisioned
        - {ProvisionedConcurrentExecutions: !Ref ProvisionedConcurrency}
        - !Ref AWS::NoValue
      DeploymentPreference:
        Enabled: !Ref GradualDeployment
        Type: Canary10Percent5Minutes
        Alarms: !If [HasAlarms, [!Ref Refused, !Ref Failed], [!Ref AWS::NoValue]]
      # versions]
      ReservedConcurrentExecutions: !If [HasConcurrency, !Ref Concurrency, !Ref AWS::NoValue]
      VpcConfig: !If
        - InVpc
        - {SubnetIds: !Ref Subnets, SecurityGroupIds: !Ref SecurityGroups}
        - !Ref AWS::NoValue
      # The layer is the newest version of the AWS extension that reads secrets.
      Layers:
        - !If
          - ReadsSecrets
          - !If
            - OnArm
            - "{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/arm64/latest}}"
            - "{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/x86/latest}}"
          - !Ref AWS::NoValue
      Environment:
        Variables:
          KAFKA_BROKERS: !Ref KafkaBrokers
          COUNTER_KAFKA_TLS: !Ref KafkaTls
          COUNTER_KAFKA_TLS_CA: !Ref KafkaTlsCa
          COUNTER_KAFKA_TLS_CERT: !Ref KafkaTlsSecret
          COUNTER_KAFKA_TLS_KEY: !Ref KafkaTlsSecret
          COUNTER_KAFKA_SASL: !Ref KafkaSasl
          COUNTER_KAFKA_SECRET: !Ref KafkaSecret
          SECRETS_MANAGER_TTL: "10" # seconds for which the extension keeps a secret
          COUNTER_API_DEADLINE: !Ref Deadline
          COUNTER_PREFIX: !Ref Prefix
          VIDEO_EVENTS_INGESTION_TOPIC_NAME: !Ref IngestionTopic
          COUNTER_VIEWERS: !Ref Viewers
          VIEWER_INTENTS_TOPIC_NAME: !Ref IntentsTopic
          COUNTER_API_STAGES: !Ref Stage
          COUNTER_API_ORIGINS: !Ref Origin
          COUNTER_ANONYMOUS: !Ref Anonymous
          COUNTER_VIDEO_IDS: !Ref VideoIds
          COUNTER_LISTINGS: !Ref Listings
          COUNTER_API_KEYS: !Ref ApiKeys
          COUNTER_TOKEN_ISSUER: !Ref TokenIssuer
          COUNTER_TOKEN_AUDIENCE: !Ref TokenAudience
          COUNTER_TOKEN_VIEWER: !Ref TokenViewer
          COUNTER_TOKEN_KEYS: !Ref TokenKeys
          COUNTER_TOKEN_SECRET_ID: !Ref TokenSecret
          COUNTER_TOKEN_SECRET_ISSUER: !Ref TokenSecretIssuer
          COUNTER_GUESTS: !Ref Guests
          COUNTER_GUESTS_PER_HOUR: !Ref GuestsPerHour
          COUNTER_TICKET_SECRET_ID: !Ref TicketSecret
          COUNTER_TICKET_FOR: !Ref TicketFor
          COUNTER_TOKEN_SECRET: "" # "sam local" passes on this machine's value only if the variable is listed here
          COUNTER_TOKEN_SECOND_SECRET: "" # likewise
          COUNTER_TICKET_SECRET: "" # likewise
          COUNTER_TICKET_SECOND_SECRET: "" # likewise
          COUNTER_KAFKA_USER: "" # likewise
          COUNTER_KAFKA_PASSWORD: "" # likewise
          MODE: prod # likewise
          OTEL_EXPORTER_OTLP_ENDPOINT: !Ref Collector
      Events: # the function answers preflights (OPTIONS) itself, as the server does
        Like:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/videos/{video_id}/likes", Method: post}
        TakeBack:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/videos/{video_id}/likes", Method: delete}
        LikePreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/videos/{video_id}/likes", Method: options}
        Batch:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /likes, Method: post}
        BatchPreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /likes, Method: options}
        List:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /videos/metadata, Method: get}
        ListHead:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /videos/metadata, Method: head}
        ListPreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /videos/metadata, Method: options}
        Whoami:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /whoami, Method: get}
        WhoamiHead:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /whoami, Method: head}
        WhoamiPreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /whoami, Method: options}
        # These routes exist whatever Viewers says, since no parameter may shape the API. Without viewers, they answer 404.
        ViewerLike:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/viewers/{viewer}/likes/{video_id}", Method: put}
        ViewerUnlike:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/viewers/{viewer}/likes/{video_id}", Method: delete}
        ViewerLikePreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/viewers/{viewer}/likes/{video_id}", Method: options}
        ViewerErase:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/viewers/{viewer}", Method: delete}
        ViewerErasePreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: "/viewers/{viewer}", Method: options}
        Guest:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /guests, Method: post}
        GuestPreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /guests, Method: options}
        Erasure:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /erasures, Method: post}
        ErasurePreflight:
          Type: Api
          Properties: {RestApiId: !Ref Api, Path: /erasures, Method: options}

  # The role grants only the rights that the function needs.
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: lambda.amazonaws.com}, Action: "sts:AssumeRole"}
      Policies:
        - PolicyName: log
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: ["logs:CreateLogStream", "logs:PutLogEvents"], Resource: !GetAtt Log.Arn}
        - !If
          - HasSecret
          - PolicyName: read-secret
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref KafkaSecret}
                - !If
                  - HasSecretKey
                  - {Effect: Allow, Action: "kms:Decrypt", Resource: !Ref KafkaSecretKey}
                  - !Ref AWS::NoValue
          - !Ref AWS::NoValue
        - !If
          - HasCertificate
          - PolicyName: read-certificate
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref KafkaTlsSecret}
                - !If [HasSecretKey, {Effect: Allow, Action: "kms:Decrypt", Resource: !Ref KafkaSecretKey}, !Ref AWS::NoValue]
          - !Ref AWS::NoValue
        - !If
          - HasTokenSecret
          - PolicyName: read-token-secret
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref TokenSecret}
          - !Ref AWS::NoValue
        - !If
          - HasTicketSecret
          - PolicyName: read-ticket-secret
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref TicketSecret}
          - !Ref AWS::NoValue
        - !If
          - ByMskIam
          - PolicyName: write-likes
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - Effect: Allow
                  Action: ["kafka-cluster:Connect", "kafka-cluster:DescribeCluster", "kafka-cluster:WriteDataIdempotently"]
                  Resource: !Ref MskCluster
                - Effect: Allow
                  Action: ["kafka-cluster:DescribeTopic", "kafka-cluster:WriteData"]
                  # The topics of …:cluster/NAME/ID have the ARNs …:topic/NAME/ID/TOPIC.
                  Resource: !Sub
                    - ${Account}:topic/${Cluster}/${Prefix}${IngestionTopic}-erasures
                    - Account: !Select [0, !Split [":cluster/", !Ref MskCluster]]
                      Cluster: !Select [1, !Split [":cluster/", !Ref MskCluster]]
                - Effect: Allow
                  Action: ["kafka-cluster:DescribeTopic", "kafka-cluster:WriteData"]
                  Resource: !Sub
                    - ${Account}:topic/${Cluster}/${Prefix}${IngestionTopic}
                    - Account: !Select [0, !Split [":cluster/", !Ref MskCluster]]
                      Cluster: !Select [1, !Split [":cluster/", !Ref MskCluster]]
                - !If
                  - HasViewers
                  - Effect: Allow
                    Action: ["kafka-cluster:DescribeTopic", "kafka-cluster:WriteData"]
                    Resource: !Sub
                      - ${Account}:topic/${Cluster}/${Prefix}${IntentsTopic}
                      - Account: !Select [0, !Split [":cluster/", !Ref MskCluster]]
                        Cluster: !Select [1, !Split [":cluster/", !Ref MskCluster]]
                  - !Ref AWS::NoValue
          - !Ref AWS::NoValue
        - !If
          - InVpc
          - PolicyName: enter-vpc
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - Effect: Allow
                  Action: &interfaces
                    - ec2:CreateNetworkInterface
                    - ec2:DescribeNetworkInterfaces
                    - ec2:DescribeSubnets
                    - ec2:DeleteNetworkInterface
                    - ec2:AssignPrivateIpAddresses
                    - ec2:UnassignPrivateIpAddresses
                  Resource: "*" # no network interface can be named here, because Lambda has yet to create it
                # Only the Lambda service needs these rights, so they are denied to the function's code.
                - Effect: Deny
                  Action: *interfaces
                  Resource: "*"
                  Condition: {"Null": {"lambda:SourceFunctionArn": "false"}}
          - !Ref AWS::NoValue
        - !If
          - IsTraced
          - PolicyName: trace
            PolicyDocument:
              Version: "2012-10-17"
              Statement:
                - {Effect: Allow, Action: ["xray:PutTraceSegments", "xray:PutTelemetryRecords"], Resource: "*"}
          - !Ref AWS::NoValue

  Log:
    Type: AWS::Logs::LogGroup
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      LogGroupName: !Sub /aws/lambda/${AWS::StackName}
      RetentionInDays: 14

  Requests:
    Type: AWS::Logs::LogGroup
    Condition: HasAccessLog
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      LogGroupName: !Sub /aws/apigateway/${AWS::StackName}
      RetentionInDays: 14

  Firewall:
    Type: AWS::WAFv2::WebACL
    Condition: HasFirewall
    Properties:
      Description: Bounds the requests of one address.
      Scope: REGIONAL
      DefaultAction: {Allow: {}}
      # No samples: they hold a request's headers, and so its server key or token.
      VisibilityConfig: &visible {CloudWatchMetricsEnabled: true, SampledRequestsEnabled: false, MetricName: likes}
      Rules:
        - Name: per-address
          Priority: 0
          Action: {Block: {}}
          Statement:
            RateBasedStatement: {AggregateKeyType: IP, Limit: !Ref RequestsPerAddress}
          VisibilityConfig: *visible

  FirewallOfApi:
    Type: AWS::WAFv2::WebACLAssociation
    Condition: HasFirewall
    Properties:
      WebACLArn: !GetAtt Firewall.Arn
      ResourceArn: !Sub arn:${AWS::Partition}:apigateway:${AWS::Region}::/restapis/${Api}/stages/${Api.Stage}

  Refused:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: The API answers likes with status 5xx. The function's log names the cause; the command "counter status" shows what is wrong with Kafka.
      Namespace: AWS/ApiGateway
      MetricName: 5XXError
      Dimensions: [{Name: ApiName, Value: !Ref AWS::StackName}, {Name: Stage, Value: !Ref Stage}]
      Statistic: Sum
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      Period: 60
      EvaluationPeriods: 5
      DatapointsToAlarm: 3 # so that the brief errors during a broker's restart raise no alarm
      TreatMissingData: notBreaching
      AlarmActions: &notify [!Ref AlarmTopic]
      OKActions: *notify

  Failed:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: The function ended without an answer. This should never happen. The function's log has the reason.
      Namespace: AWS/Lambda
      MetricName: Errors
      Dimensions: &function [{Name: FunctionName, Value: !Ref VideosFunction}]
      Statistic: Sum
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      Period: 60
      EvaluationPeriods: 1
      TreatMissingData: notBreaching
      AlarmActions: *notify
      OKActions: *notify

  Throttled:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: More requests arrive than the allowed number of instances can handle. Raise Concurrency, or lower RequestsPerSecond and Burst.
      Namespace: AWS/Lambda
      MetricName: Throttles
      Dimensions: *function
      Statistic: Sum
      Threshold: 0
      ComparisonOperator: GreaterThanThreshold
      Period: 60
      EvaluationPeriods: 5
      DatapointsToAlarm: 3
      TreatMissingData: notBreaching
      AlarmActions: *notify
      OKActions: *notify

  Slow:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: At least 1% of the requests take longer than a second. Is Kafka slow, or the function's MemorySize too small?
      Namespace: AWS/Lambda
      MetricName: Duration
      Dimensions: *function
      ExtendedStatistic: p99
      Threshold: 1000
      ComparisonOperator: GreaterThanThreshold
      Period: 60
      EvaluationPeriods: 5
      TreatMissingData: notBreaching
      AlarmActions: *notify
      OKActions: *notify

Outputs:
  # [versions
  Changes:
    Description: After a change in the console, the output Access may show settings that are not in force.
    Value: Change parameters only with sam deploy. A change in the console does not reach the live function.
  # versions]
  Url:
    Description: The address of the API. To send a like, POST to the path /videos/ID/likes under this address.
    Value: !Sub https://${Api}.execute-api.${AWS::Region}.${AWS::URLSuffix}/${Stage}
  Capacity:
    Description: If the throttle lets more through than Lambda takes, the rest gets status 500. See docs/reference/aws.md.
    # CloudFormation cannot calculate, but an appended 0 multiplies by ten.
    Value: !If
      - HasConcurrency
      - !Sub >-
        Lambda takes ${Concurrency}0 requests a second. The throttle lets ${RequestsPerSecond} likes through, and as
        many preflights.
      - !Sub >-
        No instances are reserved, so the account's limit applies. In a new account, Lambda may take only 100 requests
        a second. The throttle lets ${RequestsPerSecond} likes through, and as many preflights.
  Access:
    Description: Who may use the API now. Check it, because sam ignores a misspelled parameter.
    Value: !Sub Anonymous=${Anonymous} Listings=${Listings} Guests=${Guests} RequestsPerAddress=${RequestsPerAddress} Origin=${Origin} VideoIds=${VideoIds} TicketSecret=${TicketSecret}
