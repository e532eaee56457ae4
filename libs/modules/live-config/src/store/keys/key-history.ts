import { isDeepStrictEqual } from 'node:util';
import { type KeyLayer, layerOf } from '../../plan/key-layers.js';
import type { ReleaseRecord } from '../../records/record.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import { Pace, workOf } from '../../values/background/pace.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { LiveConfigError } from '../../values/errors.js';
import type { FlatKeys } from '../../values/keys/key-names.js';
import type { KeyChange } from '../../values/keys/types.js';
import { describeScope, documentId } from '../../values/names.js';
import { readDocuments } from '../../znodes/levels.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';

/** One call parses about a megabyte of earlier YAML for a document, so that a long history cannot make the table slow. */
const WORK_MAX = 128;
const CACHED_KEYS_MAX = 100_000;

type Changes = ReadonlyMap<string, KeyChange>;

/** Finds the release that last changed each key. Releases never change, so a later call reads only those that are new. */
export class KeyHistory {
  readonly #known = new BoundedCache<Changes>(CACHED_KEYS_MAX);

  constructor(
    private readonly reader: ScopeReader,
    private readonly ring: KeyRing | undefined,
  ) {}

  async changesOf(layer: KeyLayer, current: ReleaseRecord, signal: AbortSignal | undefined): Promise<Changes> {
    const { document, scope } = layer;
    const id = documentId(document);
    const cacheKeyOf = (record: ReleaseRecord): string =>
      `${describeScope(scope)} ${record.release} ${record.id} ${id}`;
    const cached = this.#known.get(cacheKeyOf(current));
    if (cached !== undefined) return cached;
    const changes = new Map<string, KeyChange>();
    const open = new Map(layer.keys);
    const work = workOf(document.format, document.content);
    const pace = new Pace();
    let workLeft = WORK_MAX;
    for (let record: ReleaseRecord | undefined = current; record !== undefined && open.size > 0;) {
      const known = this.#known.get(cacheKeyOf(record));
      const parent: ReleaseRecord | undefined =
        known === undefined && workLeft > 0 ? await this.reader.intactRecord(scope, record.parent, signal) : undefined;
      if (parent === undefined || record.changes.some((each) => documentId(each) === id)) {
        workLeft -= work;
        await pace.before(work);
        const before = parent && (await this.#keysIn(parent, layer, signal));
        const { author, createdAtMs: atMs, release } = record;
        const change = {
          release,
          author,
          atMs,
          ...(before === undefined && record.parent > 0 && { mayBeOlder: true }),
        };
        for (const [name, value] of open) {
          if (isDeepStrictEqual(before?.get(name), value)) continue;
          changes.set(name, known?.get(name) ?? change);
          open.delete(name);
        }
      }
      record = record.parent === 0 ? undefined : parent;
    }
    this.#known.set(cacheKeyOf(current), changes, changes.size + 1);
    return changes;
  }

  /** Returns the keys that the same document had in another release, or nothing if they can no longer be read. */
  async #keysIn(
    record: ReleaseRecord,
    { document, scope }: KeyLayer,
    signal: AbortSignal | undefined,
  ): Promise<FlatKeys | undefined> {
    const documents = record.documents.filter((each) => documentId(each) === documentId(document));
    try {
      const [earlier] = await readDocuments(this.reader, scope, { ...record, documents }, { signal });
      return earlier === undefined ? new Map() : (await layerOf(earlier, scope, this.ring))?.keys;
    } catch (error) {
      if (error instanceof LiveConfigError) return undefined;
      throw error;
    }
  }
}
