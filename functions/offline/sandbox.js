'use strict';

// A Sandbox runs a bootstrap (a function's executable) as Lambda does, and serves the Runtime API (2018-06-01)
// from which the bootstrap gets events. One bootstrap serves many invocations. If the bootstrap exits, its
// current invocation fails, and the next invocation starts a new bootstrap. No bootstrap keeps running after
// this program has ended, even if the program is killed.

const http = require('node:http');
const { spawn } = require('node:child_process');

const MOST = 6 * 1024 * 1024; // the maximum size of an answer in bytes, as on Lambda
const GRACE = 250; // ms from a deadline to SIGKILL; the delay lets serverless-offline answer 504 first
const PATIENCE = 5000; // ms from SIGTERM to SIGKILL, in which the bootstrap finishes its likes
// A watcher process runs this shell command to end the bootstrap if serverless-offline is killed. The command waits on
// a pipe, which closes when serverless-offline dies.
const WATCH = 'read -r _; kill -TERM "$0" && sleep 5 && kill -KILL "$0"';
const UNTOUCHED = Symbol('the bootstrap ended before it took the event');

class Sandbox {
  #program;
  #environment;
  #life;

  constructor(program, environment) {
    this.#program = program;
    this.#environment = environment;
  }

  // invoke passes an event to the bootstrap and returns its answer. Calls of invoke must not overlap. The argument
  // 'call' is {id, arn, milliseconds}; the bootstrap is killed if it does not answer within call.milliseconds.
  async invoke(event, call) {
    // Try twice: the existing bootstrap may exit before it takes the event, and then a new bootstrap gets the event.
    for (let tries = 0; tries < 2; tries++) {
      if (!this.#life?.alive) this.#life = await Life.begin(this.#program, this.#environment);
      const answer = await this.#life.take(event, call);
      if (answer !== UNTOUCHED) return answer;
    }
    throw failure('Runtime.ExitError', 'two bootstrap processes in a row exited before they fetched the Lambda event');
  }

  // end sends SIGTERM to the bootstrap and returns once it has exited. The bootstrap keeps its Runtime API until then.
  async end() {
    await this.#life?.end();
  }
}

// Life is one run of the bootstrap. Each run has its own Runtime API, so that a
// late answer from an earlier run cannot be taken for the answer to a new event.
class Life {
  alive = true;
  // Node would close a connection after five idle seconds, and a bootstrap that answers just then would exit.
  #server = http.createServer({ keepAliveTimeout: 0 }, (request, response) => this.#serve(request, response));
  #child;
  #asked; // whether the bootstrap has ever asked for an event
  #why; // the reason why the bootstrap exited
  #next; // the bootstrap's pending request for an event
  #invocation; // {event, call, resolve, reject, timer, deadline, taken}
  #ended; // a promise that resolves when the bootstrap has exited or failed to start

  static async begin(program, environment) {
    const life = new Life();
    await new Promise((resolve, reject) => {
      life.#server.once('error', reject);
      life.#server.listen(0, '127.0.0.1', resolve);
    });
    life.#child = spawn(program, [], {
      stdio: ['ignore', 'inherit', 'inherit'],
      env: { ...environment, AWS_LAMBDA_RUNTIME_API: `127.0.0.1:${life.#server.address().port}` },
    });
    life.#watch();
    life.#ended = new Promise((resolve) => life.#child.once('error', resolve).once('exit', resolve));
    life.#child.once('error', (e) => life.#over(`${program}: ${e.message}`));
    life.#child.once('exit', (code, signal) => life.#over(`the bootstrap ended: ${signal ?? `status ${code}`}`));
    return life;
  }

  take(event, call) {
    return new Promise((resolve, reject) => {
      if (!this.alive) return this.#asked ? resolve(UNTOUCHED) : reject(failure('Runtime.ExitError', this.#why));
      const timer = setTimeout(() => this.#child.kill('SIGKILL'), call.milliseconds + GRACE);
      this.#invocation = { event, call, resolve, reject, timer, deadline: Date.now() + call.milliseconds };
      this.#hand();
    });
  }

  async end() {
    this.#child.kill('SIGTERM');
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), PATIENCE);
    await this.#ended;
    clearTimeout(timer);
  }

  #watch() {
    const { pid } = this.#child;
    if (pid === undefined) return; // it did not start
    const watcher = spawn('sh', ['-c', WATCH, String(pid)], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    watcher.once('error', (e) => this.#over(`sh: ${e.message}`));
    watcher.stdin.on('error', () => {}); // ignore errors: the watcher is killed when the bootstrap exits
    this.#child.once('exit', () => watcher.kill('SIGKILL'));
  }

  // #hand passes an event to the bootstrap. It does nothing unless an event is waiting and the bootstrap asks for one.
  #hand() {
    const { event, call, deadline, taken } = this.#invocation ?? { taken: true };
    if (taken || !this.#next) return;
    this.#invocation.taken = true;
    this.#next.writeHead(200, {
      'Content-Type': 'application/json',
      'Lambda-Runtime-Aws-Request-Id': call.id,
      'Lambda-Runtime-Deadline-Ms': String(deadline),
      'Lambda-Runtime-Invoked-Function-Arn': call.arn,
    });
    this.#next.end(JSON.stringify(event));
    this.#next = undefined;
  }

  // settle ends the current invocation, if there is one.
  #settle(how) {
    const invocation = this.#invocation;
    this.#invocation = undefined;
    if (!invocation) return;
    clearTimeout(invocation.timer);
    how(invocation);
  }

  #fail(type, message) {
    this.#settle(({ reject }) => reject(failure(type, message)));
  }

  #over(why) {
    if (!this.alive) return;
    this.alive = false;
    this.#why = why;
    this.#server.close();
    this.#server.closeAllConnections();
    if (this.#asked && this.#invocation && !this.#invocation.taken) this.#settle(({ resolve }) => resolve(UNTOUCHED));
    this.#fail('Runtime.ExitError', why);
  }

  #serve(request, response) {
    switch (`${request.method} ${request.url.replace(/\/invocation\/[^/]+\/(response|error)$/, '/invocation/ID/$1')}`) {
      case 'GET /2018-06-01/runtime/invocation/next':
        this.#asked = true;
        this.#next = response;
        return this.#hand();
      case 'POST /2018-06-01/runtime/invocation/ID/response':
        return this.#read(request, response, (text) => this.#answer(text));
      case 'POST /2018-06-01/runtime/invocation/ID/error':
      case 'POST /2018-06-01/runtime/init/error':
        return this.#read(request, response, (text) => {
          const { errorType = 'Error', errorMessage = text } = parse(text) ?? {};
          this.#fail(errorType, errorMessage);
        });
      case 'POST /2020-01-01/extension/register': // on Lambda, the bootstrap gets SIGTERM only if it registers
        response.writeHead(200, { 'Lambda-Extension-Identifier': 'bootstrap' });
        return response.end('{}');
      case 'GET /2020-01-01/extension/event/next': // the sandbox sends no events to extensions
        return undefined;
    }
    response.writeHead(404);
    return response.end();
  }

  #answer(text) {
    const value = text === '' ? null : parse(text);
    if (value === undefined) this.#fail('Runtime.MalformedResponse', 'the answer of the Lambda function is not JSON');
    else this.#settle(({ resolve }) => resolve(value));
  }

  #read(request, response, done) {
    const chunks = [];
    let size = 0;
    request.on('data', (chunk) => {
      size += chunk.length;
      if (size <= MOST) chunks.push(chunk);
    });
    request.on('end', () => {
      const large = size > MOST;
      response.writeHead(large ? 413 : 202);
      response.end();
      if (large) this.#fail('Function.ResponseSizeTooLarge', `the answer has ${size} bytes, more than ${MOST}`);
      else done(Buffer.concat(chunks).toString());
    });
  }
}

function failure(type, message) {
  return Object.assign(new Error(message), { name: type });
}

// parse returns the value of a JSON text, or undefined if it is malformed.
function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

module.exports = { Sandbox };
