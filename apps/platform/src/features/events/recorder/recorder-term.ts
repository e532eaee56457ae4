import type { TimelineEvent } from '@corral/api';
import { gapEvent, STORM_EVENTS_MIN } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { epochOf, type Zxid, zxidOf } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { addressOf, type MemberAnswer } from '../../admin/members/ensemble-survey.js';
import { leaderEvent, memberFactOf, memberSource } from '../sources/server-sources.js';
import type { DescribedEvent } from '../sources/source.js';
import type { Observation } from './backlog.js';
import type { Checkpoint } from './checkpoint.js';
import type { FactReader } from './fact-reader.js';
import type { Entry, LogWriter } from './log-writer.js';
import type { TreeObserver } from './tree-observer.js';

/** A storm of changes that keeps growing is held back for at most this many steps, so that it gets one summary instead of several. */
const STORM_STEPS_MAX = 10;
/** Bounds the time for which one batch occupies the event loop. */
const BATCH_CHANGES_MAX = 5000;
const SURVEY_STEPS = 5;
const TRIM_STEPS = 60;

export interface RecorderTermDependencies {
  readonly client: Client;
  readonly observer: TreeObserver;
  readonly reader: FactReader;
  readonly askMembers: () => Promise<readonly MemberAnswer[]>;
}

/** Moves the backlog into the log, for one term of the elected platform. */
export class RecorderTerm {
  readonly #dependencies: RecorderTermDependencies;
  readonly #log: LogWriter;
  readonly #clock: HostClock;
  readonly #damper = new FlapDamper();
  /** The observer's `sinceZxid` when the backlog was last compared with the log. */
  #reconciledZxid: number | undefined;
  #members: readonly MemberAnswer[] = [];
  #survey: Promise<void> | undefined;
  #stepCount = 0;
  #held = { stepCount: 0, size: 0 };

  constructor(dependencies: RecorderTermDependencies, log: LogWriter) {
    this.#dependencies = dependencies;
    this.#log = log;
    this.#clock = dependencies.client.lifetime.host.clock;
  }

  /** Records what has changed since the last step, and writes nothing if nothing has. `isLast` means that the platform is shutting down. */
  async step(isLast: boolean): Promise<void> {
    const { observer, reader } = this.#dependencies;
    const { sinceZxid } = observer;
    if (!observer.isCurrent) return;
    if (this.#stepCount++ % SURVEY_STEPS === 0 && !isLast) void this.#askMembers();
    if (this.#reconciledZxid !== sinceZxid)
      await reader.reconcile(this.#log.checkpoint.facts, this.#log.head.throughZxid);
    this.#reconciledZxid = sinceZxid;
    if (isLast) await reader.settle();
    const hasWork = reader.hasWork || this.#memberChanges(0).length > 0 || this.#damper.hasDue(this.#clock.nowMs());
    if (hasWork && (isLast || !this.#isStormGrowing())) await this.#record(sinceZxid);
    if (this.#stepCount % TRIM_STEPS !== 0) return;
    await this.#log.trim();
    await this.#log.trimInbox();
  }

  async #record(sinceZxid: number): Promise<void> {
    const { observer, reader } = this.#dependencies;
    const log = this.#log;
    const throughZxid = Math.max(await reader.settle(), sinceZxid);
    if (!observer.isCurrent || observer.sinceZxid !== sinceZxid) return;
    const { changes, done } = reader.backlog.through(throughZxid);
    const leaders = await this.#leaderChanges(changes);
    changes.push(...this.#memberChanges(throughZxid));
    let entries = this.#gap(sinceZxid);
    const { admitted, notices } = this.#damp(changes, throughZxid);
    // An empty batch is skipped, because it would rewrite the head for every change that is held back.
    if (admitted.length + notices.length + entries.length === 0) return done();
    for (const change of admitted) {
      if (entries.length >= BATCH_CHANGES_MAX) {
        await log.append(entries, entries.at(-1)!.zxid);
        entries = [];
      }
      if (change.zxid >= (leaders[0]?.zxid ?? Infinity)) entries.push(leaders.shift()!);
      const entry = await describeChange(change, log.checkpoint);
      if (entry !== undefined) entries.push(entry);
    }
    await log.append([...entries, ...notices], throughZxid);
    done();
    await log.trim();
    await log.checkpoint.compactIfDue();
  }

  /** Returns the changes to record now, and the events that announce that an instance has begun to flap. */
  #damp(changes: readonly Observation[], zxid: number): { admitted: Observation[]; notices: Entry[] } {
    const nowMs = this.#clock.nowMs();
    const notices: Entry[] = [];
    const admitted = changes.filter((change) => {
      const { atMs, names, source } = change;
      if (source.describeFlapping === undefined) return true;
      const verdict = this.#damper.admit(change, nowMs);
      if (verdict === 'begin') notices.push(entryOf([source.describeFlapping(names)], zxid, atMs));
      return verdict === 'record';
    });
    const due = this.#damper.takeDue(nowMs).map((change) => ({ ...change, zxid }));
    return { admitted: [...admitted, ...due], notices };
  }

  #isStormGrowing(): boolean {
    const { size } = this.#dependencies.reader.backlog;
    const isGrowing = size - this.#held.size >= STORM_EVENTS_MIN && this.#held.stepCount < STORM_STEPS_MAX;
    this.#held = isGrowing ? { stepCount: this.#held.stepCount + 1, size } : { stepCount: 0, size: 0 };
    return isGrowing;
  }

  /** Returns the gap event if recording was interrupted or the ensemble was restored. Its zxid of 0 puts it before all other events. */
  #gap(sinceZxid: number): Entry[] {
    const { atMs, throughZxid } = this.#log.head;
    const nowMs = this.#clock.wallClockMs();
    if (this.#log.skipLostIds(sinceZxid)) {
      const restored =
        'The ensemble was restored; the events since its backup are lost, and only lasting changes follow';
      return [entryOf([gapEvent(restored)], 0, nowMs)];
    }
    if (atMs === 0 || sinceZxid <= throughZxid) return [];
    const { interruption } = this.#dependencies.observer;
    const isOwn = interruption !== undefined && interruption.sinceZxid <= throughZxid && interruption.atMs > atMs;
    const seconds = Math.max(1, Math.ceil((nowMs - (isOwn ? interruption.atMs : atMs)) / 1000));
    const length = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60).toLocaleString('en-US')} min`;
    const text = `Recording was interrupted for ${isOwn ? 'about' : 'up to'} ${length}; only lasting changes of that time follow`;
    return [entryOf([gapEvent(text)], 0, nowMs)];
  }

  async #leaderChanges(changes: readonly Observation[]): Promise<Entry[]> {
    const { throughZxid } = this.#log.head;
    if (throughZxid === 0) return [];
    const entries: Entry[] = [];
    let epoch = epochOf(throughZxid as Zxid);
    for (const { atMs, zxid } of changes) {
      if (epochOf(zxid as Zxid) <= epoch) continue;
      epoch = epochOf(zxid as Zxid);
      // A survey that is under way may have begun before the election.
      await this.#survey;
      await this.#askMembers();
      entries.push(entryOf([leaderEvent(epoch, this.#members)], zxidOf(epoch, 0), atMs));
    }
    return entries;
  }

  /**
   * Surveys the members. The answers count only if this platform stayed connected, because otherwise the platform itself may be cut off.
   */
  #askMembers(): Promise<void> {
    const { askMembers, client, observer } = this.#dependencies;
    const { sinceZxid } = observer;
    return (this.#survey ??= askMembers()
      .then(async (members) => {
        if (members.some(({ isReached }) => !isReached)) await client.sync('/');
        if (observer.sinceZxid === sinceZxid) this.#members = members;
      })
      .catch(() => undefined)
      .finally(() => (this.#survey = undefined)));
  }

  #memberChanges(zxid: number): Observation[] {
    const atMs = this.#clock.wallClockMs();
    return this.#members.flatMap((member) => {
      const [path, fact] = [`member ${member.id ?? addressOf(member)}`, JSON.stringify(memberFactOf(member))];
      const recorded = this.#log.checkpoint.facts.get(path);
      if (member.port === undefined || recorded === fact || (recorded === undefined && !member.isReached)) return [];
      return [{ path, names: [], source: memberSource, fact, zxid, atMs, seenAtMs: 0, isWitnessed: true }];
    });
  }
}

const TEXT_LENGTH_MAX = 500;
/** Within the range of `Date`. */
const NUMBER_LIMIT = 1e15;

/** The events that lead from the recorded fact to the observed one, which it applies. `undefined` if they are equal. */
async function describeChange(observation: Observation, checkpoint: Checkpoint): Promise<Entry | undefined> {
  const { atMs, fact, isWitnessed, names, path, source, zxid } = observation;
  if (checkpoint.facts.get(path) === fact) return undefined;
  const after: unknown = fact === undefined ? undefined : JSON.parse(fact);
  const change = { path, names, zxid, isWitnessed, before: checkpoint.get(path), after };
  let events: Entry['events'] = [];
  try {
    ({ events } = entryOf((await source.describe?.(change, checkpoint)) ?? [], zxid, atMs));
  } catch (error) {
    // Any client may have written JSON of another shape. That must not stop the log.
    if (!(error instanceof TypeError)) throw error;
  }
  const write = fact === undefined ? ([path] as const) : ([path, fact] as const);
  checkpoint.apply(write);
  return { zxid, write, events };
}

function entryOf(events: readonly DescribedEvent[], zxid: number, atMs: number): Entry {
  return { zxid, events: events.map((event) => ({ zxid: event.zxid ?? zxid, event: stored(event, atMs) })) };
}

const text = (value: unknown): string | undefined =>
  typeof value === 'string' ? value.slice(0, TEXT_LENGTH_MAX) : undefined;
const whole = (value: number | undefined): number | undefined =>
  Number.isInteger(value) && value! >= 0 && value! < NUMBER_LIMIT ? value : undefined;

/** Fields come from znodes that clients write, so their types and sizes are enforced here. */
function stored(event: DescribedEvent, atMs: number): Omit<TimelineEvent, 'id'> {
  const { kind, subject } = event;
  if ([kind, subject.kind, subject.name, event.text].some((field) => typeof field !== 'string'))
    throw new TypeError('an event requires a kind, a subject and a text');
  return {
    atMs: whole(event.atMs) ?? Math.floor(atMs),
    kind,
    subject: { kind: subject.kind, name: text(subject.name)! },
    text: text(event.text)!,
    author: text(event.author),
    process: text(event.process),
    incarnation: text(event.incarnation),
    host: text(event.host),
    address: text(event.address),
    reason: text(event.reason),
    release: whole(event.release),
    healthyBefore: event.healthyBefore,
    healthy: event.healthy,
  };
}

// This section keeps a flapping check from filling the timeline, whose size limit all teams share. It does no I/O.

/** This many changes of one znode are recorded in full. The count starts again after the znode has been quiet for `QUIET_MS`. */
const CHANGES_MAX = 20;
const QUIET_MS = 600_000;
/** A state that lasts this long is recorded in any case. */
const STABLE_MS = 120_000;
/** While a znode keeps flapping, its state is recorded at intervals that double from this minimum up to the maximum. */
const HOLD_MS_MIN = 60_000;
const HOLD_MS_MAX = 3_600_000;

interface History {
  count: number;
  changedAtMs: number;
  /** The fact of the last change, recorded or not. */
  fact: string | undefined;
  holdMs: number;
  /** The newest change that has not been recorded, and the time at which it must be. */
  held: { readonly change: Observation; readonly untilMs: number } | undefined;
}

/**
 * Holds changes back instead of dropping their events. The log's checkpoint then still has the earlier state, so the final state is
 * recorded even if another platform takes the recording over.
 */
class FlapDamper {
  /** The history of each path, the least recently changed first. */
  readonly #histories = new Map<string, History>();
  readonly #holding = new Set<History>();

  /**
   * Decides what to do with a change. `record` means that it is described now, and `hold` that it is held back. `begin` is like `hold`, and
   * also says that the znode has just started to flap.
   */
  admit(change: Observation, nowMs: number): 'record' | 'begin' | 'hold' {
    const { fact, path } = change;
    this.#forgetQuiet(nowMs);
    const history = this.#histories.get(path) ?? {
      count: 0,
      changedAtMs: nowMs,
      fact: undefined,
      holdMs: HOLD_MS_MIN,
      held: undefined,
    };
    this.#histories.delete(path);
    if (fact === undefined) {
      // The end of an instance or of its record always matters, and makes what is held back obsolete.
      this.#holding.delete(history);
      return 'record';
    }
    this.#histories.set(path, history);
    const isChange = fact !== history.fact;
    Object.assign(history, { fact, count: history.count + Number(isChange), changedAtMs: nowMs });
    if (history.count <= CHANGES_MAX) return 'record';
    history.held = { change, untilMs: history.held?.untilMs ?? nowMs + history.holdMs };
    this.#holding.add(history);
    return isChange && history.count === CHANGES_MAX + 1 ? 'begin' : 'hold';
  }

  hasDue(nowMs: number): boolean {
    return [...this.#holding].some((history) => isDue(history, nowMs));
  }

  /** The held changes that must be recorded now. */
  takeDue(nowMs: number): Observation[] {
    return [...this.#holding]
      .filter((history) => isDue(history, nowMs))
      .map((history) => {
        const { change } = history.held!;
        this.#holding.delete(history);
        history.held = undefined;
        history.holdMs = Math.min(HOLD_MS_MAX, history.holdMs * 2);
        return change;
      });
  }

  #forgetQuiet(nowMs: number): void {
    for (const [path, { changedAtMs, held }] of this.#histories) {
      if (nowMs - changedAtMs < QUIET_MS || held !== undefined) return;
      this.#histories.delete(path);
    }
  }
}

const isDue = ({ changedAtMs, held }: History, nowMs: number): boolean =>
  held !== undefined && (nowMs >= held.untilMs || nowMs - changedAtMs >= STABLE_MS);
