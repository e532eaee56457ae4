/** Chooses the specs for `.ci/run --changed`. A full run stays the judge, because only imports connect a spec with a change here. */

const { existsSync, readFileSync } = require('node:fs');
const path = require('node:path');
const { layers } = require('./layers.cjs');

const rootDir = path.resolve(__dirname, '../..');

/** These files decide how every spec is compiled and run. */
const SHARED = /^(package-lock\.json|jest\.config\.js|config\/tooling\/(jest-|compile-once))/;

/** The contracts test these packages through the platform, without importing them. */
const PARTS_OF_PLATFORM = ['consul', 'identity', 'importers', 'mesh', 'presence', 'server-kit', 'serving', 'xds'];

const packageOf = (file) => Object.keys(layers).find((name) => file.startsWith(`${layers[name].home}/`));

/** Returns the packages, and all that import one of them, directly or not. */
function withImporters(names) {
  const found = new Set(names);
  for (const name of found) {
    for (const [other, { mayImport }] of Object.entries(layers)) if (mayImport.includes(name)) found.add(other);
  }
  return found;
}

/** Returns the files of `test/` that a spec loads, and the packages that those files import. */
function importsOf(spec) {
  const files = new Set([spec]);
  const packages = new Set();
  for (const file of files) {
    const text = existsSync(path.join(rootDir, file)) ? readFileSync(path.join(rootDir, file), 'utf8') : '';
    for (const [, name] of text.matchAll(/'@corral\/([\w-]+)/g)) packages.add(name);
    for (const [, relative] of text.matchAll(/'(\.[^']*)\.js'/g)) {
      const imported = path.posix.join(file, '..', `${relative}.ts`);
      if (imported.startsWith('test/')) files.add(imported);
      else packages.add(packageOf(imported));
    }
  }
  return { files, packages };
}

/** Whether the changes include a spec that starts processes, or a file of its suite that it loads. */
function isEdited(spec, changedFiles) {
  const folder = spec.split('/').slice(0, 3).join('/');
  const { files } = importsOf(spec);
  return changedFiles.some((file) => file.startsWith(`${folder}/`) && files.has(file));
}

/** Returns a function that says whether the changed files call for a spec of the virtual tier. */
function affectedBy(changedFiles) {
  if (changedFiles.some((file) => SHARED.test(file))) return () => true;
  const changedPackages = changedFiles.filter((file) => !file.endsWith('.md')).flatMap((file) => packageOf(file) ?? []);
  const affectedPackages = withImporters(changedPackages);
  const namedPackages = changedPackages.flatMap((name) =>
    PARTS_OF_PLATFORM.includes(name) ? [name, 'platform'] : name,
  );
  return (spec) => {
    if (!spec.startsWith('test/')) return affectedPackages.has(packageOf(spec));
    // Most specs of `test/` load the platform, which imports every package. So only their own imports count.
    const { files, packages } = importsOf(spec);
    return changedFiles.some((file) => files.has(file)) || namedPackages.some((name) => packages.has(name));
  };
}

module.exports = { affectedBy, isEdited };
