'use strict';

// These tests package the Lambda as for a deployment, and check the CloudFormation template. Some deploy it
// to a mock of AWS. To run them:
//   scripts/run/serverless.sh test

const { after, before, test } = require('node:test');
const assert = require('node:assert');
const { execFile, execFileSync } = require('node:child_process');
const crypto = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const consumers = require('node:stream/consumers');
const mockAws = require('./testdata/aws');

const root = path.resolve(__dirname, '../..');
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'package-'));
after(() => fs.rmSync(folder, { recursive: true }));
for (const each of ['serverless.yml', 'package.json', 'deploy/lambda', 'functions/offline']) {
  fs.cpSync(path.join(root, each), path.join(folder, each), { recursive: true });
}
fs.symlinkSync(path.join(root, 'node_modules'), path.join(folder, 'node_modules'));

// build creates the zip that the tests package. Its bootstrap is a stub with an ELF header for the given machine.
function build(machine, magic = '\x7fELF') {
  const videos = path.join(folder, 'dist', 'videos');
  fs.mkdirSync(videos, { recursive: true });
  const program = Buffer.concat([Buffer.from(magic, 'latin1'), crypto.randomBytes(4096)]);
  program.writeUInt16LE(machine, 18);
  fs.writeFileSync(path.join(videos, 'bootstrap'), program);
  execFileSync(zip, ['-o', `${videos}.zip`, path.join(videos, 'bootstrap')], { stdio: 'ignore' });
}
const arm64 = 0xb7;
const x86_64 = 0x3e;
const zip = path.join(folder, 'build-lambda-zip');
before(() => {
  execFileSync('go', ['build', '-o', zip, 'github.com/aws/aws-lambda-go/cmd/build-lambda-zip'], { cwd: root });
  build(arm64);
});

// These variables replace the environment, so that no profile or proxy can lead to AWS.
const offline = {
  HOME: folder,
  AWS_EC2_METADATA_DISABLED: 'true',
  SAM_CLI_TELEMETRY: '0',
  SLS_TELEMETRY_DISABLED: '1',
  SLS_SCHEMA_CACHE_BASE_DIR: path.join(folder, 'cache'), // in this HOME, each run would delete it, and take three times as long
};
const idle = mockAws({}, []); // packaging asks AWS nothing
before(async () => {
  await once(idle.listen(0, '127.0.0.1').unref(), 'listening');
  offline.AWS_ENDPOINT_URL = `http://127.0.0.1:${idle.address().port}`;
});

// serverless runs "serverless package" with the parameters (NAME=VALUE each). It returns the template.
function serverless(...params) {
  const args = ['node_modules/.bin/serverless', 'package', '--stage', 'dev', '--package', 'packaged'];
  for (const param of params) args.push('--param', param);
  // A deployment must ignore the two variables below, which are meant for programs that run on this machine.
  const env = { ...offline, KAFKA_BROKERS: 'localhost:9094', KAFKA_BROKER_URL: 'kafka://localhost:9094' };
  execFileSync(process.execPath, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8' });
  const text = fs.readFileSync(path.join(folder, 'packaged', 'cloudformation-template-update-stack.json'), 'utf8');
  return JSON.parse(text);
}

const template = (...params) => serverless('kafkaBrokers=broker.example:9092', ...params);
const packaged = (...params) => template(...params).Resources;

// refused asserts that packaging fails and prints the given message.
const refused = (message, packaging) => assert.throws(packaging, ({ stdout, stderr }) => message.test(stdout + stderr));

const ofType = (resources, type) => Object.values(resources).filter((each) => each.Type === type);

// access returns a function's settings of who may like.
const access = ({ Environment }) =>
  ['ANONYMOUS', 'API_KEYS', 'TOKEN_ISSUER', 'TOKEN_AUDIENCE', 'TOKEN_KEYS', 'TOKEN_SECRET_ID'].map(
    (name) => Environment.Variables[`COUNTER_${name}`],
  );

test('without optional parameters', () => {
  const { Resources: resources, Outputs: outputs } = template();
  const { Properties: lambda } = resources.VideosLambdaFunction;
  // The plugin for serverless offline must not replace the handler in a deployment.
  assert.equal(lambda.Handler, 'bootstrap');
  assert.equal(lambda.Runtime, 'provided.al2');
  assert.deepEqual(lambda.Architectures, ['arm64']);
  assert.equal(lambda.ReservedConcurrentExecutions, undefined); // a new account can reserve nothing
  assert.equal(lambda.Layers, undefined);
  assert.equal(lambda.VpcConfig, undefined);
  assert.deepEqual(resources.ApiGatewayRestApi.Properties.EndpointConfiguration, { Types: ['REGIONAL'] });
  for (const [name, off] of [['TLS', 'off'], ['TLS_CA', ''], ['SASL', 'none'], ['SECRET', '']]) {
    assert.equal(lambda.Environment.Variables[`COUNTER_KAFKA_${name}`], off);
  }
  assert.equal(lambda.Environment.Variables.KAFKA_BROKERS, 'broker.example:9092');
  assert.deepEqual(ofType(resources, 'AWS::IAM::RolePolicy'), []);
  assert.deepEqual([outputs.RequestsPerSecond.Value, outputs.Burst.Value], ['2500', '100']); // within each region's quota
  assert.deepEqual(access(lambda), ['auto', '', '', '', '', '']);
  assert.equal(lambda.Environment.Variables.COUNTER_VIEWERS, 'off');
  assert.deepEqual(ofType(resources, 'AWS::WAFv2::WebACL'), []);
});

test('in front of Amazon MSK', () => {
  const resources = packaged(
    'runtime=provided.al2023',
    'kafkaTls=on',
    'kafkaTlsCaLayer=arn:aws:lambda:eu-central-1:123456789012:layer:ca:1',
    'kafkaSasl=aws-msk-iam',
    'mskCluster=arn:aws:kafka:eu-central-1:123456789012:cluster/likes/abc-1',
    'subnets=subnet-1, subnet-2',
    'securityGroups=sg-1',
  );
  const { Properties: lambda } = resources.VideosLambdaFunction;
  assert.equal(lambda.Runtime, 'provided.al2023');
  assert.equal(lambda.Environment.Variables.COUNTER_KAFKA_SASL, 'aws-msk-iam');
  assert.deepEqual(lambda.Layers, ['arn:aws:lambda:eu-central-1:123456789012:layer:ca:1']);
  assert.deepEqual(lambda.VpcConfig, { SubnetIds: ['subnet-1', 'subnet-2'], SecurityGroupIds: ['sg-1'] });
  assert.deepEqual(resources.VideosLambdaFunction.DependsOn, ['VideosLogGroup', 'MayEnterVpc', 'MayWriteLikes']);
  const [allowed, denied] = resources.MayEnterVpc.Properties.PolicyDocument.Statement;
  const ofSam = fs.readFileSync(path.join(root, 'template.yaml'), 'utf8').match(/ec2:\w+/g);
  assert.deepEqual([allowed.Effect, allowed.Action, denied.Effect, denied.Action], ['Allow', ofSam, 'Deny', ofSam]);
  assert.deepEqual(denied.Condition, { Null: { 'lambda:SourceFunctionArn': 'false' } });
  const topic = 'arn:aws:kafka:eu-central-1:123456789012:topic/likes/abc-1/video_clicks_ingestion';
  const granted = resources.MayWriteLikes.Properties.PolicyDocument.Statement;
  assert.deepEqual(
    granted.filter(({ Action }) => Action.includes('kafka-cluster:WriteData')).map(({ Resource }) => Resource),
    [topic, `${topic}-erasures`],
  );
});

test('with a password', () => {
  const secret = 'arn:aws:secretsmanager:eu-central-1:123456789012:secret:x';
  const key = 'arn:aws:kms:eu-central-1:123456789012:key/y';
  const resources = packaged('kafkaTls=on', 'kafkaSasl=scram-sha-512', `kafkaSecret=${secret}`, `kafkaSecretKey=${key}`);
  const { Properties: lambda } = resources.VideosLambdaFunction;
  assert.equal(lambda.Environment.Variables.COUNTER_KAFKA_SECRET, secret);
  assert.ok(resources.VideosLambdaFunction.DependsOn.includes('MayReadSecret'));
  assert.deepEqual(lambda.Layers, ['{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/arm64/latest}}']);
  assert.deepEqual(
    resources.MayReadSecret.Properties.PolicyDocument.Statement.map(({ Action, Resource }) => [...Action, Resource]),
    [['secretsmanager:GetSecretValue', secret], ['kms:Decrypt', key]],
  );
});

test('with a password in the parameters', () => {
  const { Variables } = packaged('kafkaSasl=plain', 'kafkaUser=api', 'kafkaPassword=p=w').VideosLambdaFunction.Properties.Environment;
  assert.deepEqual([Variables.COUNTER_KAFKA_USER, Variables.COUNTER_KAFKA_PASSWORD], ['api', 'p=w']);
});

test('with server keys, a token secret and a firewall', () => {
  const keys = `old:${'0a'.repeat(32)},new:${'1b'.repeat(32)}`;
  const secret = 'arn:aws:secretsmanager:eu-central-1:123456789012:secret:tokens';
  const tokens = ['tokenIssuer=site', 'tokenAudience=likes', `tokenSecret=${secret}`];
  const videos = ['videoIds=[0-9]{1,9}', 'listings=private'];
  const resources = packaged('anonymous=off', `apiKeys=${keys}`, ...tokens, ...videos, 'requestsPerAddress=600');
  const { Properties: lambda } = resources.VideosLambdaFunction;
  const { COUNTER_VIDEO_IDS, COUNTER_LISTINGS } = lambda.Environment.Variables;
  assert.deepEqual([COUNTER_VIDEO_IDS, COUNTER_LISTINGS], ['[0-9]{1,9}', 'private']);
  assert.deepEqual(access(lambda), ['off', keys, 'site', 'likes', '', secret]);
  assert.match(lambda.Layers.join(), /secrets-lambda-extension/);
  assert.deepEqual(resources.MayReadTokenSecret.Properties.PolicyDocument.Statement, [
    { Effect: 'Allow', Action: ['secretsmanager:GetSecretValue'], Resource: secret },
  ]);

  const { Firewall, FirewallOfApi, Filtered } = resources;
  assert.deepEqual(Firewall.Properties.Rules[0].Statement, { RateBasedStatement: { AggregateKeyType: 'IP', Limit: 600 } });
  assert.doesNotMatch(JSON.stringify(Firewall), /"SampledRequestsEnabled":true/);
  assert.equal(FirewallOfApi.Properties.ResourceArn['Fn::Join'][1].at(-1), '/stages/dev');
  const deployment = resources[FirewallOfApi.DependsOn[0]];
  assert.equal(deployment.Properties.StageName, 'dev');
  assert.ok(deployment.DependsOn.includes('Filtered'));
  assert.deepEqual([Filtered.Properties.ResponseType, Filtered.Properties.StatusCode], ['WAF_FILTERED', '429']);
});

test('with a key set in a parameter', () => {
  const keys = '{"keys":[{"kty":"OKP","crv":"Ed25519","x":"a"}]}';
  const { Properties: lambda } = packaged('tokenIssuer=site', 'tokenAudience=likes', `tokenKeys=${keys}`).VideosLambdaFunction;
  assert.deepEqual(access(lambda), ['auto', '', 'site', 'likes', keys, '']);
});

test('parameters with which the function would not start are refused', () => {
  refused(/anonymous is "closed"/, () => packaged('anonymous=closed'));
  refused(/apiKeys: expected NAME:HASH/, () => packaged('apiKeys=the-key-itself'));
  refused(/ticketSecret: expected the ARN/, () => packaged('ticketSecret=the-secret-itself'));
  refused(/tokenSecret: expected the ARN/, () => packaged('tokenSecret=the-secret-itself'));
  refused(/tokens need tokenIssuer/, () => packaged('tokenKeys=/opt/keys.json'));
  refused(/viewers is "yes"/, () => packaged('viewers=yes'));
  refused(/viewers need apiKeys or tokens/, () => packaged('viewers=on'));
});

test('with guests', () => {
  const guests = ['guests=on', 'tokenSecret=arn:aws:secretsmanager:eu-central-1:123456789012:secret:tokens'];
  const { Variables } = packaged('viewers=on', ...guests).VideosLambdaFunction.Properties.Environment;
  assert.deepEqual([Variables.COUNTER_GUESTS, String(Variables.COUNTER_GUESTS_PER_HOUR)], ['on', '60']);
  refused(/guests need viewers=on/, () => packaged(...guests));
  refused(/add --param anonymous=off/, () => packaged('viewers=on', `apiKeys=site:${'0a'.repeat(32)}`));
});

test('with a prefix and viewers', () => {
  const msk = ['kafkaSasl=aws-msk-iam', 'mskCluster=arn:aws:kafka:eu-central-1:1:cluster/likes/a'];
  const resources = packaged('prefix=staging.', 'viewers=on', 'anonymous=single', `apiKeys=site:${'0a'.repeat(32)}`, ...msk);
  const { Variables } = resources.VideosLambdaFunction.Properties.Environment;
  assert.deepEqual([Variables.COUNTER_PREFIX, Variables.COUNTER_VIEWERS], ['staging.', 'on']);
  assert.deepEqual(
    resources.MayWriteLikes.Properties.PolicyDocument.Statement.slice(1).map(({ Resource }) => Resource),
    ['video_clicks_ingestion', 'video_clicks_ingestion-erasures', 'viewer_intents'].map(
      (topic) => `arn:aws:kafka:eu-central-1:1:topic/likes/a/staging.${topic}`,
    ),
  );
  refused(/prefix is "\*"/, () => packaged('prefix=*'));
});

test('likes wait for a failed broker only on request', () => {
  const limits = (...params) => {
    const { Timeout, Environment } = packaged(...params).VideosLambdaFunction.Properties;
    return [Environment.Variables.COUNTER_API_DEADLINE, Number(Timeout)];
  };
  assert.deepEqual(limits(), ['4s', 10]);
  assert.deepEqual(limits('deadline=25s', 'timeout=29'), ['25s', 29]);
  for (const own of ['2.5s', '900ms']) assert.deepEqual(limits(`deadline=${own}`), [own, 10]);
  for (const wrong of ['25', '30s']) refused(/expected 10ms to 29s/, () => packaged(`deadline=${wrong}`));
});

test('a second deployment, with other origins and limits', () => {
  const origins = 'https://a.example,https://*.b.example';
  const first = template('origins=https://page.example');
  const second = template(`origins=${origins}`, 'requestsPerSecond=700', 'burst=30');
  assert.equal(second.Resources.VideosLambdaFunction.Properties.Environment.Variables.COUNTER_API_ORIGINS, origins);
  assert.deepEqual(
    ['RestApiId', 'RequestsPerSecond', 'Burst'].map((name) => second.Outputs[name].Value),
    [{ Ref: 'ApiGatewayRestApi' }, '700', '30'],
  );
  // Only the function knows the origins.
  for (const kind of ['RestApi', 'Method', 'GatewayResponse']) {
    assert.deepEqual(ofType(second.Resources, `AWS::ApiGateway::${kind}`), ofType(first.Resources, `AWS::ApiGateway::${kind}`));
  }

  // Once the stage exists, CloudFormation refuses a description of it, and a resource with its name.
  const [deployment] = ofType(second.Resources, 'AWS::ApiGateway::Deployment');
  assert.deepEqual(deployment.Properties, { RestApiId: { Ref: 'ApiGatewayRestApi' }, StageName: 'dev' });
  assert.deepEqual(ofType(second.Resources, 'AWS::ApiGateway::Stage'), []);

  // These are also the names of the framework's own preflights. A stack that has those updates them in place; under
  // other names, they would be deleted only after the deployment had taken its snapshot.
  const preflights = Object.keys(second.Resources).filter((name) => /^ApiGatewayMethod.*Options$/.test(name));
  assert.ok(preflights.includes('ApiGatewayMethodVideosVideoidVarLikesOptions'), preflights.join());
  for (const name of preflights) {
    assert.equal(second.Resources[name].Properties.Integration.Type, 'AWS_PROXY', name);
    assert.ok(deployment.DependsOn.includes(name), name);
  }

  for (const [name, kind] of [['Refused', 'DEFAULT_4XX'], ['Failed', 'DEFAULT_5XX']]) {
    assert.ok(deployment.DependsOn.includes(name), name);
    assert.equal(second.Resources[name].Properties.ResponseType, kind);
    assert.deepEqual(second.Resources[name].Properties.ResponseParameters, {
      'gatewayresponse.header.Access-Control-Allow-Origin': 'method.request.header.Origin',
      'gatewayresponse.header.Access-Control-Allow-Credentials': "'true'",
      'gatewayresponse.header.Access-Control-Expose-Headers': "'Retry-After'",
      'gatewayresponse.header.Vary': "'Origin'",
    });
  }
});

test('no reserved concurrency', () => {
  const { Properties: lambda } = packaged('concurrency=0').VideosLambdaFunction;
  assert.ok(!('ReservedConcurrentExecutions' in lambda), JSON.stringify(lambda));
});

test('a limit that is no number is refused', () => refused(/burst is "1k": expected a whole number/, () => packaged('burst=1k')));

test('IAM without a cluster is refused', () => refused(/mskCluster is ""/, () => packaged('kafkaSasl=aws-msk-iam')));

test('a function without brokers is refused', () => refused(/without brokers: --param kafkaBrokers=/, () => serverless()));

test('a bootstrap that Lambda could not execute is refused', (t) => {
  t.after(() => build(arm64));
  build(x86_64);
  assert.deepEqual(packaged('architecture=x86_64').VideosLambdaFunction.Properties.Architectures, ['x86_64']);
  refused(/for arm64: dist\/videos.zip has a bootstrap for x86_64: make build-lambda ARCH=arm64/, () => packaged());
  build(arm64);
  refused(/for x86_64: dist\/videos.zip has a bootstrap for arm64/, () => packaged('architecture=x86_64'));
  build(arm64, '\xcf\xfa\xed\xfe'); // the magic number of a macOS executable
  refused(/has a bootstrap for another system/, () => packaged());
  fs.rmSync(path.join(folder, 'dist', 'videos.zip'));
  refused(/has no bootstrap/, () => packaged());
});

test('with a client certificate', () => {
  const secret = 'arn:aws:secretsmanager:eu-central-1:123456789012:secret:certificate';
  const resources = packaged('kafkaTls=on', `kafkaTlsSecret=${secret}`);
  const { Environment: { Variables }, Layers } = resources.VideosLambdaFunction.Properties;
  assert.deepEqual([Variables.COUNTER_KAFKA_TLS_CERT, Variables.COUNTER_KAFKA_TLS_KEY, Layers.length], [secret, secret, 1]);
  assert.equal(resources.MayReadCertificate.Properties.PolicyDocument.Statement[0].Resource, secret);
  refused(/kafkaTls=on/, () => packaged(`kafkaTlsSecret=${secret}`));
});

test("parameters in another letter case, and with SAM's names", () => {
  const resources = packaged('Anonymous=off', 'VIDEO_IDS=A=b', 'Origin=https://a.example', 'RequestsPerAddress=600');
  const { COUNTER_ANONYMOUS, COUNTER_VIDEO_IDS, COUNTER_API_ORIGINS } = resources.VideosLambdaFunction.Properties.Environment.Variables;
  assert.deepEqual([COUNTER_ANONYMOUS, COUNTER_VIDEO_IDS, COUNTER_API_ORIGINS], ['off', 'A=b', 'https://a.example']);
  assert.ok(resources.Firewall);
});

// deploys runs "serverless deploy" with the arguments, as a shell reads them, and returns the output. It asserts that
// the deployment succeeds, or else that it fails before it has changed anything.
async function deploys(expected, deployed, args = '') {
  const changes = [];
  const server = mockAws(deployed, changes);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const env = {
    ...offline,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${server.address().port}`,
    AWS_ACCESS_KEY_ID: 'a',
    AWS_SECRET_ACCESS_KEY: 'b',
    SLS_AWS_MONITORING_FREQUENCY: '1',
  };
  const command = `"$0" node_modules/.bin/serverless deploy ${args} --param kafkaBrokers=broker.example:9092 2>&1`;
  const child = execFile('/bin/sh', ['-c', command, process.execPath], { cwd: folder, env });
  const [output, [status]] = await Promise.all([consumers.text(child.stdout), once(child, 'close')]);
  server.close();
  assert.deepEqual([status === 0, changes.length > 0], [expected, expected], output);
  return output;
}

test('a deployment opens a closed API only if it says so', async () => {
  const closed = ['anonymous=off', 'listings=private', "videoIds=[a-z']+", 'origins=https://a.example', 'guestsPerHour=5', 'tokenViewer=uid'];
  const { Variables } = packaged(...closed).VideosLambdaFunction.Properties.Environment;
  const deployed = { Variables, firewall: true };
  const remedies = (await deploys(false, deployed)).match(/(?<=add: ).*/g);
  assert.deepEqual(remedies.map((each) => each.match(/--param/g).length), [7, 7]);
  for (const remedy of remedies) await deploys(true, deployed, remedy.replace('LIMIT', '600'));
});

test('the default closes an open API, and says how to keep it open', async () => {
  const deployed = { Variables: { COUNTER_ANONYMOUS: 'open', COUNTER_LISTINGS: 'public' } };
  const [remedy] = (await deploys(true, structuredClone(deployed))).match(/(?<=401.*add: ).*/);
  assert.doesNotMatch(await deploys(true, deployed, remedy), /will get 401/);
  assert.doesNotMatch(await deploys(true, { Variables: { COUNTER_ANONYMOUS: 'single' } }), /will get 401/);
});

test('a deployment without the guests does not let anonymous likes in', async () => {
  const deployed = { Variables: { COUNTER_ANONYMOUS: 'auto', COUNTER_GUESTS: 'on' } };
  assert.match(await deploys(false, deployed), /anonymous=off/);
});

test('a deployment of the function alone, or of a package, is checked too', async () => {
  const deployed = { Variables: { COUNTER_ANONYMOUS: 'off' } };
  assert.match(await deploys(false, deployed, 'function --function videos'), /anonymous=off/);
  packaged();
  assert.match(await deploys(false, deployed, '--package packaged --param anonymous=off'), /anonymous=off/);
  packaged('anonymous=open');
  await deploys(true, deployed, '--package packaged');
});

test('a package whose zip has since got another architecture is refused', async (t) => {
  t.after(() => build(arm64));
  build(x86_64);
  packaged('architecture=x86_64');
  await deploys(true, { Variables: {} }, '--package packaged');
  build(arm64);
  assert.match(await deploys(false, { Variables: {} }, '--package packaged'), /run serverless package again/);
});

test('a deployment that opens nothing only warns', async () => {
  const first = await deploys(true, { failure: 'ResourceNotFoundException' }, '--param anonymus=off --param=Listings=private');
  assert.deepEqual(first.match(/(?<=unknown parameter )\w+/g), ['anonymus']);
  assert.doesNotMatch(first, /--param concurrency/, 'without a reservation, the limit is unknown');
  assert.match(await deploys(true, { Variables: { COUNTER_ANONYMOUS: 'open', COUNTER_API_KEYS: 'old:0a' } }), /apiKeys is not given/);
});

test('a stack keeps its smaller reservation, and is told how to serve its throttle', async () => {
  const deployed = { Variables: {}, reserved: 100 };
  const remedies = (await deploys(true, deployed)).match(/(?<=add: ).*/g);
  assert.equal(deployed.reserved, 100);
  assert.deepEqual(remedies, ['--param concurrency=500', '--param requestsPerSecond=500 --param burst=50']);
  for (const remedy of remedies.toReversed()) assert.doesNotMatch(await deploys(true, deployed, remedy), /add: /);
  assert.equal(deployed.reserved, 500);
});

test('a deployment changes a reservation only if it says so', async () => {
  for (const reserved of [undefined, 0, 500, 800]) {
    const deployed = { Variables: {}, reserved };
    await deploys(true, deployed);
    assert.equal(deployed.reserved, reserved);
  }
  const deployed = { Variables: {}, reserved: 500 };
  packaged();
  await deploys(true, deployed, '--package packaged');
  assert.equal(deployed.reserved, 500);
  await deploys(true, deployed, '--param concurrency=0');
  assert.equal(deployed.reserved, undefined);
});

// edit replaces a text in serverless.yml until the test ends.
function edit(t, from, to) {
  const file = path.join(folder, 'serverless.yml');
  const original = fs.readFileSync(file, 'utf8');
  t.after(() => fs.writeFileSync(file, original));
  fs.writeFileSync(file, original.replace(from, to));
}

test('an edited default lowers a reservation, but adds none', async (t) => {
  edit(t, 'concurrency: 0', 'concurrency: 200');
  for (const [reserved, expected] of [[500, 200], [undefined, undefined]]) {
    const deployed = { Variables: {}, reserved };
    await deploys(true, deployed);
    assert.equal(deployed.reserved, expected);
  }
});

test('a deployment stops if it cannot see the deployed function', async () => {
  assert.match(await deploys(false, { failure: 'AccessDeniedException' }), /lambda:GetFunction/);
});

const layer = (name) => `arn:aws:lambda:eu-central-1:123456789012:layer:${name}`;
const extension = 'AWS-Parameters-and-Secrets-Lambda-Extension-Arm64:17';
const kafkaSecret = 'arn:aws:secretsmanager:eu-central-1:123456789012:secret:x';
const withSecret = `--param kafkaSecret=${kafkaSecret}`;
const withLayers = (...names) => ({
  Variables: { COUNTER_KAFKA_SECRET: kafkaSecret },
  configuration: { Layers: names.map((name) => ({ Arn: layer(name) })) },
});

// layersAfter deploys the function alone, and returns the names of its layers.
async function layersAfter(names, args) {
  const deployed = withLayers(...names);
  await deploys(true, deployed, `function -f videos ${args}`);
  return deployed.configuration.Layers.map(({ Arn }) => Arn.split(':layer:')[1]);
}

test('a deployment of the function alone keeps the layers that it needs', async () => {
  assert.deepEqual(await layersAfter([extension, 'ca:1'], `${withSecret} --param kafkaTlsCaLayer=${layer('ca:2')}`), [extension, 'ca:2']);
  assert.deepEqual(await layersAfter(['ca:1'], '--param kafkaTlsCa=/opt/ca.pem'), ['ca:1']);
  assert.deepEqual(await layersAfter(['unused:1'], ''), []);
});

test("a user's layers apply beside the one that reads secrets", async (t) => {
  edit(t, '  videos:\n', `  videos:\n    layers: ["${layer('new:1')}"]\n`);
  assert.deepEqual(await layersAfter([extension, 'old:1'], withSecret), [extension, 'new:1']);
  assert.match(packaged(`kafkaSecret=${kafkaSecret}`).VideosLambdaFunction.Properties.Layers.join(), /new:1,.*secrets/);
});

test('no layer comes in two versions', (t) => {
  edit(t, '  videos:\n', `  videos:\n    layers: ["${layer(extension)}", "${layer('ca:1')}", {Ref: Own}]\n`);
  const { Layers } = packaged(`kafkaSecret=${kafkaSecret}`, `kafkaTlsCaLayer=${layer('ca:2')}`).VideosLambdaFunction.Properties;
  assert.deepEqual(Layers, [layer(extension), { Ref: 'Own' }, layer('ca:2')]);
});

test('a client certificate in a file needs no layer', async (t) => {
  edit(t, /\$\{param:kafkaTlsSecret\}/g, 'client.pem');
  assert.doesNotMatch(await deploys(true, { Variables: {} }, 'function -f videos'), /likes may fail/);
});

test('another layer does not pass for the one that reads secrets', async () => {
  assert.match(await deploys(true, withLayers('ca:1'), `function -f videos ${withSecret}`), /lacks AWS's layer/);
});

test('a deployment names a forgotten key of a secret', async () => {
  const deployed = withLayers(extension);
  assert.match(await deploys(true, { ...deployed }, withSecret), /cannot tell .* kafkaSecretKey/);
  assert.doesNotMatch(await deploys(true, deployed, `${withSecret} --param kafkaSecretKey=arn:aws:kms:::key/a`), /kafkaSecretKey/);
  assert.match(await deploys(true, deployed, withSecret), /kafkaSecretKey is not given/);
  assert.doesNotMatch(await deploys(true, deployed, withSecret), /kafkaSecretKey/, 'the stack has no key to lose');
});

test('a deployment of the function alone names what only the stack can change', async () => {
  const onX86 = { Variables: {}, configuration: { Architectures: ['x86_64'] } };
  assert.match(await deploys(false, onX86, 'function -f videos'), /--param architecture=x86_64/);
  await deploys(true, onX86, 'function -f videos --update-config');
  assert.match(await deploys(false, withLayers(), `function -f videos ${withSecret}`), /run "serverless deploy"/);
  assert.match(await deploys(true, withLayers(extension), `function -f videos ${withSecret}2`), /role's rights/);
});

test('a deployment names each forgotten parameter of the way to Kafka', async () => {
  const deployed = withLayers(extension);
  Object.assign(deployed.Variables, { COUNTER_PREFIX: 'a.', COUNTER_KAFKA_TLS: 'on', COUNTER_KAFKA_PASSWORD: 'hidden' });
  Object.assign(deployed.configuration, { MemorySize: 256, Timeout: 29, VpcConfig: { SubnetIds: ['subnet-1'] } });
  const output = await deploys(true, deployed);
  assert.deepEqual(output.match(/\w+(?= is not given)/g), ['prefix', 'kafkaTls', 'kafkaSecret', 'kafkaPassword', 'timeout', 'subnets']);
  assert.ok(output.includes(extension) && !output.includes('hidden'), output);
});

test("a user's function deploys alone, whatever ours has", async (t) => {
  const hello = '{runtime: nodejs24.x, handler: a.b, package: {patterns: ["!**", package.json]}}';
  edit(t, '\nfunctions:\n', `\n  excludeDevDependencies: false\nfunctions:\n  hello: ${hello}\n`);
  await deploys(true, { Variables: { COUNTER_ANONYMOUS: 'off' } }, 'function -f hello');
  await deploys(true, { Variables: {} });
});
