import type { Scope } from '@corral/live-config';
import { type Ack, childrenOf, decodeAck, isApplicationNode, readEach } from '@corral/live-config/internal';
import { nodeName } from '@corral/model';
import type { HostingParts } from './end-record.js';

const APPLICATIONS_AT_ONCE = 100;

export interface FoundRecord {
  readonly scope: Scope;
  readonly path: string;
  readonly known: Ack;
}

/** Yields the records of hosted subscribers in the applications that `isWanted` selects. The ephemerals of other subscribers are left out. */
export async function* findRecords(
  parts: HostingParts,
  isWanted: (scope: Scope) => boolean,
): AsyncGenerator<FoundRecord> {
  const { client, reader } = parts;
  const scopes = (await listApplications(parts)).filter(isWanted);
  while (scopes.length > 0) {
    const some = scopes.splice(0, APPLICATIONS_AT_ONCE);
    const lists = await client.multiRead(some.map((scope) => ({ type: 'children', path: reader.paths(scope).acks })));
    const scopeOf = new Map<string, Scope>();
    some.forEach((scope, index) => {
      const list = lists[index];
      const { acks } = reader.paths(scope);
      for (const name of list?.type === 'children' ? list.children : []) scopeOf.set(`${acks}/${name}`, scope);
    });
    for (const [path, { data, stat }] of await readEach(client, [...scopeOf.keys()], undefined)) {
      if (stat.ephemeralOwner === 0n) yield { scope: scopeOf.get(path)!, path, known: decodeAck(nodeName(path), data) };
    }
  }
}

async function listApplications({ client, reader }: HostingParts): Promise<Scope[]> {
  const namespaces = (await childrenOf(client, reader.root)).filter(isApplicationNode);
  const inNamespace = async (namespace: string): Promise<Scope[]> =>
    (await childrenOf(client, `${reader.root}/${namespace}`))
      .filter(isApplicationNode)
      .map((application) => ({ namespace, application }));
  return (await Promise.all(namespaces.map(inNamespace))).flat();
}
