import type { Logger } from '@corral/primitives';
import { renameDurably } from '@corral/run';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runTool } from '../../../tools/run-tool.js';
import type { Observation } from '../checks/observation.js';
import type { DataDirectory } from '../data/data-directory.js';
import type { Source } from '../replication/source.js';
import { isReserved, timelinesIn } from '../replication/timelines.js';
import {
  type History,
  historyName,
  parseLsn,
  SEGMENT_NAME,
  segmentName,
  segmentOf,
  segmentStart,
  skippedHistory,
} from '../replication/wal.js';
import { type ArchiveProgress, firstOwnSegment, merged, onTimeline } from './archive-progress.js';
import { isInArchive, pushToArchive } from './archive-tools.js';

const FAILURES_PER_PASS = 3;
const RETRY_MS = 2000;
const GAP_SHOWN_MS = 3_600_000;

/** The operator's settings, whether they are suspended or not. */
export interface ArchiveCommands {
  readonly archive: string;
  readonly library: string;
  readonly restore: string;
}

interface Debt {
  readonly name: string;
  readonly content: { readonly path: string } | { readonly text: string };
}

/** Archives, in the background, the WAL and the history files that no primary archives by itself. */
export class ArchiveKeeper {
  readonly #data: DataDirectory;
  readonly #logger: Logger;
  /** Files beyond the recorded progress that this agent has archived, or left to the server's archiver. */
  readonly #handled = new Set<string>();
  readonly #failures = new Map<string, { readonly error: string; readonly atMs: number }>();
  #debts: readonly Debt[] = [];
  #isWorking = false;
  #gap: { readonly text: string; readonly atMs: number } | undefined;

  constructor(data: DataDirectory, logger: Logger) {
    this.#data = data;
    this.#logger = logger;
  }

  /** The files that wait for the server's archiver. */
  #waiting(): string[] {
    const names = readdirSync(this.#data.path('pg_wal', 'archive_status'));
    return names.flatMap((name) => (name.endsWith('.ready') ? name.slice(0, -'.ready'.length) : [])).sort();
  }

  #oldestWaiting(segmentBytes: number): number {
    const segments = this.#waiting().filter((name) => SEGMENT_NAME.test(name));
    return segments.reduce(
      (oldest, name) => Math.min(oldest, segmentOf(segmentStart(name, segmentBytes), segmentBytes)),
      Infinity,
    );
  }

  /** Records where a server that has no progress yet stands. It must run before the server's role changes. */
  async prime(signal: AbortSignal): Promise<void> {
    const data = this.#data;
    if (data.state.current.archive !== undefined) return;
    const control = await data.controlData(signal);
    const segmentBytes = Number(control.get('Bytes per WAL segment'));
    const timeline = Number(control.get("Latest checkpoint's TimeLineID"));
    const redo = segmentOf(parseLsn(control.get("Latest checkpoint's REDO location")), segmentBytes);
    const to = Math.min(redo, this.#oldestWaiting(segmentBytes));
    const wasStandby = control.get('Database cluster state')?.includes('recovery') === true || data.has('backup_label');
    // Earlier releases did not archive anything for the numbers that they skipped.
    const skipped = timelinesIn(data).find((each) => isReserved(data, each)) ?? Infinity;
    data.state.update({
      archive: { timeline, from: wasStandby ? to : 0, to, histories: Math.min(timeline, skipped - 1) },
    });
  }

  /** On a standby these files are either covered by the progress or not part of the group's history, and must not be archived after a later promotion. */
  dismissWaiting(): void {
    const status = (name: string): string => this.#data.path('pg_wal', 'archive_status', name);
    for (const name of this.#waiting()) {
      renameDurably(status(`${name}.ready`), status(`${name}.done`));
      this.#handled.delete(name);
    }
  }

  /**
   * `pg_basebackup` can leave its last segment without a status. After a promotion PostgreSQL would archive it again, and a command that refuses
   * an existing file would block the archive for good. Segments from `current` on may be recycled files, which must get no status.
   */
  #dismissReplayed(current: number, segmentBytes: number): void {
    const statuses = new Set(readdirSync(this.#data.path('pg_wal', 'archive_status')));
    for (const name of readdirSync(this.#data.path('pg_wal'))) {
      if (!SEGMENT_NAME.test(name) || statuses.has(`${name}.done`) || statuses.has(`${name}.ready`)) continue;
      if (segmentOf(segmentStart(name, segmentBytes), segmentBytes) < current)
        this.#data.write(`pg_wal/archive_status/${name}.done`, '');
    }
  }

  /** Before a rewind or a new copy: saves the segments up to `endLsn` that are not known to be archived and that the primary does not have. */
  async rescue(source: Source, endLsn: bigint, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const { oldestLsn, segmentBytes } = source;
    const to = data.state.current.archive?.to ?? Infinity;
    const end = segmentOf(endLsn < oldestLsn ? endLsn : oldestLsn, segmentBytes);
    const names = readdirSync(data.path('pg_wal')).filter((name) => {
      const segment = SEGMENT_NAME.test(name) ? segmentOf(segmentStart(name, segmentBytes), segmentBytes) : -1;
      return segment >= to && segment < end && name === segmentName(segment, source, segmentBytes);
    });
    if (names.length === 0 || (await data.configured('archive_mode', signal)) === 'off') return;
    const script =
      'umask 077; mkdir -p "$0" && for each; do cp "$each" "$0/copy" && sync "$0/copy" && mv "$0/copy" "$0/$each" || exit; done';
    await runTool(
      { ...data.asOwner('sh', '-c', script, data.sibling('unarchived'), ...names), cwd: data.path('pg_wal') },
      signal,
    );
  }

  /** Brings the progress up to date and starts the work that is due. `primary` is what a standby has heard. */
  step(
    seen: Observation,
    history: History,
    commands: ArchiveCommands,
    primary?: ArchiveProgress,
  ): ArchiveProgress | undefined {
    const { state } = this.#data;
    const { isStandby, lsn, segmentBytes } = seen;
    if (state.current.archive === undefined) return undefined;
    let progress = onTimeline(state.current.archive, history, segmentBytes);
    // With its command suspended, such a standby would keep every segment.
    if (isStandby && seen.settings['archive_mode'] === 'always') this.dismissWaiting();
    const current = segmentOf(lsn, segmentBytes);
    const debts: Debt[] = [];
    // An empty command only pauses the archive.
    if (seen.settings['archive_mode'] === 'off') {
      const histories = history.timeline;
      state.update({ archive: { ...progress, from: isStandby ? current : 0, to: current, histories } });
      this.stop();
      return undefined;
    }
    if (isStandby) {
      this.#dismissReplayed(current, segmentBytes);
      if (primary?.timeline === progress.timeline)
        progress = merged(this.#settle(progress, Math.min(primary.from, current), history, seen, debts), primary);
    } else {
      const own = firstOwnSegment(history, segmentBytes);
      progress = this.#settle(this.#settleHistories(progress, history, debts), own, history, seen, debts);
      const archived = Math.min(current, this.#oldestWaiting(segmentBytes));
      if (progress.to >= own) progress = { ...progress, to: Math.max(progress.to, archived) };
    }
    state.update({ archive: progress });
    this.#debts = debts;
    if (debts.length > 0) void this.#work(commands, isStandby);
    // A standby that has not heard from its primary does not know its debts.
    else if (!isStandby || primary?.timeline === progress.timeline)
      rmSync(this.#data.sibling('unarchived'), { recursive: true, force: true });
    return progress;
  }

  /** Moves the progress over the segments before `end` that are archived, and lists the others. */
  #settle(
    progress: ArchiveProgress,
    end: number,
    history: History,
    { segmentBytes }: Observation,
    debts: Debt[],
  ): ArchiveProgress {
    const data = this.#data;
    const waiting = new Set(this.#waiting());
    const places = [data.path('pg_wal'), data.sibling('unarchived')].filter((place) => existsSync(place));
    const paths = new Map(
      places.flatMap((place) => readdirSync(place).map((name) => [name, join(place, name)] as const)),
    );
    let { from, to } = progress;
    for (let segment = to; segment < end; segment += 1) {
      const name = segmentName(segment, history, segmentBytes);
      const path = paths.get(name);
      if (waiting.has(name)) this.#handled.add(name);
      else if (this.#handled.has(name)) to += Number(segment === to);
      else if (path !== undefined) debts.push({ name, content: { path } });
      else if (segment === to) from = to = segment + 1;
    }
    if (from > progress.from) this.#reportGap(segmentName(from - 1, history, segmentBytes));
    return { ...progress, from, to };
  }

  /** A restore finds the latest timeline by counting history files upwards, and stops at the first that is missing. */
  #settleHistories(progress: ArchiveProgress, history: History, debts: Debt[]): ArchiveProgress {
    const data = this.#data;
    const waiting = new Set(this.#waiting());
    let { histories } = progress;
    for (let timeline = histories + 1; timeline <= history.timeline; timeline += 1) {
      const name = historyName(timeline);
      const isAncestor = history.ends.some((end) => end.timeline === timeline);
      const real = isAncestor && !isReserved(data, timeline) ? data.read('pg_wal', name) : undefined;
      if (waiting.has(name)) this.#handled.add(name);
      else if (this.#handled.has(name) || timeline === history.timeline)
        histories += Number(timeline === histories + 1);
      else debts.push({ name, content: { text: real ?? skippedHistory(timeline, history) } });
    }
    return { ...progress, histories };
  }

  #reportGap(last: string): void {
    const text = `it lacks WAL up to ${last} that is not known to be archived; a standby that has it archives it. Verify the archive, or take a new base backup`;
    this.#gap = { text, atMs: performance.now() };
    this.#logger('warn', 'the WAL archive may have a gap', { last });
  }

  async #work(commands: ArchiveCommands, isStandby: boolean): Promise<void> {
    if (this.#isWorking) return;
    this.#isWorking = true;
    // Those that have failed come last, so that a file which the archive rejects holds up no other.
    const failedAtMs = ({ name }: Debt): number => this.#failures.get(name)?.atMs ?? -Infinity;
    for (let failures = 0; failures < FAILURES_PER_PASS;) {
      const due = this.#debts.filter(
        (debt) => !this.#handled.has(debt.name) && performance.now() - failedAtMs(debt) >= RETRY_MS,
      );
      const [debt] = due.sort((a, b) => Math.sign(failedAtMs(a) - failedAtMs(b)) || 0);
      if (debt === undefined) break;
      try {
        await this.#archive(debt, commands, isStandby);
        this.#handled.add(debt.name);
        this.#failures.delete(debt.name);
        this.#logger('info', 'made sure that the archive has a file from before the last failover', {
          file: debt.name,
        });
      } catch (error) {
        this.#failures.set(debt.name, { error: (error as Error).message, atMs: performance.now() });
        failures += 1;
      }
    }
    this.#isWorking = false;
  }

  async #archive(
    { content, name }: Debt,
    { archive, library, restore }: ArchiveCommands,
    isStandby: boolean,
  ): Promise<void> {
    const data = this.#data;
    const bytesMin = 'path' in content ? statSync(content.path).size : 1;
    const isThere = async (): Promise<boolean> => restore !== '' && isInArchive(data, restore, name, bytesMin);
    // A history file in the archive may be that of a real timeline.
    if ('text' in content && (await isThere())) return;
    if (library === '') {
      if (archive === '') throw new Error('archive_command is empty');
      // The old primary may have archived it just before its end, and some commands refuse a file that exists.
      return pushToArchive(data, archive, name, content).catch(async (error: unknown) => {
        if (!(await isThere())) throw error;
      });
    }
    if (isStandby) throw new Error('only a primary can use archive_library');
    if ('text' in content) data.write(`pg_wal/${name}`, content.text);
    else if (!data.has('pg_wal', name)) await runTool(data.asOwner('cp', content.path, data.path('pg_wal', name)));
    rmSync(data.path('pg_wal', 'archive_status', `${name}.done`), { force: true });
    data.write(`pg_wal/archive_status/${name}.ready`, '');
  }

  get warnings(): string[] {
    const failed = this.#debts.find(({ name }) => this.#failures.has(name));
    const gap = this.#gap !== undefined && performance.now() - this.#gap.atMs < GAP_SHOWN_MS ? [this.#gap.text] : [];
    if (failed === undefined) return gap;
    const error = this.#failures.get(failed.name)?.error ?? '';
    return [
      ...gap,
      `failed to archive ${failed.name} from before the last failover: ${error}. If the archive has it already, set restore_command so that the agent can tell`,
    ];
  }

  /** Lets the file that is being archived finish, and starts no other. */
  stop(): void {
    this.#debts = [];
  }
}
