'use strict';

// This module tells the functions that run the like API from those that a user has added to serverless.yml.

const path = require('node:path');

/**
 * select returns a function that lists the names and definitions of one kind. With the name of the only function that
 * is deployed, the list has at most that one.
 * @param {boolean} wantOurs
 * @returns {(serverless: object, only?: string) => [string, object][]}
 */
function select(wantOurs) {
  return ({ service, serviceDir }, only) =>
    Object.entries(service.functions).filter(([name, fn]) => {
      const zip = path.resolve(serviceDir, fn.package?.artifact ?? '');
      const isOurs = name === 'videos' || zip === path.resolve(serviceDir, 'dist/videos.zip');
      return isOurs === wantOurs && (!only || name === only);
    });
}

module.exports = { ours: select(true), added: select(false) };
