import { type Client, NoAuthError } from '@corral/client';
import { type Grant, Mutex } from '@corral/recipes';
import { compareAndSet } from '@corral/recipes/internal';
import type { Registry } from '@corral/registry';
import { linkSignals } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { EvacuateDto, HostRef } from '../../../contract/hosts/hosts.js';
import type { Evacuation, EvacuationList } from '../../../contract/hosts/responses.js';
import { ProblemError } from '../../../contract/problem.js';
import type { DirectParts } from '../../calls.js';
import { appendEvent } from '../../timeline/append-event.js';
import { EnsembleClock } from '../ensemble-clock.js';
import { readFleet } from '../fleet.js';
import { Holdings } from '../holdings.js';
import { formerAddressesOf, Origins } from '../origins.js';
import { learnNames } from '../place.js';
import { doubtsAtFormerAddresses, doubtsOf, warningsOf } from '../stops/doubts.js';
import type { PlannedStep } from '../stops/plan.js';
import { placeOf, scopeOf } from '../stops/scope.js';
import { Moves } from './moves.js';
import { checkedSteps, type Observation, withConfirmations } from './observe.js';
import { type Call, type EvacuationRecord, EvacuationRecords, type StoredEvacuations } from './records.js';

const isBlocked = ({ steps }: Observation): boolean => steps.some(({ state }) => state === 'blocked');

/**
 * Admits, advances and undoes evacuations. Each host has a lock, so that an undo cannot overlap with steps that another process carries
 * out.
 */
export class Evacuations {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #clock: EnsembleClock;
  readonly #records: EvacuationRecords;
  readonly #moves: Moves;
  readonly #origins: Origins;
  readonly #holdings: Holdings;

  constructor(parts: DirectParts, registry: Registry) {
    this.#client = parts.client;
    this.#registry = registry;
    this.#clock = new EnsembleClock(parts.client);
    this.#records = new EvacuationRecords(parts.client, registry.layout, this.#clock);
    this.#moves = new Moves(parts, registry);
    this.#origins = new Origins(parts.client, registry.layout);
    this.#holdings = new Holdings(parts.client);
  }

  async list(call: Call): Promise<EvacuationList> {
    const { records } = await this.#records.read(call);
    return {
      evacuations: records.map(({ author, completedAtMs, host, startedAtMs }) => ({
        host,
        author,
        startedAtMs,
        ...(completedAtMs !== undefined && { completedAtMs }),
      })),
    };
  }

  async evacuate(request: HostRef & EvacuateDto, author: string, call: Call): Promise<Evacuation> {
    const stored = await this.#records.read(call);
    if (request.dryRun === true) return refusalOrPlan(await this.#propose(request, author, stored, call));
    // An unknown host is rejected before the lock writes anything.
    if (recordOf(request.host, stored) === undefined) await this.#propose(request, author, stored, call);
    return this.#locked(request.host, call, async (held) => {
      await this.#finishUndo(request.host, held);
      await this.#clock.compare(held);
      const { isAdmitted, observation } = await compareAndSet(() => this.#admit(request, author, held));
      if (isAdmitted) return this.#recordProgress(await this.#advance(observation, held), held);
      await this.#recordRefusal(observation, held);
      return refusalOrPlan(observation);
    });
  }

  async status(host: string, call: Call): Promise<Evacuation> {
    const observation = await this.#observe(host, call);
    if (observation.record.phase === 'undoing') throw notEvacuated(host);
    return (await this.#askCallers(withoutDeniedHandover(observation), call)).evacuation;
  }

  /** Continues an interrupted evacuation or undo, and moves away any work that has returned to the host. */
  resume(host: string, call: Call): Promise<void> {
    return this.#locked(host, call, async (held) => {
      if (await this.#finishUndo(host, held)) return;
      const stored = recordOf(host, await this.#records.read(held));
      const found = await this.#observe(host, held);
      if (JSON.stringify(found.record) !== JSON.stringify(stored)) await this.#records.update(found.record, held);
      const observation = await this.#advance(withoutDeniedHandover(found), held);
      if (observation.record.completedAtMs === undefined) await this.#recordProgress(observation, held);
    });
  }

  async undo(host: string, author: string, call: Call): Promise<void> {
    if (recordOf(host, await this.#records.read(call)) === undefined) throw notEvacuated(host);
    return this.#locked(host, call, async (held) => {
      const record = recordOf(host, await this.#records.read(held));
      if (record === undefined) throw notEvacuated(host);
      await this.#records.update({ ...record, author, phase: 'undoing' }, held);
      await this.#finishUndo(host, held);
    });
  }

  async #finishUndo(host: string, call: Call): Promise<boolean> {
    const record = recordOf(host, await this.#records.read(call));
    if (record?.phase !== 'undoing') return false;
    await this.#moves.revert(record, await readFleet(this.#client, this.#registry, call), call);
    await this.#records.remove(record, call);
    return true;
  }

  /**
   * Admits an evacuation unless it is new and blocked. The records are read before the fleet, so the write fails if another evacuation was
   * admitted meanwhile.
   */
  async #admit(
    request: HostRef & EvacuateDto,
    author: string,
    call: Call,
  ): Promise<{ isAdmitted: boolean; observation: Observation }> {
    const stored = await this.#records.read(call);
    const known = recordOf(request.host, stored);
    if (request.startedAtMs !== undefined && request.startedAtMs !== known?.startedAtMs) {
      throw new ProblemError('conflict', `the evacuation of ${request.host} was undone meanwhile`);
    }
    const observation = await this.#propose(request, author, stored, call);
    if (known === undefined && isBlocked(observation)) return { isAdmitted: false, observation };
    if (JSON.stringify(known) !== JSON.stringify(observation.record))
      await this.#records.admit(observation.record, stored, call);
    return { isAdmitted: true, observation };
  }

  async #propose(
    { addresses = [], force = false, host, minHealthy }: HostRef & EvacuateDto,
    author: string,
    stored: StoredEvacuations,
    call: Call,
  ): Promise<Observation> {
    const seen = await this.#readFleet(call);
    const known = recordOf(host, stored);
    const givenNames = [...new Set([...(known?.givenNames ?? []), ...addresses])];
    const learned = learnNames([host, ...givenNames], known, seen.fleet);
    const { names } = learned;
    const isSame = known !== undefined && addresses.every((each) => known.names.includes(each));
    const isHostOf = (each: EvacuationRecord): boolean =>
      each.names.some(
        (name) => names.includes(name) && (name === host || each.unsharedAddresses?.includes(name) !== true),
      );
    const other = stored.records.find((each) => each !== known && isHostOf(each));
    if (other !== undefined && !isSame)
      throw new ProblemError('conflict', `${host} is already evacuated as ${other.host}; use that name`);
    const draining = [...seen.fleet.services.values()].flat().filter(({ status }) => status === 'DRAINING');
    const base: EvacuationRecord = known ?? {
      host,
      author,
      names,
      minHealthy: 1,
      startedAtMs: this.#clock.nowMs(),
      drainedWorkers: [],
      phase: 'moving',
      keptInstances: draining.filter(placeOf(learned).has).map(({ id, service }) => `${service}/${id}`),
    };
    const forcedBy = force ? (base.forcedBy ?? author) : undefined;
    const record = { ...base, ...learned, givenNames, minHealthy: minHealthy ?? base.minHealthy, forcedBy };
    const observation = await this.#assess(record, stored, seen, call);
    const isKnown = known !== undefined || force || observation.steps.some(({ isDoubt }) => isDoubt !== true);
    if (isKnown) return observation;
    const former = await formerAddressesOf(this.#client, host, call);
    if (former !== undefined)
      return { ...observation, steps: [...observation.steps, ...doubtsAtFormerAddresses(seen.fleet, host, former)] };
    // A mistyped name must not be reported as safe.
    throw new ProblemError(
      'not-found',
      `nothing is known to run on ${host}; use the host or address that "corral service status" shows, or force the evacuation of a host that is down`,
    );
  }

  /** Observes an evacuated host. Its names are learned again, because it may have gained some, as when its containers restart. */
  async #observe(host: string, call: Call): Promise<Observation> {
    const stored = await this.#records.read(call);
    const record = recordOf(host, stored);
    if (record === undefined) throw notEvacuated(host);
    const seen = await this.#readFleet(call);
    const learned = learnNames([host, ...(record.givenNames ?? [])], record, seen.fleet);
    return this.#assess({ ...record, ...learned }, stored, seen, call);
  }

  async #readFleet(call: Call): Promise<Pick<Observation, 'atMs' | 'fleet'>> {
    const atMs = this.#clock.nowMs();
    const fleet = await this.#origins.locate(await readFleet(this.#client, this.#registry, call), call);
    return { atMs, fleet: { ...fleet, holdings: await this.#holdings.read(fleet, call) } };
  }

  async #assess(
    record: EvacuationRecord,
    stored: StoredEvacuations,
    { atMs, fleet }: Pick<Observation, 'atMs' | 'fleet'>,
    call: Call,
  ): Promise<Observation> {
    const scope = scopeOf(record, stored);
    const steps = await checkedSteps({ client: this.#client, registry: this.#registry }, fleet, scope, call);
    const doubts = doubtsOf(fleet, scope);
    const [blocking, overridden] = record.forcedBy === undefined ? [doubts.blocking, []] : [[], doubts.blocking];
    const warnings = [...warningsOf(fleet, scope, overridden), ...doubts.warnings];
    return { record, fleet, atMs, steps: [...steps, ...blocking], warnings };
  }

  /**
   * Carries out the steps that are due. Primaries and shards move before instances drain, because their callers find them through the
   * instances.
   */
  async #advance(observation: Observation, call: Call): Promise<Observation> {
    let { record } = observation;
    const update = async (change: Partial<EvacuationRecord>): Promise<void> => {
      record = await this.#records.update({ ...record, ...change }, call);
    };
    const isMoving = record.phase === 'moving';
    if (isMoving && isBlocked(observation)) return observation;
    await this.#moves.excludeCandidates(record, observation.steps, call);
    if (isMoving) await this.#moves.excludeFromOtherGroups(record, observation, call);
    const groups = observation.steps.filter(({ kind }) => kind === 'failover-group' || kind === 'shard-group');
    const mayDrain = !isMoving || groups.every(({ state }) => state === 'done');
    const pending = (mayDrain ? observation.steps : groups).filter(({ state }) => state === 'pending');
    // The handover of the ensemble's leadership pauses writes, so it waits until no other step is pending.
    const due = pending.length > 1 ? pending.filter(({ kind }) => kind !== 'ensemble') : pending;
    const workers = due.flatMap(({ kind, name, targets = [] }) =>
      kind === 'shard-group' ? targets.map((id) => `${name}/${id}`) : [],
    );
    if (workers.length > 0) await update({ drainedWorkers: [...new Set([...record.drainedWorkers, ...workers])] });
    if (mayDrain && (isMoving || due.some(({ kind }) => kind === 'service')))
      await update({ phase: 'draining', drainedAtMs: undefined, confirmedAtMs: undefined });
    const failures = new Map<string, Error>();
    const keyOf = ({ kind, name }: PlannedStep): string => `${kind}/${name}`;
    await Promise.all(
      due.map((step) =>
        this.#moves.carryOut(record, step, call).catch((error: Error) => failures.set(keyOf(step), error)),
      ),
    );
    if (mayDrain && record.drainedAtMs === undefined) await update({ drainedAtMs: this.#clock.nowMs() });
    const handover = due.find(({ kind }) => kind === 'ensemble');
    const isHandoverDenied = handover !== undefined && failures.get(keyOf(handover)) instanceof NoAuthError;
    if (handover !== undefined && isHandoverDenied !== (record.isHandoverDenied ?? false))
      await update({ isHandoverDenied });
    // A job may have begun just before the phase changed, so the host is observed again after that.
    if (due.length === 0 && !(isMoving && mayDrain)) return { ...observation, record };
    const next = await this.#observe(record.host, call);
    const explained = (step: PlannedStep): PlannedStep => {
      const failure = step.state === 'pending' ? failures.get(keyOf(step)) : undefined;
      return failure === undefined ? step : { ...step, detail: `failed to ${step.detail}: ${failure.message}` };
    };
    const result = { ...next, steps: next.steps.map(explained) };
    return isHandoverDenied ? withoutDeniedHandover(result) : result;
  }

  async #askCallers(
    observation: Observation,
    call: Call,
  ): Promise<{ evacuation: Evacuation; record: EvacuationRecord }> {
    const { record, warnings } = observation;
    const { author, host, phase, startedAtMs } = record;
    const { confirmedAtMs, steps } = await withConfirmations(
      { clock: this.#clock, registry: this.#registry },
      observation,
      call,
    );
    const isSafe = phase === 'draining' && steps.every((step) => step.state === 'done');
    const state = isBlocked(observation) ? 'blocked' : isSafe ? 'safe' : 'evacuating';
    return {
      evacuation: { host, state, startedAtMs, author, steps: steps.map(publicPartOf), warnings },
      record: { ...record, confirmedAtMs },
    };
  }

  /** Records when the callers have confirmed, and the first time that the host is safe. */
  async #recordProgress(observation: Observation, call: Call): Promise<Evacuation> {
    const { evacuation, record } = await this.#askCallers(observation, call);
    if (record.completedAtMs !== undefined) return evacuation;
    if (evacuation.state === 'safe') await this.#records.complete(record, this.#clock.nowMs(), call);
    else if (!isDeepStrictEqual(record.confirmedAtMs, observation.record.confirmedAtMs ?? {}))
      await this.#records.update(record, call);
    return evacuation;
  }

  async #recordRefusal({ record: { author, host, startedAtMs }, steps }: Observation, call: Call): Promise<void> {
    const { detail, kind, name } = steps.find(({ state }) => state === 'blocked')!;
    const event = { author, host, reason: `${kind} ${name}: ${detail}`, text: `Evacuation of ${host} was refused` };
    await appendEvent(
      this.#client,
      `evacuation/${host}/${startedAtMs}/blocked`,
      { ...event, kind: 'evacuation.blocked', subject: { kind: 'host', name: host } },
      call,
    );
  }

  #locked<T>(host: string, call: Call, work: (held: Call) => Promise<T>): Promise<T> {
    const run = (grant: Grant): Promise<T> => {
      const { release, signal } = linkSignals(grant.signal, call.signal);
      return work({ signal }).finally(release);
    };
    return new Mutex(this.#client, `${this.#registry.layout.stateRoot}/evacuation-locks/${host}`).run(run, call);
  }
}

const recordOf = (host: string, { records }: StoredEvacuations): EvacuationRecord | undefined =>
  records.find((each) => each.host === host);

const notEvacuated = (host: string): ProblemError => new ProblemError('not-found', `${host} is not evacuated`);

const publicPartOf = ({ targets: _targets, ...step }: PlannedStep): Evacuation['steps'][number] => step;

/**
 * Counts a handover of the leadership that was denied as done. A quorum remains, so the loss of the leader costs only an election. A
 * command still attempts the handover, because it may have another identity.
 */
function withoutDeniedHandover(observation: Observation): Observation {
  const detail =
    'it still leads, so an election will pause writes; a handover requires the permission to write /zookeeper/config';
  const isDenied = ({ kind, state }: PlannedStep): boolean =>
    observation.record.isHandoverDenied === true && kind === 'ensemble' && state === 'pending';
  return {
    ...observation,
    steps: observation.steps.map((step) => (isDenied(step) ? { ...step, state: 'done', detail } : step)),
  };
}

function refusalOrPlan(observation: Observation): Evacuation {
  return {
    host: observation.record.host,
    state: isBlocked(observation) ? 'blocked' : 'planned',
    steps: observation.steps.map(publicPartOf),
    warnings: observation.warnings,
  };
}
