/** Bundles the `corral` command and its dependencies into a few files, which halves the time that a server takes to start. */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { sourceCommit } from './commit.js';
import { deferImports } from './defer-imports.js';
import { noticesOf } from './notices.js';
import { ROOT } from './packages.js';

/**
 * These packages are not bundled, because their native code is chosen when they are installed. Kerberos needs koffi, which users install.
 */
export const NATIVE_PACKAGES = ['lmdb', 'koffi'];

/** Some code hides from a bundler which package it loads. Each pair has such code and its replacement, which the bundler can follow. */
const HIDDEN_IMPORTS = [
  [/^const require = createRequire\(import\.meta\.url\);$/gm, ''],
  ['createRequire(import.meta.url)(protoLoader)', "require('@grpc/proto-loader')"],
  [/createRequire\(import\.meta\.url\)(?=\('[^']+'\))/g, 'require'],
];

/** The modules of these packages have no side effects, so a command loads only those that it uses, not all that an entry point exports. */
const WITHOUT_SIDE_EFFECTS =
  /\/libs\/\w+\/(?:api|consul|failover|importers|live-config|presence|recipes|registry|sdk|serving|xds)\/dist\//;

/** Nearly every command reads these modules. Left to itself, the bundler puts them into large chunks, which a command would then load. */
const BASICS = /\/(?:primitives|timing)\/dist\/|\/live-config\/dist\/values\/documents\.js$/;

/** Matches a module's reference to a file by a path relative to the module. */
const FILE_BESIDE = /new URL\('(\.[^']+)', import\.meta\.url\)/g;

/** The page for the OpenAPI document looks for its files in this package. */
const SWAGGER_UI = 'swagger-ui-dist';
const SWAGGER_UI_FILES = [
  'swagger-ui.css',
  'swagger-ui-bundle.js',
  'swagger-ui-standalone-preset.js',
  'favicon-16x16.png',
  'favicon-32x32.png',
];

const showHiddenImports = {
  name: 'show-hidden-imports',
  transform(code) {
    if (!code.includes('createRequire(')) return null;
    return { code: HIDDEN_IMPORTS.reduce((text, [hidden, shown]) => text.replaceAll(hidden, shown), code) };
  },
};

/**
 * The X.509 library needs reflect-metadata but does not import it. This plugin adds the import, because chunks may load in another order
 * than our imports have.
 */
const reflectMetadataFirst = {
  name: 'reflect-metadata-first',
  transform(code, id) {
    return id.endsWith('/@peculiar/x509/build/index.js') ? { code: `import 'reflect-metadata';\n${code}` } : null;
  },
};

/**
 * Nest requires the validators' CommonJS build on demand. That build would bring every validator into `corral run`: 600 kB, mostly for
 * phone numbers.
 */
const onlyUsedValidators = {
  name: 'only-used-validators',
  resolveId(source, importer) {
    if (source !== 'class-validator' || importer.includes('/node_modules/')) return null;
    return this.resolve('class-validator/esm2015/index.js', importer);
  },
};

/** Nest's logger lists `Headers` and `FormData` when it is loaded, which makes Node.js load all of `fetch`. The list is made on use instead. */
const fetchOnlyOnUse = {
  name: 'fetch-only-on-use',
  transform(code, id) {
    if (!id.endsWith('/@nestjs/common/services/utils/redact.util.js')) return null;
    return { code: code.replaceAll(/\bENTRY_LIST_TYPES\b(?! =)/g, '$&()').replace('ENTRY_LIST_TYPES =', '$& () =>') };
  },
};

/** Includes the files that our modules refer to by a relative path. Programs become entry points, and other files are copied. */
function filesBeside(copied) {
  return {
    name: 'files-beside',
    transform(code, id) {
      if (id.endsWith(`/${SWAGGER_UI}/absolute-path.js`)) {
        for (const name of SWAGGER_UI_FILES) copied.set(join(dirname(id), name), join(SWAGGER_UI, name));
        return { code: `module.exports = () => require('node:path').join(__dirname, 'files/${SWAGGER_UI}');` };
      }
      if (id.includes('/node_modules/') || code.search(FILE_BESIDE) === -1) return null;
      return {
        code: code.replaceAll(FILE_BESIDE, (_url, path) => {
          const file = resolve(dirname(id), path);
          if (!file.endsWith('.js')) {
            copied.set(file, relative(ROOT, file));
            const slash = path.endsWith('/') ? '/' : '';
            return `new URL('./files/${relative(ROOT, file)}${slash}', import.meta.url)`;
          }
          const fileName = `${basename(file, '.js')}.cjs`;
          this.emitFile({ type: 'chunk', id: file, fileName });
          return `new URL('./${fileName}', import.meta.url)`;
        }),
      };
    },
  };
}

/** Escapes the characters outside ASCII, because they would make V8 keep the whole file with two bytes for each character. */
const toAscii = (code) =>
  code.replaceAll(/[^\0-\x7f]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Bundles the built command into an empty directory. `programs` lists further programs to bundle, by their names. */
export async function bundleCommand(into, programs = {}) {
  const copied = new Map();
  const build = await rolldown({
    input: { corral: join(ROOT, 'apps/cli/dist/main.js'), index: join(ROOT, 'apps/cli/dist/index.js'), ...programs },
    platform: 'node',
    // The command never starts the SDK's local mode, whose test kit is built after this bundle. Only the manual's examples use Express.
    external: [...NATIVE_PACKAGES, '@corral/sdk/testing', '@nestjs/platform-express'],
    treeshake: { moduleSideEffects: [{ test: WITHOUT_SIDE_EFFECTS, sideEffects: false }] },
    plugins: [
      showHiddenImports,
      reflectMetadataFirst,
      onlyUsedValidators,
      fetchOnlyOnUse,
      filesBeside(copied),
      deferImports,
    ],
    // Nest imports optional packages that few of its users install, so unresolved imports are expected.
    onLog: (level, log, handle) => {
      if (!['UNRESOLVED_IMPORT', 'INEFFECTIVE_DYNAMIC_IMPORT'].includes(log.code)) handle(level, log);
    },
  });
  const { output } = await build.generate({
    // The bundle is CommonJS, because Node 20 does not cache the compiled code of ES modules.
    format: 'cjs',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    codeSplitting: { groups: [{ name: 'basics', test: BASICS }] },
    dynamicImportInCjs: false,
    comments: false,
    minify: { mangle: false, compress: false, codegen: { removeWhitespace: true } },
  });
  await build.close();
  mkdirSync(into, { recursive: true });
  for (const { fileName, code } of output) writeFileSync(join(into, fileName), toAscii(code));
  for (const [file, place] of copied) copy(file, join(into, 'files', place));
  writeFileSync(join(into, 'THIRD-PARTY-NOTICES'), noticesOf(output.flatMap(({ moduleIds }) => moduleIds)));
}

/**
 * Copies a file into the bundle. A manifest keeps only the version and the commit, which the programs read, because npm would take a whole
 * one for a package.
 */
function copy(file, place) {
  if (basename(file) !== 'package.json') return cpSync(file, place, { recursive: true });
  mkdirSync(dirname(place), { recursive: true });
  const { version } = JSON.parse(readFileSync(file, 'utf8'));
  return writeFileSync(place, JSON.stringify({ version, gitHead: sourceCommit() }));
}
