/**
 * Resolves Corral's packages to their sources, and remembers every answer. Each spec imports hundreds of modules into a fresh context, and
 * Jest would otherwise search the file system for each of them again.
 */

const { existsSync } = require('node:fs');
const path = require('node:path');
const { entryPoints } = require('./layers.cjs');

const rootDir = path.resolve(__dirname, '../..');
const RELATIVE_SCRIPT = /^\.{1,2}\/.*\.js$/;

const resolved = new Map();

function resolve(request, options) {
  if (Object.hasOwn(entryPoints, request)) return path.join(rootDir, entryPoints[request]);
  if (RELATIVE_SCRIPT.test(request) && !options.basedir.includes('node_modules')) {
    // Sources say './x.js', as Node wants it after the build; here the file is still x.ts.
    const source = path.resolve(options.basedir, request.replace(/js$/, 'ts'));
    if (existsSync(source)) return source;
  }
  return options.defaultResolver(request, options);
}

module.exports = (request, options) => {
  const key = `${options.basedir}\0${request}\0${options.conditions}`;
  if (!resolved.has(key)) resolved.set(key, resolve(request, options));
  return resolved.get(key);
};
