import { type AclRule, ACL_POLICY_PATH, AclPolicy } from '@corral/client/internal';
import { type Acl, type Identity, Perms } from '@corral/model';
import type { AccessRoles } from './access-file.js';

const { admin, all, create, read } = Perms;
/** Everything but changing the ACL. */
const USE = all & ~admin;

/** Trees that processes of any service share, each under a name of its own. */
const SHARED = ['/locks', '/elections', '/semaphores', '/failover', '/sharding'];
/** The same below /corral, where services can create nothing themselves. */
const SHARED_AND_KEPT = ['/corral/stops', '/corral/jobs', '/corral/registry/callers'];
/** The ids of leases are there. Anyone who knows one can end the lease. */
const PRIVATE = ['/corral/leases', '/corral/registry/leases'];

export const SPRING_ROOT_DEFAULT = '/config';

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
        paths: ['acks', 'endings', 'declarations'].map((records) => `${configRoot}/${namespace}/${name}/${records}`),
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
