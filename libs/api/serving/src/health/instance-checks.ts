import { writeHostState, writeResult, writeSummary } from '@corral/api/internal';
import type { Client, Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { type HealthState, stepHealth } from '@corral/probes';
import type { HealthCheckSpec, NamedCheckSpec, Registry, ServiceInstance, ServiceView } from '@corral/registry';
import {
  allChecks,
  hasHostAnswered,
  hasPortAccepted,
  hasWatchedHost,
  isSignOfLife,
  lapsedResult,
  ownStatusOf,
  PROBE_DEFAULTS,
  RESULT_AGE_MS_MAX,
  resultNamed,
  resultOf,
  type StoredResult,
  storedResults,
  subjectOf,
  timesItself,
  type TtlCheck,
  ttlOf,
} from '@corral/registry/internal';
import type { CheckLeases } from './check-leases.js';
import { HOST_INTERVAL_MS, HostCheck, SILENCES_MAX } from './host-check.js';
import type { HostProbes } from './host-probes.js';
import type { Witnesses } from './witnesses.js';

/** What one probe has found. */
export interface Finding {
  readonly health: 'passing' | 'warning' | 'failing';
  readonly reason?: string;
  /** Whether the probe has failed without a connection to the instance, so that the network may be at fault. */
  readonly isSilence?: boolean;
}

export interface ProbeCall {
  readonly signal: AbortSignal;
  /** Called if the probe is slow to get a connection. */
  readonly onSlow: () => void;
}

export interface InstanceChecksParts {
  readonly client: Client;
  readonly registry: Registry;
  readonly logger: Logger;
  readonly timers: Timers;
  readonly leases: CheckLeases;
  readonly hosts: HostProbes;
  readonly random: () => number;
  readonly intervalMs: number;
  /** Runs one probe. The result is `undefined` if there is no probe of that kind, or if another process may have answered. */
  readonly probe: (
    instance: ServiceInstance,
    check: HealthCheckSpec,
    call: ProbeCall,
  ) => Promise<Finding | undefined> | undefined;
  readonly witnesses: Witnesses;
}

/** The roles that a platform has for an instance. The platform probes the instance in either role. */
export interface Duty {
  /** Whether the instance is assigned to this platform. Another one judges it while it does not answer this one. */
  readonly isOwn: boolean;
  /** This platform writes the verdicts. */
  readonly isJudge: boolean;
}

/** The state of one check of one registration. `what` identifies the two. */
interface Run {
  readonly what: string;
  isOver: boolean;
  timer: unknown;
  underWay: AbortController | undefined;
  /** The verdict so far. It is absent until the first probe, which starts from the stored result. */
  verdict: Verdict | undefined;
  /** Whether the check is known to have passed once. Until then, one success is enough. */
  hasPassed: boolean;
  /** The number of probes without an answer since the last one that passed. */
  silenceCount: number;
}
/** The watch of an instance's host runs under this name, which no check can have. */
const HOST_RUN = '/host';
/** A check is inspected this many times in each TTL. A TTL that no platform times is therefore exceeded by at most that fraction of it. */
const LOOKS_PER_TTL = 4;
const RETRY_MS = 1000;
/** An instance that has never passed is probed this often, so that it gets calls soon after it is ready. */
const STARTING_INTERVAL_MS = 1000;
/** An instance that has not passed within this time counts as broken, and is probed at its normal interval. */
const STARTING_MS_MAX = 300_000;

/** A verdict, and how many probes in a row speak against it. */
export interface Verdict {
  readonly health: ServiceInstance['health'];
  readonly against: number;
}

/** Returns the verdict after one more probe. A warning counts as a success for `rise` and `fall`, and takes effect at once. */
export function stepVerdict(verdict: Verdict, { health: found }: Finding, check: HealthCheckSpec): Verdict {
  const { fall = PROBE_DEFAULTS.fall, rise = PROBE_DEFAULTS.rise, warnAfter = Infinity } = check;
  const before: HealthState = { ...verdict, health: verdict.health === 'warning' ? 'passing' : verdict.health };
  const state = stepHealth(before, found !== 'failing', { rise, fall });
  if (state.health !== 'passing') return state;
  if (found !== 'failing') return { health: found, against: state.against };
  return { health: state.against >= warnAfter ? 'warning' : verdict.health, against: state.against };
}

/** Runs the checks of one instance. A verdict belongs to one registration, and is written only while it is recent. */
export class InstanceChecks {
  readonly #view: ServiceView;
  readonly #parts: InstanceChecksParts;
  /** The running checks, keyed by name. */
  readonly #runs = new Map<string, Run>();
  #instance: ServiceInstance;
  #duty: Duty = { isOwn: false, isJudge: false };
  #summaryTimer: unknown;

  constructor(view: ServiceView, instance: ServiceInstance, parts: InstanceChecksParts) {
    this.#view = view;
    this.#instance = instance;
    this.#parts = parts;
  }

  /** Starts and stops checks, so that the running ones match those that the instance declares. */
  follow(instance: ServiceInstance, duty: Duty): void {
    if (duty.isOwn !== this.#duty.isOwn) for (const run of this.#runs.values()) this.#noteAnswer(run);
    this.#instance = instance;
    this.#duty = duty;
    const checks = allChecks(instance).filter(({ kind }) => kind !== 'ttl' || (duty.isOwn && !timesItself(instance)));
    const wanted = new Map(checks.map((check) => [check.name, JSON.stringify([subjectOf(instance), check])]));
    if (hasWatchedHost(instance)) wanted.set(HOST_RUN, subjectOf(instance));
    for (const [name, run] of this.#runs) if (wanted.get(name) !== run.what) this.#end(name, run);
    for (const check of checks) if (!this.#runs.has(check.name)) this.#begin(check, wanted.get(check.name)!);
    if (wanted.has(HOST_RUN) && !this.#runs.has(HOST_RUN)) this.#watchHost(this.#newRun(HOST_RUN, subjectOf(instance)));
    this.#summarize(0);
  }

  /** Forgets the recent probes, so that the next verdict needs the full number of probes again. */
  discardResults(): void {
    for (const run of this.#runs.values()) run.verdict = undefined;
  }

  stop(): void {
    this.#duty = { isOwn: false, isJudge: false };
    this.#parts.timers.clearTimeout(this.#summaryTimer);
    for (const [name, run] of this.#runs) this.#end(name, run);
  }

  #begin(check: NamedCheckSpec, what: string): void {
    const run = this.#newRun(check.name, what);
    if (check.kind === 'ttl') this.#watchTtl(check, run);
    else this.#probe(check, run);
  }

  #newRun(name: string, what: string): Run {
    const run: Run = {
      what,
      isOver: false,
      timer: undefined,
      underWay: undefined,
      verdict: undefined,
      hasPassed: false,
      silenceCount: 0,
    };
    this.#runs.set(name, run);
    return run;
  }

  #end(name: string, run: Run): void {
    this.#runs.delete(name);
    run.isOver = true;
    run.underWay?.abort();
    this.#parts.timers.clearTimeout(run.timer);
    this.#parts.leases.forget(this.#keyOf(name));
    this.#noteAnswer(run);
  }

  #keyOf(name: string): string {
    return `${this.#instance.service}/${this.#instance.id}/${name}`;
  }

  get #key(): string {
    return `${this.#instance.service}/${this.#instance.id}`;
  }

  /** Hands the verdicts to a second platform, which has had the time for its own once `fall` more probes have failed here. */
  #noteSilence(run: Run, fall: number): void {
    if (!this.#duty.isOwn) return;
    const isDisputed = (run.silenceCount += 1) > fall + 2 && this.#instance.health !== 'failing';
    this.#parts.witnesses.note(this.#key, run, isDisputed ? 'disputed' : 'silent');
  }

  /** Takes the verdicts back, and goes on from the stored one, which the second platform has written. */
  #noteAnswer(run: Run): void {
    if (run.silenceCount > 0) [run.silenceCount, run.verdict] = [0, undefined];
    this.#parts.witnesses.note(this.#key, run, undefined);
  }

  #mayWrite(run: Run): boolean {
    const { registry, witnesses } = this.#parts;
    return !run.isOver && registry.membership.isCurrent && witnesses.judgeOf(this.#key) === registry.membership.id;
  }

  #stored(name: string): StoredResult | undefined {
    return resultNamed(storedResults(this.#instance, this.#view.healthRecordOf(this.#instance.id)), name);
  }

  #probe(check: HealthCheckSpec & { readonly name: string }, run: Run): void {
    const { probe, random, timers, witnesses } = this.#parts;
    const { name, intervalMs = this.#parts.intervalMs } = check;
    const stored = (): Verdict['health'] => this.#stored(name)?.health ?? 'unknown';
    // A new instance is checked soon, and one that its owner cannot reach at once. The first checks of the others are spread over the
    // interval.
    const isUnproven = stored() === 'unknown' || this.#stored(name)?.isNew === true;
    const firstMs = this.#duty.isOwn ? random() * (isUnproven ? Math.min(intervalMs, 1000) : intervalMs) : 0;
    const startedMs = timers.nowMs();
    this.#repeat(firstMs, run, async () => {
      // A process that has not said that it is ready is expected to fail its check, and gets no calls anyway.
      const isAwaitingProcess = ownStatusOf(this.#instance) === 'DOWN' && this.#instance.serviceType !== 'PERMANENT';
      run.underWay = new AbortController();
      const onSlow = (): void => {
        if (this.#duty.isOwn && run.silenceCount === 0 && !run.isOver) witnesses.note(this.#key, run, 'silent');
      };
      const finding = await probe(this.#instance, check, { signal: run.underWay.signal, onSlow });
      run.underWay = undefined;
      if (run.silenceCount === 0) witnesses.note(this.#key, run, undefined);
      if (finding === undefined || run.isOver) return intervalMs;
      const result = this.#stored(name);
      const isNew = !run.hasPassed && ((result?.health ?? 'unknown') === 'unknown' || result?.isNew === true);
      const isStarting = isNew && finding.health === 'failing';
      if (finding.health !== 'failing') this.#noteAnswer(run);
      else if (finding.isSilence === true && !(isStarting && isAwaitingProcess))
        this.#noteSilence(run, check.fall ?? PROBE_DEFAULTS.fall);
      // This platform may become responsible for the first verdict before the other platform has written it.
      const isUnwritten = isNew && !this.#mayWrite(run);
      const isEager = (isStarting || isUnwritten) && timers.nowMs() - startedMs < STARTING_MS_MAX;
      const nextMs = isEager ? Math.min(intervalMs, STARTING_INTERVAL_MS) : intervalMs;
      if (isStarting && isAwaitingProcess) return nextMs;
      run.hasPassed ||= !isStarting && !isUnwritten;
      const before = run.verdict ?? { health: stored(), against: 0 };
      const { health } = (run.verdict = stepVerdict(before, finding, isNew ? { ...check, rise: 1 } : check));
      // A verdict that could not be written the last time is written now, unless this probe contradicts it.
      const isConfirmed = finding.health === health || (health === 'warning' && finding.health === 'failing');
      if (stored() === health || !isConfirmed || !this.#mayWrite(run)) return nextMs;
      const expiresAtMs = timers.nowMs() + RESULT_AGE_MS_MAX;
      const verdict = { ...resultOf(name, health, finding.reason), ...(isStarting && { isNew: true as const }) };
      await this.#write(name, () => (this.#mayWrite(run) && timers.nowMs() <= expiresAtMs ? verdict : undefined));
      return nextMs;
    });
  }

  /**
   * Times a TTL check whose report no living platform has received. Such a check was never reported, was reported directly, or was reported
   * to a platform that has gone.
   */
  #watchTtl(check: TtlCheck, run: Run): void {
    const { leases, registry } = this.#parts;
    const key = this.#keyOf(check.name);
    // The lease needs no callback, because the next inspection finds that the check has lapsed.
    const renew = (): void => leases.renew(key, ttlOf(check), () => undefined);
    const lookMs = Math.ceil(ttlOf(check) / LOOKS_PER_TTL);
    const hearersOf = (result: StoredResult | undefined): string => result?.heardBy?.join() ?? '';
    let hearers = hearersOf(this.#stored(check.name));
    let wasKept = false;
    renew();
    this.#repeat(lookMs, run, async () => {
      const stored = this.#stored(check.name);
      const isKept = stored?.heardBy?.some((id) => registry.membership.living.includes(id)) === true;
      // A platform that has gone since the last inspection may have received a report just before it went.
      if (isKept || wasKept || hearersOf(stored) !== hearers) renew();
      [hearers, wasKept] = [hearersOf(stored), isKept];
      const hasLapsed = stored?.health === 'failing' && hearers === '';
      if (!hasLapsed && !run.isOver && registry.membership.isCurrent && leases.hasLapsed(key)) {
        await this.#write(check.name, (present) =>
          !run.isOver && hearersOf(present) === hearers ? lapsedResult(check) : undefined,
        );
      }
      return lookMs;
    });
  }

  #watchHost(run: Run): void {
    const { client, hosts, random, registry, timers } = this.#parts;
    const check = new HostCheck((instance) => hosts.probe(instance), this.#duty.isOwn ? 0 : 1);
    const read = () => this.#view.healthRecordOf(this.#instance.id);
    const { wallClockMs } = client.lifetime.host.clock;
    const isNew = wallClockMs() - this.#instance.registeredAtMs < HOST_INTERVAL_MS;
    // The host of a new instance is probed soon, and the others are spread over the interval. An instance without a check cannot wait,
    // because it would stay in service if its host died before the first answer.
    const newWithinMs = allChecks(this.#instance).length === 0 || !this.#duty.isOwn ? 0 : STARTING_INTERVAL_MS;
    this.#repeat(random() * (isNew || !this.#duty.isOwn ? newWithinMs : HOST_INTERVAL_MS), run, async () => {
      const livingCount = storedResults(this.#instance, read()).filter(isSignOfLife).length;
      const { hasFailed, nextMs, state } = await check.round(this.#instance, read);
      if (run.isOver) return nextMs;
      if (hasFailed === true) this.#noteSilence(run, SILENCES_MAX);
      else this.#noteAnswer(run);
      const { hasAccepted, hasAnswered } = check;
      const isStored =
        state === (this.#instance.hostProblem?.state ?? 'reachable') &&
        hasAnswered === hasHostAnswered(this.#instance, read()) &&
        hasAccepted === hasPortAccepted(this.#instance, read());
      if (state === 'keep' || isStored || !this.#mayWrite(run)) return nextMs;
      const host = state === 'reachable' ? undefined : { state, sinceMs: Math.round(wallClockMs()) };
      const expiresAtMs = timers.nowMs() + RESULT_AGE_MS_MAX;
      // A check that has recovered since the probe began is newer evidence than a probe without an answer.
      const isWanted = (results: readonly StoredResult[]): boolean =>
        this.#mayWrite(run) &&
        timers.nowMs() <= expiresAtMs &&
        (host === undefined || results.filter(isSignOfLife).length <= livingCount);
      await writeHostState(client, registry.layout, this.#instance, { host, hasAnswered, hasAccepted }, isWanted).catch(
        (error: unknown) => this.#warn(error),
      );
      return nextMs;
    });
  }

  /** A result that could not be written is written in the next round. */
  async #write(name: string, change: Parameters<typeof writeResult>[4]): Promise<void> {
    const { client, registry } = this.#parts;
    await writeResult(client, registry.layout, this.#instance, name, change).catch((error: unknown) =>
      this.#warn(error),
    );
  }

  #summarize(delayMs: number): void {
    const { client, registry, timers } = this.#parts;
    const isCurrent = (): boolean =>
      (this.#view.healthRecordOf(this.#instance.id)?.health ?? 'unknown') === this.#instance.health;
    timers.clearTimeout(this.#summaryTimer);
    if (!this.#duty.isJudge || isCurrent()) return;
    this.#summaryTimer = timers.setTimeout(() => {
      if (isCurrent()) return;
      // The instance may change during the write, so it is compared again.
      void writeSummary(client, registry.layout, this.#instance)
        .catch((error: unknown) => this.#warn(error))
        .then(() => this.#summarize(RETRY_MS));
    }, delayMs);
  }

  /** `round` resolves with the time until the next one. */
  #repeat(delayMs: number, run: Run, round: () => Promise<number>): void {
    if (run.isOver) return;
    run.timer = this.#parts.timers.setTimeout(
      () => void round().then((nextMs) => this.#repeat(nextMs, run, round)),
      delayMs,
    );
  }

  #warn(error: unknown): void {
    const { id, service } = this.#instance;
    this.#parts.logger('warn', 'failed to write health of instance', { service, id, cause: String(error) });
  }
}
