import { type CallOptions, type Client, NodeExistsError, NoNodeError } from '@corral/client';
import {
  CALL_OPTIONS,
  checkClient,
  checkOptionNames,
  noneIfMissing,
  SIGNAL_OPTION,
  undefinedIfMissing,
  withinTimeout,
} from '@corral/client/internal';
import { encodeRecord, type OptionNames } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import { hostname } from 'node:os';
import { ActiveConnection, type ConnectionOptions } from './active-connection.js';
import { activeIn, type Reseed, STOPPING, type SwitchRequest, type Transition } from './decision/group-state.js';
import type { HandBackPlan } from './decision/hand-back.js';
import { ended, NEW_GROUP } from './decision/transitions.js';
import { NoHealthyStandbyError, SwitchoverRejectedError } from './errors.js';
import { awaitWarmUp } from './group/await-warm-up.js';
import { checkData } from './group/check-data.js';
import { deleteOwn } from './group/delete-own.js';
import { type Active, type GroupStatus, statusOf, watchStatus } from './group/group-status.js';
import { GroupView } from './group/group-view.js';
import { endMaintenance, startMaintenance } from './group/maintenance.js';
import { requestReseed, requestRestart } from './group/operator-requests.js';
import { GROUP_LOCATION, type GroupLocation, layoutOf, rootOf } from './options.js';

export interface SwitchoverOptions extends CallOptions {
  /** The next active; the best healthy standby by default. */
  readonly to?: string;
  /** The requester, recorded with the transition. Default: the name of this host. */
  readonly askedBy?: string;
}

export interface FailoverOptions extends SwitchoverOptions {
  /** Promotes a candidate even if it may lack acknowledged writes. */
  readonly acceptDataLoss?: boolean;
}

export type PauseOptions = Omit<SwitchoverOptions, 'to'>;

export interface EndMaintenanceOptions extends PauseOptions {
  /** Returns the plan, with its risks and obstacles, and changes nothing. */
  readonly dryRun?: boolean;
  /** Ends the maintenance although the plan has risks, as it does after a recovery to an earlier time or a major upgrade. */
  readonly acceptDataLoss?: boolean;
}

export interface ReseedOptions extends CallOptions {
  /** Reseeds the standby even if commits must wait until it has its copy, as in a group of two servers. */
  readonly force?: boolean | undefined;
}

const RESEED_OPTIONS: OptionNames<ReseedOptions> = { ...CALL_OPTIONS, force: true };
const SWITCHOVER_OPTIONS: OptionNames<SwitchoverOptions> = { ...CALL_OPTIONS, to: true, askedBy: true };
const FAILOVER_OPTIONS: OptionNames<FailoverOptions> = { ...SWITCHOVER_OPTIONS, acceptDataLoss: true };
const PAUSE_OPTIONS: OptionNames<PauseOptions> = { ...CALL_OPTIONS, askedBy: true };
const END_OPTIONS: OptionNames<EndMaintenanceOptions> = { ...PAUSE_OPTIONS, dryRun: true, acceptDataLoss: true };

/**
 * Finds the active of failover groups, follows it, and replaces it on request.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Failover } from '@corral/failover';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const active = await new Failover(client).activeOf('orders-db');
 * console.log('connect to', active?.address);
 * await client.close();
 * ```
 */
export class Failover {
  readonly #client: Client;
  readonly #location: GroupLocation;

  constructor(client: Client, location: GroupLocation = {}) {
    this.#client = checkClient(client);
    this.#location = checkOptionNames(location, GROUP_LOCATION);
  }

  /** The names of all groups, sorted. */
  async groups(call?: CallOptions): Promise<string[]> {
    return this.#client.children(rootOf(this.#location), call).catch(noneIfMissing);
  }

  /** The active now; `undefined` if no candidate is active. @throws CallTimeoutError, the signal's reason */
  async activeOf(group: string, call?: CallOptions): Promise<Active | undefined> {
    return (await this.status(group, call)).active;
  }

  /**
   * Returns the current status of the group. A group that does not exist has no candidates.
   * @throws CallTimeoutError, the signal's reason
   */
  status(group: string, call: CallOptions = {}): Promise<GroupStatus> {
    return this.#withView(`status of failover group ${group}`, group, call, (view) =>
      Promise.resolve(statusOf(group, view)),
    );
  }

  /** Yields the current status of the group, and then the newest status after each change, including each change of `stale`. */
  watch(group: string, call: Pick<CallOptions, 'signal'> = {}): AsyncIterable<GroupStatus> {
    return watchStatus(this.#client, layoutOf(group, this.#location), group, checkOptionNames(call, SIGNAL_OPTION));
  }

  /** Keeps a connection to the active, such as a pool of database connections, and replaces it when another candidate becomes active. */
  connection<T>(group: string, options: ConnectionOptions<T>): ActiveConnection<T> {
    return new ActiveConnection(group, options, this.#client.lifetime, (signal) => this.watch(group, { signal }));
  }

  /**
   * Switches over to another candidate, and resolves with the transition. When the wait ends early, the request is withdrawn, but an
   * active that has already begun to step down goes on.
   * @throws NoHealthyStandbyError; SwitchoverRejectedError if `to` is no healthy standby, there is no active, or another request;
   * CallTimeoutError, the signal's reason
   */
  switchover(group: string, options: SwitchoverOptions = {}): Promise<Transition> {
    return this.#replace(group, options, false);
  }

  /**
   * Works like `switchover`, but also to a candidate with a problem, without an active, with too few healthy candidates, and in quarantine.
   * The old active is fenced if it does not stop.
   * @throws DataLossError unless `acceptDataLoss` is set; NoHealthyStandbyError without `to`; SwitchoverRejectedError if `to` is active or no candidate, or there is another request;
   * CallTimeoutError, the signal's reason
   */
  failover(group: string, options: FailoverOptions = {}): Promise<Transition> {
    return this.#replace(group, options, true);
  }

  /** Suspends automatic failover and fail-back. The last active may still return, and operators can still switch. Idempotent. */
  async pause(group: string, options: PauseOptions = {}): Promise<void> {
    const { askedBy = hostname(), ...call } = checkOptionNames(options, PAUSE_OPTIONS);
    try {
      await this.#client.create(layoutOf(group, this.#location).pause, encodeRecord({ askedBy }), call);
    } catch (error) {
      if (error instanceof NoNodeError) throw new SwitchoverRejectedError(group, 'there is no such group');
      if (!(error instanceof NodeExistsError)) throw error;
    }
  }

  /** Ends a pause. Idempotent. */
  async resume(group: string, call: CallOptions = {}): Promise<void> {
    try {
      await this.#client.delete(layoutOf(group, this.#location).pause, checkOptionNames(call, CALL_OPTIONS));
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
    }
  }

  /**
   * Starts maintenance mode, and resolves when every candidate only watches its database. An operator may then stop, restore, upgrade or promote the
   * databases by hand. Idempotent.
   * @throws MaintenanceRejectedError if a candidate cannot do that; CallTimeoutError, the signal's reason
   */
  async startMaintenance(group: string, options: PauseOptions = {}): Promise<void> {
    const { askedBy = hostname(), ...call } = checkOptionNames(options, PAUSE_OPTIONS);
    const layout = layoutOf(group, this.#location);
    return this.#withView(`start of maintenance in failover group ${group}`, group, call, (view, signal) =>
      startMaintenance({ client: this.#client, group, layout, view, askedBy, signal }),
    );
  }

  /**
   * Checks the databases, hands them back to their candidates, and resolves with what those do. A running primary is adopted without a restart.
   * @throws MaintenanceRejectedError if the plan has obstacles, or risks that were not accepted; CallTimeoutError, the signal's reason
   */
  async endMaintenance(group: string, options: EndMaintenanceOptions = {}): Promise<HandBackPlan> {
    const {
      acceptDataLoss = false,
      askedBy = hostname(),
      dryRun = false,
      ...call
    } = checkOptionNames(options, END_OPTIONS);
    const layout = layoutOf(group, this.#location);
    return this.#withView(`end of maintenance in failover group ${group}`, group, call, (view, signal) =>
      endMaintenance({ client: this.#client, group, layout, view, askedBy, signal }, { acceptDataLoss, dryRun }),
    );
  }

  /**
   * Makes a standby discard its data and copy the active's, and resolves when the copy has begun. The candidate's `reseed` in the status
   * shows the progress.
   * @throws ReseedRejectedError if it is no standby, or commits depend on it; CallTimeoutError, the signal's reason
   */
  async reseed(group: string, id: string, options: ReseedOptions = {}): Promise<Reseed> {
    const { force = false, ...call } = checkOptionNames(options, RESEED_OPTIONS);
    const layout = layoutOf(group, this.#location);
    return this.#withView(`reseed in failover group ${group}`, group, call, (view, signal) =>
      requestReseed({ client: this.#client, group, layout, view, signal }, id, force),
    );
  }

  /**
   * Makes a standby restart its database, for example to apply a setting, and resolves when the database has caught up with the active
   * again.
   * @throws RestartFailedError if it is no standby, commits depend on it, or it does not start; CallTimeoutError, the signal's reason
   */
  async restartStandby(group: string, id: string, call: CallOptions = {}): Promise<void> {
    const layout = layoutOf(group, this.#location);
    return this.#withView(
      `restart of ${id} in failover group ${group}`,
      group,
      checkOptionNames(call, CALL_OPTIONS),
      (view, signal) => requestRestart({ client: this.#client, group, layout, view, signal }, id),
    );
  }

  /**
   * @internal Tells whether a switchover whose wait has ended early will certainly never happen. The first argument is the status from
   * before the request.
   */
  isWithdrawn({ active, group, transitions }: GroupStatus, call: CallOptions): Promise<boolean> {
    return this.#withView(`withdrawal in failover group ${group}`, group, call, async (view, signal) => {
      await view.until(({ request }) => request === undefined, signal);
      await view.refresh({ signal });
      const { candidates, contenders, record } = view.state;
      if (record === 'damaged' || record.transitions.at(-1)?.activeAtMs !== transitions.at(-1)?.activeAtMs)
        return false;
      if (active === undefined) return contenders.length === 0;
      const own = candidates.find(({ id }) => id === active.id);
      const isLeaving = own?.isHandingOver === true || own?.problem === STOPPING;
      return activeIn(view.state)?.token === active.token && !isLeaving;
    });
  }

  /**
   * Confirms that the last active is fenced, after its hook has failed or its record was damaged. After a forced failover, it confirms that the former
   * primary is stopped, so that the commits of the new one no longer wait for it.
   * @throws SwitchoverRejectedError if an active holds its grant and waits for no former primary
   */
  confirmFenced(group: string, call: CallOptions = {}): Promise<void> {
    return this.#withView(`confirm in failover group ${group}`, group, call, async (view, signal) => {
      for (let isWritten = false; !isWritten; await view.refresh({ signal })) {
        const { record } = view.state;
        const active = activeIn(view.state);
        const known = record === 'damaged' ? NEW_GROUP : record;
        const { replication } = known;
        if (active === undefined) isWritten = await view.writeRecord(ended(known, 'fenced'), { signal });
        else if (replication?.rival === undefined)
          throw new SwitchoverRejectedError(group, `${active.id} holds its grant`);
        else
          isWritten = await view.writeRecord(
            { ...known, replication: { ...replication, rival: undefined } },
            { signal },
          );
      }
    });
  }

  /** @internal Tells whether every candidate, as the primary, would go on committing without a standby. */
  mayContinueAlone(group: string, call: CallOptions): Promise<boolean> {
    return this.#withView(`status of failover group ${group}`, group, call, ({ state }) =>
      Promise.resolve(state.candidates.every(({ replication }) => replication?.abilities?.continuesAlone === true)),
    );
  }

  /** @internal Keeps the candidates of an evacuated host, and those with these ids, from becoming active. Idempotent. */
  async excludeHost(group: string, host: string, ids: readonly string[], call: CallOptions): Promise<void> {
    const path = `${layoutOf(group, this.#location).evacuated}/${host}`;
    const data = encodeRecord({ host, ids });
    const known = await this.#client.getOrUndefined(path, call);
    if (known === undefined) await this.#client.create(path, data, { ...call, createParents: true });
    else if (known.data.toString() !== data) await this.#client.set(path, data, call);
  }

  /** @internal Ends `excludeHost`. Idempotent. */
  async includeHost(group: string, host: string, call: CallOptions): Promise<void> {
    await this.#client.delete(`${layoutOf(group, this.#location).evacuated}/${host}`, call).catch(undefinedIfMissing);
  }

  async #replace(group: string, options: FailoverOptions, isForced: boolean): Promise<Transition> {
    checkOptionNames<SwitchoverOptions>(options, isForced ? FAILOVER_OPTIONS : SWITCHOVER_OPTIONS);
    const { acceptDataLoss, askedBy = hostname(), to, ...call } = options;
    return this.#withView(`switchover of failover group ${group}`, group, call, async (view, signal) => {
      const token = lastTokenIn(view);
      if (!isForced) await awaitWarmUp(view, this.#client.lifetime.timers, { signal, timeoutMs: call.timeoutMs, to });
      if (lastTokenIn(view) !== token) throw new SwitchoverRejectedError(group, 'the active has changed meanwhile');
      const status = statusOf(group, view);
      checkTarget(status, to, isForced);
      checkData(status, view.state, { to, isForced, acceptDataLoss });
      const path = layoutOf(group, this.#location).request;
      const request: SwitchRequest = { to, askedBy, isForced, acceptDataLoss, token };
      try {
        await this.#client.create(path, encodeRecord(request), { mode: 'ephemeral', createParents: true, signal });
      } catch (error) {
        if (!(error instanceof NodeExistsError)) throw error;
        throw new SwitchoverRejectedError(group, 'another request is under way', { cause: error });
      }
      try {
        const transition = await unlessAborted(nextTransition(view, group, path, token), signal);
        const isOther = to === undefined ? transition.to === status.active?.id : transition.to !== to;
        if (status.replication === undefined || !isOther) return transition;
        const reason = `${transition.to} is active now, because ${to ?? 'the standby'} failed or lacked the last writes`;
        throw new SwitchoverRejectedError(group, reason);
      } finally {
        await unlessAborted(deleteOwn(this.#client, path), signal).catch(() => undefined);
      }
    });
  }

  async #withView<T>(
    name: string,
    group: string,
    call: CallOptions,
    run: (view: GroupView, signal: AbortSignal | undefined) => Promise<T>,
  ): Promise<T> {
    const view = GroupView.of(this.#client, layoutOf(group, this.#location));
    try {
      return await withinTimeout(this.#client.lifetime, name, call, async ({ signal }) => {
        await view.refresh({ signal });
        if (view.failure !== undefined) throw view.failure;
        return run(view, signal);
      });
    } finally {
      view.close();
    }
  }
}

/** The fencing token of the candidate that was active last; 0 if there was none. */
function lastTokenIn({ state: { record } }: GroupView): number {
  return record === 'damaged' ? 0 : (record.lastActive?.token ?? 0);
}

/** @throws SwitchoverRejectedError if the active cannot be replaced, by this candidate or, without one, by any */
function checkTarget(
  { active, candidates, group, maintenance }: GroupStatus,
  to: string | undefined,
  isForced: boolean,
): void {
  const reject = (reason: string): never => {
    throw new SwitchoverRejectedError(group, reason);
  };
  if (maintenance !== undefined) reject('it is in maintenance mode; promote by hand, or end the maintenance first');
  if (!isForced && active === undefined) reject('no candidate is active; a forced failover (--force) makes one active');
  if (active?.problem !== undefined && candidates.every(({ id }) => (to ?? id) === active.id))
    reject(`${active.id} cannot hand over: ${active.problem}`);
  if (to === undefined) {
    const standbys = candidates.filter(({ id }) => id !== active?.id);
    const unhealthy = standbys.flatMap(({ id, problem }) => (problem === undefined ? [] : [{ id, problem }]));
    if (unhealthy.length === standbys.length) throw new NoHealthyStandbyError(group, unhealthy);
    return;
  }
  if (to === active?.id) reject(`${to} is active already`);
  const target = candidates.find(({ id }) => id === to);
  const known = candidates.map(({ id }) => id).join(', ') || 'none';
  if (target === undefined) reject(`${to} is not a candidate; there are ${known}`);
  if (!isForced && target?.problem !== undefined) reject(`${to} cannot take over: ${target.problem}`);
}

/**
 * Resolves when the candidate with this fencing token is no longer the last active.
 * @throws SwitchoverRejectedError if the request is deleted before: by an operator, or with its session
 */
function nextTransition(view: GroupView, group: string, requestPath: string, token: number): Promise<Transition> {
  let wasAsked = false;
  return new Promise((resolve, reject) => {
    const look = (): void => {
      if (view.isStale) return;
      const { record } = view.state;
      const last = record === 'damaged' ? undefined : record.transitions.at(-1);
      if (last !== undefined && lastTokenIn(view) !== token) resolve(last);
      const isAsked = view.find(requestPath) !== undefined;
      if (wasAsked && !isAsked) reject(new SwitchoverRejectedError(group, 'the request was deleted'));
      wasAsked ||= isAsked;
    };
    // The listener needs no removal, because the caller closes the view.
    view.onChange(look);
    look();
  });
}
