'use strict';

// A Pool holds the sandboxes of a function; each sandbox runs one instance of the function. As on Lambda, each
// concurrent call has its own sandbox, and idle sandboxes are ended after a while.

const { Sandbox } = require('./sandbox');

const IDLE = 60_000; // ms until an idle sandbox is ended

class Pool {
  #make;
  #idle;
  #free = new Map(); // idle sandboxes, each with the timer that ends it
  #all = new Set();

  constructor(program, environment, idle = IDLE) {
    this.#make = () => new Sandbox(program, environment);
    this.#idle = idle;
  }

  // invoke passes an event to an idle sandbox, or to a new one, and returns its answer.
  async invoke(event, call) {
    const sandbox = this.#take();
    try {
      return await sandbox.invoke(event, call);
    } finally {
      this.#free.set(sandbox, setTimeout(() => this.#end(sandbox), this.#idle).unref());
    }
  }

  // end ends all sandboxes, and waits until their bootstraps have exited.
  async end() {
    await Promise.all([...this.#all].map((sandbox) => this.#end(sandbox)));
  }

  // abandon sends SIGTERM to all bootstraps, without waiting.
  abandon() {
    for (const sandbox of this.#all) sandbox.end();
  }

  // #take prefers the sandbox that was used last, so that the others can time out.
  #take() {
    const sandbox = [...this.#free.keys()].pop() ?? this.#make();
    clearTimeout(this.#free.get(sandbox));
    this.#free.delete(sandbox);
    this.#all.add(sandbox);
    return sandbox;
  }

  #end(sandbox) {
    clearTimeout(this.#free.get(sandbox));
    this.#free.delete(sandbox);
    this.#all.delete(sandbox);
    return sandbox.end();
  }
}

module.exports = { Pool, pools: new Map() }; // pools maps the name of a function to its Pool
