import { type Client, NoAuthError, NodeExistsError } from '@corral/client';
import { ACL_POLICY_PATH, AclPolicy, type AclRule, decodeAclPolicy, encodeAclPolicy } from '@corral/client/internal';
import { springWritersPath } from '@corral/live-config/internal';
import { type Acl, type Identity, OPEN_ACL, Perms } from '@corral/model';
import { isDeepStrictEqual } from 'node:util';
import type { AccessRoles } from './access-file.js';
import { type AclChanges, walkAcls } from './walk-acls.js';

/** Programs that have not heard of the policy yet create open znodes for a moment; a further walk closes them. */
const WALKS_MAX = 5;

/** The credentials would be locked out by the change. */
export class NotAdminError extends Error {
  override readonly name = 'NotAdminError';
}

/** What would change if the roles were in force. */
export async function planClosing(client: Client, roles: AccessRoles): Promise<AclChanges> {
  return walkAcls(client, await policyFor(client, roles), false);
}

/** Returns the roots that the roles leave open to everyone. Corral does not close those, because they may belong to another program. */
export async function openRootsOf(client: Client, roles: AccessRoles): Promise<string[]> {
  const listed = new Set(policyOfRoles(roles).rules.flatMap(({ paths }) => paths.map((path) => path.split('/')[1])));
  const open: string[] = [];
  for (const name of (await client.children('/')).filter((each) => !listed.has(each)).sort()) {
    // A root that this client may not see, or that has just been deleted, is not open.
    const { acl } = await client.getAcl(`/${name}`).catch(() => ({ acl: [] }));
    if (acl.some(isWorld)) open.push(`/${name}`);
  }
  return open;
}

/**
 * Puts the roles in force: first for znodes that clients create from now on, then for those that exist. Changes nothing that is as it should be, so it can be
 * repeated after an interruption. @throws NotAdminError before anything is changed, unless the client is one of the admins
 */
export async function closeTree(client: Client, roles: AccessRoles): Promise<AclChanges> {
  await checkIsAdmin(client, roles);
  const policy = await policyFor(client, roles);
  await writePolicy(client, policy);
  return enforce(client, policy);
}

/**
 * Closes a tree whose root has never had an ACL set, and returns whether it was such a tree. Several members do this at once, and an operator
 * may apply other roles meanwhile, so a policy that exists is never replaced, and the last walk is one with the policy that is in force.
 */
export async function closeNewTree(client: Client, roles: AccessRoles): Promise<boolean> {
  await client.sync();
  if ((await client.exists('/'))?.aversion !== 0) return false;
  await checkIsAdmin(client, roles);
  await createPolicy(client, await policyFor(client, roles));
  for (let walked: AclPolicy | undefined; ;) {
    const policy = await policyInForce(client);
    if (policy === undefined || isDeepStrictEqual(policy.rules, walked?.rules)) return true;
    await enforce(client, (walked = policy));
  }
}

async function enforce(client: Client, policy: AclPolicy): Promise<AclChanges> {
  for (const path of policy.keptPaths) await client.ensurePath(path, { mode: 'persistent', parents: 'persistent' });
  return walkUntilDone(client, policy);
}

/** What would change if the tree were opened again; `undefined` if no roles are in force. */
export async function planOpening(client: Client): Promise<AclChanges | undefined> {
  const policy = await policyInForce(client);
  return policy && walkAcls(client, opened(policy), false);
}

/** Gives all clients every permission on what `closeTree` has closed. Can be repeated after an interruption. */
export async function openTree(client: Client): Promise<AclChanges | undefined> {
  const inForce = await policyInForce(client);
  if (inForce === undefined) return undefined;
  const policy = opened(inForce);
  await writePolicy(client, policy);
  const result = await walkUntilDone(client, policy);
  await client.delete(ACL_POLICY_PATH);
  return result;
}

/** Kafka and others also use `/config`. What is there is theirs if no mirror has ever run. */
async function policyFor(client: Client, roles: AccessRoles): Promise<AclPolicy> {
  const isForeign = async (): Promise<boolean> =>
    ((await client.exists(SPRING_ROOT_DEFAULT))?.numChildren ?? 0) > 0 &&
    (await client.exists(springWritersPath(roles.configRoot))) === undefined;
  const denied = (error: unknown): false => {
    if (error instanceof NoAuthError) return false;
    throw error;
  };
  const hasNoMirror = roles.springRoot === undefined && (await isForeign().catch(denied));
  return policyOfRoles(hasNoMirror ? { ...roles, springRoot: false } : roles);
}

async function policyInForce(client: Client): Promise<AclPolicy | undefined> {
  const znode = await client.getOrUndefined(ACL_POLICY_PATH);
  return znode && decodeAclPolicy(znode.data);
}

const opened = ({ rules }: AclPolicy): AclPolicy => new AclPolicy(rules.map((rule) => ({ ...rule, acl: OPEN_ACL })));

/** Whether the client can read what only admins can. No server before 3.7 says who the client is. */
async function checkIsAdmin(client: Client, { admins }: AccessRoles): Promise<void> {
  const acl = admins.map((admin) => ({ ...admin, perms: Perms.all }));
  try {
    const probe = await client.create('/corral-acl-probe-', null, {
      mode: 'ephemeral-sequential',
      createParents: true,
      acl,
    });
    await client.get(probe).finally(() => client.delete(probe));
  } catch (cause) {
    if (!(cause instanceof NoAuthError)) throw cause;
    throw new NotAdminError('the credentials are not among the admins, who alone can change ACLs afterwards', {
      cause,
    });
  }
}

async function writePolicy(client: Client, policy: AclPolicy): Promise<void> {
  if (await createPolicy(client, policy)) return;
  await client.setAcl(ACL_POLICY_PATH, policy.aclOf(ACL_POLICY_PATH) ?? OPEN_ACL);
  await client.set(ACL_POLICY_PATH, encodeAclPolicy(policy));
}

/** Returns false if there is a policy already. */
async function createPolicy(client: Client, policy: AclPolicy): Promise<boolean> {
  await client.ensurePath('/corral', { mode: 'persistent', acl: policy.aclOf('/corral') });
  try {
    await client.create(ACL_POLICY_PATH, encodeAclPolicy(policy), { acl: policy.aclOf(ACL_POLICY_PATH) });
    return true;
  } catch (error) {
    if (error instanceof NodeExistsError) return false;
    throw error;
  }
}

/** The changes of all walks together. */
async function walkUntilDone(client: Client, policy: AclPolicy): Promise<AclChanges> {
  const changes: AclChanges['changes'][number][] = [];
  for (let walks = 1; ; walks += 1) {
    const found = await walkAcls(client, policy, true);
    changes.push(...found.changes);
    if (found.changes.length === 0 || walks === WALKS_MAX) return { changes, denied: found.denied };
  }
}

const { admin, all, create, read } = Perms;
/** Everything but changing the ACL. */
const USE = all & ~admin;

/** Trees that processes of any service share, each under a name of its own. */
const SHARED = ['/locks', '/elections', '/semaphores', '/failover', '/sharding'];
/** The same below /corral, where services can create nothing themselves. */
const SHARED_AND_KEPT = ['/corral/stops', '/corral/jobs', '/corral/registry/callers'];
/** The ids of leases are there. Anyone who knows one can end the lease. */
const PRIVATE = ['/corral/leases', '/corral/registry/leases'];

const SPRING_ROOT_DEFAULT = '/config';

const isWorld = ({ scheme }: Identity): boolean => scheme === 'world';

/** The ACLs that give everyone their role, for every znode that Corral writes. */
export function policyOfRoles(roles: AccessRoles): AclPolicy {
  const { admins, allServices, config, configRoot, paths, readers, registryRoot, services } = roles;
  const { failover = [], sharding = [], springRoot = SPRING_ROOT_DEFAULT } = roles;
  const owners = [...failover, ...sharding].map(([, own]) => own);
  const grant = (...grants: readonly Grant[]): readonly Acl[] => merge([[all, admins], ...grants]);
  const followers = [...config.values()].flat();
  const known = [allServices, readers, followers, ...services.values(), ...paths.values(), ...owners].flat();
  const namedReaders = readers.filter((each) => !isWorld(each));
  const shared = grant([USE, allServices], [read, readers]);
  const rules: AclRule[] = [
    { paths: ['/'], acl: grant([create | read, allServices], [read, [{ scheme: 'world', id: 'anyone' }]]) },
    // Nothing is known about another root, which may hold the passwords of an environment.
    { paths: ['/*'], acl: grant([USE, allServices], [read, namedReaders]) },
    { paths: SHARED, acl: shared },
    { paths: SHARED_AND_KEPT, acl: shared, isKept: true },
    { paths: ['/corral', registryRoot], acl: grant([read, [...allServices, ...readers]]), isKept: true },
    { paths: ['/zookeeper'], acl: grant([read, readers]) },
    // A quota can stop all writes below a path, and its figures tell what is there.
    { paths: ['/zookeeper/quota'], acl: grant() },
    { paths: PRIVATE, acl: grant() },
    // Who can write an event there gets it signed.
    { paths: ['/corral/webhooks'], acl: grant() },
    // The mesh's CA, encrypted.
    { paths: ['/corral/identity'], acl: grant() },
    // The hashes of tokens, and the record of a cluster with its encrypted CA.
    { paths: ['/corral/tokens', '/corral/cluster'], acl: grant() },
    // It has the hashes of passwords.
    { paths: [ACL_POLICY_PATH], acl: grant([read, known.filter((each) => !isWorld(each))]) },
    // It names who changed what.
    { paths: ['/corral/journal'], acl: grant([read, namedReaders]) },
    ...[...services].map(([name, own]) => ({
      paths: [
        `${registryRoot}/${name}`,
        ...['departures', 'availability'].map((kind) => `/corral/registry/${kind}/${name}`),
      ],
      acl: grant([USE, own], [read, readers]),
      isKept: true,
    })),
    { paths: [configRoot], acl: grant(), isKept: true },
    ...(springRoot === false ? [] : [{ paths: [springRoot], acl: grant([read, followers]), isKept: true }]),
    ...groupRules('/failover', roles.failover, roles, grant),
    ...groupRules('/sharding', roles.sharding, roles, grant),
    ...configRules(roles, grant),
    ...[...paths].map(([path, users]) => ({ paths: [path], acl: grant([USE, users], [read, readers]), isKept: true })),
  ];
  return new AclPolicy(rules);
}

type Grant = readonly [perms: number, identities: readonly Identity[]];

/** Each group is kept, because a service that could create its own could also take the name of another. */
function groupRules(
  root: string,
  groups: AccessRoles['failover'],
  { allServices, readers }: AccessRoles,
  grant: (...grants: readonly Grant[]) => readonly Acl[],
): AclRule[] {
  if (groups === undefined) return [];
  const reading: Grant = [read, [...allServices, ...readers]];
  return [
    { paths: [root], acl: grant(reading), isKept: true },
    ...[...groups].map(([name, own]) => ({
      paths: [`${root}/${name}`],
      acl: grant([USE, own], reading),
      isKept: true,
    })),
  ];
}

/** Who follows an application reads it and the defaults of its namespace, and acknowledges releases. */
function configRules(
  { config, configRoot }: AccessRoles,
  grant: (...grants: readonly Grant[]) => readonly Acl[],
): AclRule[] {
  const namespaces = new Set([...config.keys()].map((scope) => scope.split('/')[0] ?? scope));
  return [...namespaces].flatMap((namespace) => {
    const ofAll = config.get(namespace) ?? [];
    const applications = [...config].filter(([scope]) => scope.startsWith(`${namespace}/`));
    const followers = [...ofAll, ...applications.flatMap(([, own]) => own)];
    const rulesOf = (name: string, allowed: readonly Identity[]): AclRule[] => [
      { paths: [`${configRoot}/${namespace}/${name}`], acl: grant([read, allowed]) },
      {
        paths: ['acks', 'endings', 'declarations', 'flag-use'].map(
          (records) => `${configRoot}/${namespace}/${name}/${records}`,
        ),
        acl: grant([read, allowed], [USE, allowed.filter((each) => !isWorld(each))]),
      },
    ];
    return [
      { paths: [`${configRoot}/${namespace}`], acl: grant([read, followers]) },
      ...rulesOf('*', ofAll),
      ...rulesOf('_defaults', followers),
      ...applications.flatMap(([scope, own]) => rulesOf(scope.slice(namespace.length + 1), [...ofAll, ...own])),
    ];
  });
}

/** One entry for each identity, without those that add nothing to what the whole world may do. */
function merge(grants: readonly Grant[]): readonly Acl[] {
  const entries = new Map<string, Acl>();
  for (const [perms, identities] of grants) {
    for (const { id, scheme } of identities) {
      const key = `${scheme}:${id}`;
      entries.set(key, { scheme, id, perms: perms | (entries.get(key)?.perms ?? 0) });
    }
  }
  const worldPerms = entries.get('world:anyone')?.perms ?? 0;
  return [...entries.values()].filter((entry) => isWorld(entry) || (entry.perms & ~worldPerms) !== 0);
}
