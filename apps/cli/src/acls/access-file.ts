/** Reads the file that says who may do what at the ensemble itself. */
import { readFileSync } from 'node:fs';
import type { Identity } from '@corral/model';
import { ConfigurationError, type ConfigurationProblem, decodeText, errorCodeOf } from '@corral/primitives';
import { parse } from 'yaml';

/** Identities by what they may do. */
export interface AccessRoles {
  /** Platforms and operators. */
  readonly admins: readonly Identity[];
  /** May read the registry, locks, failover groups and shards. */
  readonly readers: readonly Identity[];
  /** Services with a session, by name. */
  readonly services: ReadonlyMap<string, readonly Identity[]>;
  /** What every one of them is. Without an identity that all of them have, that is a long list. */
  readonly allServices: readonly Identity[];
  /** Who may follow a configuration: a namespace, or `namespace/application`. */
  readonly config: ReadonlyMap<string, readonly Identity[]>;
  /** Trees of the users' own. */
  readonly paths: ReadonlyMap<string, readonly Identity[]>;
  /** The `registry.root` of the platforms. */
  readonly registryRoot: string;
  /** Their `config.root`. */
  readonly configRoot: string;
  /** Their `spring.root`. `false`: there is no mirror. Absent: `/config`, unless another program uses that. */
  readonly springRoot: string | false | undefined;
  /** Who uses which failover group. Absent: all services use all of them. */
  readonly failover: ReadonlyMap<string, readonly Identity[]> | undefined;
  /** The same for groups of shards. */
  readonly sharding: ReadonlyMap<string, readonly Identity[]> | undefined;
}

const KEYS = [
  ...['admins', 'readers', 'services', 'allServices', 'config', 'failover', 'sharding', 'paths'],
  ...['registryRoot', 'configRoot', 'springRoot'],
];
const NAME = /^[^/\s:*]+$/u;
const SCOPE = /^[\w.-]+(\/[\w.-]+)?$/u;
const PATH = /^(\/[^/\s*]+)+$/u;

/** Reads the file. @throws ConfigurationError that lists everything that is wrong */
export function readAccessFile(file: string): AccessRoles {
  const text = readText(file);
  try {
    return parseAccessRoles(file, parse(text) as unknown);
  } catch (cause) {
    if (cause instanceof ConfigurationError) throw cause;
    const [sentence = ''] = String((cause as Error).message).split('\n');
    throw new ConfigurationError(file, [{ key: '', sentence: `is not YAML: ${sentence}` }], { cause });
  }
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    const sentence = errorCodeOf(cause) === 'ENOENT' ? 'does not exist' : `cannot be read: ${String(cause)}`;
    throw new ConfigurationError(file, [{ key: '', sentence }], { cause });
  }
}

/** Checks the content of the file. @throws ConfigurationError that lists everything that is wrong */
export function parseAccessRoles(file: string, content: unknown): AccessRoles {
  const problems: ConfigurationProblem[] = [];
  const reject = (key: string, sentence: string): void => void problems.push({ key, sentence });
  const values = mapOf(content, '', reject);
  for (const key of values.keys()) {
    if (!KEYS.includes(key)) reject(key, `does not exist; allowed: ${KEYS.join(', ')}`);
  }
  const services = new Map<string, readonly Identity[]>();
  const identities = (key: string, value: unknown): Identity[] =>
    (Array.isArray(value) ? (value as unknown[]) : [value]).flatMap((each) => {
      const found = typeof each === 'string' ? (services.get(each) ?? identityOf(each)) : undefined;
      if (found === undefined) reject(key, `${JSON.stringify(each)}; allowed: scheme:id, or the name of a service`);
      return found ?? [];
    });
  const groups = (key: string, pattern: RegExp, allowed: string): [string, Identity[]][] =>
    [...mapOf(values.get(key), key, reject)].map(([name, value]) => {
      if (!pattern.test(name)) reject(key, `${JSON.stringify(name)}; allowed: ${allowed}`);
      return [name, identities(`${key}.${name}`, value)];
    });
  const owners = (key: string): AccessRoles['failover'] =>
    values.has(key) ? new Map(groups(key, NAME, 'the name of a group')) : undefined;
  const path = (key: string, otherwise: string): string => {
    const value = values.get(key) ?? otherwise;
    if (typeof value === 'string' && PATH.test(value)) return value;
    reject(key, `${JSON.stringify(value)}; allowed: the path of a znode, such as ${otherwise}`);
    return otherwise;
  };
  for (const [name, own] of groups('services', NAME, 'the name of a service')) services.set(name, own);
  const roles = {
    admins: identities('admins', values.get('admins') ?? []),
    readers: identities('readers', values.get('readers') ?? 'world:anyone'),
    services,
    allServices: identities('allServices', values.get('allServices') ?? [...services.keys()]),
    config: new Map(groups('config', SCOPE, 'a namespace, or namespace/application')),
    paths: new Map(groups('paths', PATH, 'the path of a znode, such as /orders')),
    registryRoot: path('registryRoot', '/services'),
    configRoot: path('configRoot', '/corral/config'),
    springRoot: values.has('springRoot')
      ? values.get('springRoot') !== false && path('springRoot', '/config')
      : undefined,
    failover: owners('failover'),
    sharding: owners('sharding'),
  };
  if (roles.admins.length === 0) reject('admins', 'are missing; allowed: at least the identity of the platforms');
  if (problems.length > 0) throw new ConfigurationError(file, problems);
  return roles;
}

type Reject = (key: string, sentence: string) => void;

function mapOf(value: unknown, key: string, reject: Reject): ReadonlyMap<string, unknown> {
  if (value === undefined || value === null) return new Map();
  if (typeof value === 'object' && !Array.isArray(value)) return new Map(Object.entries(value));
  reject(key, 'is not a group; allowed: "name: value" lines');
  return new Map();
}

function identityOf(text: string): Identity[] | undefined {
  const [, scheme, id] = /^(\w+):(.+)$/su.exec(text) ?? [];
  return scheme === undefined || id === undefined ? undefined : [{ scheme, id }];
}
