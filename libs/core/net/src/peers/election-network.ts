import { Backoff, type Logger, type ServerId } from '@corral/primitives';
import type { ElectionHello, Notification } from '@corral/zab';
import type { Socket } from 'node:net';
import type { AllowList } from './allow-list.js';
import { ElectionLink, type ElectionLinkHandler } from './election-link.js';
import type { PeerEndpoint } from './peer-endpoint.js';
import type { PeerLimits } from './peer-limits.js';
import { PeerServer } from './peer-server.js';
import { Repeats } from './repeats.js';
import type { Dialing, PeerSecurity } from './security/peer-security.js';

export interface ElectionNetworkOptions {
  readonly serverId: ServerId;
  /** All members, including this one. */
  readonly members: readonly PeerEndpoint[];
  /** Whether members that have yet to join may connect. */
  readonly acceptsUnknown?: boolean;
  /** The address to listen on, or undefined for all interfaces. */
  readonly listenHost: string | undefined;
  readonly limits: PeerLimits;
  /** Returns random numbers from 0 to 1. */
  readonly random: () => number;
}

export interface ElectionNetworkPorts {
  readonly allowList: AllowList;
  readonly security: PeerSecurity;
  readonly logger: Logger;
  readonly onNotification: (from: ServerId, notification: Notification) => void;
  readonly onConnected: (peer: ServerId) => void;
  readonly onDisconnected: (peer: ServerId) => void;
  /** Called when a member opens a connection although its last one is still open. */
  readonly onReplaced?: (peer: ServerId) => void;
}

const NOT_CONFIGURED = 'rejected member that is not configured; all members need the same server lines';
const OUR_NUMBER = 'rejected member with the id of this one; each member needs its own myid';
const REPLACED = 'replaced open connection of member; if this repeats, two processes have the same myid';
const TURNED_AWAY =
  'member closes every connection from here; its log has the reason, such as an unknown id or address';
/** No ensemble has that many members. */
const PEERS_MAX = 256;
/** Starting and stopping members close one or two connections. */
const UNHEARD_MAX = 3;

/**
 * The connections on the election port, one for each other member. As in ZooKeeper, the member with the larger id opens the connection. A
 * member with a smaller id connects only to ask for that, and the other one then closes this connection and opens its own.
 */
export class ElectionNetwork {
  readonly #options: ElectionNetworkOptions;
  readonly #ports: ElectionNetworkPorts;
  readonly #peers = new Map<ServerId, ElectionPeer>();
  readonly #strangers = new Set<ElectionLink>();
  readonly #server: PeerServer;
  #hello: ElectionHello;
  readonly #repeats = new Repeats();
  #closed = false;

  constructor(options: ElectionNetworkOptions, ports: ElectionNetworkPorts) {
    this.#options = options;
    this.#ports = ports;
    const own = options.members.find(({ serverId }) => serverId === options.serverId)!;
    const { host, electionPort } = own.addresses[0]!;
    this.#hello = { serverId: options.serverId, addresses: [{ host, port: electionPort }] };
    this.#server = new PeerServer({
      name: 'election',
      host: options.listenHost,
      port: electionPort,
      allowList: ports.allowList,
      security: ports.security,
      strangersMax: options.limits.strangersMax,
      logger: ports.logger,
      accept: (socket) => {
        this.#accept(socket);
      },
    });
    for (const endpoint of options.members) if (endpoint !== own) this.#add(endpoint, true);
  }

  #add(endpoint: PeerEndpoint, isMember: boolean): ElectionPeer {
    const peer = new ElectionPeer(endpoint, isMember, this.#options.limits, this.#options.random);
    this.#peers.set(endpoint.serverId, peer);
    return peer;
  }

  /** Replaces the list of members. A connection to a former member stays open until that member closes it. */
  reconfigure(members: readonly PeerEndpoint[]): void {
    for (const peer of this.#peers.values()) peer.isMember = false;
    for (const endpoint of members) {
      if (endpoint.serverId === this.#options.serverId) continue;
      const peer = this.#peers.get(endpoint.serverId) ?? this.#add(endpoint, true);
      peer.endpoint = endpoint;
      peer.isMember = true;
      if (peer.timer === undefined) this.#dial(peer);
    }
  }

  /** Listens at these election ports from now on, and announces the last of them to other members. */
  listenAt(ports: readonly number[]): void {
    const { addresses, serverId } = this.#hello;
    const port = ports.at(-1)!;
    this.#hello = { serverId, addresses: addresses.map(({ host }) => ({ host, port })) };
    this.#server.listenAt(ports);
  }

  /** Listens and connects. Rejects when the address is not available. */
  async listen(): Promise<void> {
    await this.#server.listen();
    for (const peer of this.#peers.values()) this.#dial(peer);
  }

  /** Sends to one member, now or when it is connected. A newer notification replaces one that waits. */
  send(to: ServerId, notification: Notification): void {
    const peer = this.#peers.get(to);
    if (peer === undefined) return;
    if (peer.link?.isOpen === true && notification.state === 'looking' && peer.link.silence.asked(performance.now())) {
      this.#report(peer, new Error('it does not answer on the open connection'));
      peer.link.destroy();
    }
    if (peer.link?.isOpen === true) {
      peer.link.send(notification);
      return;
    }
    peer.unsent = notification;
    peer.isWaiting = true;
    if (peer.timer === undefined) this.#dial(peer);
  }

  #opensTo(peer: ElectionPeer): boolean {
    return this.#options.serverId > peer.endpoint.serverId;
  }

  #dial(peer: ElectionPeer): void {
    if (this.#closed || peer.dialing !== undefined || peer.link !== undefined) return;
    if (!(this.#opensTo(peer) && peer.isMember) && !peer.isWaiting) return;
    const { addresses, serverId } = peer.endpoint;
    const { host, electionPort: port } = addresses[peer.tries % addresses.length]!;
    peer.tries += 1;
    peer.dialing = this.#ports.security.dial({ serverId, host, port }, (result) => {
      peer.dialing = undefined;
      if (this.#closed) return;
      if ('socket' in result) {
        this.#dialed(peer, result.socket);
        return;
      }
      // One that is no member asks again.
      peer.isWaiting &&= peer.isMember;
      this.#report(peer, result.failure);
      this.#redial(peer);
    });
  }

  #dialed(peer: ElectionPeer, socket: Socket): void {
    const link = new ElectionLink(socket, this.#options.limits, this.#handler, peer.endpoint.serverId);
    link.sendHello(this.#hello);
    if (this.#opensTo(peer)) {
      this.#connected(peer, link);
      return;
    }
    // The other member closes this connection and opens its own.
    const request = { cancel: () => socket.destroy() };
    peer.dialing = request;
    socket.setTimeout(this.#options.limits.connectTimeoutMs, request.cancel);
    socket.once('close', () => {
      if (peer.dialing !== request) return;
      peer.dialing = undefined;
      this.#redial(peer);
    });
  }

  #report(peer: ElectionPeer, error: Error): void {
    if (peer.isReported) return;
    peer.isReported = true;
    const { serverId, addresses } = peer.endpoint;
    this.#ports.logger('info', 'failed to connect to member, retrying', {
      member: serverId,
      address: `${addresses[0]!.host}:${String(addresses[0]!.electionPort)}`,
      cause: error.message,
    });
  }

  #redial(peer: ElectionPeer): void {
    if (this.#closed || peer.timer !== undefined) return;
    peer.timer = setTimeout(() => {
      peer.timer = undefined;
      this.#dial(peer);
    }, peer.backoff.nextDelayMs());
  }

  #accept(socket: Socket): void {
    if (this.#closed) {
      socket.destroy();
      return;
    }
    const [oldest] = this.#strangers;
    if (this.#strangers.size >= this.#options.limits.strangersMax) oldest?.destroy();
    this.#strangers.add(new ElectionLink(socket, this.#options.limits, this.#handler));
  }

  readonly #handler: ElectionLinkHandler = {
    onHello: (link, hello) => {
      this.#strangers.delete(link);
      this.#greeted(link, hello);
    },
    onNotification: (link, notification) => {
      const peer = link.peer === undefined ? undefined : this.#peers.get(link.peer);
      if (peer === undefined) return;
      // Only a notification proves that the member accepts the connection. A proxy may accept and close connections forever.
      peer.unheard = 0;
      peer.backoff.reset();
      peer.isReported = false;
      this.#ports.onNotification(peer.endpoint.serverId, notification);
    },
    onClosed: (link, fault) => {
      this.#linkClosed(link, fault);
    },
  };

  /** A member that has yet to join is known by the address in its hello only. */
  #join({ addresses, serverId }: ElectionHello): ElectionPeer | undefined {
    const { acceptsUnknown = false, serverId: ownId } = this.#options;
    if (!acceptsUnknown || serverId === ownId || addresses.length === 0 || this.#peers.size >= PEERS_MAX)
      return undefined;
    const places = addresses.map(({ host, port }) => ({ host, electionPort: port, quorumPort: port }));
    return this.#add({ serverId, addresses: places }, false);
  }

  #greeted(link: ElectionLink, hello: ElectionHello): void {
    const { serverId } = hello;
    const peer = this.#peers.get(serverId) ?? this.#join(hello);
    if (peer === undefined) {
      this.#warn(link, serverId === this.#options.serverId ? OUR_NUMBER : NOT_CONFIGURED, serverId);
      link.destroy();
      return;
    }
    peer.backoff.reset();
    if (this.#opensTo(peer)) {
      // The member has a smaller id, so its connection is closed, and so is our old one, which it has lost.
      link.destroy();
      peer.link?.destroy();
      clearTimeout(peer.timer);
      peer.timer = undefined;
      peer.isWaiting = true;
      if (peer.link === undefined) this.#dial(peer);
      return;
    }
    this.#connected(peer, link);
  }

  #connected(peer: ElectionPeer, link: ElectionLink): void {
    const old = peer.link;
    peer.link = link;
    if (old?.isOpen === true) {
      this.#warn(link, REPLACED, peer.endpoint.serverId);
      this.#ports.onReplaced?.(peer.endpoint.serverId);
    }
    old?.destroy();
    clearTimeout(peer.timer);
    peer.timer = undefined;
    if (peer.unsent !== undefined) link.send(peer.unsent);
    peer.unsent = undefined;
    peer.isWaiting = false;
    this.#ports.onConnected(peer.endpoint.serverId);
  }

  #linkClosed(link: ElectionLink, fault: string | undefined): void {
    this.#strangers.delete(link);
    if (fault !== undefined) this.#warn(link, 'closed election connection', link.peer, fault);
    const peer = link.peer === undefined ? undefined : this.#peers.get(link.peer);
    if (peer?.link !== link) return;
    peer.link = undefined;
    if (!link.wasHeard && !link.wasClosedHere) this.#closedUnheard(peer, link);
    this.#ports.onDisconnected(peer.endpoint.serverId);
    this.#redial(peer);
  }

  #closedUnheard(peer: ElectionPeer, link: ElectionLink): void {
    peer.unheard += 1;
    if (peer.unheard >= UNHEARD_MAX) this.#warn(link, TURNED_AWAY, peer.endpoint.serverId);
  }

  #warn(link: ElectionLink, what: string, member: ServerId | undefined, reason?: string): void {
    const times = this.#repeats.worthTelling(`${what} ${String(member)} ${link.remoteHost}`);
    if (times === undefined) return;
    this.#ports.logger('warn', what, { member, from: link.remoteHost, reason, ...(times > 1 ? { times } : {}) });
  }

  close(): void {
    this.#closed = true;
    this.#server.close();
    for (const link of this.#strangers) link.destroy();
    for (const peer of this.#peers.values()) peer.close();
  }
}

/** The state of the connection to one other member. */
class ElectionPeer {
  endpoint: PeerEndpoint;
  /** Off: it has yet to join, or has left. This member connects to it only to answer. */
  isMember: boolean;
  readonly backoff: Backoff;
  link: ElectionLink | undefined;
  dialing: Dialing | undefined;
  timer: NodeJS.Timeout | undefined;
  tries = 0;
  /** Waits for a connection. One that was sent is never repeated: a member that lost its disk would take an old vote for the present one. */
  unsent: Notification | undefined;
  /** `unsent` waits for a connection, or the other member does. */
  isWaiting = false;
  /** The current connection failure has been logged. */
  isReported = false;
  /** Consecutive connections that it has closed without sending anything. */
  unheard = 0;

  constructor(endpoint: PeerEndpoint, isMember: boolean, limits: PeerLimits, random: () => number) {
    this.endpoint = endpoint;
    this.isMember = isMember;
    this.backoff = new Backoff({ minMs: limits.redialMsMin, maxMs: limits.redialMsMax }, random);
  }

  close(): void {
    clearTimeout(this.timer);
    this.dialing?.cancel();
    this.link?.destroy();
  }
}
