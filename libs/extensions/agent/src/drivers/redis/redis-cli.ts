import type { Address } from '@corral/run';
import { PasswordFile } from '../../password-file.js';
import { waitFor } from '../../tools/processes.js';
import type { Tool } from '../../tools/run-tool.js';
import { type Dialect, ToolSession } from '../../tools/tool-session.js';
import { parseInfo, type RedisInfo, RedisReplyError } from './info.js';
import type { RedisOptions } from './options.js';

/** The reply to almost every command while a script has run for longer than `busy-reply-threshold`. */
const BUSY = 'BUSY ';

const DIALECT: Dialect = {
  echo: (text) => `ECHO ${text}`,
  isBroken: (stdout, stderr) => stderr.endsWith('\n') || /^(NOAUTH|NOPERM|DENIED|BUSY) .*\n/m.test(stdout),
};

const says = (error: unknown, pattern: RegExp): boolean => pattern.test((error as Error).message);
export const isDenied = (error: unknown): boolean => says(error, /WRONGPASS|NOAUTH|called without any password/);
export const isRefused = (error: unknown): boolean => says(error, /Connection refused/);
export const isRejected = (error: unknown): boolean =>
  error instanceof RedisReplyError || says(error, /max number of clients|NOPERM/);
const isBusy = (error: unknown): boolean => (error as Error).message.includes(BUSY);

const quote = (word: string): string =>
  `"${[...Buffer.from(word)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')}"`;

/** A connection to one server. Commands reach `redis-cli` on its standard input, so that no password is in its arguments. */
export class RedisCli {
  readonly #options: RedisOptions;
  readonly #address: Address;
  readonly #passwords: PasswordFile | undefined;
  readonly #session: ToolSession;

  constructor(options: RedisOptions, address = options.local, accepted = options.password?.first) {
    this.#options = options;
    this.#address = address;
    this.#passwords = options.password && new PasswordFile(options.password.path, accepted ?? '');
    const current = (): Tool => this.#tool(this.password);
    this.#session = new ToolSession(
      {
        ...current(),
        // Read whenever the session opens.
        get env() {
          return current().env;
        },
      },
      DIALECT,
    );
  }

  /** The last one that the server has accepted. */
  get password(): string | undefined {
    return this.#passwords?.accepted;
  }

  /** `password`, and during a change the one in the file. */
  get passwords(): string[] {
    return this.#passwords === undefined ? [] : [...new Set([this.#passwords.accepted, this.#passwords.read()])];
  }

  /** A program that runs this command by itself, and fails unless the server accepts it. */
  toolFor(command: readonly string[], address: Address): Tool {
    return { ...this.#tool(this.password, ['-e', ...command], address), busyText: BUSY };
  }

  #tool(password: string | undefined, words: readonly string[] = [], { host, port } = this.#address): Tool {
    const { cli, cliArguments } = this.#options;
    return {
      program: cli,
      args: ['-h', host, '-p', String(port), '--raw', ...cliArguments, ...words],
      env: password === undefined ? {} : { REDISCLI_AUTH: password, VALKEYCLI_AUTH: password },
    };
  }

  /** Logs in on a new connection, and so finds out which password is valid. An open connection outlives its password. */
  async logIn(signal: AbortSignal): Promise<void> {
    const attempt = async (password?: string): Promise<void> => {
      const session = new ToolSession(this.#tool(password), DIALECT);
      await session.ask('ECHO corral', signal).finally(() => session.close());
    };
    await (this.#passwords?.use(attempt, isDenied) ?? attempt());
  }

  /** Runs an idempotent command. A server that is busy with a script is slow, not broken, so this waits until the signal aborts. */
  async call(command: readonly string[], signal: AbortSignal): Promise<string> {
    let reply = '';
    const isAnswered = async (): Promise<boolean> => {
      try {
        reply = await this.#ask(command.map(quote).join(' '), signal);
        return true;
      } catch (error) {
        if (signal.aborted || !isBusy(error)) throw error;
        return false;
      }
    };
    await waitFor(isAnswered, signal);
    return reply;
  }

  async #ask(line: string, signal: AbortSignal): Promise<string> {
    try {
      return await this.#session.ask(line, signal);
    } catch (error) {
      if (signal.aborted || !isDenied(error)) throw error;
      await this.logIn(signal);
      return this.#session.ask(line, signal);
    }
  }

  /** @throws unless the reply is OK */
  async run(command: readonly string[], signal: AbortSignal): Promise<void> {
    const reply = await this.call(command, signal);
    if (!reply.startsWith('OK')) throw new RedisReplyError(command[0] ?? '', reply);
  }

  /** @throws if the reply is an error */
  async lines(command: readonly string[], signal: AbortSignal): Promise<string[]> {
    const reply = await this.call(command, signal);
    if (reply.startsWith('ERR ')) throw new RedisReplyError(command.slice(0, 2).join(' '), reply);
    return reply === '' ? [] : reply.split('\n');
  }

  async info(signal: AbortSignal): Promise<RedisInfo> {
    return parseInfo(await this.call(['INFO'], signal));
  }

  async settings<Name extends string>(names: readonly Name[], signal: AbortSignal): Promise<Record<Name, string>> {
    const lines = await this.lines(['CONFIG', 'GET', ...names], signal);
    const values = new Map(lines.flatMap((name, at) => (at % 2 === 0 ? [[name, lines[at + 1] ?? '']] : [])));
    return Object.fromEntries(names.map((name) => [name, values.get(name) ?? ''])) as Record<Name, string>;
  }

  /** Uses a connection of its own to a server of the group. */
  async visit<T>(address: Address, use: (cli: RedisCli) => Promise<T>): Promise<T> {
    const cli = new RedisCli(this.#options, address, this.password);
    try {
      return await use(cli);
    } finally {
      cli.close();
    }
  }

  close(): void {
    this.#session.close();
  }
}
