/** Packs the tarballs that are published to npm. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { bundleCommand } from './bundle.js';
import { sourceCommit } from './commit.js';
import { buildLibraries, WITH_TEST_KIT } from './libraries.js';
import { clientPackages, publishOrder, readJson, ROOT } from './packages.js';
import { removeUnusedDeclarations, withoutIndentation } from './slim.js';
import layersModule from '../tooling/layers.cjs';

const { layers } = layersModule;
const MAP_REFERENCE = /^\/\/# sourceMappingURL=.*$/m;
/** Nothing imports these modules, because `dist/test-kit.js` is a bundle of them. */
const TEST_KIT_MODULE = /^dist.test-kit[/\\].*\.js$/;

/**
 * Packs every published package into the folder `into` and returns the paths of the tarballs in the order of publishing.
 * The repository must be built. A tarball has the licence, and no fixtures.
 */
export function packAll(into) {
  return pack(publishOrder(), into, (name, staging) => (name === 'cli' ? stageCommand : stage)(name, staging));
}

/** Packs like `packAll`, but with the siblings as dependencies, because a registry can deliver them and `npm update` moves no exact peer. */
export function packForRegistry(into, version) {
  return pack(publishOrder(), into, async (name, staging) => {
    const folder = await (name === 'cli' ? stageCommand : stage)(name, staging);
    const manifest = { ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')), version };
    for (const sibling of Object.keys(manifest.peerDependencies ?? {}).filter((peer) => peer.startsWith('@corral/'))) {
      delete manifest.peerDependencies[sibling];
      manifest.dependencies = { ...manifest.dependencies, [sibling]: version };
    }
    finish(folder, manifest);
    return folder;
  });
}

/** Packs `@corral/nest` and what it imports, each as a tarball of its own. */
export function packClient(into) {
  return pack(clientPackages(), into, stageWithoutSources);
}

/** Stages a library without the sources and source maps that make up half of its size. */
export function stageWithoutSources(name, staging) {
  const folder = stage(name, staging);
  rmSync(join(folder, 'src'), { recursive: true });
  // The notes of the inner libraries are for contributors, and link to the sources.
  if (!['nest', 'sdk'].includes(name)) rmSync(join(folder, 'README.md'), { force: true });
  removeUnusedDeclarations(folder);
  for (const path of readdirSync(folder, { recursive: true })) {
    const file = join(folder, path);
    if (file.endsWith('.map') || TEST_KIT_MODULE.test(path)) rmSync(file);
    // Bundlers warn of a reference to a missing map.
    else if (file.endsWith('.ts'))
      writeFileSync(file, withoutIndentation(readFileSync(file, 'utf8').replace(MAP_REFERENCE, '')));
    // Editors show the comments of the declarations, so the code needs no second copy of them.
    else if (file.endsWith('.js')) writeFileSync(file, withoutIndentation(withoutComments(readFileSync(file, 'utf8'))));
  }
  return folder;
}

function withoutComments(code) {
  const compilerOptions = { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ESNext, removeComments: true };
  return ts.transpileModule(code, { compilerOptions, fileName: 'module.js' }).outputText;
}

function pack(names, into, stageOne) {
  return packFolders(into, async (staging) => {
    const folders = [];
    for (const name of names) folders.push(await stageOne(name, staging));
    return folders;
  });
}

/** Packs the folders that `stageAll` makes in a temporary one, and returns the paths of their tarballs in the same order. */
export async function packFolders(into, stageAll) {
  await buildLibraries();
  const staging = mkdtempSync(join(tmpdir(), 'corral-pack-'));
  try {
    const folders = await stageAll(staging);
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
  // The fixtures of most packages serve only this repository.
  if (!WITH_TEST_KIT.includes(name)) delete manifest.exports['./testing'];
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
 * Turns dependencies on other Corral packages into peers. pnpm resolves a dependency in the registry, even if a tarball of that name is
 * installed beside it, but it takes a peer from the project. Peers also keep a project from having two copies of a class.
 */
function makeSiblingsPeers(manifest) {
  for (const [name, version] of Object.entries(manifest.dependencies ?? {})) {
    if (!name.startsWith('@corral/')) continue;
    delete manifest.dependencies[name];
    manifest.peerDependencies = { ...manifest.peerDependencies, [name]: version };
  }
}

/** Writes the manifest and the licence of a staged package. */
export function finish(folder, manifest) {
  manifest.gitHead = sourceCommit();
  cpSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** Stages the command as a bundle, so that it needs one package instead of two hundred. */
async function stageCommand(name, staging) {
  const { home } = layers[name];
  const manifest = readJson(`${home}/package.json`);
  const { peerDependencies, peerDependenciesMeta } = readJson('apps/coordinator/package.json');
  const { lmdb } = readJson('libs/core/storage/package.json').dependencies;
  Object.assign(manifest, { dependencies: { lmdb }, peerDependencies, peerDependenciesMeta });
  manifest.files = ['bin', 'dist'];
  delete manifest.exports['./internal'];
  const folder = join(staging, name);
  const types = ['index', 'run', 'command'].map((file) => `dist/${file}.d.ts`);
  for (const part of ['README.md', 'bin', ...types]) {
    cpSync(join(ROOT, home, part), join(folder, part), { recursive: true });
  }
  await bundleCommand(join(folder, 'dist/bundle'));
  const exported = Object.keys(await import(pathToFileURL(join(ROOT, home, 'dist/index.js')).href)).join(', ');
  writeFileSync(join(folder, 'dist/index.js'), `export { ${exported} } from './bundle/index.cjs';\n`);
  finish(folder, manifest);
  return folder;
}
