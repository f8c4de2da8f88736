'use strict';

// This Serverless plugin compiles the function before it is served or packaged. Go's cache makes that quick if nothing
// has changed. Where the plugin cannot repeat an existing build, it keeps that build, and warns.

const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { ours } = require('./functions');

module.exports = class Build {
  /**
   * @param {object} serverless
   * @param {{function?: string}} options
   * @param {{log: {warning(text: string): void}}} tools
   */
  constructor(serverless, options, { log }) {
    this.serverless = serverless;
    this.log = log;
    this.hooks = {
      'before:offline:start': () => this.buildForOffline(),
      'before:offline:start:init': () => this.buildForOffline(),
      'before:package:initialize': () => this.buildForLambda(),
      'before:deploy:function:packageFunction': () => this.buildForLambda(options.function),
    };
  }

  buildForOffline() {
    const folder = 'dist/offline/videos';
    const served = `${this.serverless.service.custom?.bootstraps ?? 'dist'}/videos/bootstrap`;
    if (this.mayReplace(served, `${folder}/bootstrap`)) {
      this.compile('own', folder);
    } else {
      this.log.warning(`${served} is served as it is, and may lack your latest changes`);
    }
  }

  /** @param {string} [only] the name of the one function that is deployed */
  buildForLambda(only) {
    const { provider } = this.serverless.service;
    const zip = 'dist/videos.zip';
    for (const [, { package: { artifact }, architecture = provider.architecture }] of ours(this.serverless, only)) {
      if (!this.mayReplace(artifact, zip) || !this.run('scripts/build/may-rebuild.sh')) {
        this.log.warning(
          `${artifact} is packaged as it is, and may lack your latest changes: make build-lambda ARCH=${architecture} builds ${zip}`,
        );
        continue;
      }
      // "sam local" runs the folder dist/videos, which must keep its architecture.
      this.compile(architecture, 'dist/serverless/videos');
      this.run('cp dist/serverless/videos.cksum dist');
      fs.copyFileSync(this.resolve('dist/serverless/videos.zip'), this.resolve(zip));
    }
  }

  /**
   * mayReplace reports whether a build should write the file that is used. A job without Go keeps another job's file.
   * @param {string} used
   * @param {string} built
   * @returns {boolean}
   */
  mayReplace(used, built) {
    if (this.resolve(used) !== this.resolve(built) || !fs.existsSync(this.resolve('go.mod'))) return false;
    return !fs.existsSync(this.resolve(used)) || this.run('scripts/build/deps.sh go');
  }

  /**
   * @param {string} architecture
   * @param {string} folder
   */
  compile(architecture, folder) {
    if (!this.run('scripts/build/deps.sh go && scripts/build/lambda.sh "$@"', [architecture, folder], ['ignore', 2, 2])) {
      throw new this.serverless.classes.Error('cannot compile the function: see above');
    }
  }

  /**
   * run reports whether a command line succeeds. It uses the same Go as make.
   * @param {string} line
   * @param {string[]} args
   * @param {import('node:child_process').StdioOptions} stdio
   * @returns {boolean}
   */
  run(line, args = [], stdio = 'ignore') {
    const env = { ...process.env, PATH: this.resolve('dist/.go') + path.delimiter + process.env.PATH };
    return spawnSync('sh', ['-c', line, 'sh', ...args], { cwd: this.resolve('.'), env, stdio }).status === 0;
  }

  /**
   * @param {string} file
   * @returns {string}
   */
  resolve(file) {
    return path.resolve(this.serverless.serviceDir, file);
  }
};
