import type { Client } from '@corral/client';
import { epochOf, type Zxid, zxidOf } from '@corral/primitives';
import { gapEvent, STORM_EVENTS_MIN } from '@corral/recipes/internal';
import type { HostClock } from '@corral/timing';
import { addressOf, type MemberAnswer } from '../../admin/members/ensemble-survey.js';
import { leaderEvent, memberFactOf, memberSource } from '../sources/server-sources.js';
import type { Observation } from './backlog.js';
import { describeChange, entryOf } from './describe-change.js';
import type { FactReader } from './fact-reader.js';
import { FlapDamper } from './flap-damper.js';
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
