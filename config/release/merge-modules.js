/**
 * Merges the ES modules of a package and of the libraries inside it, because loading hundreds of files is most of the cost of an import.
 * All entry points are built together and share their chunks, so each class still exists once.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { rolldown } from 'rolldown';

/** Only these entry points do something when they are imported. Any other module is left out of a chunk that uses none of its exports. */
const HAS_EFFECTS = /\/dist\/(?:env|restart|values\/background\/worker)\.js$/;
/** `live-config` starts this file in threads. It looks for it in the package of its own code, which is the outer one once merged. */
const WORKER = 'dist/values/background/worker.js';

/** Replaces the code in a staged package. Each entry point keeps its file, which then leads into `dist/merged`. */
export async function mergeModules(home, libraries) {
  const folders = [home, ...libraries.map((name) => join(home, 'dist/node_modules', name))];
  const input = {
    ...Object.fromEntries(folders.flatMap(entriesOf)),
    worker: join(home, 'dist/node_modules/@corral/live-config', WORKER),
  };
  const build = await rolldown({
    input,
    platform: 'node',
    tsconfig: false,
    external: (id) => !isAbsolute(id) && !/^[.\0]|^@corral\//.test(id),
    treeshake: { moduleSideEffects: (id) => HAS_EFFECTS.test(id) },
  });
  // Names are kept, because NestJS shows the names of classes.
  const { output } = await build.generate({ keepNames: true, comments: false });
  await build.close();
  const dist = join(home, 'dist');
  for (const path of readdirSync(dist, { recursive: true })) if (path.endsWith('.js')) rmSync(join(dist, path));
  const merged = join(home, 'dist/merged');
  mkdirSync(merged);
  for (const { code, fileName } of output) writeFileSync(join(merged, fileName), code);
  mkdirSync(dirname(join(home, WORKER)), { recursive: true });
  for (const [name, file] of [...Object.entries(input), ['worker', join(home, WORKER)]])
    writeFileSync(file, `export * from './${relative(dirname(file), merged).replaceAll('\\', '/')}/${name}.js';\n`);
}

/** Returns a name and the file of each entry point of a package. */
function entriesOf(folder) {
  const { exports, name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return Object.entries(exports).map(([path, conditions]) => [
    `${name.slice('@corral/'.length)}-${path.slice(2) || 'index'}`,
    join(folder, conditions.default),
  ]);
}
