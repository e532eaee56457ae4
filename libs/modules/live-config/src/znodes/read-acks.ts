import type { Znode } from '@corral/client';
import { nodeName } from '@corral/model';
import { type Ack, decodeAck } from '../records/ack.js';
import { type ConfigClient, withSignal } from './client-port.js';

/** Reads in one request. */
const READS_MAX = 256;

/** The znodes at these paths, without those that have been deleted since they were listed. */
export async function readEach(
  client: ConfigClient,
  paths: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Map<string, Znode>> {
  const znodes = new Map<string, Znode>();
  for (let i = 0; i < paths.length; i += READS_MAX) {
    const some = paths.slice(i, i + READS_MAX);
    const gets = some.map((path) => ({ type: 'get', path }) as const);
    const results = await client.multiRead(gets, withSignal(signal));
    results.forEach((result, j) => {
      if (result.type === 'get') znodes.set(some[j]!, result);
    });
  }
  return znodes;
}

/** The acknowledgements at these paths. A subscriber that has left since they were listed is absent. */
export async function readAcks(
  client: ConfigClient,
  paths: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Map<string, Ack>> {
  const znodes = await readEach(client, paths, signal);
  return new Map([...znodes].map(([path, { data }]) => [path, decodeAck(nodeName(path), data)]));
}
