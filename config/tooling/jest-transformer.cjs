/** SWC, with a cache key that leaves out the Jest project, so that each file is compiled once for all projects. */

const { createHash } = require('node:crypto');
const { version } = require('@swc/core/package.json');

exports.createTransformer = (options) => {
  let swc;
  return {
    process(source, file, jestOptions) {
      // A worker that finds everything in the cache never loads the compiler.
      swc ??= require('@swc/jest').createTransformer(JSON.parse(JSON.stringify(options)));
      return swc.process(source, file, jestOptions);
    },
    getCacheKey(source, file, { instrument, supportsStaticESM }) {
      const settings = JSON.stringify([version, options, file, instrument, supportsStaticESM]);
      return createHash('sha1').update(settings).update(source).digest('hex');
    },
  };
};
