'use strict';

// "serverless deploy function" bypasses CloudFormation. It sends the function's code, variables, memory, timeout and
// layers, but knows nothing of resources.js, and changes neither the architecture nor the role's rights.

const { missingFrom, readsSecrets } = require('./layers');

const secrets = ['COUNTER_KAFKA_SECRET', 'COUNTER_KAFKA_TLS_CERT', 'COUNTER_TOKEN_SECRET_ID', 'COUNTER_TICKET_SECRET_ID'];
const files = ['COUNTER_KAFKA_TLS_CA', 'COUNTER_KAFKA_TLS_CERT', 'COUNTER_TOKEN_KEYS'];
const ofMskPolicy = [
  'COUNTER_KAFKA_SASL',
  'KAFKA_BROKERS',
  'COUNTER_PREFIX',
  'COUNTER_VIEWERS',
  'VIDEO_EVENTS_INGESTION_TOPIC_NAME',
  'VIEWER_INTENTS_TOPIC_NAME',
];

/**
 * secretsOf returns the names of the variables that name a secret. A client certificate may also be a file.
 * @param {Record<string, unknown>} variables
 * @returns {string[]}
 */
function secretsOf(variables) {
  return secrets.filter((name) => (files.includes(name) ? String(variables[name]).startsWith('arn:') : variables[name]));
}

/**
 * prepareFunction gives the function videos the layers that it needs, and refuses a deployment that could not work.
 * @param {object} serverless
 * @param {object} deployed Lambda's description of the function's configuration
 * @param {{'update-config'?: boolean}} options
 * @param {{warning(text: string): void}} log
 */
module.exports = function prepareFunction({ service, classes }, deployed, options, log) {
  const fn = service.getFunction('videos');
  const architecture = fn.architecture ?? service.provider.architecture;
  const [running = architecture] = deployed.Architectures ?? [];
  if (running !== architecture && !options['update-config']) {
    throw new classes.Error(
      `nothing was deployed, because the function runs on ${running}. Only "serverless deploy" can move it to ${architecture}.\n` +
        `To stay, add: --param architecture=${running}`,
    );
  }

  const before = deployed.Environment?.Variables ?? {};
  const after = { ...service.provider.environment, ...fn.environment };
  const had = (deployed.Layers ?? []).map(({ Arn }) => Arn);
  const layers = chooseLayers(service, had, after);
  if (layers.length === 0 && secretsOf(after).length > 0) {
    throw new classes.Error('nothing was deployed, because the function lacks the layer that reads secrets: run "serverless deploy"');
  }
  if (secretsOf(after).length > 0 && !layers.some(readsSecrets)) {
    // A layer of the user's own may have the extension under another name.
    log.warning(`the function lacks AWS's layer that reads secrets, so likes may fail until you run "serverless deploy"`);
  }
  fn.layers = layers;
  for (const arn of missingFrom(layers, had)) log.warning(`the function loses the layer ${arn}`);

  const granted = secretsOf(after);
  if (after.COUNTER_KAFKA_SASL === 'aws-msk-iam') granted.push(...ofMskPolicy);
  for (const name of granted.filter((each) => after[each] !== before[each])) {
    log.warning(`${name} changes, but the role's rights do not, so likes may fail until you run "serverless deploy"`);
  }
};

/**
 * chooseLayers returns the layers that the user and the parameters name, and the deployed ones that the variables need.
 * @param {object} service
 * @param {string[]} deployed
 * @param {Record<string, unknown>} variables
 * @returns {string[]}
 */
function chooseLayers(service, deployed, variables) {
  const own = service.getFunction('videos').layers ?? service.provider.layers;
  const declared = service.resources.extensions.VideosLambdaFunction.Properties.Layers ?? own ?? [];
  // Only CloudFormation can resolve a Ref, or the reference to the newest extension.
  if (declared.some((layer) => typeof layer !== 'string')) return deployed;
  const named = declared.filter((layer) => !layer.startsWith('{{'));
  const needsExtension = secretsOf(variables).length > 0;
  const needsFile = files.some((name) => String(variables[name]).startsWith('/opt/'));
  // If the user lists no layers, the deployed ones come from parameters, which may be left out now.
  const isNeeded = (arn) => (own ? needsExtension && readsSecrets(arn) : needsExtension || needsFile);
  return [...missingFrom(named, deployed).filter(isNeeded), ...named]; // the files of a later layer win
}
