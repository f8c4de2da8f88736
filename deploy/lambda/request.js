'use strict';

const packages = { APIGateway: 'api-gateway', CloudFormation: 'cloudformation', Lambda: 'lambda' };

// request calls AWS with the credentials of the framework's provider. osls 4 installs AWS's clients, and gives plugins
// their configuration. Other versions of the framework make the requests themselves.
module.exports = async function request(aws, service, method, input) {
  if (!aws.getAwsSdkV3Config) return aws.request(service, method, input);
  const Client = require(`@aws-sdk/client-${packages[service]}`)[service];
  return new Client(await aws.getAwsSdkV3Config())[method](input);
};
