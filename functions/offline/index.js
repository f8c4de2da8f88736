'use strict';

// This is a plugin for serverless-offline. On its own, serverless-offline accepts
// functions whose runtime is "provided.*", but cannot run them and answers 502. With this
// plugin, such functions run as on Lambda: the function's real executable (its bootstrap) gets its events from
// a local imitation of Lambda's Runtime API.
//
// The plugin affects only `serverless offline`. Nothing that is packaged or deployed changes.

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { Pool, pools } = require('./pool');

// Names of the settings that are passed on to the bootstrap from this machine's environment.
const settings = /^(COUNTER_|KAFKA_|VIDEO_|VIEWER_|LIKES_|MODE$|LOG_LEVEL$)/;

module.exports = class Offline {
  constructor(serverless, options, { log }) {
    const prepare = () => {
      this.prepare(serverless, log);
      this.warnOfReload(serverless, options, log);
    };
    this.hooks = {
      'before:offline:start:init': prepare,
      'before:offline:start': prepare,
      'before:offline:start:end': () => Promise.all([...pools.values()].map((pool) => pool.end())),
    };
    process.on('exit', () => pools.forEach((pool) => pool.abandon()));
  }

  // prepare makes handler.js the handler of each function that has a bootstrap. The bootstrap is
  // dist/FUNCTION/bootstrap, or FUNCTION/bootstrap in the folder that the setting custom.bootstraps names.
  prepare({ service, serviceDir }, log) {
    const folder = service.custom?.bootstraps ?? 'dist';
    const own = Object.entries(process.env).filter(([name]) => settings.test(name));
    for (const [name, fn] of Object.entries(service.functions)) {
      if (fn.image || !(fn.runtime ?? service.provider.runtime ?? '').startsWith('provided')) continue;
      const bootstrap = path.join(folder, name, 'bootstrap');
      if (!fs.existsSync(path.resolve(serviceDir, bootstrap))) {
        log.warning(`function ${name} has no executable. Give it another runtime, or run: go build -o ${bootstrap} ./FOLDER`);
      }
      const environment = {
        AWS_REGION: service.provider.region,
        AWS_LAMBDA_FUNCTION_NAME: fn.name,
        AWS_LAMBDA_FUNCTION_VERSION: '$LATEST',
        AWS_LAMBDA_FUNCTION_MEMORY_SIZE: String(fn.memorySize ?? service.provider.memorySize ?? 1024),
        IS_OFFLINE: 'true',
        ...service.provider.environment,
        ...fn.environment,
        ...Object.fromEntries(own),
      };
      pools.set(fn.name, new Pool(path.resolve(serviceDir, bootstrap), environment));
      if (name === 'videos') this.warnOfUnapplied(serviceDir, environment, log);
      fn.runtime = 'nodejs24.x'; // the newest that osls knows; the handler runs in this process's Node.js
      fn.handler = `${path.relative(serviceDir, path.join(__dirname, 'handler'))}.handle`;
      delete fn.package;
    }
    // Make serverless-offline run the handlers in its main thread. By default it runs them in other threads, which
    // it kills when it stops. A bootstrap that waits for an event would then lose its connection to the Runtime API,
    // and log two lines about that, before it gets SIGTERM.
    service.custom ??= {};
    service.custom['serverless-offline'] = {
      disableCookieValidation: true, // all programs on localhost share cookies, and API Gateway accepts any
      ...service.custom['serverless-offline'],
      useInProcess: true,
    };
  }

  /**
   * warnOfUnapplied names the settings of config/.env that the API lacks. Only make reads that file, so that it never
   * reaches a deployment.
   * @param {string} serviceDir
   * @param {Record<string, unknown>} environment what the API gets
   * @param {{warning(text: string): void}} log
   */
  warnOfUnapplied(serviceDir, environment, log) {
    if (!fs.existsSync(path.join(serviceDir, 'config/.env'))) return;
    const input = Object.entries(environment)
      .map(([name, value]) => `${name}=${value}\0`)
      .join('');
    const command = ['scripts/run/env.sh', 'scripts/run/unapplied.sh', 'serverless'];
    const { status, stdout } = spawnSync('bash', command, { cwd: serviceDir, input, encoding: 'utf8' });
    if (status !== 0) {
      log.warning('without make, serverless offline does not read config/.env; to apply it, run: make start-serverless');
    } else if (stdout !== '') {
      log.warning(stdout.trim());
    }
  }

  // warnOfReload warns if the option reloadHandler is set. The main thread keeps the modules that it has loaded, and
  // the pools keep their bootstraps. Call prepare first, which gives each bootstrap the runtime of Node.js.
  warnOfReload({ service }, options, log) {
    if (!(options.reloadHandler ?? service.custom['serverless-offline'].reloadHandler)) return;
    const kept = Object.entries(service.functions)
      .filter(([, fn]) => !fn.image && (fn.runtime ?? service.provider.runtime ?? '').startsWith('nodejs'))
      .map(([name]) => name);
    if (kept.length === 0) return;
    log.warning(`reloadHandler has no effect on ${kept.join(', ')}: after an edit, stop serverless offline and start it again`);
  }
};
