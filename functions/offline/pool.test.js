'use strict';

// node --test functions/offline

const { after, test } = require('node:test');
const assert = require('node:assert');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const obedient = require('./obedient');
const { Pool } = require('./pool');

const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'pool-'));
after(() => fs.rmSync(dir, { recursive: true }));
const program = path.join(dir, 'bootstrap');
const errors = path.join(dir, 'errors');
// The bootstrap writes its errors to a file. On stderr they would be mixed with the output of the tests.
fs.writeFileSync(
  program,
  `#!${process.execPath}\nconsole.error = (text) => require('node:fs').appendFileSync('${errors}', text + '\\n');\n${obedient}`,
  { mode: 0o755 },
);
fs.writeFileSync(errors, '');

function pool(t, idle) {
  const made = new Pool(program, process.env, idle);
  t.after(() => made.end());
  return made;
}

let calls = 0;
const invoke = (made) =>
  made.invoke({ do: 'answer' }, { id: `call-${++calls}`, arn: 'arn:aws:lambda:x', milliseconds: 60_000 });

const runs = (pid) => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

test('there are as many sandboxes as concurrent calls', async (t) => {
  const made = pool(t);
  const together = await Promise.all([invoke(made), invoke(made), invoke(made)]);
  const pids = new Set(together.map(({ pid }) => pid));
  assert.equal(pids.size, 3);
  for (let i = 0; i < 5; i++) assert.ok(pids.has((await invoke(made)).pid));
});

test('an idle bootstrap gets SIGTERM, and keeps its Runtime API until it exits', async (t) => {
  const made = pool(t, 50);
  const { pid } = await invoke(made);
  while (runs(pid)) await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(fs.readFileSync(errors, 'utf8'), '');
  assert.notEqual((await invoke(made)).pid, pid);
});

test('Pool.end returns after all bootstraps have exited', async (t) => {
  const made = pool(t);
  const together = await Promise.all([invoke(made), invoke(made)]);
  await made.end();
  for (const { pid } of together) assert.ok(!runs(pid), `${pid} still runs`);
  assert.equal(fs.readFileSync(errors, 'utf8'), '');
});
