import { formatHost, silentLogger } from '@corral/primitives';
import type { SurveyResponse } from '@corral/wire';
import { Client } from '../client.js';
import { contextOf } from '../context.js';
import { UnimplementedError } from '../errors/server-errors.js';
import type { HostAddress } from '../ports/transport.js';
import { isConnected } from '../session/connection-state.js';
import { memberAddresses } from './member-addresses.js';
import { survey } from './operations.js';

export const MEMBER_MS_MAX = 1500;
const CONNECT_POLL_MS = 50;
const IDLE_MS = 30_000;
const DESCRIBE = { id: '', root: '', subject: '', question: '' };

/** A member that has just answered, and has applied all that was committed before. */
export interface LinkedMember {
  readonly link: Client;
  readonly serverId: number;
  readonly isLeader: boolean;
  readonly memberCount: number;
  readonly host?: SurveyResponse['host'];
}

export interface LinkedMembers {
  readonly members: readonly LinkedMember[];
  /** Why some members are missing. `unsupported` means that a server is Apache ZooKeeper. */
  readonly gap: 'unreachable' | 'unsupported' | undefined;
}

const linksByClient = new WeakMap<Client, MemberLinks>();

/**
 * Keeps an extra session with each member, to ask for what only that member knows. These requests never use the client's own session,
 * because a server disconnects a client that sends an unknown request. The sessions end with the client, or when they are idle.
 */
export class MemberLinks {
  readonly #client: Client;
  readonly #links = new Map<string, Client>();
  /** Maps the address of each server that does not support surveys to the time at which it is tried again. */
  readonly #unsupported = new Map<string, number>();
  #idleTimer: unknown;

  static of(client: Client): MemberLinks {
    const links = linksByClient.get(client) ?? new MemberLinks(client);
    linksByClient.set(client, links);
    return links;
  }

  private constructor(client: Client) {
    this.#client = client;
    client.onState((state) => {
      if (state === 'closed') this.#close();
    });
  }

  /** Finds members by the connect string, and by the ensemble's configuration if that names too few. Never rejects. */
  async reach(): Promise<LinkedMembers> {
    const { clock } = this.#client.lifetime.host;
    clock.clearTimeout(this.#idleTimer);
    this.#idleTimer = clock.background.setTimeout(() => this.#close(), IDLE_MS);
    const named = contextOf(this.#client).driver.settings.servers.hosts.map(formatHost);
    const found = await Promise.all(named.map((address) => this.#describe(address)));
    if (summarize(found).gap === undefined) return summarize(found);
    const others = (await this.#configured(named)).map(formatHost).filter((address) => !named.includes(address));
    return summarize([...found, ...(await Promise.all(others.map((address) => this.#describe(address))))]);
  }

  async #configured(named: readonly string[]): Promise<HostAddress[]> {
    const config = await this.#client.getConfig({ timeoutMs: MEMBER_MS_MAX }).catch(() => undefined);
    return memberAddresses(config?.data.toString() ?? '', named.join()).flatMap(({ host, port }) =>
      port === undefined ? [] : { host, port },
    );
  }

  async #describe(address: string): Promise<LinkedMember | LinkedMembers['gap']> {
    const { clock } = this.#client.lifetime.host;
    if (this.#client.state === 'closed') return 'unreachable';
    if (clock.nowMs() < (this.#unsupported.get(address) ?? -Infinity)) return 'unsupported';
    const link = this.#links.get(address) ?? this.#open(address);
    const context = contextOf(link);
    try {
      // A member that refuses connections must not cost the whole timeout.
      for (let waitedMs = 0; !isConnected(link.state); waitedMs += CONNECT_POLL_MS) {
        if (waitedMs >= MEMBER_MS_MAX || context.unreached.some(({ cause }) => cause !== undefined))
          return 'unreachable';
        await link.connected({ timeoutMs: CONNECT_POLL_MS }).catch(() => undefined);
      }
      const call = { timeoutMs: MEMBER_MS_MAX };
      await link.sync('/', call);
      const { host, isLeader, memberCount, serverId } = await context.ask(survey, undefined, DESCRIBE, call);
      return { link, host, isLeader, memberCount, serverId };
    } catch (error) {
      if (!(error instanceof UnimplementedError)) return 'unreachable';
      this.#unsupported.set(address, clock.nowMs() + IDLE_MS);
      this.#links.delete(address);
      void link.close();
      return 'unsupported';
    }
  }

  #open(connect: string): Client {
    const { auth, random, timers, transport } = contextOf(this.#client).driver.settings;
    const link = new Client({
      connect,
      auth,
      random,
      timers,
      transport,
      followMembers: false,
      logger: silentLogger,
    }).start();
    this.#links.set(connect, link);
    return link;
  }

  #close(): void {
    this.#client.lifetime.host.clock.clearTimeout(this.#idleTimer);
    for (const link of this.#links.values()) void link.close();
    this.#links.clear();
  }
}

/** Counts each member once, because several addresses may lead to the same one, and says why any are missing. */
function summarize(found: readonly (LinkedMember | LinkedMembers['gap'])[]): LinkedMembers {
  const members = [
    ...new Map(found.filter((each) => typeof each === 'object').map((each) => [each.serverId, each])).values(),
  ];
  if (members.length >= Math.max(1, ...members.map(({ memberCount }) => memberCount)))
    return { members, gap: undefined };
  return { members, gap: found.includes('unsupported') ? 'unsupported' : 'unreachable' };
}
