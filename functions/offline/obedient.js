'use strict';

// This module exports the source of a bootstrap (a Lambda's executable) for tests. The member "do" of each
// event selects what the bootstrap does. If an event lacks that member, the last segment of the event's path
// selects the action.
module.exports = `
  const api = 'http://' + process.env.AWS_LAMBDA_RUNTIME_API + '/2018-06-01/runtime/';
  const post = (where, body) => fetch(api + where, { method: 'POST', body });
  let served = 0;
  async function loop() {
    for (;;) {
      const next = await fetch(api + 'invocation/next');
      const id = next.headers.get('lambda-runtime-aws-request-id');
      const left = next.headers.get('lambda-runtime-deadline-ms') - Date.now();
      const event = await next.json();
      const own = { id, pid: process.pid, served: ++served, left, keepAlive: next.headers.get('keep-alive') };
      switch (event.do ?? event.path.split('/').at(-1)) {
        case 'answer': await post('invocation/' + id + '/response', JSON.stringify(event.do ? own : { statusCode: 200, body: JSON.stringify(own) })); break;
        case 'access': await post('invocation/' + id + '/response', JSON.stringify({ statusCode: 200, body: JSON.stringify([event.headers.Authorization, process.env.COUNTER_ANONYMOUS]) })); break;
        case 'nothing': await post('invocation/' + id + '/response', ''); break;
        case 'garble': await post('invocation/' + id + '/response', '{'); break;
        case 'flood': await post('invocation/' + id + '/response', '"' + 'x'.repeat(6 * 1024 * 1024) + '"'); break;
        case 'err': await post('invocation/' + id + '/error', '{"errorType":"Mine","errorMessage":"no"}'); break;
        case 'panic': await post('invocation/' + id + '/error', '{"errorType":"Panic","errorMessage":"oh"}'); process.exit(1);
        case 'exit': process.exit(3);
        case 'sleep': await new Promise((r) => setTimeout(r, 3_600_000));
      }
    }
  }
  process.on('SIGTERM', () => setTimeout(() => process.exit(0), 300)); // as if it finished a like first
  loop().catch(() => console.error('lost the Runtime API before SIGTERM'));
`;
