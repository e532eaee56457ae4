/**
 * Loads the chunks of the command's bundle, which are the `.cjs` files in one directory. Node's loader takes longer to find such a file
 * than most of them take to run, so chunks import each other here. They still go into Node's cache, so that each exists once.
 */
import { createRequire, Module } from 'node:module';
import { dirname, sep } from 'node:path';

const CHUNK_ID = /^\.\/[^/]+\.cjs$/;

export type ChunkFunction = (
  exports: unknown,
  require: NodeJS.Require,
  module: NodeJS.Module,
  file: string,
  directory: string,
) => void;

export class ChunkLoader {
  readonly #directory: string;
  readonly #compile: (file: string) => ChunkFunction;
  readonly #requireOfNode: NodeJS.Require;
  readonly #require: NodeJS.Require & { onUse?: (load: () => object) => object };
  /** Each of these functions loads an import that has not been used yet. */
  readonly #deferred = new Set<() => object>();

  /** `main` is the entry point of the bundle. */
  constructor(main: string, compile: (file: string) => ChunkFunction) {
    this.#directory = dirname(main);
    this.#compile = compile;
    this.#requireOfNode = createRequire(main);
    this.#require = Object.assign((id: string) => this.#import(id), this.#requireOfNode);
  }

  /** Also loads the chunks that Node's loader is asked for from now on. */
  install(): void {
    // Node has no other way to load modules from code that is compiled already.
    const { extensions } = this.#requireOfNode;
    const loadOther = extensions['.js'];
    extensions['.cjs'] = (module, file): void => {
      if (dirname(file) === this.#directory) this.#run(module, file);
      else loadOther(module, file);
    };
  }

  /** From now on, an import that the bundler has marked is loaded when one of its names is first read. */
  deferImports(): void {
    this.#require.onUse = (load): object => this.#defer(load);
  }

  /** Loads every import that is still deferred, and defers no further one. */
  loadDeferredImports(): void {
    delete this.#require.onUse;
    for (const resolve of this.#deferred) resolve();
  }

  /** Returns a stand-in for the exports. It inherits from a proxy only until its first use, so that later reads are as fast as any. */
  #defer(load: () => object): object {
    const resolve = (): object => {
      const exported = load();
      Object.setPrototypeOf(standIn, exported);
      this.#deferred.delete(resolve);
      return exported;
    };
    const standIn = Object.create(
      new Proxy({}, { get: (_target, name): unknown => Reflect.get(resolve(), name) }),
    ) as object;
    this.#deferred.add(resolve);
    return standIn;
  }

  #import(id: string): unknown {
    if (!CHUNK_ID.test(id)) return this.#requireOfNode(id);
    const file = `${this.#directory}${sep}${id.slice('./'.length)}`;
    return (this.#requireOfNode.cache[file] ?? this.#load(file)).exports;
  }

  #load(file: string): NodeJS.Module {
    const { cache } = this.#requireOfNode;
    const module = new Module(file);
    module.filename = file;
    // Chunks may import each other, so a chunk is in the cache while it runs.
    cache[file] = module;
    try {
      this.#run(module, file);
    } catch (error) {
      Reflect.deleteProperty(cache, file);
      throw error;
    }
    module.loaded = true;
    return module;
  }

  #run(module: NodeJS.Module, file: string): void {
    this.#compile(file).call(module.exports, module.exports, this.#require, module, file, this.#directory);
  }
}
