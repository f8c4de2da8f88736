'use strict';

// This module compares Lambda's layers. A layer is an ARN, or an object that only CloudFormation can resolve.

/** @type {(layer: string | object) => boolean} */
const readsSecrets = (layer) => /parameters-and-secrets-lambda-extension/i.test(JSON.stringify(layer));

/** @type {(layer: string | object) => string | object} */
const withoutVersion = (layer) => (typeof layer === 'string' ? layer.replace(/:\d+$/, '') : layer);

/**
 * missingFrom returns the candidates of which the layers have no version.
 * @template {string | object} Layer
 * @param {Layer[]} layers
 * @param {Layer[]} candidates
 * @returns {Layer[]}
 */
function missingFrom(layers, candidates) {
  return candidates.filter((arn) => !layers.map(withoutVersion).includes(withoutVersion(arn)));
}

module.exports = { missingFrom, readsSecrets };
