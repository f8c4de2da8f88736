'use strict';

// serverless-offline calls this handler in its own process. The handler passes each
// event on to a bootstrap, which is the function's executable.

const { pools } = require('./pool');

exports.handle = (event, context) =>
  pools.get(context.functionName).invoke(event, {
    id: context.awsRequestId,
    arn: context.invokedFunctionArn,
    milliseconds: context.getRemainingTimeInMillis(),
  });
