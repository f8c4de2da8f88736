'use strict';

const { test } = require('node:test');
const assert = require('node:assert');
const Offline = require('.');

// warnings returns what the plugin says about reloading when serverless offline starts.
function warnings(options, custom) {
  const said = [];
  const functions = { videos: {}, hello: { runtime: 'nodejs22.x' }, snake: { runtime: 'python3.13' } };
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
