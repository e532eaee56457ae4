/** Reads a token file: YAML with one entry for each caller, known by the hash of its token, by its certificate, or by both. */
import { NAME_PATTERN } from '@corral/live-config/internal';
import { type Grant, type Role, ROLES } from '@corral/serving';
import { isMap, isScalar, isSeq, LineCounter, parseDocument, type YAMLMap } from 'yaml';
import { TokenFileError } from './token-store.js';

/** A caller that is known. */
export interface TokenEntry {
  readonly name: string;
  /** SHA-256 of the token. */
  readonly hash: Buffer | undefined;
  /** The subject of the certificate that does instead of the token, in the form of RFC 2253. */
  readonly certificateSubject: string | undefined;
  /** From then on the entry counts as absent. */
  readonly expiresAtMs?: number;
  readonly grants: readonly Grant[];
}

const LISTS = ['tokens', 'groups', 'issuers'] as const;
/** With a zone, so that all platforms agree. */
const TIMESTAMP = /^\d{4}-\d\d-\d\d(?:T[\d:.]+(?:Z|[+-]\d\d:\d\d))?$/;
const TOKENS_MAX = 10_000;
const NAME = /^[^\p{Cc}]{1,128}$/u;
const HASH = /^[0-9a-f]{64}$/i;
const SUBJECT = /^[A-Za-z\d.]+=\S(.*\S)?$/u;
const PREFIX = /^[^\s/\p{Cc}]{1,128}$/u;
const SECTION = /^(?!\.)[^\s*\p{Cc}]{1,256}(?<!\.)$/u;

/** What a role can be granted on, and the names there; `*` stands for all. */
const PARTS: Readonly<Record<string, Pick<RegExp, 'test'>>> = {
  namespace: { test: (scope) => scope.split('/').every((name, at) => at < 2 && NAME_PATTERN.test(name)) },
  services: PREFIX,
  lanes: PREFIX,
  locks: PREFIX,
  failover: PREFIX,
  sharding: PREFIX,
};
const PART_NAMES = Object.keys(PARTS).join(', ');

/** Parses the tokens in the text of a token file. @throws TokenFileError */
export function parseTokenFile(file: string, text: string): TokenEntry[] {
  const entries = readList(file, text, 'tokens').map(({ item, refuse }) =>
    isMap(item) ? readEntry(item, refuse) : refuse('is not a token; allowed: name, sha256 or x509, and grants'),
  );
  refuseDoubles(file, entries);
  return entries;
}

export interface Item {
  readonly item: unknown;
  readonly refuse: Refuse;
}

/** The entries of a list, which may be empty or missing when the file has another one. @throws TokenFileError */
export function readList(file: string, text: string, name: (typeof LISTS)[number]): Item[] {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  const [error] = document.errors;
  const lineAt = (offset: number | undefined): number | undefined =>
    offset === undefined ? undefined : lineCounter.linePos(offset).line;
  if (error !== undefined) throw new TokenFileError(file, lineAt(error.pos[0]), `is not YAML: ${error.message}`);
  const list: unknown = isMap(document.contents) ? document.get(name, true) : undefined;
  if (list === undefined && isMap(document.contents) && LISTS.some((other) => document.has(other))) return [];
  if (isScalar(list) && list.value === null) return [];
  if (!isSeq(list))
    throw new TokenFileError(file, 1, `has no list of ${name}; allowed: "${name}:" and entries below it`);
  if (list.items.length > TOKENS_MAX) {
    throw new TokenFileError(file, undefined, `has ${list.items.length} ${name}; allowed: at most ${TOKENS_MAX}`);
  }
  return list.items.map((item) => {
    const line = lineAt(isMap(item) || isScalar(item) ? item.range?.[0] : undefined);
    const refuse = (sentence: string): never => {
      throw new TokenFileError(file, line, sentence);
    };
    return { item, refuse };
  });
}

export type Refuse = (sentence: string) => never;

function readEntry(map: YAMLMap, refuse: Refuse): TokenEntry {
  const { name, sha256, x509, expires, grants, ...others } = map.toJSON() as Record<string, unknown>;
  const [other] = Object.keys(others);
  if (other !== undefined) refuse(`${other} does not exist; allowed: name, sha256, x509, grants, expires`);
  if (typeof name !== 'string' || !NAME.test(name)) return refuse('name is missing; allowed: 1 to 128 characters');
  const hasHash = typeof sha256 === 'string' && HASH.test(sha256);
  if (!hasHash && (sha256 !== undefined || x509 === undefined)) {
    // What stands there may be the token itself, so it is not repeated.
    return refuse(`sha256 of "${name}" is not a hash; allowed: the SHA-256 of the token in hex, 64 digits`);
  }
  if (x509 !== undefined && (typeof x509 !== 'string' || !SUBJECT.test(x509) || /[^\\],\s/u.test(x509))) {
    return refuse(`x509 of "${name}" is not a subject; allowed: the form of RFC 2253, such as CN=billing,O=Shop`);
  }
  if (!Array.isArray(grants) || grants.length === 0) return refuse(`grants of "${name}" are missing; allowed: a list`);
  const expiresAtMs = typeof expires === 'string' && TIMESTAMP.test(expires) ? Date.parse(expires) : NaN;
  if (expires !== undefined && Number.isNaN(expiresAtMs)) {
    return refuse(`expires of "${name}" is not a time; allowed: 2027-01-31 or 2027-01-31T12:00:00Z`);
  }
  return {
    name,
    ...(expires !== undefined && { expiresAtMs }),
    hash: hasHash ? Buffer.from(sha256, 'hex') : undefined,
    certificateSubject: x509,
    grants: grants.map((grant) => readGrant(grant, name, refuse)),
  };
}

export function readGrant(value: unknown, name: string, refuse: Refuse): Grant {
  if (typeof value !== 'object' || value === null) return refuse(`a grant of "${name}" is not a group`);
  const { role, section, ...on } = value as Record<string, unknown>;
  if (!ROLES.includes(role as Role)) {
    refuse(`role ${JSON.stringify(role)} of "${name}" does not exist; allowed: ${ROLES.join(', ')}`);
  }
  const parts = Object.entries(on);
  if (parts.length === 0) refuse(`a grant of "${name}" is on nothing; allowed: ${PART_NAMES}, "*" for all`);
  for (const [part, pattern] of parts) {
    const allowed = PARTS[part];
    if (allowed === undefined)
      refuse(`${part} in a grant of "${name}" does not exist; allowed: role, ${PART_NAMES}, section`);
    else checkPart(part, pattern, allowed, refuse);
  }
  if (section === undefined) return { role: role as Role, ...on };
  // Any other role could read the secrets or change the rules outside the section.
  if (role !== 'editor' || on['namespace'] === undefined)
    refuse(`a grant of "${name}" has a section; allowed only for the role editor on a namespace`);
  if (typeof section !== 'string' || !SECTION.test(section))
    return refuse(
      `section ${JSON.stringify(section)} is invalid; allowed: a dotted name without a star, such as flags`,
    );
  return { role, ...on, section };
}

function checkPart(field: string, value: unknown, pattern: Pick<RegExp, 'test'>, refuse: Refuse): void {
  if (value === '*' || (typeof value === 'string' && pattern.test(value))) return;
  refuse(`${field} ${JSON.stringify(value)} is invalid; allowed: a name, or "*" for all`);
}

function refuseDoubles(file: string, entries: readonly TokenEntry[]): void {
  for (const field of ['name', 'hash', 'certificateSubject'] as const) {
    const seen = new Set<string>();
    for (const entry of entries) {
      const key = entry[field]?.toString('hex');
      if (key === undefined) continue;
      if (seen.has(key)) throw new TokenFileError(file, undefined, `"${entry.name}" is there twice`);
      seen.add(key);
    }
  }
}
