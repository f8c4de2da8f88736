'use strict';

const http = require('node:http');
const { text } = require('node:stream/consumers');

const stack = 'distributed-counter-dev';
const outputs = { RestApiId: 'a1b2', RequestsPerSecond: '4000', Burst: '100' };
const event = (status) => ({
  EventId: status,
  StackName: stack,
  LogicalResourceId: stack,
  ResourceType: 'AWS::CloudFormation::Stack',
  ResourceStatus: status,
});
const results = {
  GetCallerIdentity: { Account: '123456789012', Arn: 'arn:aws:iam::123456789012:user/test' },
  DescribeStacks: {
    Stacks: [{
      StackStatus: 'UPDATE_COMPLETE',
      Outputs: Object.entries(outputs).map(([OutputKey, OutputValue]) => ({ OutputKey, OutputValue })),
    }],
  },
  DescribeStackResource: { StackResourceDetail: { PhysicalResourceId: 'bucket' } },
  DescribeChangeSet: { Status: 'CREATE_COMPLETE', StackId: stack },
  DescribeStackEvents: { StackEvents: [event('UPDATE_COMPLETE'), event('UPDATE_IN_PROGRESS')] },
  ListStackResources: { StackResourceSummaries: [] },
};

function xml(value) {
  if (Array.isArray(value)) return value.map((member) => xml({ member })).join('');
  if (typeof value === 'string') return value;
  return Object.entries(value).map(([name, each]) => `<${name}>${xml(each)}</${name}>`).join('');
}

// mockAws returns a server that lets "serverless deploy" update a stack, and notes each write in changes. The stack's
// function has the given Variables, unless asking for it ends in the given failure. Its reservation, deployed.reserved,
// follows each uploaded template. deployed.configuration has its further properties, whose layers follow updates.
module.exports = function mockAws(deployed, changes) {
  const { Variables, firewall, failure } = deployed;
  return http.createServer(async (request, response) => {
    const body = await text(request);
    if (request.method === 'PUT' && request.url.includes('compiled-cloudformation-template.json')) {
      deployed.template = body;
      deployed.reserved = JSON.parse(body).Resources.VideosLambdaFunction.Properties.ReservedConcurrentExecutions;
    }
    const form = new URLSearchParams(body);
    const action = form.get('Action');
    if (!/^(get|head|describe|list)/i.test(action ?? request.method)) changes.push(action ?? request.url);
    if (request.url.endsWith('/configuration')) {
      const { Layers } = JSON.parse(body);
      if (Layers) deployed.configuration.Layers = Layers.map((Arn) => ({ Arn }));
      response.end('{}');
    } else if (new RegExp(`/functions/${stack}-\\w+$`).test(request.url)) {
      if (failure) response.writeHead(400, { 'x-amzn-ErrorType': failure });
      const Concurrency = { ReservedConcurrentExecutions: deployed.reserved };
      const Configuration = { State: 'Active', LastUpdateStatus: 'Successful', Environment: { Variables }, ...deployed.configuration };
      response.end(JSON.stringify({ Configuration, Concurrency }));
    } else if (action === 'GetTemplate' && deployed.template) {
      const TemplateBody = deployed.template.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
      response.end(xml({ GetTemplateResponse: { GetTemplateResult: { TemplateBody } } }));
    } else if (form.get('LogicalResourceId') === 'Firewall' && !firewall) {
      const missing = { Code: 'ValidationError', Message: `Resource Firewall does not exist for stack ${stack}` };
      response.writeHead(400).end(xml({ ErrorResponse: { Error: missing } }));
    } else {
      response.end(action ? xml({ [`${action}Response`]: { [`${action}Result`]: results[action] ?? {} } }) : '');
    }
  });
};
