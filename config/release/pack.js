/** The tarballs that go to npm. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleCommand } from './bundle.js';
import { buildLibraries } from './libraries.js';
import { publishOrder, readJson, ROOT } from './packages.js';
import layersModule from '../tooling/layers.cjs';

const { layers } = layersModule;

/**
 * Packs every published package into the folder `into` and returns the paths of the tarballs in the order of publishing.
 * The repository must be built. A tarball has the licence, and no fixtures.
 */
export async function packAll(into) {
  await buildLibraries();
  const staging = mkdtempSync(join(tmpdir(), 'corral-pack-'));
  try {
    const folders = [];
    for (const name of publishOrder()) folders.push(await (name === 'cli' ? stageCommand : stage)(name, staging));
    mkdirSync(into, { recursive: true });
    const args = ['pack', '--json', '--silent', '--ignore-scripts', '--pack-destination', resolve(into), ...folders];
    const report = JSON.parse(execFileSync('npm', args, { cwd: staging, encoding: 'utf8', maxBuffer: 64 << 20 }));
    return Object.values(report).map(({ filename }) => join(resolve(into), filename));
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

function stage(name, staging) {
  const { home } = layers[name];
  const manifest = readJson(`${home}/package.json`);
  // The fixtures of the other packages are for this repository.
  if (name !== 'nest') delete manifest.exports['./testing'];
  delete manifest.devDependencies;
  makeSiblingsPeers(manifest);
  // TypeScript does not read `exports` with `moduleResolution: node10`, and the types of siblings refer to these entry points.
  const subpaths = Object.entries(manifest.exports)
    .filter(([path]) => path !== '.')
    .map(([path, { types }]) => [path.slice('./'.length), [types.default ?? types]]);
  if (subpaths.length > 0) manifest.typesVersions = { '*': Object.fromEntries(subpaths) };
  const folder = join(staging, name);
  const parts = ['README.md', ...manifest.files.filter((file) => !file.startsWith('!'))];
  for (const part of parts.filter((file) => existsSync(join(ROOT, home, file)))) {
    cpSync(join(ROOT, home, part), join(folder, part), { recursive: true });
  }
  finish(folder, manifest);
  return folder;
}

/**
 * pnpm resolves a dependency in the registry, even if a tarball of that name is installed beside it. It takes a peer from the project.
 * Peers also keep a project from having two copies of a class.
 */
function makeSiblingsPeers(manifest) {
  for (const [name, version] of Object.entries(manifest.dependencies ?? {})) {
    if (!name.startsWith('@corral/')) continue;
    delete manifest.dependencies[name];
    manifest.peerDependencies = { ...manifest.peerDependencies, [name]: version };
  }
}

function finish(folder, manifest) {
  cpSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** The command is published as a bundle, which needs one package where the others need two hundred. */
async function stageCommand(name, staging) {
  const { home } = layers[name];
  const manifest = readJson(`${home}/package.json`);
  const { peerDependencies, peerDependenciesMeta } = readJson('apps/coordinator/package.json');
  const { lmdb } = readJson('libs/storage/package.json').dependencies;
  Object.assign(manifest, { dependencies: { lmdb }, peerDependencies, peerDependenciesMeta });
  manifest.files = ['bin', 'dist'];
  delete manifest.exports['./internal'];
  const folder = join(staging, name);
  const types = ['index', 'run', 'deprecated', 'command'].map((file) => `dist/${file}.d.ts`);
  for (const part of ['README.md', 'bin', ...types]) {
    cpSync(join(ROOT, home, part), join(folder, part), { recursive: true });
  }
  await bundleCommand(join(folder, 'dist/bundle'));
  const exported = Object.keys(await import(pathToFileURL(join(ROOT, home, 'dist/index.js')).href)).join(', ');
  writeFileSync(join(folder, 'dist/index.js'), `export { ${exported} } from './bundle/index.cjs';\n`);
  finish(folder, manifest);
  return folder;
}
