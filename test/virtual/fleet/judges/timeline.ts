/** The timeline of an ordinary day says what happened in the world. `timeline-order.ts` has the stricter rules for a scripted one. */
import type { TimelineEvent } from '@corral/api';
import { isDeepStrictEqual } from 'node:util';
import type { DatabaseGroup } from '../world/database.js';
import { forgives } from '../world/excuses.js';
import { describeProcess, isDirect, isSupervised, type Process } from '../world/process.js';
import { DEFAULTS, describeRelease } from '../world/release.js';
import type { Truth } from '../world/truth.js';
import { Violation } from '../world/violation.js';

/** A change has reached the timeline within this time. */
const NOTICE_MS = 3000;
/** A loss has reached the timeline this long after the death. */
const LOSS_MS = 70_000;

export interface TimelineReading {
  /** What each platform answers. */
  readonly views: readonly (readonly TimelineEvent[])[];
  readonly atMs: number;
  readonly database?: DatabaseGroup | undefined;
}

export function checkTimeline(truth: Truth, { atMs, database, views }: TimelineReading): void {
  const [events = []] = views;
  // The timeline may have grown between the readings.
  const shared = Math.min(...views.map(({ length }) => length));
  if (!views.every((view) => isDeepStrictEqual(view.slice(0, shared), events.slice(0, shared)))) {
    throw new Violation('Agreement', 'the platforms have different timelines');
  }
  const isCalm = truth.outages.length === 0 && truth.platformFaults.flat().length === 0;
  for (const event of events) {
    if (isTrue(truth, event, database)) continue;
    throw new Violation('TimelineIsTrue', `the timeline has ${event.kind}, "${event.text}", which did not happen`);
  }
  if (!isCalm && forgives('timeline-gap')) return;
  const requireEvent = (what: string, fits: (event: TimelineEvent) => boolean): void => {
    if (!events.some(fits)) throw new Violation('TimelineIsComplete', `the timeline does not say that ${what}`);
  };
  for (const process of truth.processes.filter((each) => each.registers && !isSupervised(each))) {
    const { leavingAtMs, life, registeredAtMs } = process;
    if (registeredAtMs + NOTICE_MS > atMs) continue;
    const has =
      (...kinds: string[]) =>
      (event: TimelineEvent) =>
        kinds.includes(event.kind) && isAbout(event, process);
    requireEvent(`${describeProcess(process)} registered`, has('instance.registered'));
    const wasInterrupted = process.cutOffs.length > 0 || (leavingAtMs < Infinity && process.death !== undefined);
    if (life.toMs + LOSS_MS > atMs || wasInterrupted) continue;
    const endings = leavingAtMs < Infinity ? ['instance.left'] : ['instance.lost', 'instance.replaced'];
    requireEvent(`${describeProcess(process)} ended`, has(...endings, 'instance.revoked'));
  }
  for (const release of truth.releases) {
    if (release.outcome === undefined || release.stages.at(-1)!.toMs + NOTICE_MS > atMs) continue;
    const kind = release.outcome.kind === 'completed' ? 'release.completed' : 'release.rolled_back';
    requireEvent(
      `${describeRelease(release)} was ${release.outcome.kind}`,
      (event) => event.kind === kind && event.release === release.number && scopeIn(event) === release.scope,
    );
  }
}

const scopeIn = ({ subject }: TimelineEvent): string => subject.name.split('/')[1] ?? DEFAULTS;

const isAbout = (event: TimelineEvent, { incarnation, name }: Process): boolean =>
  event.process === name && (incarnation ?? event.incarnation) === event.incarnation;

function isTrue(truth: Truth, event: TimelineEvent, database: DatabaseGroup | undefined): boolean {
  const any = (fits: (process: Process) => boolean): boolean =>
    truth.processes.some((each) => isAbout(event, each) && fits(each));
  const release = truth.release(scopeIn(event), event.release ?? 0);
  switch (event.kind) {
    case 'instance.registered':
      return any(({ registers }) => registers);
    case 'instance.left':
      // A supervisor deregisters each of its programs.
      return any((each) => each.leavingAtMs < Infinity || isSupervised(each));
    case 'instance.lost':
      return any((each) => mayBeLost(truth, each));
    case 'check.failing':
      return any(
        // A process whose token was revoked runs on, but its reports are refused.
        ({ cutOffs, habits, illnesses, life, revokedAtMs }) =>
          habits.warmUpMs > 0 || illnesses.length + cutOffs.length > 0 || Math.min(life.toMs, revokedAtMs) < Infinity,
      );
    case 'release.completed':
      return release?.outcome?.kind === 'completed';
    case 'release.rolled_back':
      return release !== undefined && (release.rollbackOf !== undefined || release.withdrawnAtMs < Infinity);
    case 'release.published':
      return release !== undefined;
    case 'failover.activated':
      return database?.promotions.some(({ server }) => server.id === event.process) === true;
    default:
      return true;
  }
}

/** No failure of a server ends a lease whose holder keeps renewing it. A session can end in an outage of its member. */
function mayBeLost({ outages }: Truth, process: Process): boolean {
  const { cutOffs, death, life, runs } = process;
  if (death !== undefined || cutOffs.length > 0 || runs.some(({ crashedBy }) => crashedBy !== undefined)) return true;
  if (life.toMs < Infinity || (isSupervised(process) && runs.length > 1))
    return outages.length > 0 && forgives('lost-goodbye');
  return (
    outages.some(({ mayEndSessions, of }) => mayEndSessions === true || (isDirect(process) && of !== 'platforms')) &&
    forgives('session-ends')
  );
}
