import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import ts from 'typescript';
import { inRoot, layerTable, readJson, readText } from './repository.js';

interface Manifest {
  readonly version: string;
  readonly private?: boolean;
  readonly engines: Readonly<Record<string, string>>;
  readonly files: readonly string[];
  readonly exports: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: unknown;
}

interface TsConfig {
  readonly extends: string;
  readonly references?: readonly { readonly path: string }[];
  readonly compilerOptions?: { readonly paths?: Readonly<Record<string, readonly string[]>> };
}

const readTsConfig = (file: string): TsConfig => ts.parseConfigFileTextToJson(file, readText(file)).config as TsConfig;
const { layers, entryPoints } = layerTable;
const packages = Object.entries(layers);
const root = readJson<Manifest>('package.json');

/** Sources are published for source maps; tests, fixtures and the compiler's notes are not. */
const FILES = ['dist', 'src', '!dist/testing', '!**/*.tsbuildinfo', '!**/*.spec.*', '!**/*.fake.*'];

/** The folders that a tsconfig refers to, from the root of the repository. */
const referencesOf = (file: string): string[] =>
  (readTsConfig(file).references ?? []).map(({ path }) => posix.join(posix.dirname(file), path)).sort();

describe('the table of packages', () => {
  it('lists every folder under libs and apps, and no other', () => {
    const parents = ['apps', ...layerTable.wings.map((wing) => `libs/${wing}`)];
    const folders = parents.flatMap((parent) => readdirSync(inRoot(parent)).map((name) => `${parent}/${name}`));
    expect(packages.map(([, { home }]) => home).sort()).toEqual(folders.sort());
  });

  it('is what tsc -b builds', () => {
    const testing = packages.filter(([, { testing }]) => testing).map(([, { home }]) => `${home}/testing`);
    const forBrowsers = packages
      .filter(([, { bundled }]) => bundled)
      .map(([, { home }]) => `${home}/tsconfig.web.json`);
    const expected = [
      ...packages.map(([, { home }]) => home),
      ...forBrowsers,
      ...testing,
      'config/tooling/tsconfig.specs.json',
      'test',
    ];
    expect(referencesOf('tsconfig.json')).toEqual(expected.sort());
  });

  it('is where the linter resolves Corral packages', () => {
    const paths = readTsConfig('config/tooling/tsconfig.lint.json').compilerOptions?.paths;
    const expected = Object.fromEntries(Object.entries(entryPoints).map(([name, file]) => [name, [`../../${file}`]]));
    expect(paths).toEqual(expected);
  });
});

describe.each(packages)('package %s', (name, layer) => {
  const manifest = readJson<Manifest>(`${layer.home}/package.json`);

  it('can be published unless its row says private', () => {
    expect(manifest).toMatchObject({
      name: `@corral/${name}`,
      version: root.version,
      license: 'Apache-2.0',
      type: 'module',
      main: './dist/index.js',
      types: './dist/index.d.ts',
      engines: root.engines,
    });
    expect(manifest.private === true).toBe(layer.private === true);
    expect(manifest.files).toEqual(expect.arrayContaining(FILES));
    const privateDependencies = layer.mayImport.filter((other) => layers[other]?.private);
    if (!layer.private) expect(privateDependencies).toEqual([]);
  });

  it('depends on what its row allows, and leaves the choice of NestJS to its users', () => {
    const { dependencies = {}, devDependencies = {}, peerDependencies = {} } = manifest;
    const own = [...layer.mayImport, ...(layer.typesOf ?? [])].map((other) => `@corral/${other}`);
    if (layer.bundled !== undefined) {
      // Its users get static files, and install nothing.
      expect(dependencies).toEqual({});
      expect(Object.keys(devDependencies)).toEqual(expect.arrayContaining([...own, ...layer.bundled]));
      return;
    }
    const peers = layer.floor === 'nest' ? layer.npm : (layer.optionalNpm ?? layer.peerNpm ?? []);
    const regular = [...own, ...layer.npm.filter((name) => !peers.includes(name))];
    expect(Object.keys(dependencies).sort()).toEqual([...regular].sort());
    expect(Object.keys(peerDependencies).sort()).toEqual([...peers].sort());
    expect(own.map((other) => dependencies[other])).toEqual(own.map(() => root.version));
  });

  it('is compiled against what its row allows, pure packages without Node', () => {
    expect(referencesOf(`${layer.home}/tsconfig.json`)).toEqual(
      layer.mayImport.map((other) => layers[other]?.home).sort(),
    );
    const isPure = readTsConfig(`${layer.home}/tsconfig.json`).extends.endsWith('tsconfig.pure.json');
    expect(isPure).toBe(layer.floor === 'pure');
  });

  it('has the entry points that the table says', () => {
    const expected = ['.', ...(layer.internal ? ['./internal'] : []), ...(layer.testing ? ['./testing'] : [])];
    expect(Object.keys(manifest.exports)).toEqual([...expected, ...(layer.entries ?? []).map((entry) => `./${entry}`)]);
    expect(existsSync(inRoot(`${layer.home}/src/index.ts`))).toBe(true);
    expect(existsSync(inRoot(`${layer.home}/src/internal.ts`))).toBe(layer.internal === true);
    expect(existsSync(inRoot(`${layer.home}/testing/index.ts`))).toBe(layer.testing === true);
  });

  it('has a README.md that links to the manual', () => {
    expect(readText(`${layer.home}/README.md`)).toContain('../../docs/');
  });
});

describe('the lock file', () => {
  const lowest = { major: 20, minor: 19 };

  /** Whether a range of `engines` lets the lowest Node in. It reads what packages write: `>=18`, `^20.9 || >=22`, `18 || 20`. */
  const letsLowestIn = (range: string): boolean =>
    range === '*' ||
    range.split('||').some((part) => {
      const [, sign, major, minor] = /^\s*(>=|\^)?\s*(\d+)(?:\.(\d+))?/.exec(part) ?? [];
      const isNewEnough = lowest.minor >= Number(minor ?? 0);
      return Number(major) === lowest.major ? isNewEnough : sign === '>=' && Number(major) < lowest.major;
    });

  it('names no package that refuses the lowest Node that Corral promises', () => {
    expect(readJson<{ engines: { node: string } }>('package.json').engines.node).toBe('>=20.19');
    const locked = readJson<{ packages: Record<string, { engines?: { node?: string } }> }>(
      'package-lock.json',
    ).packages;
    const refusing = Object.entries(locked).filter(([, { engines }]) => !letsLowestIn(engines?.node ?? '>=0'));
    expect(refusing.map(([name, { engines }]) => `${name}: ${engines?.node ?? ''}`)).toEqual([]);
  });
});

describe('the root package, which an install from git delivers', () => {
  const reachedFrom = (name: string): string[] => [name, ...layers[name]!.mayImport.flatMap(reachedFrom)];
  const libraries = [...new Set(['nest', 'agent', 'openfeature'].flatMap(reachedFrom))].sort();
  const manifestOf = (name: string): Manifest => readJson<Manifest>(`${layers[name]!.home}/package.json`);

  // npm links the libraries into the project without reading their manifests.
  it('links each library, and depends on what the libraries and the bundled command need', () => {
    const needed = libraries.flatMap((name) => Object.entries(manifestOf(name).dependencies ?? {}));
    expect(root.dependencies).toEqual({
      ...Object.fromEntries(needed.filter(([name]) => root.peerDependencies?.[name] === undefined)),
      ...Object.fromEntries(libraries.map((name) => [`@corral/${name}`, `file:${layers[name]!.home}`])),
      lmdb: manifestOf('storage').dependencies?.['lmdb'],
    });
    expect(root.peerDependencies).toEqual(manifestOf('nest').peerDependencies);
    expect(root.peerDependenciesMeta).toEqual(manifestOf('nest').peerDependenciesMeta);
  });

  it('packs each library', () => {
    const parts = ['package.json', 'dist/**', 'src/**'].map((part) => `libs/*/{${libraries.join()}}/${part}`);
    expect(root.files).toEqual(expect.arrayContaining(parts));
  });
});

it('libs/README.md says of each library whom it is for', () => {
  const text = readText('libs/README.md');
  const listed = [...text.matchAll(/\]\((\S+)\/README\.md\) \| (?:users|internal|frozen) \|/g)].map(
    ([, home]) => `libs/${home}`,
  );
  const libraries = packages.map(([, { home }]) => home).filter((home) => home.startsWith('libs/'));
  expect(listed.sort()).toEqual(libraries.sort());
});

it('the check of the system, with which `npm start` begins, finds its function in the build', () => {
  const { status, stderr } = spawnSync(process.execPath, [inRoot('config/release/check-system.js')], {
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
