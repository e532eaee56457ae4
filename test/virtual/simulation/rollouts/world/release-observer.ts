import type { RolloutOutcome } from '@corral/live-config/internal';
import {
  type CurrentRelease,
  decodeCurrentRelease,
  decodeRecordZnode,
  releasePath,
  releaseFor,
  scopePaths,
} from '@corral/live-config/internal';
import { createHash } from 'node:crypto';
import { type Content, DEFAULTS, describeRelease, type Release } from '../truth/truth.js';
import { scopeOf, type World } from './world.js';

/** The document of a release. Its key differs between the levels, so a process sees both ids. */
export const documentOf = (scope: string, { id }: Content): string =>
  JSON.stringify({ [scope === DEFAULTS ? 'defaults' : 'own']: id });

/** Copies each committed state of a scope into the truth. It reads the leader's memory, so no fault hides a state from it. */
export class ReleaseObserver {
  readonly #world: World;
  readonly #scope: string;
  readonly #paths: ReturnType<typeof scopePaths>;
  #data: Buffer = Buffer.alloc(0);
  #description = '';

  constructor(world: World, scope: string) {
    this.#world = world;
    this.#scope = scope;
    this.#paths = scopePaths('/corral/config', scopeOf(scope));
  }

  observe(): void {
    const data = this.#world.cluster.ensemble.peek(this.#paths.current);
    if (data === undefined || data.length === 0 || this.#data.equals(data)) return;
    this.#data = Buffer.from(data);
    const current = decodeCurrentRelease(this.#data, this.#paths.current);
    if (current.lastRollout !== undefined) this.#end(current.lastRollout);
    for (const ref of [current.stable, current.rollout?.candidate]) if (ref !== undefined) this.#add(ref);
    this.#enter(current);
  }

  #add(ref: NonNullable<CurrentRelease['stable']>): void {
    const { cluster, contents, nowMs, truth } = this.#world;
    const scope = this.#scope;
    if (truth.release(scope, ref.release) !== undefined) return;
    const path = releasePath(this.#paths, ref.release);
    const record = decodeRecordZnode(Buffer.from(cluster.ensemble.peek(path)!), ref.release, ref, path);
    const { comment, documents, emergency, isGradual, rollbackOf } = record;
    const hashOf = (content: Content): string => createHash('sha256').update(documentOf(scope, content)).digest('hex');
    const release: Release = {
      ...{ scope, number: ref.release, createdAtMs: nowMs, rollbackOf, stages: [], outcome: undefined },
      content: [...contents.values()].find((content) => hashOf(content) === documents[0]!.content.hash)!,
      requestedAtMs: Number(/[\d.]+$/.exec(comment)![0]),
      isStaged: isGradual === true,
      isEmergency: emergency === true,
      withdrawnAtMs: Infinity,
    };
    truth.releases.push(release);
    truth.facts.push({ kind: 'released', release });
    if (release.isStaged) return;
    this.#world.log(`${describeRelease(release)} is stable without a rollout`);
    this.#undoBy(release);
  }

  #end({ outcome: kind, reason, release: number }: RolloutOutcome): void {
    const { nowMs, truth } = this.#world;
    const release = truth.release(this.#scope, number)!;
    if (release.outcome !== undefined) return;
    release.outcome = { kind, reason };
    release.stages.at(-1)!.toMs = nowMs;
    this.#world.log(`${describeRelease(release)} is ${kind}: ${reason}`);
    if (kind !== 'completed') return void (release.withdrawnAtMs = nowMs);
    truth.facts.push({ kind: 'stage-passed', release, stage: release.stages.length - 1 });
    this.#undoBy(release);
  }

  /** A rollback that takes effect withdraws all that came after the release that it repeats. */
  #undoBy({ number, rollbackOf = Infinity, scope }: Release): void {
    for (const each of this.#world.truth.releases) {
      if (each.scope !== scope || each.number <= rollbackOf || each.number >= number) continue;
      each.withdrawnAtMs = Math.min(each.withdrawnAtMs, this.#world.nowMs);
    }
  }

  #enter(current: CurrentRelease): void {
    const world = this.#world;
    const { nowMs, truth } = world;
    const states = truth.states.get(this.#scope)!;
    if (states.length > 0) states.at(-1)!.toMs = nowMs;
    const state = current.rollout?.state;
    states.push({
      ...world.fromNow(),
      stable: current.stable!.release,
      rollout: state && { release: state.release, stage: state.stage },
      releaseFor: ({ labels, name }) => releaseFor(current, { instanceId: name, labels })!.release,
    });
    if (state === undefined) return;
    const release = truth.release(this.#scope, state.release)!;
    const isNewStage = state.stage === release.stages.length;
    if (isNewStage) {
      if (state.stage > 0) {
        release.stages.at(-1)!.toMs = nowMs;
        truth.facts.push({ kind: 'stage-passed', release, stage: state.stage - 1 });
      }
      release.stages.push(world.fromNow());
    }
    const selected = truth
      .processesOf(this.#scope)
      .filter((process) => process.life.toMs === Infinity && states.at(-1)!.releaseFor(process) === state.release);
    const added = isNewStage ? [] : selected.filter((process) => states.at(-2)!.releaseFor(process) !== state.release);
    for (const process of added) truth.facts.push({ kind: 'widened', release, process });
    const description = `${describeRelease(release)} is in stage ${state.stage + 1}, which selects ${selected.map(({ name }) => name).join(', ') || 'no live process'}`;
    if (description !== this.#description) world.log((this.#description = description));
  }
}
