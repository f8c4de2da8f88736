'use strict';

const { test } = require('node:test');
const assert = require('node:assert');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const Offline = require('.');

// warnings returns what the plugin says about reloading when serverless offline starts.
function warnings(options, custom) {
  const said = [];
  const functions = { videos: {}, hello: { runtime: 'nodejs24.x' }, snake: { runtime: 'python3.14' } };
  const service = { provider: { runtime: 'provided.al2023' }, functions, custom: { 'serverless-offline': custom } };
  const plugin = new Offline({ service, serviceDir: __dirname }, options, { log: { warning: (text) => said.push(text) } });
  plugin.hooks['before:offline:start:init']();
  return said.filter((text) => text.includes('reloadHandler'));
}

test('the option reloadHandler gets a warning that names the functions which do not reload', () => {
  assert.match(warnings({ reloadHandler: true }).join(), /on videos, hello:/);
  assert.match(warnings({}, { reloadHandler: true }).join(), /on videos, hello:/);
  assert.deepEqual(warnings({ reloadHandler: false }, { reloadHandler: true }), []);
  assert.deepEqual(warnings({}), []);
});

/**
 * unapplied returns what the plugin says about config/.env, in a process with only the given settings.
 * @param {import('node:test').TestContext} t
 * @param {string} file the text of config/.env
 * @param {{shell?: object, command?: string[]}} how command starts the process
 * @returns {string}
 */
function unapplied(t, file, { shell = {}, command = [] } = {}) {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'a checkout '));
  t.after(() => fs.rmSync(cwd, { recursive: true }));
  for (const folder of ['scripts/run', 'scripts/lib', 'deploy/kafka']) {
    fs.cpSync(path.join(__dirname, '../..', folder), path.join(cwd, folder), { recursive: true });
  }
  fs.mkdirSync(path.join(cwd, 'config'));
  fs.writeFileSync(path.join(cwd, 'config/.env'), file);
  const service = { provider: { runtime: 'provided.al2', environment: { COUNTER_ANONYMOUS: 'open' } }, functions: { videos: {} } };
  const start = `
    const Offline = require(${JSON.stringify(__dirname)});
    const log = { warning: (text) => text.includes('no executable') || console.log(text) };
    new Offline({ service: ${JSON.stringify(service)}, serviceDir: process.cwd() }, {}, { log }).hooks['before:offline:start']();`;
  const [program, ...args] = [...command, process.execPath, '-e', start];
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env: { PATH: process.env.PATH, ...shell }, encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  return stdout;
}

test('the settings of config/.env that the API lacks are named, without their values', (t) => {
  const file = 'KAFKA_BROKERS=own:9092\nCOUNTER_PREFIX=hidden.\nCOUNTER_ANONYMOUS=off\n';
  const said = unapplied(t, file);
  assert.match(said, /: KAFKA_BROKERS COUNTER_PREFIX COUNTER_ANONYMOUS\n.*make start-serverless/);
  assert.doesNotMatch(said, /hidden|own:/);
  assert.match(unapplied(t, file, { shell: { KAFKA_BROKERS: 'other:9092', COUNTER_PREFIX: 'mine.' } }), /: COUNTER_ANONYMOUS\n/);
  assert.equal(unapplied(t, file, { command: ['scripts/run/env.sh'] }), '', 'make starts it in this way');
});

test('settings that make no difference to the API get no warning', (t) => {
  const same = 'MODE=prod\nCOUNTER_ANONYMOUS=open\nKAFKA_BROKER_URL=kafka://localhost:9094\nCOUNTER_VIDEO_IDS=\n';
  assert.equal(unapplied(t, `${same}COUNTER_PANE=2s\nCOUNTER_API_ADDR=:3005\nOTEL_SERVICE_NAME=likes\n`), '');
});
