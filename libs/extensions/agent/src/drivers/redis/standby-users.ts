/**
 * Each standby replicates as an ACL user that exists only in the memory of the promoted primary. So `WAIT` counts only admitted standbys, and none copies
 * from a server that has restarted.
 */
import { createHash } from 'node:crypto';
import type { RedisServer } from './server.js';

export const USER_PREFIX = 'corral-standby-';
/** Valkey's dual-channel replication sends `SYNC` on its second connection. */
const COMMANDS = ['+psync', '+sync', '+replconf', '+ping'];

/** The rules of each user, from the lines of `ACL LIST`. */
export type AclUsers = ReadonlyMap<string, readonly string[]>;

export const parseUsers = (lines: readonly string[]): AclUsers =>
  new Map(lines.map((line) => line.split(' ')).map(([, name = '', ...rules]) => [name, rules]));

export const hashesOf = (rules: readonly string[]): string[] => rules.filter((rule) => rule.startsWith('#'));

export const rulesFor = (passwords: readonly string[]): string[] => [
  'on',
  ...passwords.map((password) => `#${createHash('sha256').update(password).digest('hex')}`),
  ...COMMANDS,
];

/** Whether exactly the wanted standbys can log in, with exactly the wanted passwords. */
export function areAdmitted(users: AclUsers, wanted: readonly string[], rules: readonly string[]): boolean {
  const present = [...users].filter(([name]) => name.startsWith(USER_PREFIX));
  const isRight = ([name, own]: (typeof present)[number]): boolean =>
    wanted.includes(name) &&
    rules.every((rule) => own.includes(rule)) &&
    hashesOf(own).length === hashesOf(rules).length;
  return present.length === wanted.length && present.every(isRight);
}

export class StandbyUsers {
  readonly #server: RedisServer;
  readonly #group: string;
  /** Absent on a standby, and on an adopted primary until its first `admit`. */
  #wanted: readonly string[] | undefined;

  constructor(server: RedisServer, group: string) {
    this.#server = server;
    this.#group = group;
  }

  /** The password with which this server logs in to its primary. */
  get password(): string {
    return this.#server.cli.password ?? this.#group;
  }

  /** During a change of the password, the standbys may have either. */
  get #rules(): string[] {
    return rulesFor([...new Set([this.password, ...this.#server.cli.passwords])]);
  }

  admit(ids: readonly string[], signal: AbortSignal): Promise<void> {
    this.#wanted = ids.map((id) => USER_PREFIX + id);
    return this.#apply(this.#wanted, signal);
  }

  forget(): void {
    this.#wanted = undefined;
  }

  /** Restores the users, as after `ACL LOAD`. Resolves with whether that was necessary. */
  async repair(signal: AbortSignal): Promise<boolean> {
    const wanted = this.#wanted;
    if (wanted === undefined) return false;
    const users = parseUsers(await this.#server.cli.lines(['ACL', 'LIST'], signal));
    if (areAdmitted(users, wanted, this.#rules)) return false;
    await this.#apply(wanted, signal);
    return true;
  }

  async #apply(wanted: readonly string[], signal: AbortSignal): Promise<void> {
    const { cli } = this.#server;
    const present = await cli.lines(['ACL', 'USERS'], signal);
    // Deleting a user closes its connections. Resetting one does not.
    const others = present.filter((user) => user.startsWith(USER_PREFIX) && !wanted.includes(user));
    if (others.length > 0) await cli.lines(['ACL', 'DELUSER', ...others], signal);
    for (const user of wanted) {
      await this.#server.sameProcess(signal);
      await cli.run(['ACL', 'SETUSER', user, 'reset', ...this.#rules], signal);
    }
  }
}
