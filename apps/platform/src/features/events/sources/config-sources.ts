import type { EventSubject } from '@corral/api';
import type { Client } from '@corral/client';
import { IntegrityError } from '@corral/live-config';
import {
  CONTROLLER,
  decodeAck,
  decodeCurrentRelease,
  decodeRecordZnode,
  releasePath,
  type RolloutOutcome,
  scopePaths,
} from '@corral/live-config/internal';
import type { DescribedEvent, Source } from './source.js';

/** A reason that was stored up to 0.2.0 includes a subscriber's error. That error may quote a value, and the timeline must hold none. */
const withoutError = (reason: string): string => reason.replace(/ rejected it \(.*/su, ' rejected it');

/** After a gap, at most this many releases of one application are recorded. */
const RELEASES_MAX = 100;

interface CurrentFact {
  readonly lastRelease: number;
  readonly rollout?: { readonly release: number; readonly stage: number; readonly stageCount: number } | undefined;
  readonly ended?: RolloutOutcome | undefined;
  readonly suspect?:
    { readonly release: number; readonly reason: string; readonly result?: string | undefined } | undefined;
}

interface RejectionFact {
  readonly process: string;
  readonly incarnation?: string | undefined;
  readonly host?: string | undefined;
  readonly release: number;
  readonly defaultsRelease: number;
  readonly isOfDefaults: boolean;
}

const subjectOf = ([namespace, application]: readonly string[]): EventSubject => ({
  kind: 'application',
  name: `${namespace}/${application}`,
});

/**
 * The source of events about releases, stages and rollbacks. Each release has a record of its own, so none is missed when several follow
 * each other quickly.
 */
export function releaseSource(client: Client, root: string): Source<CurrentFact> {
  return {
    pattern: `${root}/*/*/current`,
    factOf({ data }) {
      const { lastRelease, lastRollout, rollout, watch } = decodeCurrentRelease(data, root);
      const state = rollout?.state;
      return {
        lastRelease,
        rollout: state && { release: state.release, stage: state.stage, stageCount: state.stages.length },
        ended: lastRollout && { ...lastRollout, reason: withoutError(lastRollout.reason) },
        ...(watch?.reason !== undefined && {
          suspect: { release: watch.suspectedRelease ?? watch.release, reason: watch.reason, result: watch.result },
        }),
      };
    },
    // The fact is kept because a platform rebuilds a deleted `current`, whose releases must not be reported again.
    outlivesZnode: true,
    async describe({ after, before, names }) {
      const { ended, lastRelease, rollout, suspect } = after!;
      const subject = subjectOf(names);
      const length = Math.min(lastRelease - (before?.lastRelease ?? 0), RELEASES_MAX);
      const releases = Array.from({ length }, (_, index) => lastRelease - length + 1 + index);
      const events = (await Promise.all(releases.map((release) => published(client, root, names, release)))).flat();
      if (ended !== undefined && ended.release !== before?.ended?.release) {
        // The end of a rollout is placed before the next release, because it cannot have happened later.
        const next = events.findIndex(({ release }) => release! > ended.release);
        events.splice(next < 0 ? events.length : next, 0, { ...endOf(subject, ended), zxid: events[next]?.zxid });
      }
      if (rollout && (rollout.release !== before?.rollout?.release || rollout.stage !== before.rollout.stage)) {
        const { release, stage, stageCount } = rollout;
        const text = `Release ${release} entered stage ${stage + 1} of ${stageCount}`;
        events.push({ kind: 'release.staged', subject, release, text });
      }
      if (suspect !== undefined) {
        const { reason, release, result } = suspect;
        const about = { kind: 'release.suspected', subject, release, reason } as const;
        if (reason !== before?.suspect?.reason)
          events.push({ ...about, text: `Release ${release} may be bad: ${reason}` });
        if (result !== undefined && result !== before?.suspect?.result)
          events.push({ ...about, text: `Release ${release} was tested: ${result}` });
      }
      return events;
    },
  };
}

/** The source of events about rejected releases. The subscriber's error is left out, because it may quote a value. */
export function rejectionSource(root: string): Source<RejectionFact> {
  return {
    pattern: `${root}/*/*/acks/*`,
    reading: 'budgeted',
    factOf({ data }, [, , name]) {
      const { details, failed, host, incarnation, instanceId, ...running } = decodeAck(name!, data);
      if (failed === undefined || details?.isDeferring === true) return undefined;
      const { defaultsRelease, release } = failed;
      const isOfDefaults = release === running.release && defaultsRelease !== running.defaultsRelease;
      return { process: instanceId, incarnation, host, release, defaultsRelease, isOfDefaults };
    },
    describe({ after, before, names }) {
      const fields = ['release', 'defaultsRelease', 'incarnation'] as const;
      if (after === undefined || fields.every((field) => after[field] === before?.[field])) return [];
      const { defaultsRelease, isOfDefaults, release, ...who } = after;
      const text = `${who.process} rejected release ${isOfDefaults ? `${defaultsRelease} of the defaults` : release}`;
      return [{ kind: 'release.rejected', subject: subjectOf(names), text, ...who, ...(!isOfDefaults && { release }) }];
    },
  };
}

async function published(
  client: Client,
  root: string,
  names: readonly string[],
  release: number,
): Promise<DescribedEvent[]> {
  const path = releasePath(scopePaths(root, { namespace: names[0]!, application: names[1]! }), release);
  const znode = await client.getOrUndefined(path);
  if (znode === undefined) return [];
  const known = { subject: subjectOf(names), release, atMs: znode.stat.ctimeMs, zxid: znode.stat.czxid };
  try {
    const { author, comment, emergency, isTest, revertOf, rollbackOf } = decodeRecordZnode(
      znode.data,
      release,
      undefined,
      path,
    );
    // The events of its suspect say what a test has shown.
    if (isTest === true) return [];
    const isUndo = rollbackOf !== undefined || (revertOf !== undefined && author === CONTROLLER);
    const undone = rollbackOf === undefined ? `reverted release ${revertOf}` : `rolled back to release ${rollbackOf}`;
    const what = isUndo ? undone : 'was published';
    const kind = isUndo ? 'release.rolled_back' : 'release.published';
    const mark = emergency === true ? 'EMERGENCY: ' : '';
    return [{ kind, ...known, author, text: `${mark}Release ${release} ${what}${comment && `: ${comment}`}` }];
  } catch (error) {
    if (!(error instanceof IntegrityError)) throw error;
    return [{ kind: 'release.published', ...known, text: `Release ${release} was published; its record is damaged` }];
  }
}

function endOf(subject: EventSubject, { atMs, base, outcome, reason, release }: RolloutOutcome): DescribedEvent {
  if (outcome === 'completed')
    return { kind: 'release.completed', subject, atMs, release, text: `Release ${release} passed all stages` };
  const text = `Release ${release} was withdrawn, and release ${base} is in force: ${reason}`;
  return { kind: 'release.rolled_back', subject, atMs, release, reason, text };
}
