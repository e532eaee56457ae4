/** Reads what a token file says about OpenID providers: the further `issuers`, and the `groups` of the one in the settings. */
import { isLoopback } from '@corral/primitives';
import type { Grant } from '@corral/serving';
import { dirname, resolve } from 'node:path';
import { isMap } from 'yaml';
import { readGrant, readList, type Refuse } from './token-file.js';

/** Grants by the name of a group or of a subject. */
export type GrantsByName = ReadonlyMap<string, readonly Grant[]>;

/** A provider whose tokens are accepted. Its groups and subjects mean nothing for another provider. */
export interface Issuer {
  /** As the provider writes it into its tokens. */
  readonly issuer: string;
  readonly audience: string;
  /** The claim with the groups of the caller, or a dotted path to it. */
  readonly groupsClaim: string;
  /** A JSON Web Key Set. Without it, the keys are found by OpenID discovery. */
  readonly keysFile?: string | undefined;
  /** A directory with the `token` and `ca.crt` of a service account. With it, the keys come from Kubernetes' API server. */
  readonly kubernetesCredentials?: string | undefined;
  readonly groups: GrantsByName;
  readonly subjects?: GrantsByName | undefined;
}

const KEYS = 'issuer, audience, groupsClaim, keysFile, kubernetesCredentials, groups, subjects';

/** @throws TokenFileError */
export function parseGroups(file: string, text: string): GrantsByName {
  return new Map(
    readList(file, text, 'groups').map(({ item, refuse }) =>
      readNamed(isMap(item) ? item.toJSON() : item, 'group', refuse),
    ),
  );
}

/** @throws TokenFileError */
export function parseIssuers(file: string, text: string): Issuer[] {
  const seen = new Set<string>();
  return readList(file, text, 'issuers').map(({ item, refuse }) => {
    const fields = isMap(item) ? (item.toJSON() as Record<string, unknown>) : {};
    refuseToken(fields, 'issuers', refuse);
    const {
      issuer,
      audience,
      groupsClaim = 'groups',
      keysFile,
      kubernetesCredentials,
      groups = [],
      subjects = [],
      ...others
    } = fields;
    const [other] = Object.keys(others);
    if (other !== undefined) refuse(`${other} does not exist; allowed: ${KEYS}`);
    const keys = readKeyPaths(file, keysFile, kubernetesCredentials, refuse);
    if (typeof issuer !== 'string' || (keys === undefined && !isSafeUrl(issuer))) {
      return refuse('issuer is invalid; allowed: the URL of the provider: https, or http on loopback');
    }
    if (seen.has(issuer)) refuse(`"${issuer}" is there twice`);
    seen.add(issuer);
    if (typeof audience !== 'string' || audience === '')
      return refuse(`audience of "${issuer}" is missing; allowed: a text`);
    if (typeof groupsClaim !== 'string')
      return refuse(`groupsClaim of "${issuer}" is invalid; allowed: the name of a claim`);
    if (!Array.isArray(groups) || !Array.isArray(subjects))
      return refuse(`groups and subjects of "${issuer}" must be lists`);
    return {
      issuer,
      audience,
      groupsClaim,
      ...keys,
      groups: new Map(groups.map((group) => readNamed(group, 'group', refuse))),
      subjects: new Map(subjects.map((subject) => readNamed(subject, 'subject', refuse))),
    };
  });
}

function readKeyPaths(
  file: string,
  keysFile: unknown,
  credentials: unknown,
  refuse: Refuse,
): Pick<Issuer, 'keysFile' | 'kubernetesCredentials'> | undefined {
  if (credentials !== undefined) {
    return typeof credentials === 'string' && keysFile === undefined
      ? { kubernetesCredentials: resolve(dirname(file), credentials) }
      : refuse('kubernetesCredentials is invalid; allowed: a directory, without keysFile beside it');
  }
  if (keysFile === undefined) return undefined;
  return typeof keysFile === 'string'
    ? { keysFile: resolve(dirname(file), keysFile) }
    : refuse('keysFile is invalid; allowed: a file');
}

function readNamed(value: unknown, kind: string, refuse: Refuse): [string, Grant[]] {
  const { name, grants, ...others } = (value ?? {}) as Record<string, unknown>;
  refuseToken(others, `${kind}s`, refuse);
  return typeof name === 'string' && Array.isArray(grants) && Object.keys(others).length === 0
    ? [name, grants.map((grant) => readGrant(grant, name, refuse))]
    : refuse(`is not a ${kind}; allowed: name and grants`);
}

/** An entry of `corral token create >> FILE` lands in whichever list ends the file. */
function refuseToken(fields: Record<string, unknown>, list: string, refuse: Refuse): void {
  if (!('sha256' in fields || 'x509' in fields)) return;
  refuse(`is a token under ${list}; move it under tokens, which must be the last list of the file if you append to it`);
}

/** Keys that are fetched without TLS could be replaced on their way. */
function isSafeUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname } = new URL(text);
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname.replace(/^\[|\]$/g, '')));
}
