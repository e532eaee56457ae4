/** Lists the users of a name in znodes, and decides whether two collide. */
import { type Client, ConnectionLossError, NodeExistsError, NoNodeError, SessionExpiredError } from '@corral/client';
import { JOBS_PATH } from '../jobs/job-record.js';

export const NAME_KINDS = ['service', 'job', 'election', 'failover', 'shards'] as const;

/** A name that is the same everywhere in one tree. */
export interface UsedName {
  readonly kind: (typeof NAME_KINDS)[number];
  readonly name: string;
}

/** The processes of one service in one environment that use a name. */
export interface NameUser {
  readonly service: string;
  /** The namespace of its configuration. It is the only sign of the environment that a process belongs to. */
  readonly namespace?: string | undefined;
  /** Whether it shares the name with other services on purpose. */
  readonly isShared: boolean;
}

/** `services`: different services use one name. `environments`: one service runs with the configuration of two namespaces. */
export type Collision = 'environments' | 'services';

export const COLLISION_REMEDIES: Readonly<Record<Collision, string>> = {
  services: "add { scope: 'service' } to the decorator, or { scope: 'cluster' } if the services share it on purpose",
  environments: 'connect each environment to a tree of its own; see docs/guide/environments.md',
};

/** The result is a query string such as `service=orders&namespace=shop`, which is a valid name of a znode. */
export function encodeUser({ isShared, namespace, service }: NameUser): string {
  const fields = { service, ...(namespace !== undefined && { namespace }), ...(isShared && { shared: 'true' }) };
  return new URLSearchParams(fields).toString();
}

/** Returns `undefined` for a text that names no service. Unknown fields are ignored, so that later releases can add some. */
export function decodeUser(text: string): NameUser | undefined {
  const fields = new URLSearchParams(text);
  const service = fields.get('service');
  if (service === null) return undefined;
  return { service, namespace: fields.get('namespace') ?? undefined, isShared: fields.has('shared') };
}

/** Returns what `own` should be warned of. A replica without a namespace matches any, because a deployment may be adding `config`. */
export function collisionOf(own: NameUser, other: NameUser): Collision | undefined {
  if (own.service !== other.service) return own.isShared ? undefined : 'services';
  const areBothKnown = own.namespace !== undefined && other.namespace !== undefined;
  return areBothKnown && own.namespace !== other.namespace ? 'environments' : undefined;
}

/**
 * Each name that is in use has a znode here, with one ephemeral child for each of its users. The folder is among the jobs because the
 * ACLs of every release let services write there. The name of a job cannot begin with an underscore.
 */
export const NAME_USERS_PATH = `${JOBS_PATH}/_users`;

/**
 * Lists `user` among the users of a name until the signal aborts, and yields all of its users after each change. The replicas of a service
 * share one znode, and another replica creates it again when its owner has gone. So the list stays short.
 */
export async function* useName(
  client: Client,
  { kind, name }: UsedName,
  user: NameUser,
  signal: AbortSignal | undefined,
): AsyncIterable<readonly NameUser[]> {
  const [path, child] = [`${NAME_USERS_PATH}/${kind}:${name}`, encodeUser(user)];
  let isOwner = false;
  try {
    for await (const list of client.watchChildren(path, { signal })) {
      if (list?.children.includes(child) === true) yield list.children.flatMap((each) => decodeUser(each) ?? []);
      else if (await createUser(client, `${path}/${child}`, signal)) isOwner = true;
    }
  } finally {
    // The client may outlive this use, as that of a platform does.
    if (isOwner) client.delete(`${path}/${child}`).catch(() => undefined);
  }
}

/** Resolves with `false` if another replica was faster. */
async function createUser(client: Client, path: string, signal: AbortSignal | undefined): Promise<boolean> {
  for (;;) {
    try {
      await client.create(path, undefined, { mode: 'ephemeral', createParents: true, signal });
      return true;
    } catch (error) {
      if (error instanceof NodeExistsError) return false;
      if (![ConnectionLossError, NoNodeError, SessionExpiredError].some((type) => error instanceof type)) throw error;
    }
  }
}
