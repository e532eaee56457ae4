/**
 * Lets a Jest worker compile each module once, instead of once for each spec. Every spec still evaluates its modules anew, in its own
 * context. Jest has no setting for this, so the two functions of `node:vm` that it compiles with are replaced.
 */

const { sep } = require('node:path');
const vm = require('node:vm');

const { compileFunction, SourceTextModule } = vm;
const compiledByFile = new Map();

/** A `vm.Script` belongs to no context, so all specs share its bytecode. */
function compile(source, parameters, filename) {
  const head = `(function (${parameters.join(', ')}) {`;
  const compiled = { importModule: undefined };
  compiled.script = new vm.Script(`${head}${source}\n})`, {
    filename,
    columnOffset: -head.length,
    // A worker runs one spec at a time, so an `import()` belongs to the spec that has loaded the file last.
    importModuleDynamically: (...args) => compiled.importModule(...args),
  });
  return compiled;
}

vm.compileFunction = (source, parameters, options) => {
  const { filename = '', importModuleDynamically, parsingContext } = options ?? {};
  const isShared = parsingContext && filename.includes(`${sep}node_modules${sep}`) && !source.startsWith('#!');
  if (!isShared) return compileFunction(source, parameters, options);
  if (!compiledByFile.has(filename)) compiledByFile.set(filename, compile(source, parameters, filename));
  const compiled = compiledByFile.get(filename);
  compiled.importModule = importModuleDynamically;
  return compiled.script.runInContext(parsingContext);
};

/** An ES module belongs to one context, so only V8's code cache for it can be shared. A file may change in watch mode. */
const cachesByFile = new Map();

// The class is absent if Jest runs without --experimental-vm-modules, and Jest then explains that itself.
if (SourceTextModule !== undefined) {
  vm.SourceTextModule = class extends SourceTextModule {
    constructor(source, options) {
      const cache = cachesByFile.get(options?.identifier);
      const cachedData = cache?.source === source ? cache.cachedData : undefined;
      super(source, { ...options, cachedData });
      // A module that V8 restores from its cache has lost the callback for `import()`.
      if (cachedData !== undefined || /\bimport\s*\(/.test(source)) return;
      cachesByFile.set(this.identifier, { source, cachedData: this.createCachedData() });
    }
  };
}
