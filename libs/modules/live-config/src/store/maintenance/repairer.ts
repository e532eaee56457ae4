import { type MultiOperation, ops } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { type ContentRef, reencodeContent } from '../../records/content.js';
import {
  type CurrentRelease,
  decodeCurrentRelease,
  encodeCurrentReleaseBackup,
} from '../../records/current-release.js';
import { releasePath, removedPath, rolloutsPath } from '../../records/paths.js';
import {
  decodeRecordZnode,
  encodeRecord,
  encodeRecordZnode,
  type ReleaseRecord,
  type ReleaseRef,
} from '../../records/record.js';
import { isOpen } from '../../records/release-watch.js';
import { IntegrityError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import { type ConfigClient, ensureScope, withSignal } from '../../znodes/client-port.js';
import { writeContents } from '../../znodes/content-writer.js';
import { currentReleaseWrites } from '../../znodes/current-release-recovery.js';
import type { CurrentZnode, ScopeReader } from '../../znodes/scope-reader.js';
import { isRace } from '../publishing/release-writer.js';
import { ScopeIndex } from './scope-index.js';

/**
 * Rebuilds znodes of a scope that were deleted or changed by hand: the current release from its backup or the records, and records and contents of
 * the releases that subscribers see from the current release or from what this process has read before.
 */
export class Repairer {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #logger: Logger;
  readonly #rollouts: ScopeIndex;
  readonly #removed: ScopeIndex;

  constructor(client: ConfigClient, reader: ScopeReader, logger: Logger) {
    this.#client = client;
    this.#reader = reader;
    this.#logger = logger;
    this.#rollouts = new ScopeIndex(client, rolloutsPath(reader.root));
    this.#removed = new ScopeIndex(client, removedPath(reader.root));
  }

  /** Gives the paths of the znodes that were rebuilt. What another process changes meanwhile is left to the next call. */
  async repair(scope: Scope, signal?: AbortSignal): Promise<string[]> {
    const from = await this.#reader.current(scope, signal);
    if (from.current.lastRelease === 0) {
      if (from.damage !== undefined) this.#tellLost(scope, from.damage);
      return [];
    }
    const repaired: string[] = [];
    try {
      await this.#repairPointer(scope, from, repaired, signal);
      const { stable, rollout, removal, inline, watch } = from.current;
      for (const ref of [stable, rollout?.candidate]) {
        if (ref !== undefined) await this.#repairRelease(scope, ref, inline, repaired, signal);
      }
      if (rollout !== undefined || isOpen(watch))
        await this.#write(await this.#rollouts.adding(scope, signal), repaired, signal);
      if (removal !== undefined) await this.#write(await this.#removed.adding(scope, signal), repaired, signal);
    } catch (error) {
      if (!isRace(error)) throw error;
    }
    if (repaired.length > 0) {
      const fields = { scope: describeScope(scope), znodes: repaired.join(' ') };
      this.#logger('warn', 'rebuilt damaged configuration znodes', fields);
    }
    return repaired;
  }

  async #repairPointer(
    scope: Scope,
    { current, version, damage }: CurrentZnode,
    repaired: string[],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const paths = this.#reader.paths(scope);
    await ensureScope(this.#client, paths, signal);
    if (damage !== undefined) {
      await this.#client.multi(currentReleaseWrites(paths, current, version), withSignal(signal));
      repaired.push(paths.current);
      return;
    }
    const backup = (await this.#client.getOrUndefined(paths.releases, withSignal(signal)))?.data ?? Buffer.alloc(0);
    const fresh = encodeCurrentReleaseBackup(current);
    let isCurrent = false;
    const isReadable = isIntact(() => {
      isCurrent = encodeCurrentReleaseBackup(decodeCurrentRelease(backup, paths.releases)).equals(fresh);
    });
    if (isCurrent) return;
    const write = ops.set(paths.releases, fresh, -1);
    await this.#client.multi([ops.check(paths.current, version ?? 0), write], withSignal(signal));
    // An older Corral writes the current release without its backup, which leaves it empty or behind: no damage to report.
    if (!isReadable && backup.length > 0) repaired.push(paths.releases);
  }

  async #repairRelease(
    scope: Scope,
    ref: ReleaseRef,
    inline: CurrentRelease['inline'],
    repaired: string[],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const path = releasePath(this.#reader.paths(scope), ref.release);
    let record: ReleaseRecord;
    try {
      record = await this.#reader.record(scope, ref, inline, signal);
    } catch (error) {
      if (!(error instanceof IntegrityError)) throw error;
      this.#tellLost(scope, error);
      return;
    }
    const there = await this.#client.getOrUndefined(path, withSignal(signal));
    if (there === undefined || !isIntact(() => decodeRecordZnode(there.data, ref.release, ref, path))) {
      const encoded = encodeRecord(record);
      const creation = encoded.ref.hash === ref.record.hash ? [ops.create(path, encodeRecordZnode(encoded))] : [];
      const deletion = there === undefined || creation.length === 0 ? [] : [ops.delete(path, there.stat.version)];
      await this.#write([...deletion, ...creation], repaired, signal);
    }
    for (const content of [...record.documents.map((entry) => entry.content), ...Object.values(record.schemas)]) {
      await this.#repairContent(scope, content, inline, repaired, signal);
    }
  }

  async #repairContent(
    scope: Scope,
    ref: ContentRef,
    inline: CurrentRelease['inline'],
    repaired: string[],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const paths = this.#reader.paths(scope);
    const path = `${paths.contents}/${ref.hash}`;
    const stat = await this.#client.exists(path, withSignal(signal));
    // Contents are written once, so any other version was written by hand.
    if (stat?.version === 0 && (ref.parts === 1 || stat.numChildren === ref.parts)) return;
    try {
      const encoded = await reencodeContent(ref, await this.#reader.content(scope, ref, inline, signal));
      if (encoded === undefined) return;
      await writeContents(this.#client, paths, [encoded], signal);
      repaired.push(path);
    } catch (error) {
      if (!(error instanceof IntegrityError)) throw error;
      this.#tellLost(scope, error);
    }
  }

  async #write(operations: readonly MultiOperation[], repaired: string[], signal?: AbortSignal): Promise<void> {
    if (operations.length === 0) return;
    await this.#client.multi(operations, withSignal(signal));
    repaired.push(operations.at(-1)!.path);
  }

  #tellLost(scope: Scope, { message }: IntegrityError): void {
    const fields = { scope: describeScope(scope), error: message };
    this.#logger('error', 'failed to rebuild configuration znode, publish or roll back to replace it', fields);
  }
}

function isIntact(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch (error) {
    if (error instanceof IntegrityError) return false;
    throw error;
  }
}
