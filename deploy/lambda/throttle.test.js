'use strict';

// These tests run the plugin in the real framework, against a mock of CloudFormation and API Gateway. To run them:
//   scripts/run/serverless.sh test

const { test } = require('node:test');
const assert = require('node:assert');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const os = require('node:os');
const path = require('node:path');
const { text } = require('node:stream/consumers');
const { promisify } = require('node:util');
const Throttle = require('./throttle');

const root = path.resolve(__dirname, '../..');
const outputs = Object.entries({ RestApiId: 'a1b2', RequestsPerSecond: '700', Burst: '30' });
const patchOperations = [
  { op: 'replace', path: '/*/*/throttling/rateLimit', value: '700' },
  { op: 'replace', path: '/*/*/throttling/burstLimit', value: '30' },
];

const stack = `<DescribeStacksResponse><DescribeStacksResult><Stacks><member><Outputs>
  ${outputs.map(([key, value]) => `<member><OutputKey>${key}</OutputKey><OutputValue>${value}</OutputValue></member>`).join('')}
</Outputs></member></Stacks></DescribeStacksResult></DescribeStacksResponse>`;

// finisher returns a plugin whose command "finish" runs the last step of a deployment against the mock.
const finisher = (endpoint) => `module.exports = class {
  constructor(serverless) {
    const aws = serverless.getProvider('aws');
    const config = aws.getAwsSdkV3Config.bind(aws);
    aws.getAwsSdkV3Config = () => config({ endpoint: '${endpoint}', credentials: { accessKeyId: 'a', secretAccessKey: 'b' } });
    const step = () => serverless.pluginManager.hooks['after:deploy:deploy'].find((each) => each.pluginName === 'Throttle');
    this.commands = { finish: { lifecycleEvents: ['run'] } };
    this.hooks = { 'finish:run': () => step().hook() };
  }
};`;

// finish runs that step, with an API Gateway that answers with the given status. It returns the requests.
async function finish(t, status) {
  const requests = [];
  const server = http.createServer(async (request, response) => {
    requests.push({ target: `${request.method} ${request.url}`, body: await text(request) });
    if (request.method === 'POST') response.end(stack);
    else response.writeHead(status).end('{"message":"no right to PATCH"}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'throttle-'));
  t.after(() => {
    server.close();
    fs.rmSync(folder, { recursive: true });
  });
  for (const each of ['package.json', 'deploy', 'functions', 'node_modules']) {
    fs.symlinkSync(path.join(root, each), path.join(folder, each));
  }
  const service = fs.readFileSync(path.join(root, 'serverless.yml'), 'utf8');
  fs.writeFileSync(path.join(folder, 'serverless.yml'), service.replace('\nplugins:\n', '$&  - ./finisher.js\n'));
  fs.writeFileSync(path.join(folder, 'finisher.js'), finisher(`http://127.0.0.1:${server.address().port}`));
  const env = { ...process.env, AWS_EC2_METADATA_DISABLED: 'true' };
  await promisify(execFile)(process.execPath, ['node_modules/.bin/serverless', 'finish', '--stage', 'prod'], { cwd: folder, env });
  return requests;
}

test("a deployment throttles the stage as the stack's outputs say", async (t) => {
  const [describe, update, ...more] = await finish(t, 200);
  assert.equal(new URLSearchParams(describe.body).get('StackName'), 'distributed-counter-prod');
  assert.equal(update.target, 'PATCH /restapis/a1b2/stages/prod');
  assert.deepEqual(JSON.parse(update.body), { patchOperations });
  assert.deepEqual(more, []);
});

test('a deployment fails if the stage cannot be throttled', (t) =>
  assert.rejects(finish(t, 403), ({ stdout, stderr }) => /could not be throttled: no right to PATCH/.test(stdout + stderr)));

test('a framework that makes the requests itself', async () => {
  const requests = [];
  const aws = {
    naming: { getStackName: () => 'likes' },
    getApiGatewayStage: () => 'prod',
    request: async (...request) => {
      requests.push(request);
      return { Stacks: [{ Outputs: outputs.map(([OutputKey, OutputValue]) => ({ OutputKey, OutputValue })) }] };
    },
  };
  await new Throttle({ getProvider: () => aws }).hooks['after:deploy:deploy']();
  assert.deepEqual(requests, [
    ['CloudFormation', 'describeStacks', { StackName: 'likes' }],
    ['APIGateway', 'updateStage', { restApiId: 'a1b2', stageName: 'prod', patchOperations }],
  ]);
});
