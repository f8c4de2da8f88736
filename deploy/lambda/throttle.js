'use strict';

// This Serverless plugin throttles the API's stage after each deployment. The template cannot do that: the framework
// creates the stage through a deployment resource, and once the stage exists, CloudFormation refuses both a
// StageDescription in that resource and a stage resource of the same name.
//
// The limits come from the stack's outputs (see resources.js), so "deploy --package" applies those that were packaged.

const request = require('./request');

module.exports = class Throttle {
  constructor(serverless) {
    this.hooks = { 'after:deploy:deploy': () => this.throttle(serverless) };
  }

  async throttle(serverless) {
    const aws = serverless.getProvider('aws');
    try {
      const { Stacks } = await request(aws, 'CloudFormation', 'describeStacks', { StackName: aws.naming.getStackName() });
      const outputs = Object.fromEntries(Stacks[0].Outputs.map((each) => [each.OutputKey, each.OutputValue]));
      await request(aws, 'APIGateway', 'updateStage', {
        restApiId: outputs.RestApiId,
        stageName: aws.getApiGatewayStage(),
        patchOperations: [
          { op: 'replace', path: '/*/*/throttling/rateLimit', value: outputs.RequestsPerSecond },
          { op: 'replace', path: '/*/*/throttling/burstLimit', value: outputs.Burst },
        ],
      });
    } catch (error) {
      throw new serverless.classes.Error(
        `the stack is deployed, but its stage could not be throttled: ${error.message}; remove the cause and deploy again`,
      );
    }
  }
};
