import { type Address, readIfExists } from '@corral/run';
import { PasswordFile } from '../../../password-file.js';
import { runTool, type Tool } from '../../../tools/run-tool.js';
import { ToolSession } from '../../../tools/tool-session.js';
import type { DataDirectory } from '../data/data-directory.js';

const PSQL = ['-X', '-A', '-t', '-q', '-w'];
const STRICT = ['-v', 'ON_ERROR_STOP=1'];
/** Not a host. Its line in the passfile keeps the password that this server accepts, which is an old one until it has replayed the change. */
const OWN_ENTRY = 'corral.invalid';

/** Settings that are meant for applications must not cancel the agent's statements, and no user's function may stand in for the catalog's. */
const SESSION: readonly (readonly [setting: string, sinceVersion: number])[] = [
  ['search_path=pg_catalog', 0],
  ['statement_timeout=0', 0],
  ['lock_timeout=0', 0],
  ['default_transaction_read_only=off', 0],
  ['default_transaction_isolation=read\\ committed', 0],
  ['idle_session_timeout=0', 14],
  ['transaction_timeout=0', 17],
];

type LoginParameters = Readonly<Record<string, string>>;

/** Whether a server has answered a login with an error. Its words are in the language of `lc_messages`, so only the client's frame around them counts. */
export const isDenied = (error: unknown): boolean =>
  error instanceof Error && /(?:failed|error): [^:\s][^:]{0,30}: {2}\S/.test(error.message);

export const literal = (text: string): string => `E'${text.replace(/['\\]/g, '$&$&')}'`;

const parameter = ([name, value]: readonly [string, string]): string =>
  `${name}=${/^[^\s'\\]+$/.test(value) ? value : `'${value.replace(/['\\]/g, '\\$&')}'`}`;

/** The agent's logins: to its own server, over a session that stays open, and to other members. */
export class Connections {
  readonly #data: DataDirectory;
  readonly #own: PasswordFile;
  readonly #remote: PasswordFile;
  #isFileDenied = false;
  /** What the own server's host name has led to. With it, a name server that does not answer cannot make the server look dead. */
  ownAddress: string | undefined;
  #session: ToolSession | undefined;

  constructor(data: DataDirectory) {
    const { password, passwordFile } = data.options;
    this.#data = data;
    const first = this.#savedPassword() ?? password;
    [this.#own, this.#remote] = [new PasswordFile(passwordFile, first), new PasswordFile(passwordFile, first)];
  }

  get warnings(): string[] {
    return this.#isFileDenied
      ? ['the server denies the password in passwordFile, and the agent uses the previous one']
      : [];
  }

  #savedPassword(): string | undefined {
    try {
      const line = readIfExists(this.#data.sibling('pgpass'))?.trimEnd().split('\n').at(-1);
      return /^[^:]*:\*:\*:[^:]*:(.*)$/.exec(line ?? '')?.[1]?.replace(/\\(.)/g, '$1');
    } catch {
      return undefined;
    }
  }

  /** The WAL receiver reads this file at each connection. */
  writePassfile(): void {
    const line = (host: string, { accepted }: PasswordFile): string =>
      `${host}:*:*:${this.#data.options.user}:${accepted.replace(/[:\\]/g, '\\$&')}\n`;
    this.#data.writeSibling('pgpass', line('*', this.#remote) + line(OWN_ENTRY, this.#own));
  }

  conninfo({ host, port }: Address, more: LoginParameters = {}): string {
    const { connectionParameters, local, user } = this.#data.options;
    const pinned = this.ownAddress === undefined || more['host'] !== undefined ? {} : { hostaddr: this.ownAddress };
    const configured = host === local.host && port === local.port ? pinned : connectionParameters;
    const own = { host, port: String(port), user, dbname: 'postgres', connect_timeout: '10' };
    return Object.entries({ ...own, ...configured, ...more })
      .map(parameter)
      .join(' ');
  }

  #client(password: string, name: string, ...args: string[]): Tool {
    const { version } = this.#data;
    const tool = this.#data.tool(name, ...args);
    const options = SESSION.filter(([, since]) => version >= since).map(([setting]) => `-c ${setting}`);
    const env = { PGPASSWORD: password, PGAPPNAME: 'corral agent', PGOPTIONS: options.join(' '), LC_ALL: 'C' };
    return { ...tool, env: { ...tool.env, ...env } };
  }

  /** A tool that connects to another member, with the password that one has last accepted. */
  remoteTool(name: string, ...args: string[]): Tool {
    return this.#client(this.#remote.accepted, name, ...args);
  }

  /** Runs statements over a new connection to another member. Only the last one has to succeed. */
  askMember(conninfo: string, statements: readonly string[], signal: AbortSignal): Promise<string> {
    return this.#once(this.#remote, conninfo, statements, signal);
  }

  /**
   * Works like `askMember`, even if the primary has no free connection. Commits that wait for this very standby may have taken them all.
   * A replication connection to a database runs SQL too, and counts against `max_wal_senders` instead.
   */
  async askPrimary(conninfo: string, statements: readonly string[], signal: AbortSignal): Promise<string> {
    try {
      return await this.askMember(conninfo, statements, signal);
    } catch (error) {
      if (!isDenied(error)) throw error;
      return this.askMember(`${conninfo} replication=database`, statements, signal).catch(() =>
        Promise.reject(error as Error),
      );
    }
  }

  /** A program that prints the rows of a query to the agent's own server. */
  queryTool(sql: string): Tool {
    return this.#client(this.#own.accepted, 'psql', ...PSQL, '-d', this.conninfo(this.#data.options.local), '-c', sql);
  }

  /** Runs a statement over a new connection to the agent's own server, with a password, as other members would. */
  async logIn(sql: string, signal: AbortSignal, more: LoginParameters = {}): Promise<string> {
    const tried = this.#own.read();
    const answer = await this.#once(this.#own, this.conninfo(this.#data.options.local, more), [sql], signal);
    this.#isFileDenied = this.#own.accepted !== tried;
    return answer;
  }

  /** As `logIn`, by any means. */
  askOnce(sql: string, signal: AbortSignal, more: LoginParameters = {}): Promise<string> {
    return this.#orOverSocket(
      () => this.logIn(sql, signal, more),
      (socket) => this.#once(this.#own, this.conninfo(this.#data.options.local, { ...more, ...socket }), [sql], signal),
    );
  }

  /** A standby that has not replayed a change of the password denies the new one. Most installations admit the server's own user on its Unix socket. */
  async #orOverSocket(
    usual: () => Promise<string>,
    fallback: (socket: LoginParameters) => Promise<string>,
  ): Promise<string> {
    try {
      return await usual();
    } catch (error) {
      const host = isDenied(error) ? this.#data.read('postmaster.pid')?.split('\n')[4] : undefined;
      if (host === undefined || host === '') throw error;
      return fallback({ host }).catch(() => Promise.reject(error as Error));
    }
  }

  async #once(
    passwords: PasswordFile,
    conninfo: string,
    statements: readonly string[],
    signal: AbortSignal,
  ): Promise<string> {
    const args = [...PSQL, '-d', conninfo, ...statements.flatMap((sql) => ['-c', sql])];
    const output = await passwords.use(
      (password) => runTool(this.#client(password, 'psql', ...args), signal),
      isDenied,
    );
    return output.trim().split('\n').at(-1) ?? '';
  }

  /** The last row of an idempotent statement. The session outlives a change of the password. */
  async ask(sql: string, signal: AbortSignal): Promise<string> {
    const attempt = async (more: LoginParameters = {}): Promise<string> => {
      const conninfo = this.conninfo(this.#data.options.local, more);
      const psql = (): Tool => this.#client(this.#own.accepted, 'psql', ...PSQL, ...STRICT, '-d', conninfo);
      const session = (this.#session ??= new ToolSession(psql(), { echo: (text) => `\\echo ${text}` }));
      try {
        return (await session.ask(`${sql};`, signal)).split('\n').at(-1) ?? '';
      } catch (error) {
        // The next one may need another password or address. Statements that are queued still use this one.
        if (this.#session === session && isDenied(error)) this.close();
        throw error;
      }
    };
    const withPassword = (): Promise<string> =>
      attempt().catch(async (error: unknown) => {
        if (!isDenied(error)) throw error;
        await this.logIn('select', signal);
        return attempt();
      });
    return this.#orOverSocket(withPassword, attempt);
  }

  /** Whether the agent's own server tells every client that it is starting or stopping. */
  isRejecting(signal: AbortSignal): Promise<boolean> {
    const tool = this.#client('', 'pg_isready', '-t', '0', '-d', this.conninfo(this.#data.options.local));
    return runTool(tool, signal).then(
      () => false,
      (error: Error) => (signal.throwIfAborted(), error.message.includes('rejecting connections')),
    );
  }

  async row(sql: string, signal: AbortSignal): Promise<string[]> {
    return (await this.ask(sql, signal)).split('|');
  }

  close(): void {
    this.#session?.close();
    this.#session = undefined;
  }
}
