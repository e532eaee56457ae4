import { ConnectionLossError } from '@corral/client';
import { describeError } from '@corral/primitives';
import { type Grant, GrantLostError } from '@corral/recipes';
import type { Settling } from '@corral/recipes/internal';
import { keepTrying, onAbort, withDeadline } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { Step } from '../decision/decide.js';
import type { Decisions } from '../decision/decisions.js';
import type { GroupRecord, Handover, LastActive, TransitionCause } from '../decision/group-state.js';
import { activated, ended, endOfTerm, NEW_GROUP, steppedDown } from '../decision/transitions.js';
import type { GroupView } from '../group/group-view.js';
import type { CandidateSettings } from '../options.js';
import type { CandidateZnode } from './candidate-znode.js';
import type { GroupAccess } from './group-access.js';
import type { ManagedDatabase } from './managed-database.js';

/** A check that passes only on the active has this long after a switchover or a fail-back to pass there, or to fail on the former active. */
const TRIAL_MS = 60_000;
/** A handover waits for an amendment of the record that is under way, so that write has a short limit, and is repeated after as long a pause. */
const AMENDMENT_MS = 1000;
/**
 * An active that crashes may have no witness, so it records this often that it is alive, and the history counts the gap from there. Every
 * candidate reads each of these writes, so a large group has longer intervals.
 */
const ALIVE_EVERY_MS = { min: 5000, perCandidate: 1000 };
/** A timer that is later than this shows that the process was frozen. */
const LATE_MS = 1000;
const HANDOVER_ATTEMPTS = 2;

/** The objects that a candidate uses while it takes part in a group. */
export interface Candidacy {
  readonly access: GroupAccess;
  readonly group: string;
  readonly settings: CandidateSettings;
  readonly view: GroupView;
  readonly decisions: Decisions;
  readonly znode: CandidateZnode;
  readonly replica: ManagedDatabase | undefined;
  readonly settling: Settling;
}

/** How the action ended. `stopped` means that its signal had aborted before it ended. */
export type ActionEnd<T> =
  | { readonly kind: 'returned'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'stopped' };

/** The time in which a candidate holds the grant of its group: it fences the old active, is recorded as the new one, and acts. */
export class Term {
  readonly #candidacy: Candidacy;
  readonly #grant: Grant;
  #cause: TransitionCause = 'restart';
  #isOver = false;
  /** When the timer of the signs of life last ran on time. */
  #punctualAtMs = 0;
  /** The last amendment. Each write of the record needs the version that the one before has left. */
  #amended: Promise<void> | undefined;
  /** Whether the candidate has stepped down for a ready standby while its own health check and its database had no problem. */
  #hasOnlyYielded = false;

  /** `grant.signal` also aborts when the candidate has to step down. */
  constructor(candidacy: Candidacy, grant: Grant) {
    this.#candidacy = candidacy;
    this.#grant = grant;
  }

  /**
   * Resolves with the cause when this candidate is recorded as active, and with `undefined` when another candidate is to take over. Each
   * step is decided from the record, so that a write with an unknown outcome is neither lost nor repeated.
   */
  async begin(): Promise<TransitionCause | undefined> {
    const { decisions, replica, settings, view, znode } = this.#candidacy;
    const { fence, signal } = this.#grant;
    let asked: Extract<Step, { kind: 'activate' }> | undefined;
    for (;;) {
      try {
        await view.refresh({ signal });
        const { record } = view.state;
        if (record === 'damaged') return undefined;
        if (record.lastActive?.token === fence.token) return this.#cause;
        const step = decisions.now();
        if ((step.kind !== 'fence' && step.kind !== 'activate') || step.id !== settings.id) return undefined;
        if (step.kind === 'fence') await this.#fence(step.old);
        else {
          // An earlier failure of the hook is cleared, because an operator has confirmed the fencing or the policy is to proceed.
          znode.update({ fencingError: undefined });
          // An operator may stop waiting during a long promotion, which deletes the request, but has still caused the change.
          if (step.askedBy !== undefined) asked = step;
          const { askedBy, cause } = asked ?? step;
          this.#cause = cause;
          const replication = await replica?.prepare(this.#grant, record);
          if (replication === 'failed') return undefined;
          if (replication === 'again') continue;
          const active = this.#asActive();
          const hasNoGap = replica?.hasKeptServing === true && record.lastActive !== undefined;
          const endedAtMs = hasNoGap ? active.sinceMs : endOfTerm(record, view.state.candidates);
          const next = activated(record, active, { askedBy, cause, endedAtMs });
          await view.writeRecord({ ...next, replication }, { fence });
        }
      } catch (error) {
        if (!(error instanceof ConnectionLossError)) throw error;
      }
    }
  }

  #asActive(): LastActive {
    const { address, id, incarnation, registration, replication, wallClockMs } = this.#candidacy.settings;
    const holder = replication === undefined && { incarnation, leaseMs: this.#candidacy.access.leaseMs };
    const nowMs = wallClockMs();
    return {
      id,
      address,
      ports: registration?.instance.ports,
      token: this.#grant.fence.token,
      sinceMs: nowMs,
      aliveAtMs: nowMs,
      ...holder,
    };
  }

  /** A transport may begin to listen during the term. */
  #recordPorts(): void {
    void this.#amend((active) => {
      const ports = this.#candidacy.settings.registration?.instance.ports;
      return isDeepStrictEqual({ ...ports }, { ...active.ports }) ? undefined : { ...active, ports };
    });
  }

  /** Records the signs of life of this term, until the returned function is called. */
  #keepRecordingLife(): () => void {
    const { access, settings, view } = this.#candidacy;
    let timer: unknown;
    let isWriting = false;
    let dueAtMs = settings.wallClockMs();
    const wait = (): void => {
      const nowMs = settings.wallClockMs();
      if (nowMs - dueAtMs <= LATE_MS) this.#punctualAtMs = nowMs;
      dueAtMs = nowMs + this.#aliveEveryMs;
      timer = access.timers.setTimeout(tick, dueAtMs - nowMs);
    };
    const tick = (): void => {
      wait();
      if (isWriting || view.isStale || this.#grant.signal.aborted) return;
      const aliveAtMs = settings.wallClockMs();
      isWriting = true;
      void this.#amend((active) => (active.aliveAtMs === aliveAtMs ? undefined : { ...active, aliveAtMs })).then(() => {
        isWriting = false;
      });
    };
    wait();
    return () => access.timers.clearTimeout(timer);
  }

  /** An active that is cut off works on for a while without recording it, so it tells its successor when it has stopped. */
  #reportLoss(): void {
    const { settings, znode } = this.#candidacy;
    // A process that wakes from a freeze learns of the loss late, and has done no work meanwhile.
    const nowMs = settings.wallClockMs();
    if (nowMs - this.#punctualAtMs > this.#aliveEveryMs + LATE_MS) return;
    znode.update({ lostTerm: { token: this.#grant.fence.token, atMs: nowMs } });
  }

  get #aliveEveryMs(): number {
    return Math.max(ALIVE_EVERY_MS.min, ALIVE_EVERY_MS.perCandidate * this.#candidacy.view.state.candidates.length);
  }

  /** Changes this term's entry in the record, until `change` returns `undefined`. The promise never rejects. */
  #amend(change: (active: LastActive) => LastActive | undefined): Promise<void> {
    const { access, view } = this.#candidacy;
    const { fence, signal } = this.#grant;
    const outdated = (): GroupRecord | undefined => {
      const { record } = view.state;
      if (this.#isOver || record === 'damaged' || record.lastActive?.token !== fence.token) return undefined;
      const lastActive = change(record.lastActive);
      return lastActive && { ...record, lastActive };
    };
    const write = async (limit: AbortSignal): Promise<void> => {
      for (let next = outdated(); next !== undefined; next = outdated()) {
        await view.writeRecord(next, { fence, signal: limit });
        await view.refresh({ signal: limit });
      }
    };
    if (outdated() === undefined && this.#amended === undefined) return Promise.resolve();
    const { timers } = access;
    const attempt = (): Promise<void> => withDeadline({ timeoutMs: AMENDMENT_MS, timers }, write);
    return (this.#amended = Promise.resolve(this.#amended).then(() =>
      keepTrying({ timers, signal, pauseMs: AMENDMENT_MS }, attempt),
    ));
  }

  /** Runs the fencing hook once, and records the result. After a failure, the fencing policy decides what happens. */
  async #fence(old: LastActive): Promise<void> {
    const { access, decisions, group, settings, view, znode } = this.#candidacy;
    const { fence, signal } = this.#grant;
    const { onFailure, retryDelayMs, timeoutMs } = settings.fencing;
    const { timers } = access;
    const target = { group, id: old.id, address: old.address, token: old.token, nextId: settings.id };
    const record = async (end: 'fenced' | 'unfenced'): Promise<void> => {
      const present = view.state.record;
      if (present !== 'damaged') await view.writeRecord(ended(present, end), { fence });
    };
    try {
      await withDeadline({ signal, timeoutMs, timers }, (limit) => settings.fence?.(target, limit));
    } catch (error) {
      signal.throwIfAborted();
      const fencingError = `failed to fence ${old.id}: ${describeError(error)}`;
      settings.logger('error', 'failed to fence the old active', {
        group,
        id: old.id,
        error: describeError(error),
        onFailure,
      });
      znode.update({ fencingError });
      // An operator may confirm that it is fenced.
      const confirmed = (limit: AbortSignal): Promise<Step> => decisions.until(({ kind }) => kind !== 'fence', limit);
      if (onFailure === 'proceed') await record('unfenced');
      else if (onFailure === 'manual') await confirmed(signal);
      else await withDeadline({ signal, timeoutMs: retryDelayMs, timers }, confirmed).catch(() => undefined);
      return;
    }
    znode.update({ fencingError: undefined });
    await record(settings.fence === undefined ? 'unfenced' : 'fenced');
  }

  /**
   * Runs the action, and hands the group to the next active when the action has ended. `handover` returns the reason, unless the grant was
   * lost. If the action takes too long to end, the next active's hook must fence this one.
   */
  async act<T>(action: () => Promise<T> | T, handover: () => Handover | undefined): Promise<ActionEnd<T>> {
    const { access, group, settings, view, znode } = this.#candidacy;
    const { signal } = this.#grant;
    const { timers } = access;
    let timer: unknown;
    const stops: (() => void)[] = [];
    znode.update({ isSettling: true });
    // Only a role that unready replicas pass around needs more time. A broken one that is chosen again must not get it.
    if (this.#cause !== 'unhealthy') this.#candidacy.settling.reset();
    const settleMs = this.#candidacy.settling.begin(signal);
    const settling = settings.condition && timers.setTimeout(() => znode.update({ isSettling: false }), settleMs);
    const trial = settings.condition && timers.setTimeout(() => znode.update({ isTrialOver: true }), TRIAL_MS);
    const giveUpIfDue = (): void => {
      if (this.#mayOverrule()) void this.#handOver(handover(), false);
    };
    const stop = onAbort(signal, () => {
      this.#hasOnlyYielded = znode.isYielding;
      znode.update({ isStopping: true });
      const reason: unknown = signal.reason;
      if (reason instanceof GrantLostError && reason.reason !== 'released') {
        settings.logger('warn', 'lost the role of the active', { group, id: settings.id, cause: reason.reason });
        this.#reportLoss();
      }
      timer = timers.setTimeout(() => {
        settings.logger('warn', 'the work of the active has not ended after its signal', {
          group,
          waitedMs: settings.stopTimeoutMs,
        });
        // The process may begin to fail later, or an operator may force a failover.
        stops.push(view.onChange(giveUpIfDue), znode.onUpdate(giveUpIfDue));
        giveUpIfDue();
      }, settings.stopTimeoutMs);
    });
    if (settings.registration !== undefined) stops.push(settings.registration.onChange(() => this.#recordPorts()));
    this.#recordPorts();
    stops.push(this.#keepRecordingLife());
    const end = await settle(action);
    const wasStopped = signal.aborted;
    for (const each of [stop, ...stops]) each();
    for (const each of [timer, settling, trial]) timers.clearTimeout(each);
    znode.update({ isSettling: false, isTrialOver: false });
    if (!wasStopped && end.kind === 'failed') return end;
    const isGraceful = end.kind === 'returned' || isAbort(end.error, signal);
    await this.#handOver(handover(), isGraceful);
    return wasStopped ? { kind: 'stopped' } : end;
  }

  /** Whether the next active may begin although the action has not ended. Without a hook, only the fencing token protects it then. */
  #mayOverrule(): boolean {
    const { replica, settings, view, znode } = this.#candidacy;
    if (settings.fence !== undefined) return true;
    const { request } = view.state;
    const isForced = request?.isForced === true && request.token === this.#grant.fence.token;
    return replica === undefined && (isForced || znode.failsCheck || settings.condition?.isFailing === true);
  }

  /** Records how this active has ended, and releases the grant. If the record cannot be written, the next active fences this one. */
  async #handOver(handover: Handover | undefined, isGraceful: boolean): Promise<void> {
    const { settings } = this.#candidacy;
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#amended !== undefined) await this.#amended;
    if (handover !== undefined) {
      // An unhealthy active may not have stopped, even if its action has returned.
      const isStopped = isGraceful && (handover.cause !== 'unhealthy' || this.#hasOnlyYielded);
      await this.#recordHandover(handover, isStopped).catch((error: unknown) => {
        settings.logger('warn', 'failed to record the handover', { id: settings.id, error: describeError(error) });
      });
    }
    await this.#grant.release().catch(() => undefined);
  }

  async #recordHandover(handover: Handover, isStopped: boolean): Promise<void> {
    const { access, replica, view } = this.#candidacy;
    const { fence } = this.#grant;
    const timeoutMs = access.handoverTimeoutMs;
    for (let attempt = 0; attempt < HANDOVER_ATTEMPTS; attempt += 1) {
      // An earlier write that was given up may have arrived after all, and has then changed the version.
      if (attempt > 0)
        await withDeadline({ timeoutMs: AMENDMENT_MS, timers: access.timers }, (signal) => view.refresh({ signal }));
      const { record } = view.state;
      if (record === 'damaged' || record.lastActive?.token !== fence.token) return;
      const replication = record.replication && { ...record.replication, demoted: replica?.demoted };
      const next = steppedDown({ ...record, replication }, handover, isStopped);
      if (await view.writeRecord(next, { fence, timeoutMs })) return;
    }
  }

  /** Writes the record again after an operator has damaged it. */
  async repair(): Promise<void> {
    const { view } = this.#candidacy;
    const { record } = view.state;
    if (!view.isRecordDamaged || record === 'damaged') return;
    await view.writeRecord({ ...NEW_GROUP, ...record }, { fence: this.#grant.fence }).catch(() => undefined);
  }
}

async function settle<T>(action: () => Promise<T> | T): Promise<Exclude<ActionEnd<T>, { kind: 'stopped' }>> {
  try {
    return { kind: 'returned', value: await action() };
  } catch (error) {
    return { kind: 'failed', error };
  }
}

/** Whether an action has failed only because its signal has aborted. */
const isAbort = (error: unknown, { reason }: AbortSignal): boolean =>
  error === reason || (error instanceof Error && error.name === 'AbortError');
