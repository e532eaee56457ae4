/**
 * Marks the imports of the command's bundle that may be loaded at their first use. Most of what a command imports serves its other
 * branches, such as the ensemble's client in a command that talks to a platform. A marked import goes through `require.onUse`, which
 * `apps/cli/src/start/chunk-loader.ts` offers to short commands. Servers and worker threads lack it, and load the import at once.
 */

/** Loading one of these modules changes nothing for code that does not use its exports. That is not true of Nest's modules. */
const SELF_CONTAINED = [
  /\/(?:apps\/cli|libs\/\w+\/(?!nest\/)[\w-]+)\/dist\//,
  /\/node_modules\/(?:@commander-js|class-validator|commander|diff|eventsource-parser|smol-toml|validator|yaml)\//,
  /\/node_modules\/(?:ajv|ajv-formats|fast-deep-equal|fast-uri|json-schema-traverse)\//,
];

/** Matches the import of a module of Node.js that is slow to load. Each of these exports a plain object, which the loader can stand in for. */
const SLOW_BUILTIN =
  /(?<== )require\("node:(?:child_process|crypto|dns|http2|https|perf_hooks|readline|tls|tty|worker_threads)(?:\/promises)?"\)(?=;$)/gm;

/** Matches a static import of another chunk. A dynamic import never fills its line. */
const CHUNK = /(?<=^(?:const [\w$]+ = )?)require\("\.\/([^"]+)"\)(?=;$)/gm;

/** Matches the import of a CommonJS package, which the bundler has wrapped in a function. */
const WRAPPED_PACKAGE = /(?<=^var import_[\w$]+ = ).*\)(?=;$)/gm;

const onUse = (load) => `(require.onUse ?? ((load) => load()))(() => ${load})`;

/** A module whose id begins with a null character is a helper of the bundler. */
const isSelfContained = (chunk) =>
  chunk?.moduleIds.every((id) => id.startsWith('\0') || SELF_CONTAINED.some((pattern) => pattern.test(id))) === true;

export const deferImports = {
  name: 'defer-imports',
  renderChunk(code, chunk, _options, { chunks }) {
    if (!isSelfContained(chunk)) return null;
    return code
      .replaceAll(SLOW_BUILTIN, onUse)
      .replaceAll(WRAPPED_PACKAGE, onUse)
      .replaceAll(CHUNK, (load, file) => (isSelfContained(chunks[file]) ? onUse(load) : load));
  },
};
