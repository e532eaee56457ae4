/**
 * How subscribers have ended. A subscriber with a session writes its ending in advance, as `lost`, because it cannot write once
 * the session has expired. An ending therefore counts only while its incarnation has no record among the subscribers.
 */
import { ErrorCode, nodeName } from '@corral/model';
import type { Ack } from '../records/ack.js';
import { decodeEnding, encodeEnding, type Ending, type EndingData, endingNameOf } from '../records/ending.js';
import type { ScopePaths } from '../records/paths.js';
import { childrenOf, type ConfigClient, ensureZnode, hasCode, withSignal } from './client-port.js';
import { readAcks, readEach } from './read-acks.js';

/** How many endings an application keeps. */
export const ENDINGS_RETAINED = 100;

export interface Census {
  /** By the paths of their znodes. */
  readonly present: ReadonlyMap<string, Ack>;
  /** By the paths of their znodes, the one that was written last first. */
  readonly ended: ReadonlyMap<string, Ending>;
}

/**
 * The subscribers of one application. The order of the reads matters. An ending is final before its record goes, so endings are read
 * last. One that is written in advance is created after its record, so it counts only if it existed before the records were read.
 */
export async function takeCensus(client: ConfigClient, paths: ScopePaths, signal?: AbortSignal): Promise<Census> {
  const earlier = new Set(await childrenOf(client, paths.endings, signal));
  const records = (await childrenOf(client, paths.acks, signal)).map((name) => `${paths.acks}/${name}`);
  const present = await readAcks(client, records, signal);
  const live = new Set([...present.values()].map(endingNameOf));
  const names = await childrenOf(client, paths.endings, signal);
  const wanted = names.filter((name) => !live.has(name)).map((name) => `${paths.endings}/${name}`);
  const read = [...(await readEach(client, wanted, signal))].sort(([, a], [, b]) =>
    Number(b.stat.mzxid - a.stat.mzxid),
  );
  const ended = new Map<string, Ending>();
  for (const [path, { data }] of read) {
    const ending = decodeEnding(nodeName(paths.home), nodeName(path), data);
    if (ending !== undefined && (ending.endedAtMs !== undefined || earlier.has(nodeName(path))))
      ended.set(path, ending);
  }
  return { present, ended };
}

/** Creates an ending, or overwrites it. */
export async function writeEnding(
  client: ConfigClient,
  paths: ScopePaths,
  name: string,
  ending: EndingData,
  signal?: AbortSignal,
): Promise<void> {
  const [path, data, call] = [`${paths.endings}/${name}`, encodeEnding(ending), withSignal(signal)];
  try {
    await client.create(path, data, call);
  } catch (error) {
    if (hasCode(error, ErrorCode.nodeExists)) return void (await client.set(path, data, call));
    if (!hasCode(error, ErrorCode.noNode)) throw error;
    await ensureZnode(client, paths.endings, signal);
    await client.create(path, data, call);
  }
}

/** Does the same for an ending that probably exists. A refused create would cost a sync of the log, and a release waits for this write. */
export async function rewriteEnding(
  ...[client, paths, name, ending, signal]: Parameters<typeof writeEnding>
): Promise<void> {
  try {
    await client.set(`${paths.endings}/${name}`, encodeEnding(ending), withSignal(signal));
  } catch (error) {
    if (!hasCode(error, ErrorCode.noNode)) throw error;
    await writeEnding(client, paths, name, ending, signal);
  }
}

/** Deletes all but the newest endings of an application. */
export async function pruneEndings(client: ConfigClient, paths: ScopePaths, signal?: AbortSignal): Promise<void> {
  const stat = await client.exists(paths.endings, withSignal(signal));
  if (stat === undefined || stat.numChildren <= ENDINGS_RETAINED) return;
  const { ended } = await takeCensus(client, paths, signal);
  for (const path of [...ended.keys()].slice(ENDINGS_RETAINED)) {
    await client.delete(path, withSignal(signal)).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.noNode)) throw error;
    });
  }
}
