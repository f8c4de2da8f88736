'use strict';

// serverless.yml uses this file to add two kinds of things to the CloudFormation template:
//   - Things for which the framework has no setting: throttling of the API's stage, and headers of API Gateway's
//     own errors.
//   - Things that exist only if a parameter is set: reserved concurrency, layers, a VPC, and the rights to read a
//     secret or to write to Amazon MSK.
// deploy/lambda/resources.test.js checks the result.

const role = { Ref: 'IamRoleLambdaExecution' };

module.exports = async ({ resolveVariable }) => {
  const param = (name) => resolveVariable(`param:${name}`);
  const rate = Number(await param('requestsPerSecond'));
  const burst = Number(await param('burst'));
  const concurrency = Number(await param('concurrency'));
  const origin = await param('origins');
  const layers = list(await param('kafkaTlsCaLayer'));
  const secret = await param('kafkaSecret');
  const subnets = list(await param('subnets'));

  // By default, Lambda logs three lines per request, and AWS charges more for these lines than for the request.
  // The log level WARN omits them.
  const properties = { LoggingConfig: { LogFormat: 'JSON', SystemLogLevel: 'WARN' } };
  const Resources = { Refused: readable('DEFAULT_4XX', origin), Failed: readable('DEFAULT_5XX', origin) };
  if (concurrency > 0) properties.ReservedConcurrentExecutions = concurrency; // 0 would block all requests
  if (secret) {
    layers.push(secretsExtension(await param('architecture')));
    Resources.MayReadSecret = mayRead(secret, await param('kafkaSecretKey'));
  }
  if (layers.length > 0) properties.Layers = layers;
  if (subnets.length > 0) {
    properties.VpcConfig = { SubnetIds: subnets, SecurityGroupIds: list(await param('securityGroups')) };
    Resources.MayEnterVpc = policy('enter-vpc', [
      allow('*', 'ec2', 'CreateNetworkInterface', 'DescribeNetworkInterfaces', 'DescribeSubnets', 'DeleteNetworkInterface'),
    ]);
  }
  if ((await param('kafkaSasl')) === 'aws-msk-iam') {
    const topic = await resolveVariable('self:provider.environment.VIDEO_EVENTS_INGESTION_TOPIC_NAME');
    Resources.MayWriteLikes = mayWrite(await param('mskCluster'), `${await param('prefix')}${topic}`);
  }
  return {
    Resources,
    extensions: {
      VideosLambdaFunction: { Properties: properties },
      // The API's stage is described in the deployment resource. That resource's name ends in an id that Serverless
      // chooses anew for each run.
      [`ApiGatewayDeployment${await resolveVariable('sls:instanceId')}`]: {
        Properties: { StageDescription: { MethodSettings: [throttle(rate, burst)] } },
      },
    },
  };
};

const throttle = (rate, burst) => ({
  ResourcePath: '/*',
  HttpMethod: '*',
  ThrottlingRateLimit: rate,
  ThrottlingBurstLimit: burst,
});

// The function "readable" returns a resource that adds a CORS header to one kind of API Gateway's own errors, such as
// 4xx. Without the header, a web page could not distinguish these errors from a lost connection.
const readable = (kind, origin) => ({
  Type: 'AWS::ApiGateway::GatewayResponse',
  Properties: {
    RestApiId: { Ref: 'ApiGatewayRestApi' },
    ResponseType: kind,
    ResponseParameters: { 'gatewayresponse.header.Access-Control-Allow-Origin': `'${origin}'` },
  },
});

// mayWrite returns a policy that lets the function connect to the cluster, describe the topic, and write to the topic
// idempotently. If a cluster's ARN is …:cluster/NAME/ID, then the ARN of a topic in it is …:topic/NAME/ID/TOPIC.
function mayWrite(cluster, topic) {
  const [account, name] = cluster.split(':cluster/');
  if (!name) throw new Error(`mskCluster is "${cluster}": expected the ARN of a cluster of Amazon MSK`);
  return policy('write-likes', [
    allow(cluster, 'kafka-cluster', 'Connect', 'DescribeCluster', 'WriteDataIdempotently'),
    allow(`${account}:topic/${name}/${topic}`, 'kafka-cluster', 'DescribeTopic', 'WriteData'),
  ]);
}

// secretsExtension refers to the newest version of AWS's extension, which reads secrets for the function.
const secretsExtension = (architecture) =>
  `{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/${architecture === 'arm64' ? 'arm64' : 'x86'}/latest}}`;

function mayRead(secret, key) {
  const statements = [allow(secret, 'secretsmanager', 'GetSecretValue')];
  if (key) statements.push(allow(key, 'kms', 'Decrypt'));
  return policy('read-secret', statements);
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
