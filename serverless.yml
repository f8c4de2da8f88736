# Deploys the Lambda with the Serverless Framework, or its maintained fork osls (see package.json). The Lambda is behind
# a REST API, as in template.yaml. "npx serverless offline start" runs the Lambda on this machine, at
# http://localhost:3000/dev.
#
#   npm ci
#   npx serverless deploy --stage prod --param runtime=provided.al2023 --param kafkaBrokers=HOST:PORT,…
#
# "serverless package" and "serverless deploy" compile dist/videos.zip. They warn, and ship the last build instead, if Go
# is missing, if you have changed the zip, or if you have labeled the build, as with "make build-lambda VERSION=v1.2".
# "serverless offline" mounts no layers, and its option --reloadHandler has no effect on functions in Node.js or Go.
service: distributed-counter

# --param NAME=VALUE changes one of these parameters; the letter case of NAME does not matter.
params:
  default:
    architecture: arm64 # or x86_64
    runtime: provided.al2 # AWS no longer supports this runtime; the binary also runs on provided.al2023
    memorySize: 256 # MB; more memory also gives the function more CPU
    timeout: 10 # seconds; a like gets its answer within this limit, even if the deadline is longer
    # How long a like waits for Kafka, with its unit. With 25s and a timeout of 29, likes outlast the failure of one
    # broker. Each waiting like holds an instance (docs/reference/aws.md).
    deadline: 4s
    # How many instances of the function are reserved, and may run at the same time. With 0, none are reserved, and the
    # function shares the account's limit. Of that limit, 100 must stay free, so a new account may be unable to reserve
    # any. Lambda allows ten requests a second for each instance, and a like with its preflight is two requests, so
    # reserve at least requestsPerSecond / 5, and twice the burst. Each running instance has up to three connections to
    # each broker. A deployed reservation stays unless you pass this parameter, or list it for the stage (docs/reference/aws.md).
    concurrency: 0
    # How many requests the API accepts per second, and at one instant (burst), for each method of each route. Further
    # requests get status 429. The account's quota for all requests together starts at 10000 a second and a burst of
    # 5000, but at 2500 and 1250 in some regions.
    requestsPerSecond: 2500
    burst: 100
    # How many requests AWS WAF lets through from one address in five minutes; further requests get status 429. The
    # firewall costs money, and 0 creates none. Any other value must be at least 10.
    requestsPerAddress: 0
    origins: "*" # the websites whose pages may use the API from a browser, separated by commas, such as https://*.example.com

    # Who may like (docs/access.md). Pass these at every deployment: one that would open the API without them fails.
    # Without a server key, a request may write one like (auto or single), nothing (off), or anything (open). With viewers,
    # choose another value than auto. Hearts need only their ticket.
    anonymous: auto
    videoIds: "" # a regular expression that the whole id of a liked video must match, such as [0-9]+
    listings: auto # with private, the list of videos needs a server key
    apiKeys: "" # NAME:HASH of each server key, as "counter key" prints it, separated by commas
    tokenIssuer: "" # the claim iss of viewers' tokens; several are separated by commas
    tokenAudience: "" # their claim aud, likewise
    tokenViewer: sub # the claim with the viewer's id
    # The URL of the issuer's key set. A function in a VPC reaches it only through a NAT gateway. Without one, pass the
    # key set's JSON, or a file such as /opt/keys.json from tokenKeysLayer.
    tokenKeys: ""
    tokenKeysLayer: "" # the ARN of a version of the Lambda layer that contains the file tokenKeys
    # The ARN of a secret in Secrets Manager whose text signs your own tokens with HS256, and those of guests. The secret
    # must be encrypted with the default key of Secrets Manager.
    tokenSecret: ""
    tokenSecretIssuer: "" # the claim iss of the tokens that tokenSecret signs, if tokenIssuer belongs to tokenKeys
    # The ARN of a secret in Secrets Manager with which your site signs tickets. A like then needs a ticket or a server
    # key. The secret must be encrypted with the default key of Secrets Manager. Give the gateways its text, too.
    ticketSecret: ""
    ticketFor: all # with likes, ticketSecret leaves the list of videos as listings says
    # With "on", the routes under /viewers give each viewer one like per video (docs/reference/backend.md#viewers). They need apiKeys or
    # tokens, and processors with COUNTER_VIEWERS=on.
    viewers: "off"
    # With "on", POST /guests gives a browser the token of a new viewer. It needs viewers and tokenSecret.
    guests: "off"
    # How many new guests one address gets in an hour from each instance of the function; 0 sets no limit. Only
    # requestsPerAddress bounds an address across all instances.
    guestsPerHour: 60

    # host:port of some brokers, separated by commas. There is no default, since any default would be wrong. The plugin
    # serverless-offline uses the brokers in this machine's settings instead.
    kafkaBrokers: ""
    prefix: ${env:COUNTER_PREFIX, ''} # the COUNTER_PREFIX of the processors; it goes before the names of topics
    kafkaTls: "off"
    kafkaTlsCa: "" # a PEM file, such as /opt/ca.pem from kafkaTlsCaLayer; needed if the brokers' CA is private
    kafkaTlsCaLayer: "" # the ARN of a version of the Lambda layer that contains the file kafkaTlsCa
    # For brokers that demand a client certificate: the ARN of a secret in Secrets Manager whose text has the
    # certificate and its private key in PEM.
    kafkaTlsSecret: ""
    kafkaSasl: none # plain, scram-sha-256, scram-sha-512 or aws-msk-iam; all of them need kafkaTls=on
    # For plain and scram-…: the ARN of a secret in Secrets Manager with the members
    # "username" and "password", the format that Amazon MSK uses for SCRAM. The function
    # reads the secret for each new connection, so a new password needs no deployment.
    kafkaSecret: ""
    kafkaSecretKey: "" # the ARN of the KMS key that encrypts kafkaSecret or kafkaTlsSecret, unless it is the default key
    # Instead of kafkaSecret: a user and a password, which anybody who may read the function's configuration can see.
    kafkaUser: ""
    kafkaPassword: ""
    # For aws-msk-iam: the ARN of the cluster to which the function's role may write likes.
    mskCluster: ""
    # If the brokers are in a VPC, as those of Amazon MSK are: the subnets and security
    # groups from which the function reaches them. Both lists are separated by commas.
    subnets: ""
    securityGroups: ""
    # The address of an OpenTelemetry collector that takes traces of likes by OTLP over HTTP.
    collector: ""

provider:
  name: aws
  runtime: ${param:runtime}
  architecture: ${param:architecture}
  region: ${opt:region, env:AWS_REGION, 'eu-central-1'}
  stage: ${opt:stage, 'dev'}
  endpointType: REGIONAL
  memorySize: ${param:memorySize}
  timeout: ${param:timeout}
  logRetentionInDays: 14
  environment:
    KAFKA_BROKERS: ${param:kafkaBrokers}
    COUNTER_KAFKA_TLS: ${param:kafkaTls}
    COUNTER_KAFKA_TLS_CA: ${param:kafkaTlsCa}
    COUNTER_KAFKA_TLS_CERT: ${param:kafkaTlsSecret}
    COUNTER_KAFKA_TLS_KEY: ${param:kafkaTlsSecret}
    COUNTER_KAFKA_SASL: ${param:kafkaSasl}
    COUNTER_KAFKA_USER: ${param:kafkaUser}
    COUNTER_KAFKA_PASSWORD: ${param:kafkaPassword}
    COUNTER_KAFKA_SECRET: ${param:kafkaSecret}
    SECRETS_MANAGER_TTL: "10" # seconds for which AWS's Lambda extension for secrets caches a secret
    COUNTER_API_DEADLINE: ${param:deadline}
    COUNTER_PREFIX: ${param:prefix}
    VIDEO_EVENTS_INGESTION_TOPIC_NAME: ${env:VIDEO_EVENTS_INGESTION_TOPIC_NAME, 'video_clicks_ingestion'}
    COUNTER_VIEWERS: ${param:viewers}
    VIEWER_INTENTS_TOPIC_NAME: ${env:VIEWER_INTENTS_TOPIC_NAME, 'viewer_intents'}
    COUNTER_API_STAGES: ${sls:stage}
    COUNTER_API_ORIGINS: ${param:origins}
    COUNTER_ANONYMOUS: ${param:anonymous}
    COUNTER_VIDEO_IDS: ${param:videoIds}
    COUNTER_LISTINGS: ${param:listings}
    COUNTER_API_KEYS: ${param:apiKeys}
    COUNTER_TOKEN_ISSUER: ${param:tokenIssuer}
    COUNTER_TOKEN_AUDIENCE: ${param:tokenAudience}
    COUNTER_TOKEN_VIEWER: ${param:tokenViewer}
    COUNTER_TOKEN_KEYS: ${param:tokenKeys}
    COUNTER_TOKEN_SECRET_ID: ${param:tokenSecret}
    COUNTER_TOKEN_SECRET_ISSUER: ${param:tokenSecretIssuer}
    COUNTER_TICKET_SECRET_ID: ${param:ticketSecret}
    COUNTER_TICKET_FOR: ${param:ticketFor}
    COUNTER_GUESTS: ${param:guests}
    COUNTER_GUESTS_PER_HOUR: ${param:guestsPerHour}
    OTEL_EXPORTER_OTLP_ENDPOINT: ${param:collector}

package:
  individually: true # otherwise "serverless deploy" looks for a zip of the whole service, and fails

# A function that you add inherits the provider's runtime, architecture, environment and role (docs/reference/aws.md).
functions:
  videos:
    handler: bootstrap
    description: Takes likes and puts each durably into Kafka; serves the list of videos.
    package:
      artifact: dist/videos.zip
    events: # the function answers preflights (OPTIONS) itself, as the server does
      - http:
          path: videos/{video_id}/likes
          method: post
      - http:
          path: videos/{video_id}/likes
          method: delete
      - http:
          path: videos/{video_id}/likes
          method: options
      - http:
          path: likes
          method: post
      - http:
          path: likes
          method: options
      - http:
          path: videos/metadata
          method: get
      - http:
          path: videos/metadata
          method: head
      - http:
          path: videos/metadata
          method: options
      - http:
          path: whoami
          method: get
      - http:
          path: whoami
          method: head
      - http:
          path: whoami
          method: options
      - http:
          path: viewers/{viewer}/likes/{video_id}
          method: put
      - http:
          path: viewers/{viewer}/likes/{video_id}
          method: delete
      - http:
          path: viewers/{viewer}/likes/{video_id}
          method: options
      - http:
          path: viewers/{viewer}
          method: delete
      - http:
          path: viewers/{viewer}
          method: options
      - http:
          path: guests
          method: post
      - http:
          path: guests
          method: options
      - http:
          path: erasures
          method: post
      - http:
          path: erasures
          method: options

resources: # add your own as a further item
  - ${file(./deploy/lambda/resources.js)} # API Gateway's own errors, and what depends on the parameters

plugins:
  - ./deploy/lambda/parameters.js # keeps a misspelled or forgotten parameter from opening the API
  - ./deploy/lambda/build.js # compiles the function; must be listed before preflight.js
  - ./deploy/lambda/preflight.js # refuses to package a function that could not work
  - ./deploy/lambda/capacity.js # warns of a throttle that the instances cannot serve; must be listed after parameters.js
  - ./deploy/lambda/throttle.js # throttles the stage after each deployment
  - ./functions/offline # runs the function, which serverless-offline cannot do; must be listed before serverless-offline
  - serverless-offline

custom:
  bootstraps: dist/offline # the folder of the binaries that ./functions/offline runs; "make build-lambda" puts its binaries elsewhere
  serverless-offline:
    httpPort: 3000
    noPrependStageInUrl: false
