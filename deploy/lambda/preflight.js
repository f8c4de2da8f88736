'use strict';

// This Serverless plugin refuses to package a function that could not work after deployment. It checks that the
// bootstrap was built for the function's architecture, that KAFKA_BROKERS is set, and that the prefix, the deadline
// and the settings of access are valid. Of a user's functions, it checks only the zips.
// The command "serverless offline" does not package anything, so it does not call this plugin.

const fs = require('node:fs');
const path = require('node:path');
const zlib = require('node:zlib');
const { added, ours } = require('./functions');

const machines = { 0x3e: 'x86_64', 0xb7: 'arm64' }; // maps ELF's e_machine to AWS's name for the architecture

// isDeadline reports whether a text is a duration in seconds or milliseconds that COUNTER_API_DEADLINE allows.
function isDeadline(text) {
  const [, seconds = 0, milliseconds = 0] = /^(?:([\d.]+)s)?(?:([\d.]+)ms)?$/.exec(text) ?? [];
  const length = 1000 * seconds + Number(milliseconds);
  return length >= 10 && length <= 29_000;
}

module.exports = class Preflight {
  constructor(serverless, options) {
    this.hooks = {
      initialize: () => this.excludeLocalFiles(serverless),
      'before:package:initialize': () => this.check(serverless),
      'before:package:compileFunctions': () => this.checkAdded(serverless),
      'before:deploy:function:packageFunction': () => this.check(serverless, options.function),
      'before:deploy:function:deploy': () => this.checkAdded(serverless, options.function),
      'before:aws:deploy:deploy:createStack': () => this.checkPackage(serverless),
    };
  }

  // excludeLocalFiles keeps this machine's secrets, counts and tools out of a user's function, for which the framework
  // zips the whole checkout by default. Patterns of the service cannot do that, as they also apply inside each layer.
  excludeLocalFiles(serverless) {
    for (const [, fn] of added(serverless)) {
      if (!fn.handler || fn.package?.artifact) continue;
      const named = [fn.handler, ...(serverless.service.package.patterns ?? [])].map((each) => path.posix.normalize(each));
      const local = ['config/.env', 'data/', 'dist/', 'web/', '.aws-sam/'].filter((start) => !named.some((each) => each.startsWith(start)));
      fn.package = { ...fn.package, patterns: [...local.map((start) => `!${start}**`), ...(fn.package?.patterns ?? [])] };
    }
  }

  // checkAdded refuses a user's function that Lambda could not start. Such a function inherits our runtime and
  // architecture, which is easy to overlook.
  checkAdded(serverless, only) {
    const { service: { provider }, serviceDir, classes } = serverless;
    for (const [name, fn] of added(serverless, only)) {
      const { runtime, architecture, layers } = { ...provider, ...fn };
      const zip = path.resolve(serviceDir, fn.package?.artifact ?? `.serverless/${name}.zip`);
      if (fn.image || !runtime.startsWith('provided') || !fs.existsSync(zip)) continue;
      const built = architectureOf(zip);
      if (built === architecture || built === 'a shell' || (!built && layers?.length)) continue; // a layer may have it
      throw new classes.Error(
        `function ${name} has the runtime ${runtime}, but no bootstrap for ${architecture}. Give it another runtime, ` +
          `or set its package.artifact to dist/${name}.zip, and run this with the FOLDER of its Go code:\n` +
          `CGO_ENABLED=0 GOOS=linux GOARCH=${architecture === 'arm64' ? 'arm64' : 'amd64'} go build -o dist/${name}/bootstrap ./FOLDER && ` +
          `go run github.com/aws/aws-lambda-go/cmd/build-lambda-zip -o dist/${name}.zip dist/${name}/bootstrap`,
      );
    }
  }

  // checkPackage serves "deploy --package". A package only names its zip, which a later build may have replaced.
  checkPackage({ service, serviceDir, classes }) {
    for (const { package: { artifact } = {}, architecture = service.provider.architecture } of Object.values(service.functions)) {
      const built = artifact && architectureOf(path.resolve(serviceDir, artifact));
      if (built && built !== 'a shell' && built !== architecture) {
        throw new classes.Error(`the package is for ${architecture}, but ${artifact} is for ${built}: run serverless package again`);
      }
    }
  }

  check(serverless, only) {
    const { service: { provider }, serviceDir, classes } = serverless;
    const functions = ours(serverless, only);
    if (functions.length === 0) return;
    for (const [name, { package: { artifact }, architecture = provider.architecture }] of functions) {
      const built = architectureOf(path.resolve(serviceDir, artifact));
      if (built !== architecture) {
        throw new classes.Error(
          `cannot package function ${name} for ${architecture}: ${artifact} has ${built ? `a bootstrap for ${built}` : 'no bootstrap'}: ` +
            `make build-lambda ARCH=${architecture}, or choose with --param architecture=`,
        );
      }
    }
    if (!provider.environment.KAFKA_BROKERS) {
      throw new classes.Error('cannot package a function without brokers: --param kafkaBrokers=HOST:PORT,…');
    }
    const prefix = provider.environment.COUNTER_PREFIX;
    if (!/^[\w.-]{0,64}$/.test(prefix)) {
      throw new classes.Error(`prefix is "${prefix}": expected up to 64 letters, digits, dots, dashes and underscores`);
    }
    const deadline = provider.environment.COUNTER_API_DEADLINE;
    if (deadline && !isDeadline(deadline)) {
      throw new classes.Error(`deadline is "${deadline}": expected 10ms to 29s, with its unit`);
    }
    const fault = faultOfAccess(provider.environment);
    if (fault) throw new classes.Error(fault);
  }
};

// faultOfAccess returns what is wrong with the settings of who may like, if anything. It quotes no secret.
function faultOfAccess(variables) {
  if (!['auto', 'open', 'single', 'off'].includes(variables.COUNTER_ANONYMOUS)) {
    return `anonymous is "${variables.COUNTER_ANONYMOUS}": expected auto, open, single or off`;
  }
  if (!['auto', 'public', 'private'].includes(variables.COUNTER_LISTINGS)) {
    return `listings is "${variables.COUNTER_LISTINGS}": expected auto, public or private`;
  }
  if (!/^( *[\w.-]{1,64}:[0-9a-fA-F]{64} *(,|$))*$/.test(variables.COUNTER_API_KEYS)) {
    return 'apiKeys: expected NAME:HASH of each server key, as "counter key" prints it, separated by commas';
  }
  const [issuer, audience, keys, secret] = ['ISSUER', 'AUDIENCE', 'KEYS', 'SECRET_ID'].map((name) => variables[`COUNTER_TOKEN_${name}`]);
  const { COUNTER_TICKET_SECRET_ID: ticketSecret, COUNTER_TICKET_FOR: ticketFor } = variables;
  for (const [name, value] of Object.entries({ tokenSecret: secret, ticketSecret })) {
    if (value && !/^arn:[a-z-]+:secretsmanager:./.test(value)) {
      return `${name}: expected the ARN of a secret in Secrets Manager, not the secret itself`;
    }
  }
  if (!['all', 'likes'].includes(ticketFor)) return `ticketFor is "${ticketFor}": expected all or likes`;
  if (ticketSecret && ticketFor === 'all' && variables.COUNTER_LISTINGS === 'public') {
    return 'beside ticketSecret, public listings need ticketFor=likes';
  }
  const { COUNTER_VIEWERS: viewers, COUNTER_GUESTS: guests, COUNTER_TOKEN_SECRET_ISSUER: secretIssuer } = variables;
  for (const [name, value] of Object.entries({ viewers, guests })) {
    if (!['on', 'off'].includes(value)) return `${name} is "${value}": expected on or off`;
  }
  if (guests === 'on' && (viewers === 'off' || !secret)) return 'guests need viewers=on and tokenSecret';
  const complete = issuer && audience && (keys || secret);
  if (!complete && (issuer || audience || keys || (secret && guests === 'off'))) {
    return 'tokens need tokenIssuer, tokenAudience, and tokenKeys or tokenSecret';
  }
  if (secretIssuer && !(keys && secret)) return 'tokenSecretIssuer needs tokenKeys and tokenSecret';
  if (keys && secret && !secretIssuer && guests === 'off') return 'beside tokenKeys, tokenSecret needs tokenSecretIssuer or guests';
  if (viewers === 'on' && !complete && guests === 'off' && !variables.COUNTER_API_KEYS) {
    return 'viewers need apiKeys or tokens, or guests';
  }
  if (viewers === 'on' && !complete && guests === 'off' && variables.COUNTER_ANONYMOUS === 'auto') {
    return (
      'anonymous likes would let a viewer like again and again: ' +
      'add --param anonymous=off, or --param anonymous=single if your site sends such likes too'
    );
  }
  return undefined;
}

// architectureOf returns AWS's name for the architecture of the bootstrap in a zip file. It returns undefined if the
// zip file is missing or contains no bootstrap.
function architectureOf(file) {
  const program = fs.existsSync(file) ? bootstrap(fs.readFileSync(file)) : undefined;
  if (!program) return undefined;
  if (program.toString('latin1', 0, 2) === '#!') return 'a shell';
  const machine = program.readUInt32BE(0) === 0x7f454c46 ? program.readUInt16LE(18) : undefined;
  return machines[machine] ?? 'another system';
}

// bootstrap returns the file named bootstrap in a zip. It looks the file up in the directory at the zip's end.
function bootstrap(zip) {
  const end = zip.lastIndexOf(Buffer.from('PK\x05\x06', 'latin1'));
  if (end < 0) return undefined;
  let at = zip.readUInt32LE(end + 16);
  for (let left = zip.readUInt16LE(end + 10); left > 0; left--) {
    const [nameSize, extraSize, commentSize] = [28, 30, 32].map((offset) => zip.readUInt16LE(at + offset));
    if (zip.toString('utf8', at + 46, at + 46 + nameSize) === 'bootstrap') {
      const local = zip.readUInt32LE(at + 42);
      const begin = local + 30 + zip.readUInt16LE(local + 26) + zip.readUInt16LE(local + 28);
      const packed = zip.subarray(begin, begin + zip.readUInt32LE(at + 20));
      return zip.readUInt16LE(at + 10) === 0 ? packed : zlib.inflateRawSync(packed);
    }
    at += 46 + nameSize + extraSize + commentSize;
  }
  return undefined;
}
