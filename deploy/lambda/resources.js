'use strict';

// serverless.yml uses this file to add two kinds of things to the CloudFormation template:
//   - Things for which the framework has no setting: headers of API Gateway's own errors, and the outputs from which
//     throttle.js throttles the stage.
//   - Things that exist only if a parameter is set: reserved concurrency, layers, a VPC, a firewall, and the rights to
//     read a secret or to write to Amazon MSK.
// deploy/lambda/resources.test.js checks the result.

const { missingFrom, readsSecrets } = require('./layers');

const role = { Ref: 'IamRoleLambdaExecution' };
const api = { Ref: 'ApiGatewayRestApi' };

module.exports = async ({ resolveVariable }) => {
  const param = (name) => resolveVariable(`param:${name}`);
  const whole = async (name) => {
    const value = await param(name);
    if (!/^\d+$/.test(value)) throw new Error(`${name} is "${value}": expected a whole number`);
    return String(value);
  };
  const concurrency = Number(await whole('concurrency'));
  const perAddress = Number(await whole('requestsPerAddress'));
  if (perAddress > 0 && perAddress < 10) throw new Error(`requestsPerAddress is ${perAddress}: expected 0, or at least 10`);
  const layers = [...new Set([...list(await param('kafkaTlsCaLayer')), ...list(await param('tokenKeysLayer'))])];
  const secret = await param('kafkaSecret');
  const tokenSecret = await param('tokenSecret');
  const certificate = await param('kafkaTlsSecret');
  if (certificate && !(/^arn:[a-z-]+:secretsmanager:./.test(certificate) && /^(on|true|yes|1)$/i.test(await param('kafkaTls')))) {
    throw new Error('kafkaTlsSecret: expected the ARN of a secret in Secrets Manager, and kafkaTls=on');
  }
  const subnets = list(await param('subnets'));

  // By default, Lambda logs three lines per request, and AWS charges more for these lines than for the request.
  // The log level WARN omits them.
  const properties = { LoggingConfig: { LogFormat: 'JSON', SystemLogLevel: 'WARN' } };
  const errors = { Refused: readable('DEFAULT_4XX'), Failed: readable('DEFAULT_5XX') };
  const policies = {};
  if (concurrency > 0) properties.ReservedConcurrentExecutions = concurrency; // 0 would block all requests
  if (secret) policies.MayReadSecret = mayRead('read-secret', secret, await param('kafkaSecretKey'));
  if (tokenSecret) policies.MayReadTokenSecret = mayRead('read-token-secret', tokenSecret);
  if (certificate) policies.MayReadCertificate = mayRead('read-certificate', certificate, await param('kafkaSecretKey'));
  const own = (await resolveVariable('self:functions.videos.layers, self:provider.layers, null')) ?? [];
  if ((secret || tokenSecret || certificate) && !own.some(readsSecrets)) layers.push(secretsExtension(await param('architecture')));
  // This list replaces the one that the framework makes of the user's layers. Lambda refuses two versions of a layer.
  if (layers.length > 0) properties.Layers = [...missingFrom(layers, own), ...layers];
  if (subnets.length > 0) {
    properties.VpcConfig = { SubnetIds: subnets, SecurityGroupIds: list(await param('securityGroups')) };
    policies.MayEnterVpc = mayEnterVpc();
  }
  if ((await param('kafkaSasl')) === 'aws-msk-iam') {
    const topic = async (name) => `${await param('prefix')}${await resolveVariable(`self:provider.environment.${name}`)}`;
    const ingestion = await topic('VIDEO_EVENTS_INGESTION_TOPIC_NAME');
    const topics = [ingestion, `${ingestion}-erasures`];
    if ((await param('viewers')) === 'on') topics.push(await topic('VIEWER_INTENTS_TOPIC_NAME'));
    policies.MayWriteLikes = mayWrite(await param('mskCluster'), topics);
  }
  // The deployment's name ends in an id that Serverless chooses anew for each run.
  const deployment = `ApiGatewayDeployment${await resolveVariable('sls:instanceId')}`;
  let guards = {};
  if (perAddress > 0) {
    errors.Filtered = filtered();
    guards = firewall(perAddress, await resolveVariable('sls:stage'), deployment);
  }
  return {
    Resources: { ...errors, ...policies, ...guards },
    Outputs: {
      RestApiId: { Value: api },
      RequestsPerSecond: { Value: await whole('requestsPerSecond') },
      Burst: { Value: await whole('burst') },
    },
    extensions: {
      // Lambda checks the role's rights in a VPC when it creates the function, and likes need the other rights at once.
      VideosLambdaFunction: { Properties: properties, DependsOn: Object.keys(policies) },
      // A deployment is a snapshot of the API, so it must wait for the errors' headers.
      [deployment]: { DependsOn: Object.keys(errors) },
    },
  };
};

// readable returns a resource that adds CORS headers to one kind of API Gateway's own errors, such as 4xx. Without
// them, a page could not tell these errors from a lost connection. The errors hold nothing private, and API Gateway
// cannot match a list of origins, so every page may read them.
const readable = (kind) => ({
  Type: 'AWS::ApiGateway::GatewayResponse',
  Properties: {
    RestApiId: api,
    ResponseType: kind,
    ResponseParameters: {
      'gatewayresponse.header.Access-Control-Allow-Origin': 'method.request.header.Origin',
      'gatewayresponse.header.Access-Control-Allow-Credentials': "'true'",
      'gatewayresponse.header.Access-Control-Expose-Headers': "'Retry-After'",
      'gatewayresponse.header.Vary': "'Origin'",
    },
  },
});

// filtered returns the answer to a request that the firewall blocks: 429 instead of 403, since the client may try again.
function filtered() {
  const response = readable('WAF_FILTERED');
  response.Properties.StatusCode = '429';
  response.Properties.ResponseParameters['gatewayresponse.header.Retry-After'] = "'60'";
  return response;
}

// firewall returns the resources that bound the requests of one address in five minutes.
function firewall(limit, stage, deployment) {
  // No samples: they hold a request's headers, and so its server key or token.
  const visible = { CloudWatchMetricsEnabled: true, SampledRequestsEnabled: false, MetricName: 'likes' };
  const rule = {
    Name: 'per-address',
    Priority: 0,
    Action: { Block: {} },
    Statement: { RateBasedStatement: { AggregateKeyType: 'IP', Limit: limit } },
    VisibilityConfig: visible,
  };
  return {
    Firewall: {
      Type: 'AWS::WAFv2::WebACL',
      Properties: { Scope: 'REGIONAL', DefaultAction: { Allow: {} }, VisibilityConfig: visible, Rules: [rule] },
    },
    FirewallOfApi: {
      Type: 'AWS::WAFv2::WebACLAssociation',
      DependsOn: [deployment], // which creates the stage
      Properties: {
        WebACLArn: { 'Fn::GetAtt': ['Firewall', 'Arn'] },
        ResourceArn: {
          'Fn::Join': [
            '',
            ['arn:', { Ref: 'AWS::Partition' }, ':apigateway:', { Ref: 'AWS::Region' }, '::/restapis/', api, `/stages/${stage}`],
          ],
        },
      },
    },
  };
}

// mayEnterVpc returns a policy that lets Lambda manage the function's network interfaces. Only the Lambda service
// needs these rights, so they are denied to the function's code.
function mayEnterVpc() {
  const interfaces = allow(
    '*',
    'ec2',
    'CreateNetworkInterface',
    'DescribeNetworkInterfaces',
    'DescribeSubnets',
    'DeleteNetworkInterface',
    'AssignPrivateIpAddresses',
    'UnassignPrivateIpAddresses',
  );
  return policy('enter-vpc', [
    interfaces,
    { ...interfaces, Effect: 'Deny', Condition: { Null: { 'lambda:SourceFunctionArn': 'false' } } },
  ]);
}

// mayWrite returns a policy that lets the function connect to the cluster, describe the topics, and write to them
// idempotently. If a cluster's ARN is …:cluster/NAME/ID, then the ARN of a topic in it is …:topic/NAME/ID/TOPIC.
function mayWrite(cluster, topics) {
  const [account, name] = cluster.split(':cluster/');
  if (!name) throw new Error(`mskCluster is "${cluster}": expected the ARN of a cluster of Amazon MSK`);
  return policy('write-likes', [
    allow(cluster, 'kafka-cluster', 'Connect', 'DescribeCluster', 'WriteDataIdempotently'),
    ...topics.map((topic) => allow(`${account}:topic/${name}/${topic}`, 'kafka-cluster', 'DescribeTopic', 'WriteData')),
  ]);
}

// secretsExtension refers to the newest version of AWS's extension, which reads secrets for the function.
const secretsExtension = (architecture) =>
  `{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/${architecture === 'arm64' ? 'arm64' : 'x86'}/latest}}`;

function mayRead(name, secret, key) {
  const statements = [allow(secret, 'secretsmanager', 'GetSecretValue')];
  if (key) statements.push(allow(key, 'kms', 'Decrypt'));
  return policy(name, statements);
}

const policy = (name, statements) => ({
  Type: 'AWS::IAM::RolePolicy',
  Properties: { RoleName: role, PolicyName: name, PolicyDocument: { Version: '2012-10-17', Statement: statements } },
});

const allow = (resource, service, ...actions) => ({
  Effect: 'Allow',
  Action: actions.map((action) => `${service}:${action}`),
  Resource: resource,
});

const list = (text) => text.split(',').map((each) => each.trim()).filter(Boolean);
