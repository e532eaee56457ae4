import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import {
  type Collision,
  collisionOf,
  decodeUser,
  NAME_KINDS,
  NAME_USERS_PATH,
  type NameUser,
  type UsedName,
} from '@corral/recipes/internal';

/** So many names are read at once, which keeps a large fleet below the client's limit of outstanding requests. */
const BATCH_SIZE = 100;

const NOUNS: Readonly<Record<UsedName['kind'], string>> = {
  service: 'service',
  job: 'job',
  election: 'election',
  failover: 'failover group',
  shards: 'shard group',
};

/** A name whose running users collide. */
export interface NameCollision extends UsedName {
  readonly collision: Collision;
  /** These are the services that take part, sorted. */
  readonly services: readonly string[];
  /** This sentence names the users and the effect, for people. */
  readonly text: string;
}

/** Reads the names that collide among the processes that run now. @throws NoAuthError */
export async function readNameCollisions(client: Client, signal: AbortSignal | undefined): Promise<NameCollision[]> {
  const childrenOf = (path: string): Promise<readonly string[]> =>
    client.children(path, { signal }).catch(noneIfMissing);
  const read = async (key: string): Promise<NameCollision[]> => {
    const kind = NAME_KINDS.find((each) => key.startsWith(`${each}:`));
    if (kind === undefined) return [];
    const users = (await childrenOf(`${NAME_USERS_PATH}/${key}`)).flatMap((each) => decodeUser(each) ?? []);
    return collisionsAmong({ kind, name: key.slice(kind.length + 1) }, users);
  };
  const keys = [...(await childrenOf(NAME_USERS_PATH))].sort();
  const found: NameCollision[] = [];
  while (keys.length > 0) found.push(...(await Promise.all(keys.splice(0, BATCH_SIZE).map(read))).flat());
  // A service that runs in two environments collides in each of its names, and one warning covers them all.
  const doubled = new Set(found.flatMap(({ kind, services }) => (kind === 'service' ? services : [])));
  return found.filter(
    ({ collision, kind, services }) =>
      kind === 'service' || collision === 'services' || !services.every((service) => doubled.has(service)),
  );
}

function collisionsAmong(used: UsedName, users: readonly NameUser[]): NameCollision[] {
  return (['services', 'environments'] as const).flatMap((collision) => {
    const involved = users.filter((one) =>
      users.some((other) => collisionOf(one, other) === collision || collisionOf(other, one) === collision),
    );
    if (involved.length === 0) return [];
    const services = distinct(involved.map(({ service }) => service));
    const namespaces = distinct(involved.flatMap(({ namespace }) => namespace ?? []));
    const effect =
      collision === 'services'
        ? `is used by the services ${inWords(services)}, so only one of them runs its method`
        : `runs with the configuration of the namespaces ${inWords(namespaces)}, so these environments share its work`;
    return [{ ...used, collision, services, text: `the ${NOUNS[used.kind]} ${used.name} ${effect}` }];
  });
}

const distinct = (names: readonly string[]): string[] => [...new Set(names)].sort();

const inWords = (names: readonly string[]): string => `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
