import { type Acl, OPEN_ACL } from '@corral/model';
import { kindOf, type KnownNames, type Logger, type OptionNames } from '@corral/primitives';
import { systemTimers, type Timers } from '@corral/timing';
import { randomBytes } from 'node:crypto';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import {
  checkAcl,
  checkCredential,
  checkFunction,
  checkOptionNames,
  checkPositive as positive,
} from './check-option.js';
import { InvalidOptionError } from './errors/connection-errors.js';
import { logWarnings } from './log-warnings.js';
import { type ClientHost, clientHostOf } from './ports/client-host.js';
import { TcpTransport } from './ports/tcp-transport.js';
import type { Transport } from './ports/transport.js';
import { type ConnectString, parseConnectString } from './session/connect-string.js';
import { type AuthInfo, parseCredentials } from './session/credentials.js';
import type { RequestTracer } from './tracing/request-trace.js';

/** The options of a client. Only `connect` is required. */
export interface ClientOptions {
  /** The connect string, `host:port,host:port/chroot`, as for every ZooKeeper client. */
  readonly connect: string;
  /** How long the session outlives the connection; 10,000 by default. The servers may grant less or more. */
  readonly sessionTimeoutMs?: number;
  /**
   * How long one server may take to answer the handshake. The default is a quarter of the session timeout, within 1 to 5 seconds. For a new
   * session, the timeout doubles after each miss, up to the session timeout.
   */
  readonly connectTimeoutMs?: number;
  /**
   * Whether to accept a server without a quorum, which serves reads only. The client moves to a server that accepts writes as soon as there
   * is one. Apache ZooKeeper serves such clients with `readonlymode.enabled` and `localSessionsEnabled`. It rejects sessions that began
   * earlier, so the client connects to it only once its session is lost.
   */
  readonly readOnly?: boolean;
  /**
   * Whether registries and configuration subscriptions that start during an outage may read their first state from a member without a quorum.
   * They report it as stale. Unlike with `readOnly`, the client itself stays disconnected, and its requests wait. Default: false.
   */
  readonly staleReads?: boolean;
  /**
   * Whether the client moves on to the ensemble's present members once an address of `connect` is no longer that of a member. The
   * addresses of `connect` remain as a fallback, and behind NAT or a proxy they remain the first choice. Default: true.
   */
  readonly followMembers?: boolean;
  /**
   * The credentials that are sent first on every connection. They are either a list, or a text with one line for each, such as
   * `digest:user:password`. The text can come from a file or an environment variable.
   */
  readonly auth?: readonly AuthInfo[] | string | undefined;
  /**
   * The ACL of znodes that are created without one. By default, a client with `auth` uses the ACLs that `corral acl close` has put in
   * force. Without those ACLs, or without `auth`, znodes are open to all clients.
   */
  readonly defaultAcl?: readonly Acl[];
  /**
   * Connects over TLS with these options of `node:tls`: `ca` for certificates of a private CA, `cert` and `key` if the servers require a client
   * certificate. A function is asked at each connection, so that renewed certificates are used.
   */
  readonly tls?: ConnectionOptions | (() => ConnectionOptions);
  /** How many requests may wait for a reply. Further ones fail with `TooManyRequestsError`. Default: 100,000. */
  readonly requestsOutstandingMax?: number;
  /**
   * How many one-shot and persistent watches the client may have. Further ones fail with `TooManyWatchesError`. A stream of values uses one
   * or two. A `TreeCache` uses one, or two for each znode on servers before 3.6. Default: 100,000.
   */
  readonly watchesMax?: number;
  /** The size of the largest request. Default: 1 MiB less one byte, which is the default `jute.maxbuffer` of servers. */
  readonly requestSizeBytesMax?: number;
  /** The size of the largest reply. A request with a larger reply fails with `ReplyTooLargeError`. Default: 64 MiB. */
  readonly replySizeBytesMax?: number;
  /** Gets log lines; by default, warnings go to standard error. */
  readonly logger?: Logger;
  /**
   * A tracer that gives each request a span, such as `trace.getTracer('shop')` of `@opentelemetry/api`. By default there is none, and
   * tracing costs nothing.
   */
  readonly tracer?: RequestTracer | undefined;
  /** Tests and simulators can replace the transport. Default: sockets. */
  readonly transport?: Transport;
  /** Tests and simulators can replace the clock and the timers. Default: those of the process. */
  readonly timers?: Timers;
  /**
   * Tests and simulators can replace the source of random numbers from 0 to 1 (exclusive). The names of protected znodes depend on it. The
   * default is cryptographically strong.
   */
  readonly random?: () => number;
}

/** The names of the options, for `checkOptionNames`. */
export const CLIENT_OPTIONS: OptionNames<ClientOptions> = {
  connect: true,
  sessionTimeoutMs: true,
  connectTimeoutMs: true,
  readOnly: true,
  staleReads: true,
  followMembers: true,
  auth: true,
  defaultAcl: true,
  tls: true,
  requestsOutstandingMax: true,
  watchesMax: true,
  requestSizeBytesMax: true,
  replySizeBytesMax: true,
  logger: true,
  tracer: true,
  transport: true,
  timers: true,
  random: true,
};

const SECOND_ARGUMENT = 'it in the second argument of Client.connect';

/** Names that other libraries have, and options of the call that connects, with what to write instead. */
export const FOREIGN_CLIENT_OPTIONS: KnownNames = {
  hosts: 'connect',
  servers: 'connect',
  connectString: 'connect',
  url: 'connect',
  timeoutMs: SECOND_ARGUMENT,
  signal: SECOND_ARGUMENT,
};

/** The options with all defaults filled in. */
export interface ClientSettings {
  readonly servers: ConnectString;
  readonly sessionTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly readOnly: boolean;
  readonly auth: readonly AuthInfo[];
  readonly defaultAcl: readonly Acl[];
  /** Whether the ensemble's ACL policy comes before the default. */
  readonly hasAclPolicy: boolean;
  readonly requestsOutstandingMax: number;
  readonly watchesMax: number;
  readonly requestSizeBytesMax: number;
  readonly replySizeBytesMax: number;
  readonly logger: Logger;
  readonly tracer: RequestTracer | undefined;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly random: () => number;
  readonly host: ClientHost;
}

const DEFAULT_SESSION_TIMEOUT_MS = 10_000;
const CONNECT_TIMEOUT_MS_MIN = 1000;
const CONNECT_TIMEOUT_MS_MAX = 5000;

/** Fills in the defaults. @throws InvalidOptionError that names the option and says what is allowed */
export function resolveOptions(target: string | ClientOptions): ClientSettings {
  const options = typeof target === 'string' ? { connect: target } : target;
  if (typeof options !== 'object' || options === null) {
    throw new InvalidOptionError(
      'options',
      `must be a text such as 127.0.0.1:2181 or an object such as { connect: '127.0.0.1:2181' }, not ${kindOf(options)}`,
    );
  }
  checkOptionNames(options, { ...FOREIGN_CLIENT_OPTIONS, ...CLIENT_OPTIONS });
  const servers = parseConnectString(options.connect);
  const sessionTimeoutMs = positive('sessionTimeoutMs', options.sessionTimeoutMs ?? DEFAULT_SESSION_TIMEOUT_MS);
  const random = options.random ?? strongRandom;
  const auth = credentials(options.auth ?? []);
  return {
    servers,
    sessionTimeoutMs,
    connectTimeoutMs: positive(
      'connectTimeoutMs',
      options.connectTimeoutMs ??
        Math.min(Math.max(Math.round(sessionTimeoutMs / 4), CONNECT_TIMEOUT_MS_MIN), CONNECT_TIMEOUT_MS_MAX),
    ),
    readOnly: options.readOnly ?? false,
    auth,
    defaultAcl: options.defaultAcl === undefined ? OPEN_ACL : checkAcl('defaultAcl', options.defaultAcl),
    hasAclPolicy: auth.length > 0 && options.defaultAcl === undefined,
    requestsOutstandingMax: positive('requestsOutstandingMax', options.requestsOutstandingMax ?? 100_000),
    watchesMax: positive('watchesMax', options.watchesMax ?? 100_000),
    requestSizeBytesMax: positive('requestSizeBytesMax', options.requestSizeBytesMax ?? 0xfffff),
    replySizeBytesMax: positive('replySizeBytesMax', options.replySizeBytesMax ?? 64 * 1024 * 1024),
    logger: checkFunction('logger', options.logger ?? logWarnings),
    tracer: checkTracer(options.tracer),
    transport: options.transport ?? socketTransport(options),
    timers: options.timers ?? systemTimers,
    random,
    host: clientHostOf(options.timers, options.random),
  };
}

/** The default of the option `transport`. @throws InvalidOptionError */
export function socketTransport({ random, tls }: Pick<ClientOptions, 'random' | 'tls'>): Transport {
  return new TcpTransport(usable(tls), random ?? strongRandom);
}

function checkTracer(tracer: RequestTracer | undefined): RequestTracer | undefined {
  if (tracer !== undefined && typeof (tracer as RequestTracer | null)?.startSpan !== 'function') {
    throw new InvalidOptionError('tracer', "must have the method startSpan, as OpenTelemetry's have");
  }
  return tracer;
}

function credentials(auth: readonly AuthInfo[] | string): readonly AuthInfo[] {
  if (typeof auth === 'string') return parseCredentials('auth', auth);
  if (!Array.isArray(auth)) throw new InvalidOptionError('auth', `must be a list or a text, not ${kindOf(auth)}`);
  return auth.map((each: AuthInfo, at) => checkCredential(`auth.${at}`, each));
}

/** Reports an unusable combination now, such as a key of another certificate, and not at each connection. */
function usable(tls: ClientOptions['tls']): ClientOptions['tls'] {
  if (tls === undefined) return undefined;
  try {
    if (typeof tls !== 'function') return { secureContext: createSecureContext(tls), ...tls };
    createSecureContext(tls());
    return tls;
  } catch (cause) {
    throw new InvalidOptionError('tls', `invalid options: ${(cause as Error).message}`, { cause });
  }
}

/** Asking the operating system for each number would cost more than creating a protected znode does otherwise. */
const RANDOM_POOL_SIZE_BYTES = 6 * 256;
let randomPool = Buffer.alloc(0);
let randomPoolAt = 0;

/** 48 random bits of the operating system. */
function strongRandom(): number {
  if (randomPoolAt === randomPool.length) {
    randomPool = randomBytes(RANDOM_POOL_SIZE_BYTES);
    randomPoolAt = 0;
  }
  randomPoolAt += 6;
  return randomPool.readUIntBE(randomPoolAt - 6, 6) / 2 ** 48;
}
