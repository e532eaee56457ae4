import type { KerberosContext } from '@corral/member';
import { Repeats } from '@corral/net';
import { describeError, type Logger } from '@corral/primitives';
import { StartFailedError } from '../server/start-failure.js';
import { type Acceptance, Gssapi, type Handle, loadGssapiLibrary } from './gssapi.js';

/** Who the server is to Kerberos. */
export interface KerberosOptions extends PrincipalNameOptions {
  /** Undefined: every principal in the keytab. */
  readonly principal: string | undefined;
  /** Undefined: the keytab of the system. */
  readonly keytabFile: string | undefined;
}

/** Starts logins by Kerberos. @throws StartFailedError if a library or the server's key is missing */
export async function openKerberosLogins(options: KerberosOptions, logger: Logger): Promise<() => KerberosContext> {
  const gssapi = new Gssapi(await loadGssapiLibrary());
  const { keytabFile = 'the keytab of the system', principal = 'any principal' } = options;
  try {
    const credentials = gssapi.acquireCredentials(options.principal, options.keytabFile);
    const queue = new LoginQueue(gssapi, credentials);
    const repeats = new Repeats();
    const logRejection = (error: unknown): void => {
      const reason = describeError(error);
      const times = repeats.worthTelling(reason);
      if (times !== undefined) logger('warn', 'rejected Kerberos ticket', { reason, ...(times > 1 ? { times } : {}) });
    };
    return () => new LoginContext(gssapi, queue, options, logRejection);
  } catch (cause) {
    const message = `failed to load the Kerberos key of ${principal} from ${keytabFile}: ${describeError(cause)}`;
    throw new StartFailedError(message, { cause });
  }
}

/** Checks one ticket after the other, so that many logins take neither all threads nor much memory. */
class LoginQueue {
  readonly #gssapi: Gssapi;
  readonly #credentials: Handle;
  #last: Promise<unknown> = Promise.resolve();

  constructor(gssapi: Gssapi, credentials: Handle) {
    this.#gssapi = gssapi;
    this.#credentials = credentials;
  }

  accept(context: Handle, token: Buffer): Promise<Acceptance> {
    const acceptance = this.#last.then(() => this.#gssapi.accept(this.#credentials, context, token));
    this.#last = acceptance.catch(() => undefined);
    return acceptance;
  }
}

class LoginContext implements KerberosContext {
  readonly #gssapi: Gssapi;
  readonly #queue: LoginQueue;
  readonly #names: PrincipalNameOptions;
  readonly #logRejection: (error: unknown) => void;
  #context: Handle = null;
  #isAccepting = false;
  #isClosed = false;

  constructor(gssapi: Gssapi, queue: LoginQueue, names: PrincipalNameOptions, logRejection: (error: unknown) => void) {
    this.#gssapi = gssapi;
    this.#queue = queue;
    this.#names = names;
    this.#logRejection = logRejection;
  }

  async accept(token: Buffer): Promise<{ reply: Buffer; user: string | undefined }> {
    this.#isAccepting = true;
    const before = this.#context;
    this.#context = null;
    try {
      const { context, principals, reply } = await this.#queue.accept(before, token);
      this.#context = context;
      if (principals === undefined) return { reply, user: undefined };
      const serverRealm = principals.server.replace(/^.*@/su, '');
      return { reply, user: nameOfPrincipal(principals.client, serverRealm, this.#names) };
    } catch (error) {
      this.#logRejection(error);
      throw error;
    } finally {
      this.#isAccepting = false;
      if (this.#isClosed) this.#free();
    }
  }

  wrap(message: Buffer): Buffer {
    return this.#gssapi.wrap(this.#context, message);
  }

  unwrap(message: Buffer): Buffer {
    return this.#gssapi.unwrap(this.#context, message);
  }

  close(): void {
    this.#isClosed = true;
    if (!this.#isAccepting) this.#free();
  }

  #free(): void {
    this.#gssapi.deleteContext(this.#context);
    this.#context = null;
  }
}

/** What the id of a client leaves out. */
interface PrincipalNameOptions {
  /** `kafka/broker1@EXAMPLE.COM` becomes `kafka@EXAMPLE.COM`. */
  readonly isHostRemoved: boolean;
  /** `alice@EXAMPLE.COM` becomes `alice`, if that is the realm of the server. An alice of another realm is another user. */
  readonly isRealmRemoved: boolean;
}

/** The id of a client in ACLs of the scheme `sasl`. */
export function nameOfPrincipal(principal: string, serverRealm: string, options: PrincipalNameOptions): string {
  const at = principal.lastIndexOf('@');
  const [name, realm] = at < 0 ? [principal, ''] : [principal.slice(0, at), principal.slice(at + 1)];
  const kept = options.isHostRemoved ? name.replace(/\/.*/su, '') : name;
  return realm === '' || (options.isRealmRemoved && realm === serverRealm) ? kept : `${kept}@${realm}`;
}
