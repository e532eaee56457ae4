import { formatZxid, type Logger, type SessionId, type Zxid } from '@corral/primitives';
import type { DeliverEffect, ReplicaState, SessionTouch } from '@corral/zab';
import type { ClientConnections } from '../connections/client-connections.js';
import { LeadershipTransfer, moveClients } from '../leadership-transfer/leadership-transfer.js';
import type { Applier } from './applier.js';
import { type ServiceKind, serviceKindOf } from './create-service.js';
import { type EnsembleOptions, NOT_STARTED } from './options.js';
import type { Service } from './service.js';

export interface CurrentServiceInputs {
  readonly options: Pick<EnsembleOptions, 'leaderServes' | 'readOnlyGraceMs' | 'sessionTimeoutMsMin'>;
  readonly clients: ClientConnections;
  readonly applier: Pick<Applier, 'clear' | 'isCaughtUp' | 'hasWaitingAnswers'>;
  readonly monotonicMs: () => number;
  readonly logger: Logger;
  readonly create: (kind: ServiceKind) => Service;
  readonly appliedZxid: () => Zxid;
  /** Whether the tree shows one moment of the history. After a snapshot, only a leader's transactions make it so. */
  readonly isTreeReady: (kind: ServiceKind) => boolean;
}

/**
 * The service of the member's role. It begins when all committed transactions are applied, and ends with the role. After a leadership transfer it continues to
 * answer reads until the next service takes over its clients.
 */
export class CurrentService {
  readonly #in: CurrentServiceInputs;
  readonly #deferredRequests = new DeferredRequests();
  readonly #transfer: LeadershipTransfer;
  #state: ReplicaState = NOT_STARTED;
  /** On the monotonic clock; Infinity before the start and after a failure. */
  #inStateSinceMs = Infinity;
  #service: Service | undefined;
  /** Heartbeats that a leadership transfer has left behind. */
  #earlierTouches: SessionTouch[] = [];
  /** Sessions that an administrator has ended, and the last leader may not have closed. */
  #sessionsToEnd: SessionId[] = [];

  constructor(inputs: CurrentServiceInputs) {
    this.#in = inputs;
    // A client gives up after two thirds of its session timeout.
    this.#transfer = new LeadershipTransfer(inputs.options.sessionTimeoutMsMin / 2);
  }

  /** Undefined while the member serves no clients. */
  get service(): Service | undefined {
    return this.#service;
  }

  /** As clients see it. */
  get forClients(): Service | undefined {
    return this.#state.serverState === 'leading' && !this.#in.options.leaderServes ? undefined : this.#service;
  }

  /** Whether the role is that of the service. */
  get isCurrent(): boolean {
    return this.#service !== undefined && !this.#transfer.isUnderWay;
  }

  /** The leader has named its successor, and the role ends in order. */
  leadershipTransferred(): void {
    if (!this.isCurrent || this.#service?.canKeepClients !== true) return;
    this.#transfer.begin(this.#state.epoch ?? 0, this.#in.monotonicMs());
    this.#service.hold();
  }

  stateChanged(state: ReplicaState): void {
    if (this.#transfer.isUnderWay) this.#deferredRequests.clear();
    else this.end();
    this.#state = state;
    this.#inStateSinceMs = this.#in.monotonicMs();
  }

  /** Handles a learner's or the leader's message, now or when this member serves. */
  deliver(effect: DeliverEffect): void {
    if (this.isCurrent) this.#service!.deliver(effect);
    else this.#deferredRequests.keep(effect);
  }

  /** The sessions with a heartbeat since the last call. */
  takeTouches(): SessionTouch[] {
    return [...this.#earlierTouches.splice(0), ...(this.#service?.takeTouches() ?? [])];
  }

  /** Serves clients once all committed transactions are applied. Called at every tick, because the read-only mode starts after a delay. */
  serveIfReady(): void {
    const { applier, isTreeReady, monotonicMs, options } = this.#in;
    if (this.#transfer.hasTimedOut(monotonicMs())) this.endTransfer('it takes too long');
    if (this.isCurrent || !applier.isCaughtUp) return;
    const kind = serviceKindOf(this.#state, monotonicMs() - this.#inStateSinceMs, options.readOnlyGraceMs);
    if (kind !== undefined && isTreeReady(kind)) this.#serve(kind);
  }

  #serve(kind: ServiceKind): void {
    const { appliedZxid, applier, clients, create, logger } = this.#in;
    if (this.#transfer.isUnderWay) {
      if (applier.hasWaitingAnswers) return;
      if (!this.#transfer.leadsTo(this.#state.epoch) || (kind === 'leader' && this.forClients === undefined))
        this.endTransfer('another leader was elected');
    }
    const last = this.#service;
    const next = create(kind);
    this.#service = next;
    this.#transfer.end();
    if (last !== undefined) {
      this.#sessionsToEnd.push(...last.sessions.ending);
      moveClients(clients, last, next);
    }
    this.#deferredRequests.passTo(next);
    if (kind !== 'read-only') for (const id of this.#sessionsToEnd.splice(0)) next.sessions.end(id);
    logger('info', 'started to serve clients', {
      as: kind,
      zxid: formatZxid(appliedZxid()),
      kept: last === undefined ? undefined : clients.connections.size,
    });
  }

  /** The outcome of requests is no longer certain: gives up the clients that were to be kept. */
  endTransfer(reason: string): void {
    if (!this.#transfer.isUnderWay) return;
    this.#in.logger('info', 'closed the connections of clients during a leadership transfer', { reason });
    this.#earlierTouches = this.takeTouches();
    this.#close();
  }

  /** Closes all client connections: this member cannot know the outcome of their requests, and clients reconnect to a member that serves. */
  end(): void {
    this.#deferredRequests.clear();
    this.#close();
    this.#earlierTouches = [];
    this.#state = NOT_STARTED;
    this.#inStateSinceMs = Infinity;
  }

  #close(): void {
    this.#sessionsToEnd.push(...(this.#service?.sessions.ending ?? []));
    this.#in.applier.clear();
    this.#in.clients.closeAll();
    this.#service = undefined;
    this.#transfer.end();
  }
}

/**
 * Defers the requests of learners until a new leader has applied all committed transactions and begins to serve. The learners' own limits
 * on outstanding requests bound this queue.
 */
class DeferredRequests {
  #effects: DeliverEffect[] = [];

  keep(effect: DeliverEffect): void {
    this.#effects.push(effect);
  }

  passTo(service: Service): void {
    for (const effect of this.#effects.splice(0)) service.deliver(effect);
  }

  clear(): void {
    this.#effects = [];
  }
}
