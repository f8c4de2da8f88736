'use strict';

// This Serverless plugin keeps a misspelled or forgotten parameter from opening the API, and warns if it may stop
// the likes. The framework itself ignores unknown parameters, and remembers none from one deployment to the next.

const prepareFunction = require('./deploy-function');
const request = require('./request');

const writes = { off: 0, auto: 1, single: 1, open: 2 };
const lists = { private: 0, auto: 1, public: 2 };
const limit = (number) => Number(number) || Infinity;

// asRead returns the variables as the function reads them: with tokens or guests, auto means off.
function asRead(given) {
  const hasTokens = given.COUNTER_TOKEN_ISSUER || given.COUNTER_GUESTS === 'on';
  return hasTokens && given.COUNTER_ANONYMOUS === 'auto' ? { ...given, COUNTER_ANONYMOUS: 'off' } : given;
}

// For each parameter: its variable, and whether a change lets more in. The others can only make likes fail.
const variables = {
  anonymous: ['COUNTER_ANONYMOUS', (from, to) => writes[to] > writes[from]],
  listings: ['COUNTER_LISTINGS', (from, to) => lists[to] > lists[from]],
  videoIds: ['COUNTER_VIDEO_IDS', (from, to) => to === ''],
  origins: ['COUNTER_API_ORIGINS', (from, to) => to === '*'],
  guestsPerHour: ['COUNTER_GUESTS_PER_HOUR', (from, to) => limit(to) > limit(from)],
  tokenViewer: ['COUNTER_TOKEN_VIEWER', (from, to) => to === 'sub'], // with new ids, all viewers could like again
  ticketSecret: ['COUNTER_TICKET_SECRET_ID', (from, to) => to === ''],
  ticketFor: ['COUNTER_TICKET_FOR', (from, to) => to === 'likes'],
  apiKeys: ['COUNTER_API_KEYS'],
  tokenIssuer: ['COUNTER_TOKEN_ISSUER'],
  tokenSecret: ['COUNTER_TOKEN_SECRET_ID'],
  viewers: ['COUNTER_VIEWERS'],
  guests: ['COUNTER_GUESTS'],
  tokenKeys: ['COUNTER_TOKEN_KEYS'],
  tokenSecretIssuer: ['COUNTER_TOKEN_SECRET_ISSUER'],
  prefix: ['COUNTER_PREFIX'],
  deadline: ['COUNTER_API_DEADLINE'],
  collector: ['OTEL_EXPORTER_OTLP_ENDPOINT'],
  kafkaTls: ['COUNTER_KAFKA_TLS'],
  kafkaTlsCa: ['COUNTER_KAFKA_TLS_CA'],
  kafkaTlsSecret: ['COUNTER_KAFKA_TLS_CERT'],
  kafkaSasl: ['COUNTER_KAFKA_SASL'],
  kafkaSecret: ['COUNTER_KAFKA_SECRET'],
  kafkaUser: ['COUNTER_KAFKA_USER'],
  kafkaPassword: ['COUNTER_KAFKA_PASSWORD'],
};

const fold = (name) => name.toLowerCase().replace(/[\s_-]/g, '');

module.exports = class Parameters {
  constructor(serverless, options, { log }) {
    Object.assign(this, { serverless, options, log, aws: serverless.getProvider('aws') });
    this.names = new Map([['origin', 'origins'], ['lambdaruntime', 'runtime']]); // as template.yaml calls them
    for (const name of Object.keys(serverless.configurationInput.params.default)) this.names.set(fold(name), name);
    this.respell();
    this.hooks = {
      initialize: () => this.noteStated(),
      'before:aws:deploy:deploy:createStack': () => this.compare({ stack: true }),
      'before:deploy:function:deploy': () => this.compare({ stack: false }),
    };
  }

  spelled(name) {
    return this.names.get(fold(name)) ?? name;
  }

  // respell corrects the names in the command line, which the framework reads again once it has loaded its plugins.
  respell() {
    process.argv.forEach((argument, i, all) => {
      const name = all[i - 1] === '--param' ? /^[^=]+/ : /(?<=^--param=)[^=]+/;
      all[i] = argument.replace(name, (given) => this.spelled(given));
    });
  }

  // noteStated notes the names of the given parameters in the service, from where they get into a package.
  noteStated() {
    const { service, configurationInput, classes } = this.serverless;
    const given = [this.options.param ?? []].flat().map((param) => param.split('=')[0]);
    const ofStage = Object.entries(configurationInput.params[this.aws.getStage()] ?? {});
    const stated = [...given, ...ofStage.filter(([, value]) => value !== null).map(([name]) => name)];
    for (const name of stated) {
      if (name !== this.spelled(name)) throw new classes.Error(`parameter ${name}: write it as ${this.spelled(name)}`);
      if (!(name in configurationInput.params.default)) {
        this.log.warning(`unknown parameter ${name}: expected one of those under params.default in serverless.yml`);
      }
    }
    if (this.options.package && this.options.param && this.serverless.processedInput.commands[0] === 'deploy') {
      this.log.warning('a package keeps the parameters that it was made with: pass them to "serverless package"');
    }
    service.custom.statedParameters = stated;
  }

  // compare refuses a deployment that lets more in than the deployed one only because parameters are left out.
  async compare({ stack }) {
    if (!stack && this.options.function !== 'videos') return;
    const { service, classes } = this.serverless;
    const omitted = (name) => !service.custom.statedParameters?.includes(name);
    const { name: FunctionName, environment } = service.getFunction('videos');
    const deployed = await this.find('Lambda', 'getFunction', { FunctionName });
    if (!deployed) return;
    if (stack && omitted('concurrency')) this.keepReservation(deployed.Concurrency?.ReservedConcurrentExecutions);
    const { Variables = {}, Error: unreadable } = deployed.Configuration.Environment ?? {};
    if (unreadable) throw this.cannotCompare(unreadable.Message);
    const [before, after] = [Variables, { ...service.provider.environment, ...environment }].map(asRead);
    const loosened = [];
    for (const [name, [variable, loosens]] of Object.entries(variables)) {
      const [from, to] = [before[variable], String(after[variable] ?? '')];
      if (!omitted(name) || !from || from === to) continue;
      if (loosens?.(from, to)) loosened.push([name, from, to]);
      else this.warnOfDefault(name, name === 'kafkaPassword' && to ? '…' : to);
    }
    if (omitted('anonymous') && before.COUNTER_ANONYMOUS === 'open' && after.COUNTER_ANONYMOUS === 'auto') {
      this.log.warning('batches and unlikes without a server key will get 401. To allow them, add: --param anonymous=open');
    }
    this.compareProperties(deployed.Configuration, omitted, stack);
    if (!stack) prepareFunction(this.serverless, deployed.Configuration, this.options, this.log);
    if (stack && omitted('kafkaSecretKey') && (await this.removesKey())) this.warnOfDefault('kafkaSecretKey', '');
    if (stack && omitted('requestsPerAddress') && (await this.removesFirewall())) {
      loosened.push(['requestsPerAddress', 'LIMIT', '0']);
    }
    if (loosened.length === 0) return;
    // The framework refuses an empty value, but trims a space.
    const flag = (name, value) => `--param '${name}=${value.replaceAll("'", "'\\''") || ' '}'`;
    throw new classes.Error(
      'nothing was deployed, because parameters that restrict the deployed API are missing.\n' +
        `To keep the restrictions, add: ${loosened.map(([name, from]) => flag(name, from)).join(' ')}\n` +
        `To lift them, add: ${loosened.map(([name, , to]) => flag(name, to)).join(' ')}`,
    );
  }

  // compareProperties warns of what the function loses besides its variables.
  compareProperties(deployed, omitted, stack) {
    const { service } = this.serverless;
    const fn = { ...service.provider, ...service.getFunction('videos') };
    const before = { memorySize: deployed.MemorySize, timeout: deployed.Timeout };
    if (stack) before.runtime = deployed.Runtime;
    for (const [name, from] of Object.entries(before)) {
      if (omitted(name) && from && String(from) !== String(fn[name])) this.warnOfDefault(name, fn[name]);
    }
    if (!stack) return;
    const { VpcConfig, Layers = [] } = service.provider.compiledCloudFormationTemplate.Resources.VideosLambdaFunction.Properties;
    if (omitted('subnets') && deployed.VpcConfig?.SubnetIds?.length && !VpcConfig) this.warnOfDefault('subnets', '');
    if (Layers.length < deployed.Layers?.length) {
      this.log.warning(`the function keeps only ${Layers.length} of its layers: ${deployed.Layers.map(({ Arn }) => Arn).join(', ')}`);
    }
  }

  warnOfDefault(name, value) {
    this.log.warning(`parameter ${name} is not given, so its deployed value changes to "${value}"`);
  }

  // keepReservation keeps the default from adding, raising or removing a reservation. The account may have no room for
  // more, and without a reservation nothing bounds the connections to the brokers. A deployed 0 has switched the
  // function off, and undefined means that nothing is reserved.
  keepReservation(deployed) {
    const { Resources } = this.serverless.service.provider.compiledCloudFormationTemplate;
    const lambda = Resources.VideosLambdaFunction.Properties;
    const byDefault = lambda.ReservedConcurrentExecutions; // a number only if the user has edited the default
    if (byDefault === deployed || byDefault < deployed) return;
    lambda.ReservedConcurrentExecutions = deployed;
    this.log.warning(`parameter concurrency is not given, so the deployed reservation stays: ${deployed ?? 'none'}`);
  }

  // removesKey reports whether the role loses the right to decrypt a secret that the function still reads.
  async removesKey() {
    const { Resources } = this.serverless.service.provider.compiledCloudFormationTemplate;
    const decrypts = (policy) => JSON.stringify(policy ?? {}).includes('kms:Decrypt');
    const keyless = ['MayReadSecret', 'MayReadCertificate'].filter((name) => Resources[name] && !decrypts(Resources[name]));
    if (keyless.length === 0) return false;
    try {
      const { TemplateBody } = await request(this.aws, 'CloudFormation', 'getTemplate', { StackName: this.aws.naming.getStackName() });
      return keyless.some((name) => decrypts(JSON.parse(TemplateBody).Resources[name]));
    } catch (error) {
      // A deployment does not otherwise need cloudformation:GetTemplate.
      this.log.warning(`cannot tell whether the deployed stack has a kafkaSecretKey, which it would lose: ${error.message}`);
      return false;
    }
  }

  async removesFirewall() {
    if (this.serverless.service.provider.compiledCloudFormationTemplate.Resources.Firewall) return false;
    const input = { StackName: this.aws.naming.getStackName(), LogicalResourceId: 'Firewall' };
    return Boolean(await this.find('CloudFormation', 'describeStackResource', input));
  }

  // find returns AWS's description of a resource, or undefined if the resource does not exist.
  async find(service, method, input) {
    try {
      return await request(this.aws, service, method, input);
    } catch (error) {
      const code = error.providerError?.code ?? error.name;
      if (code === 'ResourceNotFoundException') return undefined;
      if (code === 'ValidationError' && error.message.includes('does not exist')) return undefined;
      throw this.cannotCompare(error.message);
    }
  }

  cannotCompare(cause) {
    return new this.serverless.classes.Error(
      `cannot tell whether this deployment would open the API: ${cause}: ` +
        'the credentials need lambda:GetFunction and cloudformation:DescribeStackResource',
    );
  }
};
